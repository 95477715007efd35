// SPDX-License-Identifier: Apache-2.0

package fleet

import (
	"context"
	"slices"

	"google.golang.org/protobuf/types/known/timestamppb"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// agentCapabilities are those of internal/agent.
var agentCapabilities = []string{agentv1alpha1.CapabilityWatchers}

// agent is the agent of a ready game that lists its players.
type agent struct {
	fleet    *Fleet
	server   string
	changed  trigger
	requests *channel.Tracker[agentv1alpha1.ServerMessage, agentv1alpha1.Answer]

	// admitted are the players who have a seat and are still connecting.
	online, admitted []*agentv1alpha1.Player
	// full makes the game report that every seat is taken.
	full bool
}

// addAgent adds the agent of a new server. The first servers of a group start with their players,
// and later servers stay empty.
func (f *Fleet) addAgent(server, group string) *agent {
	f.mu.Lock()
	defer f.mu.Unlock()
	a := &agent{fleet: f, server: server, changed: newTrigger(), requests: channel.NewTracker[agentv1alpha1.ServerMessage, agentv1alpha1.Answer](clock.RealClock{})}
	if len(f.groups[group]) < ServersPerGroup {
		f.groups[group], f.populated = append(f.groups[group], a), append(f.populated, a)
		for range playersPerServer {
			f.addPlayer(a)
		}
	}
	return a
}

func (a *agent) run(ctx context.Context, tokenFile string) {
	// RunServer returns only when ctx ends.
	_ = channel.RunServer(ctx, a.fleet.channelConfig(podspec.RoleServer, tokenFile, agentCapabilities), channel.ServerPeer{
		Report: a.report, Changed: a.changed, OnOrder: a.handleOrder, OnConnection: a.fleet.countConnection(&a.fleet.connectedAgents),
	})
}

func (a *agent) report() *agentv1alpha1.ServerMessage {
	a.fleet.mu.Lock()
	defer a.fleet.mu.Unlock()
	report := &agentv1alpha1.ServerReport{
		SampledAt: timestamppb.Now(), GameState: agentv1alpha1.GameState_GAME_STATE_READY,
		Forwarding: agentv1alpha1.ForwardingState_FORWARDING_STATE_ACTIVE, SecretDigest: secretDigest, MountedSecretDigest: secretDigest,
		Slots: Slots, JoinsOpen: true,
		Online: int32(len(a.online)), Players: slices.Clone(a.online),
		SeatsPending: int32(len(a.admitted)), Admitted: slices.Clone(a.admitted),
	}
	if a.full {
		report.Online = Slots
	}
	return &agentv1alpha1.ServerMessage{Message: &agentv1alpha1.ServerMessage_Report{Report: report}}
}

// TakeSeats fills servers of a group at once, until fewer than SpareSlots seats are free. servers is
// the group's current size. The returned function frees the seats again.
func (f *Fleet) TakeSeats(group string, servers int) func() {
	f.mu.Lock()
	defer f.mu.Unlock()
	free := servers * Slots
	for _, a := range f.groups[group] {
		free -= len(a.online)
	}
	var filled []*agent
	for _, a := range f.groups[group] {
		// The margin keeps the group short of seats while players move out of it.
		if margin := 20; free < SpareSlots-margin {
			break
		}
		free -= Slots - len(a.online)
		a.full, filled = true, append(filled, a)
		a.changed.requestReport()
	}
	return func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		for _, a := range filled {
			a.full = false
			a.changed.requestReport()
		}
	}
}
