// SPDX-License-Identifier: Apache-2.0

// Package staff defines the commands that act on players, such as a kick, for both of their transports.
// /cloud reaches the proxies through the manager. The kubectl plugin uses their admin sockets, and needs no manager.
package staff

import (
	"errors"

	"github.com/google/uuid"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/admin"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
)

// Command is a subcommand of /cloud, and a verb of the admin socket.
type Command struct {
	Verb admin.Verb
	// OnePlayer is true if the first argument is a player. Otherwise the command acts on all players.
	OnePlayer bool
	// Logged is the message in the log of a proxy that gets the command from the plugin.
	Permission, Usage, Logged string
	// The argument of Done is the one player, or the number of players who were reached.
	Help, Done messages.Key
	// ToManager returns the request of /cloud. FromChannel is its inverse.
	ToManager func(player *agentv1alpha1.Player, text string) *agentv1alpha1.CommandRequest
	// ToProxy checks the text, and returns the request that each proxy executes.
	ToProxy func(player *agentv1alpha1.Player, text string) (*agentv1alpha1.RelayRequest, error)
}

// Commands lists all commands, in the order of /cloud help.
var Commands = []*Command{Kick, Announce}

// Kick disconnects a player. The reason may be empty.
var Kick = &Command{
	Verb: "kick", OnePlayer: true, Permission: "spawnery.cloud.kick", Usage: "/cloud kick <player> [reason]",
	Logged: "an administrator kicks a player", Help: messages.CommandHelpKick, Done: messages.CommandKicked,
	ToManager: func(player *agentv1alpha1.Player, reason string) *agentv1alpha1.CommandRequest {
		return &agentv1alpha1.CommandRequest{Request: &agentv1alpha1.CommandRequest_KickPlayer{KickPlayer: &agentv1alpha1.KickPlayer{Player: player, Reason: reason}}}
	},
	ToProxy: func(player *agentv1alpha1.Player, reason string) (*agentv1alpha1.RelayRequest, error) {
		screen := messages.Text(messages.Kicked)
		if shown := Clean(reason); shown != "" {
			screen.Extra = []protocol.Text{protocol.Plain("\n"), messages.Text(messages.RuleReason, protocol.Plain(shown))}
		}
		body := &agentv1alpha1.DisconnectPlayer{Player: player, Reason: screen.JSON(TextProtocol)}
		return &agentv1alpha1.RelayRequest{Request: &agentv1alpha1.RelayRequest_DisconnectPlayer{DisconnectPlayer: body}}, CheckLength("reason", reason)
	},
}

// Announce shows a message to all players.
var Announce = &Command{
	Verb: "announce", Permission: "spawnery.cloud.announce", Usage: "/cloud announce <message>",
	Logged: "an administrator makes an announcement", Help: messages.CommandHelpAnnounce, Done: messages.CommandAnnounced,
	ToManager: func(_ *agentv1alpha1.Player, text string) *agentv1alpha1.CommandRequest {
		return &agentv1alpha1.CommandRequest{Request: &agentv1alpha1.CommandRequest_Announce{Announce: &agentv1alpha1.Announce{Text: text}}}
	},
	ToProxy: func(_ *agentv1alpha1.Player, text string) (*agentv1alpha1.RelayRequest, error) {
		if Clean(text) == "" {
			return nil, errors.New("the message is empty; write the text that players should see")
		}
		body := &agentv1alpha1.TellPlayers{Text: messages.Text(messages.Announcement, protocol.Plain(Clean(text))).JSON(TextProtocol), Announcement: true}
		return &agentv1alpha1.RelayRequest{Request: &agentv1alpha1.RelayRequest_TellPlayers{TellPlayers: body}}, CheckLength("message", text)
	},
}

// FromChannel returns the command in a request of /cloud, with its player and its text. The command is nil for any other request.
func FromChannel(request *agentv1alpha1.CommandRequest) (*Command, *agentv1alpha1.Player, string) {
	switch body := request.GetRequest().(type) {
	case *agentv1alpha1.CommandRequest_KickPlayer:
		return Kick, body.KickPlayer.GetPlayer(), body.KickPlayer.GetReason()
	case *agentv1alpha1.CommandRequest_Announce:
		return Announce, nil, body.Announce.GetText()
	}
	return nil, nil, ""
}

// PlayerRef returns the selector for a name or a UUID.
func PlayerRef(nameOrID string) *agentv1alpha1.Player {
	if id, err := uuid.Parse(nameOrID); err == nil {
		return &agentv1alpha1.Player{Uuid: id[:]}
	}
	return &agentv1alpha1.Player{Name: nameOrID}
}
