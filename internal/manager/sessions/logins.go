// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/lockout"
)

const (
	// maxRefusals limits the refusals of each ProxyGroup, and those that are read from one report.
	maxRefusals = 8
	// maxNameBytes is the limit of an object's name, and more than that of a player's.
	maxNameBytes = 253
)

var refusalCauses = map[agentv1alpha1.RefusalCause]lockout.Cause{
	agentv1alpha1.RefusalCause_REFUSAL_CAUSE_NO_PERMISSION:        lockout.NoPermission,
	agentv1alpha1.RefusalCause_REFUSAL_CAUSE_PERMISSION_UNCHECKED: lockout.PermissionUnchecked,
	agentv1alpha1.RefusalCause_REFUSAL_CAUSE_GAME_REFUSED:         lockout.GameRefused,
	agentv1alpha1.RefusalCause_REFUSAL_CAUSE_GAME_SILENT:          lockout.GameSilent,
}

// loginHistory merges the login outcomes of a network's proxies, and outlasts each of them.
type loginHistory struct {
	watchedSince, playedAt time.Time
	// refusals holds the last refusal of each player by ProxyGroup, oldest first.
	refusals map[string][]lockout.Refusal
}

// Logins returns what has happened to the logins at a network's proxies.
func (s *Store) Logins(network types.NamespacedName) lockout.Logins {
	s.mu.RLock()
	defer s.mu.RUnlock()
	ns := s.index.namespaces[network.Namespace]
	if ns == nil || ns.logins[network.Name] == nil {
		return lockout.Logins{}
	}
	history := ns.logins[network.Name]
	logins := lockout.Logins{WatchedSince: history.watchedSince, PlayedAt: history.playedAt}
	for _, refusals := range history.refusals {
		logins.Refusals = append(logins.Refusals, refusals...)
	}
	return logins
}

// recordLogins merges a proxy's new report, and wakes the network's ProxyGroups if a lockout may have begun or ended.
func (s *Store) recordLogins(p *proxy, before *agentv1alpha1.ProxyReport, now time.Time) {
	history := p.namespace.logins[p.pod.Network]
	if history == nil {
		history = &loginHistory{watchedSince: now, refusals: map[string][]lockout.Refusal{}}
		p.namespace.logins[p.pod.Network] = history
	}
	changed := history.recordPlay(p.lastPlayed(now))
	refused, known := p.report.GetLoginOutcomes().GetRefused(), before.GetLoginOutcomes().GetRefused()
	for _, login := range refused[max(0, len(refused)-maxRefusals):] {
		if !slices.ContainsFunc(known, func(old *agentv1alpha1.RefusedLogin) bool { return proto.Equal(old, login) }) {
			changed = true
			history.recordRefusal(lockout.Refusal{
				Player: shorten.Bytes(login.GetPlayer(), maxNameBytes), ProxyGroup: p.pod.Group, At: p.skew.toManagerTime(login.GetRefusedAt(), now),
				Group: shorten.Bytes(login.GetGroup(), maxNameBytes), Cause: refusalCauses[login.GetCause()],
			})
		}
	}
	if changed {
		s.triggers.add(ProxyGroup, p.pod.Pod.Namespace, p.pod.Group)
		for other := range p.peers {
			s.triggers.add(ProxyGroup, other.pod.Pod.Namespace, other.pod.Group)
		}
	}
}

// lastPlayed returns the last time at which the proxy or a game of its network is known to have had a player.
// Only a game knows whether a passed connection has joined, and who comes without a proxy.
func (p *proxy) lastPlayed(now time.Time) time.Time {
	outcomes := p.report.GetLoginOutcomes()
	if outcomes == nil && p.players() > 0 {
		// An older proxy does not say whether its players are in a world.
		return now
	}
	played := p.skew.toManagerTime(outcomes.GetPlayedAt(), now)
	if now.Sub(played) < time.Second {
		// This spares a busy network the search.
		return played
	}
	for srv := range p.namespace.serversOf(p.pod.Network) {
		// A server outside the cluster has players of its own.
		if !srv.pod.External && srv.report.GetOnline() > 0 && srv.isFresh(now) {
			played = model.Later(played, srv.sampledAt)
		}
	}
	return played
}

// recordPlay reports whether the player may end a lockout. The first player can end one that an earlier manager has reported.
func (h *loginHistory) recordPlay(at time.Time) bool {
	before := h.playedAt
	if !at.After(before) {
		return false
	}
	h.playedAt = at
	for _, refusals := range h.refusals {
		if last := refusals[len(refusals)-1].At; last.After(before) && !last.After(at) {
			return true
		}
	}
	return before.IsZero()
}

func (h *loginHistory) recordRefusal(refusal lockout.Refusal) {
	list := h.refusals[refusal.ProxyGroup]
	if i := slices.IndexFunc(list, func(old lockout.Refusal) bool { return old.Player == refusal.Player }); i < 0 {
		list = append(list, refusal)
	} else if refusal.At.After(list[i].At) {
		list[i] = refusal
	}
	slices.SortFunc(list, func(a, b lockout.Refusal) int { return a.At.Compare(b.At) })
	h.refusals[refusal.ProxyGroup] = list[max(0, len(list)-maxRefusals):]
}
