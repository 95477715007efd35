// SPDX-License-Identifier: Apache-2.0

package lockout

import (
	"testing"
	"time"
)

func TestDecide(t *testing.T) {
	now := time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC)
	// ago returns the zero time for 0.
	ago := func(minutes int) time.Time {
		if minutes == 0 {
			return time.Time{}
		}
		return now.Add(-time.Duration(minutes) * time.Minute)
	}
	here := func(player string, minutes int) Refusal {
		return Refusal{Player: player, ProxyGroup: "edge", At: ago(minutes)}
	}
	there := func(player string, minutes int) Refusal {
		return Refusal{Player: player, ProxyGroup: "other", At: ago(minutes)}
	}
	three := []Refusal{here("ada", 5), here("bob", 1), here("eve", 3)}
	for name, tt := range map[string]struct {
		refusals []Refusal
		// These are minutes ago.
		watched, played, reported, wantRecheck int
		want                                   State
	}{
		"three players are locked out":                     {refusals: three, played: 6, want: LockedOut, wantRecheck: -9},
		"two players are not":                              {refusals: three[:2]},
		"a player at two ProxyGroups counts once":          {refusals: []Refusal{here("ada", 1), there("ada", 2), here("bob", 1)}},
		"the players of all ProxyGroups add up":            {refusals: []Refusal{here("ada", 2), there("bob", 1), there("eve", 1)}, want: LockedOut, wantRecheck: -8},
		"a ProxyGroup that refused nobody is not blamed":   {refusals: []Refusal{there("ada", 1), there("bob", 1), there("eve", 1)}},
		"refusals that are ten minutes apart do not add":   {refusals: []Refusal{here("ada", 10), here("bob", 2), here("eve", 1)}},
		"a refusal while somebody played does not count":   {refusals: three, played: 4},
		"one player keeps a lockout up":                    {refusals: []Refusal{here("ada", 9)}, reported: 60, want: LockedOut, wantRecheck: -1},
		"a lockout ends ten minutes after a refusal":       {refusals: []Refusal{here("ada", 10)}, watched: 1, reported: 60},
		"a join ends a lockout, and three must come again": {refusals: three, played: 2, reported: 3},
		"a lockout stays until a proxy has reported":       {reported: 60, want: Unconfirmed},
		"a lockout outlasts a restart of everything":       {watched: 2, reported: 60, want: Unconfirmed, wantRecheck: -8},
		"a forgotten lockout ends after ten minutes":       {watched: 10, reported: 60},
		"a join ends a forgotten lockout":                  {watched: 2, played: 1, reported: 60},
		"a restart begins no lockout":                      {watched: 2},
	} {
		logins := Logins{WatchedSince: ago(tt.watched), PlayedAt: ago(tt.played), Refusals: tt.refusals}
		got := Decide(Input{Logins: logins, ProxyGroup: "edge", ReportedSince: ago(tt.reported), Now: now})
		if got.State != tt.want || !got.Recheck.Equal(ago(tt.wantRecheck)) {
			t.Errorf("%s: Decide() = %+v, want state %d and a recheck at %s", name, got, tt.want, ago(tt.wantRecheck))
		}
	}
}
