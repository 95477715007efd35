// SPDX-License-Identifier: Apache-2.0

package ui

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"
	"github.com/spf13/cobra"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/backup"
	"github.com/spawnery/spawnery-operator/internal/cli/boost"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	gameconsole "github.com/spawnery/spawnery-operator/internal/cli/console"
	"github.com/spawnery/spawnery-operator/internal/cli/lifecycle"
	"github.com/spawnery/spawnery-operator/internal/cli/playerlists"
	"github.com/spawnery/spawnery-operator/internal/cli/players"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/objects/authentication"
)

// These kinds of targets are not arguments that cluster.Find takes.
const (
	kindNetwork cluster.Kind = "Network"
	kindPlayer  cluster.Kind = "Player"
	kindAddress cluster.Kind = "Address"
)

// questions holds the input for the name of a target that a page does not know.
var questions = map[cluster.Kind]*field{
	kindPlayer:  {Label: "Player", Hint: "A name or a UUID."},
	kindAddress: {Label: "Address", Hint: "Such as 203.0.113.7 or 2001:db8:1::/48."},
}

// target is what an action applies to.
type target struct {
	Kind cluster.Kind
	Name string
}

func (t target) qualified() string { return strings.ToLower(string(t.Kind)) + "/" + t.Name }

// action is a form for one of the plugin's commands. The command checks the values.
type action struct {
	Label, Help string
	// title heads the dialog if the label and the target's name would not make sense.
	title string
	// Steps explains an action that takes several.
	Steps []string
	// Disrupts is true if the action can move or disconnect players.
	Disrupts bool

	command func(*cluster.Connection) *cobra.Command
	// words are the arguments before the target, starting with the name of the command.
	words string
	// Fields become the arguments after the target.
	Fields []field
	needs  []permission
	// effect says what happens to the target's players. It is empty if nothing does.
	effect string
	// drains is true if the effect is that of a drain, which depends on the server.
	drains bool
	// rule is the type of the JoinRule that the command creates, if any.
	rule v1alpha1.JoinRuleType
	// preview returns what the command would do. It is nil for a command without a dry run.
	preview func(context.Context, *cluster.Client, request) (string, error)
}

// field is an input of a form. A name that starts with "--" is a flag, which is left out if it is empty.
type field struct {
	Name, Label, Default, Hint string
	// Type is that of the HTML input, or "destination" for the name of a group or a server.
	Type string
}

// Required reports whether the field is an argument.
func (f field) Required() bool { return !strings.HasPrefix(f.Name, "--") }

var (
	lasting = field{Name: "--for", Label: "For how long", Default: "1h", Hint: "Such as 90m, 3h or 2d."}
	terms   = []field{
		{Name: "--for", Label: "For how long", Hint: "A duration, such as 90m, 3h or 7d. Leave it empty for no time limit."},
		{Name: "--reason", Label: "Reason", Hint: "Refused players see it."},
	}
	ofNetwork = field{Name: "--network", Type: "hidden"}
	ofWorld   = field{Name: "--world", Type: "hidden"}

	mayBoost      = []permission{may("create", "scaleboosts")}
	mayEditGroups = []permission{may("patch", "servergroups")}
	mayAddRules   = []permission{may("create", "joinrules")}
	mayEndRules   = []permission{may("delete", "joinrules")}
	mayRestore    = []permission{may("create", "restores")}
	mayAskPods    = []permission{mayExec, mayListPods}
)

const movedUnlessPermitted = "Players without the bypass permission are moved to another fallback group. If none has a free seat, they stay."

var actions = map[string]action{
	"boost": {
		Label: "Boost", Help: "Raises the group's minimum size for a while.", command: boost.NewBoostCommand, words: "boost", needs: mayBoost, preview: previewBoost(v1alpha1.BoostAdd),
		Fields: []field{{Name: "servers", Label: "Raise the minimum by", Default: "1", Type: "number"}, lasting},
	},
	"pin": {
		Label: "Pin", Help: "Holds the group at an exact size for a while.", command: boost.NewPinCommand, words: "pin", needs: mayBoost, preview: previewBoost(v1alpha1.BoostExact),
		Fields: []field{{Name: "servers", Label: "Servers", Default: "1", Type: "number"}, lasting},
		effect: "The players stay connected. If the group has more servers than the pinned size, the extra servers do not accept new players.",
	},
	"unboost": {
		Label: "End", Help: "Ends the boost or pin.",
		command: boost.NewUnboostCommand, words: "unboost", needs: []permission{may("delete", "scaleboosts")}, preview: previewUnboost,
	},
	"retire": {
		Label: "Retire", Help: "Closes the server to new players, and stops it when it is empty.",
		command: lifecycle.NewRetireCommand, words: "retire --wait=false", needs: []permission{may("patch", "servers")},
		effect: "They stay until they leave.",
	},
	"unretire": {
		Label: "Unretire", Help: "Lets the server accept players again.",
		command: lifecycle.NewUnretireCommand, words: "unretire", needs: []permission{may("patch", "servers")},
	},
	"restart-server": {
		Label: "Restart", Help: "Drains the server and stops it. The group then starts a replacement.", Disrupts: true,
		command: lifecycle.NewRestartCommand, words: "restart", needs: []permission{may("delete", "servers")}, drains: true,
	},
	"restart-group": {
		Label: "Restart", Help: "Replaces all servers of the group with its normal rollout.", Disrupts: true,
		command: lifecycle.NewRestartCommand, words: "restart", needs: mayEditGroups, effect: "Their servers are replaced.",
	},
	"restart-proxies": {
		Label: "Restart", Help: "Replaces all proxies of the group with its normal rollout.", Disrupts: true,
		command: lifecycle.NewRestartCommand, words: "restart", needs: []permission{may("patch", "proxygroups"), mayListPods}, effect: "Their proxies are replaced.",
	},
	"wake": {
		Label: "Wake", Help: "Starts sleeping worlds, and keeps them awake for a while.",
		command: lifecycle.NewWakeCommand, words: "wake", needs: mayEditGroups, Fields: []field{lasting},
	},
	"stop": {
		Label: "Stop", Help: "Saves the world and stops it. Its claim is kept, and no player can wake the world.", Disrupts: true,
		command: lifecycle.NewStopCommand, words: "stop", needs: mayEditGroups, drains: true,
	},
	"start": {Label: "Start", Help: "Lets the stopped world run again.", command: lifecycle.NewStartCommand, words: "start", needs: mayEditGroups},
	"backup": {
		Label: "Back up", Help: "Copies a snapshot to the group's repository. Players stay connected.",
		command: backup.NewCommand, words: "backup", needs: []permission{may("create", "backups")},
	},
	"drill": {
		Label: "Drill", Help: "Tests that the newest snapshot can be restored. It changes nothing.",
		command: backup.NewDrillCommand, words: "drill", needs: mayRestore,
	},
	"restore": {
		Label: "Restore", Help: "Puts the world back as it was at the time of this backup. You can undo that.", Disrupts: true,
		command: backup.NewRestoreCommand, words: "restore --restart",
		needs: slices.Concat(mayRestore, mayAskPods, []permission{may("create", "pods"), may("delete", "servers")}),
		Steps: []string{
			"The snapshot is fetched and verified. The world keeps running.",
			"The world is stopped, and its files are replaced. The bans, the whitelist and the operators stay as they are.",
			"The world starts again. The replaced files are kept on its claim.",
		},
	},
	"send": {
		Label: "Send", Help: "Moves the player to a server, or to any server of a group.", command: players.NewSendCommand, words: "send", needs: mayAskPods,
		Fields: []field{{Name: "to", Label: "To", Hint: "A group or a server.", Type: "destination"}}, effect: "The player is moved if a seat is free.",
	},
	"kick": {
		Label: "Kick", Help: "Disconnects the player from the network.", Disrupts: true, command: players.NewKickCommand, words: "kick", needs: mayAskPods,
		Fields: []field{{Name: "--reason", Label: "Reason", Hint: "The player sees it as plain text."}}, effect: "The player is disconnected, and can join again.",
	},
	"announce": {
		Label: "Announce", title: "Announce to all players", Help: "Shows a message in the chat of all players.",
		command: players.NewAnnounceCommand, words: "announce", needs: mayAskPods,
		Fields: []field{{Name: "message", Label: "Message", Hint: "Plain text of at most 256 characters."}}, effect: "They see the message in their chat.",
	},
	"ban": {
		Label: "Ban", rule: v1alpha1.JoinRuleBan, Help: "Refuses the player's logins on the whole network.", Disrupts: true,
		command: playerlists.NewBanCommand, words: "ban", needs: mayAddRules,
		Fields: append([]field{{Name: "--uuid", Type: "hidden"}, ofNetwork}, terms...), effect: "If online, the player is disconnected.",
	},
	"unban": {
		Label: "Unban", Help: "Lets the player join again.", command: playerlists.NewUnbanCommand, words: "unban", needs: mayEndRules, Fields: []field{ofNetwork},
	},
	"ban-ip": {
		Label: "Ban", rule: v1alpha1.JoinRuleBanAddress, Help: "Refuses all logins from an IP address or a range.", Disrupts: true,
		command: playerlists.NewBanAddressCommand, words: "ban-ip", needs: mayAddRules, Fields: append([]field{ofNetwork}, terms...),
		effect: "All players from that address are disconnected.",
	},
	"unban-ip": {
		Label: "Unban", Help: "Lets players join from the address again.",
		command: playerlists.NewUnbanAddressCommand, words: "unban-ip", needs: mayEndRules, Fields: []field{ofNetwork},
	},
	"allow": {
		Label: "Add", rule: v1alpha1.JoinRuleAllow, title: "Add a player", Help: "Adds the player to the allowlist.",
		command: playerlists.NewAllowlistCommand, words: "allowlist add", needs: mayAddRules, Fields: []field{ofNetwork, terms[0]},
	},
	"disallow": {
		Label: "Remove", Help: "Removes the player from the allowlist.", Disrupts: true,
		command: playerlists.NewAllowlistCommand, words: "allowlist remove", needs: mayEndRules, Fields: []field{ofNetwork},
		effect: "While the allowlist is on, the player is warned and then disconnected.",
	},
	"allowlist-on": {
		Label: "Switch on", rule: v1alpha1.JoinRuleAllowlistOnly, title: "Switch the allowlist on", Help: "Lets only the players on the allowlist join.", Disrupts: true,
		command: playerlists.NewAllowlistCommand, words: "allowlist on", needs: mayAddRules, Fields: append([]field{ofNetwork}, terms...),
		effect: "The players are warned and then disconnected, unless they are on the allowlist.",
	},
	"allowlist-off": {
		Label: "Switch off", title: "Switch the allowlist off", Help: "Lets all players join who are not banned. The entries of the allowlist are kept.",
		command: playerlists.NewAllowlistCommand, words: "allowlist off", needs: mayEndRules, Fields: []field{ofNetwork},
	},
	"close-network": {
		Label: "Maintenance", rule: v1alpha1.JoinRuleMaintenance, Help: "Closes the network to players without the bypass permission.", Disrupts: true,
		command: playerlists.NewMaintenanceCommand, words: "maintenance on", needs: mayAddRules, Fields: append([]field{ofNetwork}, terms...),
		effect: "The players are warned and then disconnected, unless they have the bypass permission.",
	},
	"close-group": {
		Label: "Maintenance", rule: v1alpha1.JoinRuleMaintenance, Help: "Closes the group to players without the bypass permission.", Disrupts: true,
		command: playerlists.NewMaintenanceCommand, words: "maintenance on", needs: mayAddRules, Fields: terms, effect: movedUnlessPermitted,
	},
	"close-external": {
		Label: "Maintenance", rule: v1alpha1.JoinRuleMaintenance, Help: "Closes the server to players without the bypass permission.", Disrupts: true,
		command: playerlists.NewMaintenanceCommand, words: "maintenance on", needs: mayAddRules, Fields: terms, effect: movedUnlessPermitted,
	},
	"open": {
		Label: "End maintenance", Help: "Lets all players join again.",
		command: playerlists.NewMaintenanceCommand, words: "maintenance off", needs: mayEndRules, Fields: []field{ofNetwork},
	},
	"game-ban": {
		Label: "Ban a player", Help: "Adds the player to the game's own ban list.", Disrupts: true, title: "Ban a player in the game",
		command: playerlists.NewBanCommand, words: "ban", needs: mayAskPods, Fields: []field{ofWorld, ofNetwork, terms[1]}, effect: "If online, the player is disconnected.",
	},
	"game-unban": {
		Label: "Unban a player", title: "Unban a player in the game", Help: "Removes the player from the game's own ban list.",
		command: playerlists.NewUnbanCommand, words: "unban", needs: mayAskPods, Fields: []field{ofWorld, ofNetwork},
	},
	"game-allow": {
		Label: "Add a player", title: "Add a player to the whitelist", Help: "Adds the player to the game's own whitelist.",
		command: playerlists.NewAllowlistCommand, words: "allowlist add", needs: mayAskPods, Fields: []field{ofWorld, ofNetwork},
	},
	"game-disallow": {
		Label: "Remove a player", title: "Remove a player from the whitelist", Help: "Removes the player from the game's own whitelist.",
		command: playerlists.NewAllowlistCommand, words: "allowlist remove", needs: mayAskPods, Fields: []field{ofWorld, ofNetwork},
	},
	"exec": {
		Label: "Run", command: gameconsole.NewExecCommand, words: "exec", needs: mayAskPods, Fields: []field{{Name: "command", Label: "Command"}},
	},
}

// request is an action with the values of its form.
type request struct {
	action
	Target target
	Form   url.Values
}

func parseRequest(form url.Values) (request, bool) {
	a, ok := actions[form.Get("do")]
	return request{a, target{cluster.Kind(form.Get("kind")), strings.TrimSpace(form.Get("name"))}, form}, ok
}

// Question returns the input for the target's name, or nil if the name is known.
func (r request) Question() *field {
	if r.Target.Name != "" {
		return nil
	}
	return questions[r.Target.Kind]
}

// Heading returns the title of the dialog.
func (r request) Heading() string {
	if r.title != "" {
		return r.title
	}
	return strings.TrimSpace(r.Label + " " + terminal.Clean(r.Target.Name))
}

// Value returns what the form holds for a field.
func (r request) Value(f field) string {
	if r.Form.Has(f.Name) {
		return strings.TrimSpace(r.Form.Get(f.Name))
	}
	return f.Default
}

// arguments returns the command line. No value of the form can become a flag of its own.
func (r request) arguments(s *snapshot) []string {
	var values, flags []string
	if r.Target.Kind == kindPlayer || r.Target.Kind == kindAddress || r.Target.Kind == kindBackup {
		values = append(values, r.Target.Name)
	} else if r.Target.Kind != kindNetwork {
		values = append(values, s.argument(r.Target))
	}
	for _, f := range r.Fields {
		if value := r.Value(f); f.Required() {
			values = append(values, value)
		} else if value != "" {
			flags = append(flags, f.Name+"="+value)
		}
	}
	if r.Form.Has("yes") {
		flags = append(flags, "--yes")
	}
	if slices.ContainsFunc(values, func(value string) bool { return strings.HasPrefix(value, "-") }) {
		return slices.Concat(strings.Fields(r.words), flags, []string{"--"}, values)
	}
	return slices.Concat(strings.Fields(r.words), values, flags)
}

// effectIn returns the effect on the target's players, who may be impossible to move.
func (r request) effectIn(s *snapshot) string {
	mode := v1alpha1.AuthenticationProxy
	if slices.ContainsFunc(s.objects.Servers.Items, func(server v1alpha1.Server) bool {
		return server.GameAuthenticates() && (r.Target == target{cluster.Server, server.Name} || r.Target == target{cluster.ServerGroup, server.Spec.GroupRef.Name})
	}) {
		mode = v1alpha1.AuthenticationGame
	}
	switch {
	case r.drains:
		return "They are " + authentication.DrainEffect(mode) + "."
	case r.rule == v1alpha1.JoinRuleMaintenance && mode == v1alpha1.AuthenticationGame:
		return "Players who came through a proxy are disconnected, unless they have the bypass permission."
	case r.effect != "" && r.editsRules() && r.rule != v1alpha1.JoinRuleBan && len(exposedGroups(s.view.Networks...)) > 0:
		return r.effect + " This applies only to players who came through a proxy."
	}
	return r.effect
}

// hasGameCommand reports whether the command changes the games' own lists if the network has no proxy.
func (a action) hasGameCommand() bool {
	return a.words == "ban" || a.words == "unban" || strings.HasPrefix(a.words, "allowlist ")
}

func (a action) editsRules() bool {
	return slices.Equal(a.needs, mayAddRules) || slices.Equal(a.needs, mayEndRules)
}

// affected says how many players the action affects, and how. It is empty if it leaves players alone.
func (r request) affected(s *snapshot) string {
	count := s.playersOf(r.Target)
	r.effect = r.effectIn(s)
	switch {
	case r.effect == "":
		return ""
	case r.editsRules() && s.onlyDirect() && r.hasGameCommand():
		return "This changes the game's own list, because the network has no proxy."
	case r.editsRules() && s.onlyDirect():
		return "No player is affected, because only proxies enforce this rule, and the network has none."
	case r.Target.Kind == kindPlayer:
		return "This affects 1 player. " + r.effect
	case count == nil || s.failure != nil || s.view.Silence() != nil:
		return "This affects an unknown number of players. " + r.effect
	case *count == 0:
		return "No player is affected now."
	}
	return fmt.Sprintf("This affects %s. %s", english.Plural(int(*count), "player", ""), r.effect)
}

// button opens the form of an action.
type button struct {
	access
	// ID keeps the focus on the button during updates, and never lets it become another one.
	ID, Label, Target string
	// Query selects the action and its target.
	Query string
}

// button takes more values for the form, as pairs of a name and a value.
func (c *console) button(do string, t target, more ...string) button {
	a, query := actions[do], url.Values{"do": {do}, "kind": {string(t.Kind)}, "name": {t.Name}}
	for pair := range slices.Chunk(more, 2) {
		query.Set(pair[0], pair[1])
	}
	return button{access: c.check(t.objectOf(a.needs[0]), a.needs...), ID: "do-" + do + "-" + t.Name, Label: a.Label, Target: t.Name, Query: query.Encode()}
}

// objectOf returns the target's name if a role can limit the permission to it, and otherwise "".
func (t target) objectOf(p permission) string {
	if p.verb != "create" && p.resource == strings.ToLower(string(t.Kind))+"s" {
		return t.Name
	}
	return ""
}
