// SPDX-License-Identifier: Apache-2.0

package admission

import (
	"cmp"
	"context"
	"strconv"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/joinrules"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
	"github.com/spawnery/spawnery-operator/internal/proxy/fleet"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/ticket"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
)

const (
	// maxClosureChecks limits the players whose permissions are looked up at once.
	maxClosureChecks = 64
)

// JoinRules enforces bans, the allowlist and maintenance, at the login and for players who are online.
type JoinRules struct {
	Roster      *fleet.Roster
	Store       *directory.Store
	Permissions *permissions.Checker
	Clock       clock.WithTicker
	// Identifier is optional.
	Identifier *BanIdentifier
	// Grace replaces joinrules.ClosureGrace. It is optional.
	Grace time.Duration

	closures map[*player.Player]*closureState
}

func clientOf(p *player.Player) joinrules.Client {
	return joinrules.Client{Player: p.Identity(), Address: p.Address(), Bypass: p.Bypass().Network}
}

// decide also records whether the player bypasses a maintenance of the network.
func (j *JoinRules) decide(p *player.Player) joinrules.Decision {
	decision := j.Store.View().Rules.Decide(clientOf(p), j.Permissions, j.Clock.Now())
	p.SetBypass(ticket.Bypass{Network: decision.Bypass, Group: p.Bypass().Group})
	return decision
}

func (j *JoinRules) banRefusal(p *player.Player) *protocol.Text {
	return j.Store.View().Rules.BanRefusal(clientOf(p), j.Clock.Now())
}

// RunBans disconnects banned players after each change of the rules, until ctx ends. It looks up no
// permission, so a slow permission source cannot delay a ban.
func (j *JoinRules) RunBans(ctx context.Context) {
	for {
		rules := j.Store.View().Rules
		for _, p := range j.Roster.All() {
			if reason := j.banRefusal(p); reason != nil {
				j.Identifier.note(rules, p.Identity(), j.Clock.Now())
				// Disconnect can block on a write to a dead client.
				go p.Disconnect(*reason)
			}
		}
		if !j.Store.WaitForRules(ctx, rules, nil) {
			return
		}
	}
}

// closureState is what the proxy remembers about a player between two checks.
type closureState struct {
	countdown joinrules.Countdown
	// toldGroup is the closed group that the player was told about.
	toldGroup string
}

// RunClosures applies the allowlist and the maintenance rules to the players who are online, until
// ctx ends.
func (j *JoinRules) RunClosures(ctx context.Context) {
	ticker := j.Clock.NewTicker(joinrules.ClosureInterval)
	defer ticker.Stop()
	for {
		rules := j.Store.View().Rules
		j.CheckClosures()
		if !j.Store.WaitForRules(ctx, rules, ticker.C()) {
			return
		}
	}
}

// CheckClosures checks all players once. Calls must not overlap.
func (j *JoinRules) CheckClosures() {
	before := j.closures
	j.closures = make(map[*player.Player]*closureState, len(before))
	if !j.Store.View().Rules.Closes(j.Clock.Now()) {
		for _, p := range j.Roster.All() {
			p.SetBypass(ticket.Bypass{})
		}
		return
	}
	var checks errgroup.Group
	checks.SetLimit(maxClosureChecks)
	for _, p := range j.Roster.All() {
		state := cmp.Or(before[p], &closureState{})
		j.closures[p] = state
		checks.Go(func() error {
			j.checkNetworkClosure(p, state)
			j.checkGroupClosure(p, state)
			return nil
		})
	}
	_ = checks.Wait()
}

// checkNetworkClosure warns a player who may no longer be on the network, and later disconnects them.
func (j *JoinRules) checkNetworkClosure(p *player.Player, state *closureState) {
	decision, grace := j.decide(p), cmp.Or(j.Grace, joinrules.ClosureGrace)
	switch state.countdown.Next(decision, j.Clock.Now(), grace) {
	case joinrules.Stay:
	case joinrules.Warn:
		p.QueueChat(*decision.Refusal)
		p.QueueChat(messages.Text(messages.RuleWarning, protocol.Plain(strconv.Itoa(int(grace.Seconds())))))
	case joinrules.Disconnect:
		go p.Disconnect(*decision.Refusal)
	}
}

// checkGroupClosure moves a player off a group in maintenance. Without a seat in a fallback group
// the player stays, and the next check tries again.
func (j *JoinRules) checkGroupClosure(p *player.Player, state *closureState) {
	view, server, bypass := j.Store.View(), p.Server(), p.Bypass()
	group := view.Server(server).GetGroup()
	notice, closed := view.MaintenanceText(group, j.Clock.Now())
	switch {
	case server == "": // A transferred player keeps the bypass on the way to their server.
	case !closed:
		bypass.Group, state.toldGroup = "", ""
	case bypass.Group == group || permissions.BypassesMaintenance(j.Permissions, p.Identity(), group):
		bypass.Group = group
	default:
		if state.toldGroup != group {
			state.toldGroup = group
			p.QueueChat(notice)
		}
		p.MoveOffClosedGroup(server)
	}
	p.SetBypass(bypass)
}
