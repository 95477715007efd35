// SPDX-License-Identifier: Apache-2.0

package front

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
	"github.com/spawnery/spawnery-operator/internal/proxy/front/admission"
	"github.com/spawnery/spawnery-operator/internal/proxy/front/serverlist"
	"github.com/spawnery/spawnery-operator/internal/proxy/login"
	"github.com/spawnery/spawnery-operator/internal/proxy/passthrough"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
	"github.com/spawnery/spawnery-operator/internal/proxy/refusals"
)

// passedGroup returns the group that a client tries first, if its game logs its players in. A transferred
// client comes from another proxy, and an upstream proxy has logged its players in already.
func (s *Server) passedGroup(handshake protocol.Handshake) string {
	view := s.Store.View()
	if handshake.Intent == protocol.IntentTransfer || s.Identifier.Keys.BehindUpstream() || s.Identifier.CheckConfigured(view) != nil {
		return ""
	}
	groups := slices.Concat(player.ForcedGroups(view.Settings, handshake.Hosts()...), view.Settings.GetFallbackGroups())
	if len(groups) == 0 || !view.Group(groups[0]).GetGameAuthenticates() {
		return ""
	}
	return groups[0]
}

func (s *Server) passedClient(in *incoming) passthrough.Client {
	return passthrough.Client{
		Conn: in.conn, Packets: in.packets, Handshake: in.handshake, Group: in.passedTo,
		From: in.from, SharedAddress: isShared(in.from, s.Store.Settings()),
		OnConfirmed: func(name string) { s.recordLogin(in, name) },
		OnDenied: func(who permissions.Player, fault refusals.Fault) {
			s.recordFault(who, player.ForcedGroups(s.Store.Settings(), in.handshake.Hosts()...), fault)
		},
		OnAuthenticationFailed: func() { s.Identifier.Rates.countFailure(in.from, s.Store.Settings()) },
	}
}

// passThrough connects a client to its game, and returns the function that copies their bytes.
func (s *Server) passThrough(ctx context.Context, in *incoming) (func(), error) {
	s.Identifier.Origins.count(in.from, s.Store.Settings().GetClusterCidrs())
	if err := s.Identifier.checkNewLogin(in); err != nil {
		return nil, err
	}
	start, err := login.ReadStart(in.packets)
	if err != nil {
		return nil, err
	}
	in.claimedName = login.NameIn(in.handshake, start)
	connection, err := s.PassThrough.Connect(ctx, s.passedClient(in), start)
	if refusal, refused := errors.AsType[*passthrough.Refusal](err); refused {
		return nil, s.Identifier.reject(in, refusal.Reason, cmp.Or(refusal.Cause, admission.Cause(refusal.Reason)))
	}
	if err != nil {
		return nil, err
	}
	return connection.Run, nil
}

// passStatus lets a running game answer a server list ping. It returns false if the proxy must answer.
func (s *Server) passStatus(ctx context.Context, in *incoming) bool {
	return maintenanceOf(s.Store.View(), []string{in.passedTo}, s.Clock.Now()) == nil && s.PassThrough.RelayStatus(ctx, s.passedClient(in))
}

// passedListEntry returns the proxy's answer in place of the game's, for any version.
func (s *Server) passedListEntry(in *incoming) serverlist.Info {
	view, groups := s.Store.View(), []string{in.passedTo}
	info := s.listEntry(view, groups)
	info.Clients = directory.Clients{Protocols: []int32{in.handshake.Protocol}, Versions: view.GameVersion(in.passedTo)}
	if maintenanceOf(view, groups, s.Clock.Now()) != nil {
		return info
	}
	showGame(&info, view, in.passedTo)
	if info.Notice == nil && passthrough.WorldOf(view, in.passedTo).State() == directory.Down {
		info.Notice = new(s.Players.Localizer.Render("", messages.Text(messages.JoinNone)))
	}
	return info
}

// showGame gives an entry the MOTD and the limit that the game shows while it runs. An older manager
// sends neither.
func showGame(info *serverlist.Info, view *directory.View, name string) {
	group, world := view.Group(name), passthrough.WorldOf(view, name)
	if group.GetMaxPlayers() == 0 {
		return
	}
	if info.MOTD == view.Settings.GetNetwork() {
		// The ProxyGroup has no MOTD either. The game's default is the name of its server.
		info.MOTD = world.Name
	}
	// The game knows no tags.
	info.MOTD, info.Limit = cmp.Or(messages.Escape(group.GetMotd()), info.MOTD), int(group.GetMaxPlayers())
	info.Online = int(world.Server.GetPlayers())
}
