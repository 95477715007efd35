// SPDX-License-Identifier: Apache-2.0

package simulator

import (
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/phase"
)

// propagationDelay is the longest time that a change needs to reach all parts of a healthy network.
const propagationDelay = 3 * time.Second

// actualState is the real state of a group, which the manager may not know yet.
type actualState struct {
	// alive counts Servers that are not leaving and have not failed. starting counts the alive
	// Servers that were never Ready. startingUpdated counts the starting Servers that have the
	// current spec.
	alive, starting, startingUpdated int
	// outdated counts alive Servers with an old spec. joinable counts Servers that players can
	// join, and free counts their free seats.
	outdated, joinable, free int
	// serving counts alive Servers with the current spec that have been Ready. retiring counts
	// Servers that retire for a rollout.
	serving, retiring int
	// startWillFail is true while a starting server can never become Ready.
	startWillFail bool
	// established counts the Servers whose agents are expected to report. reporting counts how many
	// of them have a fresh report.
	established, reporting int
}

func (g *group) actualState() actualState {
	var t actualState
	for _, s := range g.servers {
		if s.stored != nil {
			t.add(s)
		}
	}
	return t
}

func (t *actualState) add(s *server) {
	// After an undo, a server can be back in service before its retire reason is removed.
	returned := s.stored.Status.Phase == v1alpha1.ServerReady && !s.outdated()
	if s.stored.Spec.RetireReason == v1alpha1.RetireChangeover && !returned && !s.failed() {
		t.retiring++
	}
	if s.unretiring() {
		t.addEstablished(s)
	}
	if s.leaving() {
		return
	}
	t.alive++
	if s.outdated() {
		t.outdated++
	}
	if s.firstStart() {
		t.addStarting(s)
		return
	}
	if !s.outdated() {
		t.serving++
	}
	t.addEstablished(s)
	if s.joinable() {
		t.joinable++
		t.free += s.pod.freeSeats()
	}
}

func (t *actualState) addStarting(s *server) {
	t.starting++
	if !s.outdated() {
		t.startingUpdated++
	}
	if p := s.pod; p != nil {
		t.startWillFail = t.startWillFail || p.outcome != StartSucceeds || p.node == nil || p.node.dead || p.state == notAnswering || p.ended()
	}
}

func (t *actualState) addEstablished(s *server) {
	t.established++
	if s.pod != nil && s.pod.hasFreshReport() {
		t.reporting++
	}
}

// noneReporting returns true if some servers are expected to report, but none of them reports.
func (t *actualState) noneReporting() bool { return t.established > 0 && t.reporting == 0 }

// missingSeats returns the number of missing seats. Seats on starting servers count as available.
func (t *actualState) missingSeats(s *limits, waiting int) int {
	return s.spare + min(waiting, s.capacity) - t.free - t.starting*s.capacity
}

// unretiring returns true if the retire reason was cleared but the phase is still Retiring.
func (s *server) unretiring() bool {
	return s.stored.Status.Phase == v1alpha1.ServerRetiring && s.stored.Spec.RetireReason == v1alpha1.RetireNone
}

func (s *server) failed() bool { return s.stored.Status.Phase == v1alpha1.ServerFailed }

// outdated returns true if the server's spec differs from the group's.
func (s *server) outdated() bool { return s.stored.Spec.PodHash != s.group.podHash }

// knownOccupied returns true if the server has players or reserved seats, and the last reservation
// is older than propagationDelay, so the manager must know about it.
func (s *server) knownOccupied() bool {
	return len(s.pod.players)+s.pod.incoming > 0 && s.group.w.now.Sub(s.pod.lastSeatAt) > propagationDelay
}

// mostAgentsSilent returns true while at least three agents, and more than half of all agents, have
// no fresh report.
func (w *World) mostAgentsSilent() bool {
	if w.now.Sub(w.manager.leaderSince) < model.LeaderSyncTimeout {
		return false
	}
	agents, silent := 0, 0
	for _, s := range w.servers {
		if s.stored == nil || s.pod == nil || s.pod.status != phase.PodReady || s.pod.deleting || !isTrue(s.stored.Status.WasRegistered) {
			continue
		}
		agents++
		if !s.pod.hasFreshReport() {
			silent++
		}
	}
	return silent >= 3 && 2*silent > agents
}
