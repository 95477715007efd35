// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// connection is a player's connection to the network.
type connection interface {
	// Server returns the player's server, or "" if the player is on no server.
	Server() string
	// Err returns the reason why the connection ended, or nil while it is open.
	Err() error
	Leave()
}

// Version is a version of Minecraft.
type Version struct {
	Name     string
	Protocol int32
}

var (
	defaultVersion = Version{Name: "1.21.4", Protocol: 769}
	// MinestomVersion is the only version that the servers of examples/minestom accept.
	MinestomVersion = Version{Name: "26.1", Protocol: 775}
)

// Players is a set of players that join the network through one address. It is not safe for
// concurrent use.
type Players struct {
	Poller
	// Address is the host:port that the players connect to.
	Address string
	// Host is the host name that bots send in their handshake. The default is the host of Address.
	Host string
	// Version is the Minecraft version of the clients. The default is 1.21.4.
	Version Version
	// Velocity is optional. It makes the bots act like Velocity in front of a player.
	Velocity *mctest.Velocity
	// Sessions is needed in online mode. It gives each bot an account.
	Sessions *mctest.SessionServer

	connections map[string]connection
}

// JoinBots connects bots and waits until all of them are on a server.
func (p *Players) JoinBots(ctx context.Context, timeout time.Duration, names ...string) error {
	if err := p.ConnectBots(ctx, names...); err != nil {
		return err
	}
	return p.WaitUntilPlaying(ctx, timeout, names...)
}

// JoinGroup reconnects a bot until it reaches a server of the group, and returns that server. The
// retries are needed because a routing change takes a moment to reach the proxies.
func (p *Players) JoinGroup(ctx context.Context, timeout time.Duration, name, group string) (string, error) {
	server := ""
	err := p.WaitFor(ctx, name+" on a server of "+group, timeout, func(ctx context.Context) (string, bool) {
		if err := p.JoinBots(ctx, timeout, name); err != nil {
			return err.Error(), false
		}
		server = p.ServerOf(name)
		inGroup := strings.HasPrefix(server, group+"-")
		if !inGroup {
			p.Leave(name)
		}
		return fmt.Sprintf("%s was sent to %s", name, server), inGroup
	})
	return server, err
}

// SwitchTo lets a bot type /server until it is on a server of the group. It repeats the command,
// because no status shows when a proxy has learned of a server.
func (p *Players) SwitchTo(ctx context.Context, timeout time.Duration, name, group string) error {
	const commandInterval = 5 * time.Second
	bot := p.Bot(name)
	var askedAt time.Time
	return p.WaitFor(ctx, name+" on a server of "+group, timeout, func(context.Context) (string, bool) {
		arrived := strings.HasPrefix(bot.Server(), group+"-")
		if !arrived && time.Since(askedAt) >= commandInterval {
			askedAt = time.Now()
			// The command fails while the bot switches servers.
			_ = bot.Command("server " + group)
		}
		return fmt.Sprintf("%s; error: %v; chat: %q", p, bot.Err(), bot.Lines()), arrived
	})
}

// ConnectBots connects bots. It does not wait until they are on a server.
func (p *Players) ConnectBots(ctx context.Context, names ...string) error {
	for _, name := range names {
		settings := mctest.BotSettings{Address: p.Address, Host: p.Host, Name: name, Protocol: p.version().Protocol, Velocity: p.Velocity}
		if p.Sessions != nil {
			settings.Account = p.Sessions.AccountOf(name)
		}
		bot, err := mctest.Join(ctx, settings)
		if err != nil {
			return err
		}
		p.add(name, bot)
	}
	return nil
}

// JoinNPMClient connects an npm client and waits until it is on a server.
func (p *Players) JoinNPMClient(ctx context.Context, timeout time.Duration, name string) (*NPMClient, error) {
	client, err := startNPMClient(ctx, p.Address, name, p.version().Name)
	if err != nil {
		return nil, err
	}
	p.add(name, client)
	return client, p.WaitUntilPlaying(ctx, timeout, name)
}

func (p *Players) version() Version { return cmp.Or(p.Version, defaultVersion) }

func (p *Players) add(name string, player connection) {
	if p.connections == nil {
		p.connections = make(map[string]connection)
	}
	p.connections[name] = player
}

// WaitUntilPlaying waits until the named players are on a server.
func (p *Players) WaitUntilPlaying(ctx context.Context, timeout time.Duration, names ...string) error {
	return p.waitForServers(ctx, strings.Join(names, ", ")+" on a server", timeout, names, func(server string) bool { return server != "" })
}

// WaitForCount waits until at least count players are on a server.
func (p *Players) WaitForCount(ctx context.Context, timeout time.Duration, count int) error {
	var disconnected error
	err := p.WaitFor(ctx, fmt.Sprintf("%d players on a server", count), timeout, func(context.Context) (string, bool) {
		disconnected = p.Disconnected()
		return p.String(), len(p.connections)-p.perServer()[""] >= count || disconnected != nil
	})
	return errors.Join(err, disconnected)
}

// WaitUntilOn waits until the named players are on one of the servers.
func (p *Players) WaitUntilOn(ctx context.Context, timeout time.Duration, names, servers []string) error {
	goal := fmt.Sprintf("%s on %s", strings.Join(names, ", "), strings.Join(servers, " or "))
	return p.waitForServers(ctx, goal, timeout, names, func(server string) bool { return slices.Contains(servers, server) })
}

// WaitUntilMovedFrom waits until the named players are on a server other than the given server.
func (p *Players) WaitUntilMovedFrom(ctx context.Context, timeout time.Duration, names []string, server string) error {
	goal := fmt.Sprintf("%s on a server other than %s", strings.Join(names, ", "), server)
	return p.waitForServers(ctx, goal, timeout, names, func(on string) bool { return on != "" && on != server })
}

func (p *Players) waitForServers(ctx context.Context, goal string, timeout time.Duration, names []string, match func(server string) bool) error {
	var disconnected error
	err := p.WaitFor(ctx, goal, timeout, func(context.Context) (string, bool) {
		missing := 0
		for _, name := range names {
			if !match(p.connections[name].Server()) {
				missing++
			}
		}
		disconnected = p.Disconnected()
		return fmt.Sprintf("%d of %d players are missing; %s", missing, len(names), p), missing == 0 || disconnected != nil
	})
	return errors.Join(err, disconnected)
}

// Disconnected returns an error that names the players who were disconnected, or nil if there are
// none. Players who left with Leave do not count.
func (p *Players) Disconnected() error {
	var errs []error
	for _, name := range p.Names() {
		if err := p.connections[name].Err(); err != nil {
			errs = append(errs, fmt.Errorf("%s was disconnected: %w", name, err))
		}
	}
	const maxListed = 10
	if more := len(errs) - maxListed; more > 0 {
		errs = append(errs[:maxListed], fmt.Errorf("and %d more", more))
	}
	return errors.Join(errs...)
}

// Names returns the sorted names of all players.
func (p *Players) Names() []string {
	return slices.Sorted(maps.Keys(p.connections))
}

// On returns the sorted names of the players on a server.
func (p *Players) On(server string) []string {
	return slices.DeleteFunc(p.Names(), func(name string) bool { return p.connections[name].Server() != server })
}

// ServerOf returns a player's server, or "" if the player is on no server.
func (p *Players) ServerOf(name string) string {
	return p.connections[name].Server()
}

// Bot returns the named player's bot. It returns nil for an NPMClient, a TransferBot or an unknown
// name.
func (p *Players) Bot(name string) *mctest.Bot {
	bot, _ := p.connections[name].(*mctest.Bot)
	return bot
}

// FullestServer returns the server in the group that has the most players of p.
func (p *Players) FullestServer(group string) string {
	count := p.perServer()
	best := ""
	for _, server := range slices.Sorted(maps.Keys(count)) {
		if strings.HasPrefix(server, group+"-") && (best == "" || count[server] > count[best]) {
			best = server
		}
	}
	return best
}

// String returns the number of players on each server.
func (p *Players) String() string {
	count := p.perServer()
	parts := make([]string, 0, len(count))
	for _, server := range slices.Sorted(maps.Keys(count)) {
		parts = append(parts, fmt.Sprintf("%d on %s", count[server], cmp.Or(server, "no server")))
	}
	return cmp.Or(strings.Join(parts, ", "), "no players")
}

func (p *Players) perServer() map[string]int {
	count := make(map[string]int)
	for _, player := range p.connections {
		count[player.Server()]++
	}
	return count
}

// Leave disconnects the named players. Without names, it disconnects all players.
func (p *Players) Leave(names ...string) {
	if len(names) == 0 {
		names = p.Names()
	}
	for _, name := range names {
		p.connections[name].Leave()
		delete(p.connections, name)
	}
}
