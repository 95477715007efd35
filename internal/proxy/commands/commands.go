// SPDX-License-Identifier: Apache-2.0

// Package commands implements the proxy's chat commands: /cloud for staff, and /server, /hub,
// /lobby, /send and /glist.
package commands

import (
	"context"
	"errors"
	"net/netip"
	"slices"
	"strings"

	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/entrance"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
)

// Grants checks the permissions of players.
type Grants interface {
	entrance.Grants
	// MayJoin reports whether the player may be sent to a group.
	MayJoin(player permissions.Player, group string) bool
}

// Caller is the player who runs a command.
type Caller interface {
	Identity() permissions.Player
	// Address returns the player's IP address.
	Address() netip.Addr
	// Server returns the player's current server, or "" if there is none.
	Server() string
	// Send moves the player to the target. It returns the reason for a failure, or nil if the
	// player was moved or waits for a sleeping group.
	Send(ctx context.Context, to Target) *protocol.Text
}

// ReturningCaller is a Caller who may be waiting to return to a world.
type ReturningCaller interface {
	// Stay ends that wait. It returns the messages for the player.
	Stay() []protocol.Text
}

// Manager sends requests to the operator's manager, for commands that the proxy cannot handle
// alone.
type Manager interface {
	// Ask sends a request and waits for the response. ErrNoManager means that the
	// request was not sent. After any other error, the request may still have been applied.
	Ask(ctx context.Context, player permissions.Player, request *agentv1alpha1.CommandRequest) (*agentv1alpha1.CommandResponse, error)
	// Names returns player names for tab completion.
	Names() []string
	// AddressOf returns the address of a player on any proxy, by name or UUID. ErrNotOnline means that
	// no proxy has the player.
	AddressOf(ctx context.Context, player string) (netip.Addr, error)
}

var (
	// ErrNoManager means that the proxy has no connection to the manager.
	ErrNoManager = errors.New("no manager is connected")
	// ErrNotOnline means that no proxy has a player.
	ErrNotOnline = errors.New("the player is not online")
)

// Target is the destination of a player.
type Target struct {
	// Name is the name of a server or a group.
	Name string
	// Groups are tried in order until one has a free seat. They are ignored if Name is set.
	Groups []string
}

// Console runs and completes commands. Each family of commands has its own type.
type Console struct {
	// Subscribers are the players who see network events.
	Subscribers *Subscribers

	store    *directory.Store
	cloud    *cloud
	commands []command
}

// command is a top-level command of the proxy.
type command struct {
	name string
	// nodes are the permissions that permitted checks.
	nodes []string
	// permitted reports whether a player may use the command. If not, the proxy forwards the command to
	// the player's server.
	permitted func(player permissions.Player) bool
	run       func(caller Caller, arguments []string) Reply
	suggest   func(player permissions.Player, before []string) []string
}

// NewConsole returns a Console that checks permissions with grants.
func NewConsole(store *directory.Store, grants Grants, manager Manager, clk clock.PassiveClock) *Console {
	subscribers := &Subscribers{grants: grants, uuids: map[string]bool{}}
	players := &playerCommands{store: store, grants: grants, manager: manager, clock: clk}
	rules := &ruleCommands{store: store, grants: grants, manager: manager, clock: clk}
	staff := &cloud{grants, subcommands(&overview{store}, &scaleCommands{store, manager}, players, rules, subscribers)}
	return &Console{Subscribers: subscribers, store: store, cloud: staff, commands: append([]command{staff.command()}, players.commands()...)}
}

// Nodes returns the permissions that decide which commands a player has.
func (c *Console) Nodes() []string {
	var nodes []string
	for _, cmd := range c.commands {
		nodes = append(nodes, cmd.nodes...)
	}
	slices.Sort(nodes)
	return slices.Compact(nodes)
}

// defaultCommands are enabled unless the ProxyGroup lists its commands.
var defaultCommands = []string{serverCommand, sendCommand, glistCommand, hubCommand, lobbyCommand}

// isEnabled reports whether the proxy handles a command. /cloud is always enabled. A disabled command
// is forwarded to the servers.
func (c *Console) isEnabled(name string) bool {
	switch enabled := c.store.Settings().GetCommands(); {
	case name == cloudCommand:
		return true
	case name == queueCommand:
		return hasQueues(c.store.Groups())
	case enabled != nil:
		return slices.Contains(enabled.GetNames(), name)
	}
	return slices.Contains(defaultCommands, name)
}

// find returns a command that the player may use.
func (c *Console) find(player permissions.Player, name string) (command, bool) {
	i := slices.IndexFunc(c.commands, func(cmd command) bool { return cmd.name == name })
	if i < 0 || !c.isEnabled(name) || !c.commands[i].permitted(player) {
		return command{}, false
	}
	return c.commands[i], true
}

// Literals returns the names of the commands that the proxy handles for this player. It omits
// commands that the player may not use.
func (c *Console) Literals(player permissions.Player) []string {
	var names []string
	for _, cmd := range c.commands {
		if _, ok := c.find(player, cmd.name); ok {
			names = append(names, cmd.name)
		}
	}
	return names
}

// Run runs a command line, given without its slash. It returns false if the proxy does not handle
// the command for this player.
func (c *Console) Run(caller Caller, line string) (Reply, bool) {
	words := strings.Fields(line)
	if len(words) == 0 {
		return Reply{}, false
	}
	cmd, handled := c.find(caller.Identity(), words[0])
	if !handled {
		return Reply{}, false
	}
	return cmd.run(caller, words[1:]), true
}

// Suggest completes the last word of a command line, given with its slash. It returns false if the
// proxy does not handle the command for this player.
func (c *Console) Suggest(player permissions.Player, line string) ([]string, bool) {
	rest, slash := strings.CutPrefix(line, "/")
	name, arguments, spaced := strings.Cut(rest, " ")
	if !slash || !spaced {
		return nil, false
	}
	cmd, handled := c.find(player, name)
	if !handled {
		return nil, false
	}
	words := strings.Split(arguments, " ")
	last := len(words) - 1
	matches := filterByPrefix(cmd.suggest(player, words[:last]), words[last])
	return matches[:min(len(matches), maxSuggestions)], true
}

// maxSuggestions limits the size of a completion, because a ban list can be very long.
const maxSuggestions = 2000

func filterByPrefix(words []string, prefix string) []string {
	matches := slices.DeleteFunc(words, func(word string) bool {
		return len(word) < len(prefix) || !strings.EqualFold(word[:len(prefix)], prefix)
	})
	slices.Sort(matches)
	return slices.Compact(matches)
}
