// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"
	"google.golang.org/protobuf/testing/protocmp"
	"google.golang.org/protobuf/types/known/timestamppb"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/occupancy"
	"github.com/spawnery/spawnery-operator/internal/agent/players"
	"github.com/spawnery/spawnery-operator/internal/agent/probe"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

const (
	starting = agentv1alpha1.GameState_GAME_STATE_STARTING
	ready    = agentv1alpha1.GameState_GAME_STATE_READY
	silent   = agentv1alpha1.GameState_GAME_STATE_NOT_ANSWERING
	stopping = agentv1alpha1.GameState_GAME_STATE_STOPPING

	unverified = agentv1alpha1.ForwardingState_FORWARDING_STATE_UNSPECIFIED
	active     = agentv1alpha1.ForwardingState_FORWARDING_STATE_ACTIVE
	notActive  = agentv1alpha1.ForwardingState_FORWARDING_STATE_NOT_ACTIVE
	onlineMode = agentv1alpha1.ForwardingState_FORWARDING_STATE_ONLINE_MODE
	notWanted  = agentv1alpha1.ForwardingState_FORWARDING_STATE_NOT_WANTED
)

func lobbySpec() serverspec.Spec {
	return serverspec.Spec{
		Server: "lobby-ab2c", Group: "lobby", Flavor: serverspec.FlavorPaper,
		DataDir: "/data", Port: 25565, MaxPlayers: 50,
		Forwarding: serverspec.ForwardingVelocity, OnlineMode: true,
		GraceSeconds: 60, StopToken: "stop-token",
	}
}

func TestGameStatus(t *testing.T) {
	tests := map[string]struct {
		change func(*state)
		want   agentv1alpha1.GameState
		detail string
	}{
		"responsive with forwarding": {func(*state) {}, ready, ""},
		"not running":                {func(s *state) { s.game.Presence, s.game.Detail = players.Absent, "nothing listens" }, starting, "nothing listens"},
		"loading":                    {func(s *state) { s.game.Presence, s.game.Detail = players.Loading, "loading" }, starting, "loading"},
		"hung":                       {func(s *state) { s.game.Presence, s.game.Detail = players.Silent, "since noon" }, silent, "since noon"},
		"game announced its stop":    {func(s *state) { s.game.Presence, s.game.Detail = players.Stopping, "bye" }, stopping, "bye"},
		"preStop hook was called":    {func(s *state) { s.stopping = true }, stopping, "the game is stopping"},
		"forwarding is not verified": {func(s *state) { s.forwarding.state = unverified }, starting, "waiting for a probe login"},
		"probe was refused": {
			func(s *state) {
				s.recordProbe(0, 1, unverified, errors.New("throttled"))
				s.forwarding.state = unverified
			},
			starting, "could not verify forwarding: throttled",
		},
		"online mode": {func(s *state) { s.forwarding.state = onlineMode }, starting, "set online-mode to false in server.properties"},
		"Paper without forwarding": {
			func(s *state) { s.forwarding.state = notActive },
			starting, "set proxies.velocity.enabled to true in config/paper-global.yml",
		},
		"Fabric without its forwarding mod": {
			func(s *state) { s.forwarding.state, s.spec.Flavor = notActive, serverspec.FlavorFabric },
			starting, "install the FabricProxy-Lite mod",
		},
		"custom image without forwarding": {
			func(s *state) { s.forwarding.state, s.spec.Flavor = notActive, serverspec.FlavorCustom },
			starting, "or set spec.server.forwarding to None",
		},
		"forwarding is not required": {
			func(s *state) { s.forwarding.state, s.spec.Forwarding = notActive, serverspec.ForwardingNone },
			ready, "",
		},
		"verified in an earlier run": {func(s *state) { s.game.Run++ }, starting, "waiting for a probe login"},
		"contact was interrupted":    {func(s *state) { s.game.Contact++ }, ready, ""},
		"a detail does not affect readiness": {
			func(s *state) { s.game.Detail = "counted by ping" }, ready, "counted by ping",
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			s := state{spec: lobbySpec(), game: players.Observation{Presence: players.Answering}, forwarding: probeResult{state: active}}
			test.change(&s)
			if got := s.gameStatus(); got.state != test.want || !strings.Contains(got.detail, test.detail) {
				t.Errorf("gameStatus() = %v, %q, want %v, %q", got.state, got.detail, test.want, test.detail)
			}
		})
	}
}

func TestProbeDue(t *testing.T) {
	tests := map[string]struct {
		change func(*state)
		want   bool
	}{
		"already verified":           {func(*state) {}, false},
		"new run":                    {func(s *state) { s.game.Run++ }, true},
		"contact was interrupted":    {func(s *state) { s.game.Contact++ }, true},
		"forwarding is not active":   {func(s *state) { s.forwarding.state = notActive }, true},
		"game is loading":            {func(s *state) { s.game.Run++; s.game.Presence = players.Loading }, false},
		"game is stopping":           {func(s *state) { s.game.Run++; s.stopping = true }, false},
		"forwarding is not required": {func(s *state) { s.game.Run++; s.spec.Forwarding = serverspec.ForwardingNone }, false},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			s := state{spec: lobbySpec(), game: players.Observation{Presence: players.Answering}, forwarding: probeResult{state: active}}
			test.change(&s)
			if got := s.probeDue(); got != test.want {
				t.Errorf("probeDue() = %t, want %t", got, test.want)
			}
		})
	}
}

func TestProbeOfEarlierRunIsIgnored(t *testing.T) {
	s := state{spec: lobbySpec(), game: players.Observation{Presence: players.Answering, Run: 1}}
	s.recordProbe(0, 0, active, nil)
	if got := s.forwardingState(); got != unverified {
		t.Errorf("forwardingState() after a probe of an earlier run = %v, want %v", got, unverified)
	}
	s.recordProbe(1, 0, active, nil)
	s.recordProbe(1, 1, unverified, errors.New("throttled"))
	if got := s.forwardingState(); got != active {
		t.Errorf("forwardingState() after a failed probe = %v, want %v", got, active)
	}
}

func TestLimitsFollowGroupUpToGameMaximum(t *testing.T) {
	tests := map[string]struct {
		maxPlayers, playable int
		want                 occupancy.Limits
	}{
		"no settings from the manager": {0, 0, occupancy.Limits{Slots: 50, Playable: 50}},
		"playable seats":               {50, 12, occupancy.Limits{Slots: 50, Playable: 12}},
		"a smaller group":              {20, 0, occupancy.Limits{Slots: 20, Playable: 20}},
		"a larger group":               {80, 0, occupancy.Limits{Slots: 50, Playable: 50}},
		"more playable than slots":     {20, 30, occupancy.Limits{Slots: 20, Playable: 20}},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			s := state{spec: lobbySpec(), maxPlayers: test.maxPlayers, playable: test.playable}
			if got := s.limits(); got != test.want {
				t.Errorf("limits() = %+v, want %+v", got, test.want)
			}
		})
	}
}

func TestReportContainsPlayersAndSeats(t *testing.T) {
	noon := time.Date(2026, 11, 30, 12, 0, 0, 0, time.UTC)
	id := uuid.MustParse("aaaaaaaa-0000-0000-0000-000000000001")
	s := state{spec: lobbySpec(), forwarding: probeResult{state: active}, game: players.Observation{
		Presence: players.Answering, Counted: true,
		Sample: occupancy.Sample{At: noon, Online: 3, Players: []seatrequest.Player{{UUID: id, Name: "Alice"}, {Name: "Bob"}}},
	}}
	want := &agentv1alpha1.ServerReport{
		SampledAt: timestamppb.New(noon), GameState: ready, Forwarding: active,
		Online: 3, Players: []*agentv1alpha1.Player{{Uuid: id[:], Name: "Alice"}, {Name: "Bob"}},
		Slots: 50, JoinsOpen: true, SeatsPending: 2, TickRate: &agentv1alpha1.TickRate{State: agentv1alpha1.TickState_TICK_STATE_MEASURING},
		Admitted: []*agentv1alpha1.Player{{Uuid: id[:], Name: "Cyd"}, {Name: "Dan"}},
	}
	admitted := []seatrequest.Player{{UUID: id, Name: "Cyd"}, {Name: "Dan"}}
	if diff := cmp.Diff(want, s.report(2, admitted), protocmp.Transform()); diff != "" {
		t.Errorf("report (-want +got):\n%s", diff)
	}
}

func TestReportWithoutPlayerCountHasNoSample(t *testing.T) {
	s := state{spec: lobbySpec(), game: players.Observation{Presence: players.Absent, Detail: "nothing listens"}}
	want := &agentv1alpha1.ServerReport{
		GameState: starting, Detail: "nothing listens", Slots: 50, JoinsOpen: true,
	}
	if diff := cmp.Diff(want, s.report(0, nil), protocmp.Transform()); diff != "" {
		t.Errorf("report (-want +got):\n%s", diff)
	}
	s.spec.Forwarding = serverspec.ForwardingNone
	if got := s.report(0, nil).GetForwarding(); got != notWanted {
		t.Errorf("forwarding = %v, want %v", got, notWanted)
	}
}

func TestForwardingProblemSuggestsImageType(t *testing.T) {
	// The manager truncates a report's detail to this length.
	const maxDetail = 256
	for flavor, want := range map[serverspec.Flavor]string{serverspec.FlavorPaper: "PAPER", serverspec.FlavorFabric: "FABRIC"} {
		s := state{spec: lobbySpec(), forwarding: probeResult{state: notActive}}
		s.spec.Flavor = flavor
		if got := s.forwardingProblem(); !strings.Contains(got, "set TYPE in spec.env, for example to "+want) || len(got) > maxDetail {
			t.Errorf("%s: forwardingProblem() = %q (%d characters), want TYPE %s in at most %d", flavor, got, len(got), want, maxDetail)
		}
	}
}

func TestStopLeavesTenSecondsOfGracePeriod(t *testing.T) {
	for want, spec := range map[time.Duration]serverspec.Spec{
		50 * time.Second: {GraceSeconds: 60},
		2 * time.Second:  {GraceSeconds: 12},
		time.Second:      {GraceSeconds: 5},
	} {
		if got := stopTimeout(spec.IdleGrace()); got != want {
			t.Errorf("stopTimeout() with a grace period of %d s = %s, want %s", spec.GraceSeconds, got, want)
		}
	}
}

func TestGamesRefusalOfAProbeIsNotQuoted(t *testing.T) {
	s := state{spec: serverspec.Spec{Forwarding: serverspec.ForwardingVelocity}, game: players.Observation{Presence: players.Answering, Run: 1}}
	s.recordProbe(1, 1, agentv1alpha1.ForwardingState_FORWARDING_STATE_UNSPECIFIED, &probe.RefusedError{Reason: "password=hunter2"})
	if got := s.gameStatus().detail; strings.Contains(got, "hunter2") || !strings.Contains(got, "refused a login") {
		t.Errorf("detail = %q, want the refusal without its message", got)
	}
}
