// SPDX-License-Identifier: Apache-2.0

package player

import (
	"errors"
	"slices"
	"testing"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/routing"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement/backend"
)

var (
	searchStart = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	noSeats     = &placement.NoPlaceError{Reason: placement.NoSeats}
	noServers   = &placement.NoPlaceError{Reason: placement.NoServers}
	group       = protocol.Plain("BedWars")
)

func viewOf(doors map[string]agentv1alpha1.AdmissionState) *directory.View {
	store := directory.NewStore()
	list := &agentv1alpha1.Directory{Revision: 1, Full: true}
	for name, door := range doors {
		list.Servers = append(list.Servers, &agentv1alpha1.DirectoryServer{Name: name, Door: door})
	}
	store.Apply(list)
	return store.View()
}

func TestFailedServerBacksOffExponentially(t *testing.T) {
	s, now := newSearch(routing.ByChoice, searchStart, time.Minute), searchStart
	for _, seconds := range []int{1, 2, 4, 8, 15, 15} {
		s.recordFailure("lobby-a", errors.New("connection refused"), now)
		wait := time.Duration(seconds) * time.Second
		if got := s.excluded(now.Add(wait - 1)); !slices.Equal(got, []string{"lobby-a"}) {
			t.Errorf("just before %s: excluded = %v, want [lobby-a]", wait, got)
		}
		now = now.Add(wait)
		if got := s.excluded(now); len(got) != 0 {
			t.Errorf("after %s: excluded = %v, want none", wait, got)
		}
	}
}

func TestAvoidedServerIsExcludedUntilItCloses(t *testing.T) {
	open, closed := agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN, agentv1alpha1.AdmissionState_ADMISSION_STATE_CLOSED
	for name, tt := range map[string]struct {
		doors map[string]agentv1alpha1.AdmissionState
		want  int
	}{
		"server is open":           {map[string]agentv1alpha1.AdmissionState{"lobby-a": open}, 1},
		"server is draining":       {map[string]agentv1alpha1.AdmissionState{"lobby-a": agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING}, 1},
		"a plugin closed the door": {map[string]agentv1alpha1.AdmissionState{"lobby-a": agentv1alpha1.AdmissionState_ADMISSION_STATE_BY_NAME}, 1},
		"server is closed":         {map[string]agentv1alpha1.AdmissionState{"lobby-a": closed}, 0},
		"server is removed":        {nil, 0},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSearch(routing.ByNeed, searchStart, time.Minute)
			s.avoid("lobby-a")
			s.pruneExclusions(viewOf(tt.doors))
			if got := s.excluded(searchStart.Add(time.Hour)); len(got) != tt.want {
				t.Errorf("excluded = %v, want %d servers", got, tt.want)
			}
		})
	}
}

func TestSearchHasFailed(t *testing.T) {
	banned := &backend.RefusedError{Reason: protocol.Plain("banned")}
	noRoom := &backend.RefusedError{Reason: protocol.Text{Translate: serverFull, Fallback: "The server is full!"}}
	for name, tt := range map[string]struct {
		loginErr error
		noPlace  *placement.NoPlaceError
		after    time.Duration
		want     bool
	}{
		"continues before the deadline":              {nil, noSeats, time.Second, false},
		"fails at the deadline":                      {nil, noSeats, time.Minute, true},
		"fails when every server refused the player": {banned, noServers, time.Second, true},
		"continues when other servers are full":      {banned, noSeats, time.Second, false},
		"continues when the server was full":         {noRoom, noServers, time.Second, false},
		"continues after a connection error":         {errors.New("reset"), noServers, time.Second, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSearch(routing.ByChoice, searchStart, time.Minute)
			if tt.loginErr != nil {
				s.recordFailure("lobby-a", tt.loginErr, searchStart)
			}
			if got := s.hasFailed(tt.noPlace, searchStart.Add(tt.after)); got != tt.want {
				t.Errorf("hasFailed() = %v, want %v", got, tt.want)
			}
		})
	}
}

func TestSearchFailureMessage(t *testing.T) {
	unsafe := &backend.ForwardingError{State: agentv1alpha1.ForwardingState_FORWARDING_STATE_NOT_ACTIVE}
	for name, tt := range map[string]struct {
		hold     time.Duration
		loginErr error
		noPlace  *placement.NoPlaceError
		want     string
	}{
		"full, not held":           {0, nil, noSeats, "This round is full."},
		"no server, not held":      {0, nil, noServers, "No server is available right now. Please try again in a moment."},
		"held":                     {time.Minute, nil, noSeats, "No slot became available in BedWars. Please try again in a moment."},
		"server sent a reason":     {time.Minute, &backend.RefusedError{Reason: protocol.Plain("banned")}, noSeats, "Could not connect to lobby-a: banned"},
		"forwarding is not active": {time.Minute, unsafe, noSeats, "lobby-a is not set up for this network. Please contact an administrator."},
		"server did not respond":   {time.Minute, errors.New("reset"), noSeats, "No slot became available in BedWars. Please try again in a moment."},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSearch(routing.ByChoice, searchStart, tt.hold)
			if tt.loginErr != nil {
				s.recordFailure("lobby-a", tt.loginErr, searchStart)
			}
			if got := s.failureMessage(tt.noPlace, group).String(); got != tt.want {
				t.Errorf("failureMessage() = %q, want %q", got, tt.want)
			}
		})
	}
}

func TestRefusalOfAFullRoundNamesTheGroup(t *testing.T) {
	store := directory.NewStore()
	store.Apply(&agentv1alpha1.Directory{
		Full:    true,
		Groups:  []*agentv1alpha1.DirectoryGroup{{Name: "duel", DisplayName: "Sky Duel"}},
		Servers: []*agentv1alpha1.DirectoryServer{{Name: "duel-ppkd", Group: "duel"}},
	})
	for _, target := range []string{"duel", "duel-ppkd"} {
		for _, err := range []error{&placement.NoPlaceError{Reason: placement.NoSeats}, &seatrequest.Refusal{}} {
			if got := refusalText(store.View(), target, err); got.Translate != "spawnery.join.full" || got.With[0].Text != "Sky Duel" {
				t.Errorf("refusalText(%s, %T) = %#v, want spawnery.join.full with Sky Duel", target, err, got)
			}
		}
	}
	if got := refusalText(store.View(), "duel-ppkd", errors.New("timeout")).With[0].Text; got != "duel-ppkd" {
		t.Errorf("a failed connection names %q, want the server", got)
	}
}
