// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/expectations"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
)

var now = time.Date(2026, 9, 18, 20, 0, 0, 0, time.UTC)

// fakeReports implements Reports and returns the same values for every server.
type fakeReports struct {
	agent    sessions.ServerState
	presence sessions.Presence
	empty    bool
}

func (c fakeReports) Server(types.UID) sessions.ServerState { return c.agent }

func (c fakeReports) Presence(types.NamespacedName) sessions.Presence { return c.presence }

func (c fakeReports) EmptySince(types.NamespacedName, []types.UID) (time.Time, bool) {
	return now.Add(-time.Hour), c.empty
}

func agentReport(freshness sessions.Freshness, online, pending int32) sessions.ServerState {
	return sessions.ServerState{
		Freshness: freshness, SampledAt: now, Connected: true,
		Report: &agentv1alpha1.ServerReport{Online: online, SeatsPending: pending},
	}
}

func TestPresenceCombinesReports(t *testing.T) {
	tests := map[string]struct {
		channel      fakeReports
		wantOccupied bool
		wantPlayers  int
	}{
		"the game reports no players":                           {fakeReports{agent: agentReport(sessions.Fresh, 0, 0)}, false, 0},
		"the game reports players":                              {fakeReports{agent: agentReport(sessions.Fresh, 3, 0)}, true, 3},
		"the proxies report more players than the game":         {fakeReports{agent: agentReport(sessions.Fresh, 1, 0), presence: sessions.Presence{Online: 2}}, true, 2},
		"a player is connecting":                                {fakeReports{agent: agentReport(sessions.Fresh, 0, 0), presence: sessions.Presence{Incoming: 1}}, true, 0},
		"a seat is reserved":                                    {fakeReports{agent: agentReport(sessions.Fresh, 0, 1), empty: true}, true, 0},
		"the report is stale":                                   {fakeReports{agent: agentReport(sessions.Stale, 0, 0)}, true, 0},
		"the agent has never reported":                          {fakeReports{}, true, 0},
		"the report is stale and all proxies report no players": {fakeReports{agent: agentReport(sessions.Stale, 0, 0), empty: true}, false, 0},
		"the proxies override a stale player count":             {fakeReports{agent: agentReport(sessions.Stale, 4, 0), empty: true}, false, 4},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			server := &v1alpha1.Server{Status: v1alpha1.ServerStatus{WasRegistered: new(true)}}
			got := PresenceOf(server, test.channel, nil)
			if got.Occupied(now) != test.wantOccupied {
				t.Errorf("occupied = %t, want %t", got.Occupied(now), test.wantOccupied)
			}
			if got.Counts.Players() != test.wantPlayers {
				t.Errorf("players = %d, want %d", got.Counts.Players(), test.wantPlayers)
			}
		})
	}
}

func TestServerOfUsesStatusAndGroup(t *testing.T) {
	group := Group{PodHash: "new", PlayableSlots: 12, MaxPlayers: 50}
	server := &v1alpha1.Server{Spec: v1alpha1.ServerSpec{PodHash: "old", Ordinal: new(int32(3))}}
	got := ServerOf(server, group, model.PodObserved, model.Presence{})
	if got.Phase != v1alpha1.ServerPending || got.Ordinal != 3 || got.Spec != model.SpecOld || got.Playable != 12 || got.Slots != 50 {
		t.Errorf("new server = %+v, want Pending, ordinal 3, an old spec and the group's seats", got)
	}
	server.Status = v1alpha1.ServerStatus{Phase: v1alpha1.ServerReady, Slots: new(int32(40)), PlayableSlots: new(int32(60)), JoinsOpen: new(false)}
	got = ServerOf(server, group, model.PodObserved, model.Presence{})
	if got.Playable != 40 || got.Slots != 40 || got.Door != model.DoorClosed {
		t.Errorf("server = %+v, want a closed door and its own seats, limited to its slots", got)
	}
}

func TestServerOfDetectsTerminatingClaim(t *testing.T) {
	for reason, want := range map[string]model.ClaimState{
		v1alpha1.ReasonClaimTerminating: model.ClaimTerminating, v1alpha1.ReasonAccepted: model.ClaimRetained, "": model.ClaimRetained,
	} {
		server := &v1alpha1.Server{}
		if reason != "" {
			server.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionAccepted, Reason: reason}}
		}
		if got := ServerOf(server, Group{}, model.PodObserved, model.Presence{}).Claim; got != want {
			t.Errorf("reason %q: claim state = %v, want %v", reason, got, want)
		}
	}
}

func TestDoorFollowsStatus(t *testing.T) {
	status := func(edit func(*v1alpha1.ServerStatus)) v1alpha1.ServerStatus {
		s := v1alpha1.ServerStatus{Phase: v1alpha1.ServerReady, WasRegistered: new(true), Registered: new(true)}
		edit(&s)
		return s
	}
	drained := func(s *v1alpha1.ServerStatus) {
		s.Registered, s.DrainStartedAt = new(false), new(metav1.NewTime(now))
	}
	tests := map[string]struct {
		status v1alpha1.ServerStatus
		want   agentv1alpha1.AdmissionState
	}{
		"registered":                    {status(func(*v1alpha1.ServerStatus) {}), agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN},
		"registered with a closed door": {status(func(s *v1alpha1.ServerStatus) { s.JoinsOpen = new(false) }), agentv1alpha1.AdmissionState_ADMISSION_STATE_BY_NAME},
		"retiring":                      {status(func(s *v1alpha1.ServerStatus) { s.Phase, s.Registered = v1alpha1.ServerRetiring, new(false) }), agentv1alpha1.AdmissionState_ADMISSION_STATE_CLOSED},
		"lost its readiness":            {status(func(s *v1alpha1.ServerStatus) { s.Phase, s.Registered = v1alpha1.ServerStarting, new(false) }), agentv1alpha1.AdmissionState_ADMISSION_STATE_CLOSED},
		"draining":                      {status(func(s *v1alpha1.ServerStatus) { drained(s); s.Phase = v1alpha1.ServerDraining }), agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING},
		"failed with players":           {status(func(s *v1alpha1.ServerStatus) { drained(s); s.Phase = v1alpha1.ServerFailed }), agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING},
		"starting again after a drain":  {status(func(s *v1alpha1.ServerStatus) { drained(s); s.Phase = v1alpha1.ServerStarting }), agentv1alpha1.AdmissionState_ADMISSION_STATE_CLOSED},
		"terminating without a drain":   {status(func(s *v1alpha1.ServerStatus) { s.Phase, s.Registered = v1alpha1.ServerTerminating, new(false) }), agentv1alpha1.AdmissionState_ADMISSION_STATE_CLOSED},
		"terminating after a drain":     {status(func(s *v1alpha1.ServerStatus) { drained(s); s.Phase = v1alpha1.ServerTerminating }), agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			if got := DoorOf(&test.status); got != test.want {
				t.Errorf("door = %v, want %v", got, test.want)
			}
		})
	}
}

func TestPendingWritesAreApplied(t *testing.T) {
	server := &v1alpha1.Server{}
	server.UID, server.Spec.RetireReason = "1", v1alpha1.RetirePin
	observed := model.Server{Retire: v1alpha1.RetirePin}
	ApplyPending(&observed, server, expectations.Pending{})
	if observed.Retire != v1alpha1.RetirePin || observed.Deletion != model.DeletionNone {
		t.Errorf("server without pending writes = %+v, want it unchanged", observed)
	}
	pending := expectations.Pending{}
	pending.Deletes = map[types.UID]struct{}{"1": {}}
	pending.Retires = map[types.UID]v1alpha1.RetireReason{"1": v1alpha1.RetireNone}
	ApplyPending(&observed, server, pending)
	if observed.Retire != v1alpha1.RetireNone || observed.Deletion != model.DeletionRequested {
		t.Errorf("server with pending writes = %+v, want it unretired and deleted", observed)
	}
}
