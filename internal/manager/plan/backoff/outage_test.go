// SPDX-License-Identifier: Apache-2.0

package backoff_test

import (
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backoff"
)

func outageAt(seconds int) model.Server {
	s := failedAt(model.NoOrdinal, seconds)
	s.LastRun = model.LastRun{EndedAt: s.FailedAt, DownloadOutage: true}
	return s
}

func TestOutagesDelayButDoNotCount(t *testing.T) {
	late := outageAt(500)
	late.MissedStartup, late.LastRun.EndedAt = true, at(530)
	waiting := func(failures, outages, lastAt int) backoff.Streak {
		return backoff.Streak{Failures: failures, Outages: outages, LastFailureAt: at(lastAt)}
	}
	for name, test := range map[string]struct {
		previous                  backoff.Streak
		servers                   []model.Server
		hangs                     []time.Time
		wantFailures, wantOutages int
	}{
		"servers that fail together are one attempt":  {backoff.Streak{}, []model.Server{outageAt(5), outageAt(7)}, nil, 0, 1},
		"an outage is not the sixth failure":          {streak(5, 0), []model.Server{outageAt(200)}, nil, 5, 1},
		"a failure after an outage is the sixth":      {waiting(5, 9, 0), []model.Server{failedAt(-1, 200)}, nil, 6, 0},
		"a success ends the wait":                     {waiting(1, 9, 0), []model.Server{readyAt(-1, 200)}, nil, 0, 0},
		"a hang is taken out of the count":            {streak(6, 500), nil, []time.Time{at(500)}, 5, 1},
		"a hang is revealed after the next failure":   {streak(1, 100), []model.Server{failedAt(-1, 500)}, []time.Time{at(100)}, 1, 1},
		"servers that hung together are one attempt":  {streak(3, 500), nil, []time.Time{at(502), at(500)}, 2, 1},
		"a hang that was never counted":               {waiting(2, 1, 500), nil, []time.Time{at(500)}, 2, 1},
		"a hang after a reset":                        {streak(0, 500), nil, []time.Time{at(500)}, 0, 0},
		"a download that gives up after the deadline": {streak(2, 500), []model.Server{late}, nil, 1, 1},
		"the same, while no manager has run":          {streak(2, 100), []model.Server{late}, nil, 2, 1},
	} {
		t.Run(name, func(t *testing.T) {
			h := backoff.History{Streak: test.previous, Servers: test.servers, Hangs: test.hangs}
			// The same evidence must not count again.
			for range 2 {
				if h.Streak = backoff.CountFailures(h, nil); h.Streak.Failures != test.wantFailures || h.Streak.Outages != test.wantOutages {
					t.Errorf("got %+v, want %d failures and %d outages", h.Streak, test.wantFailures, test.wantOutages)
				}
			}
		})
	}
}

func TestOneHangDoesNotExcuseLaterFailures(t *testing.T) {
	h := backoff.History{Streak: streak(1, 0), Hangs: []time.Time{at(0)}}
	for attempt := 1; attempt <= backoff.GiveUpAfter; attempt++ {
		h.Servers = []model.Server{failedAt(-1, 1000*attempt)}
		h.Streak = backoff.CountFailures(h, nil)
	}
	if got := backoff.DecideBackoff(h.Streak, at(9000)); got.State != backoff.GaveUp {
		t.Errorf("got %+v, want a group that has given up", got)
	}
}

func TestPausesInAnOutageGrowToTheLongestDelay(t *testing.T) {
	for outages, want := range map[int]int{1: 10, 2: 20, 5: 160, 1000: 160} {
		s := backoff.Streak{Outages: outages, LastFailureAt: at(0)}
		before, after := backoff.MayCreate(backoff.DecideBackoff(s, at(want-1))), backoff.MayCreate(backoff.DecideBackoff(s, at(want)))
		if !before.OpensAt().Equal(at(want)) || after.State() != model.GateOpen {
			t.Errorf("after %d attempts, the gates are %+v and %+v, want a pause of %d s", outages, before, after, want)
		}
	}
}
