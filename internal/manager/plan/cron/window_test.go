// SPDX-License-Identifier: Apache-2.0

package cron_test

import (
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/manager/plan/cron"
)

func TestWindowIsOpenFromItsLatestStart(t *testing.T) {
	at := func(day, hour int) time.Time { return time.Date(2026, time.October, day, hour, 0, 0, 0, time.UTC) }
	for name, test := range map[string]struct {
		schedule, zone string
		length         time.Duration
		now, want      time.Time
	}{
		"before the start":         {schedule: "0 18 * * *", length: time.Hour, now: at(2, 18).Add(-time.Second)},
		"at the start":             {schedule: "0 18 * * *", length: time.Hour, now: at(2, 18), want: at(2, 18)},
		"just before the end":      {schedule: "0 18 * * *", length: time.Hour, now: at(2, 19).Add(-time.Millisecond), want: at(2, 18)},
		"at the end":               {schedule: "0 18 * * *", length: time.Hour, now: at(2, 19)},
		"across midnight":          {schedule: "0 22 * * 5", length: 5 * time.Hour, now: at(3, 2), want: at(2, 22)},
		"longer than its interval": {schedule: "0 * * * *", length: 5 * time.Hour, now: at(2, 18).Add(time.Minute), want: at(2, 18)},
		"across the end of the summer time": {
			schedule: "0 0 * * *", zone: "Europe/Berlin", length: 6 * time.Hour, now: at(25, 3), want: at(24, 22),
		},
	} {
		t.Run(name, func(t *testing.T) {
			schedule, err := cron.Parse(test.schedule, test.zone)
			if err != nil {
				t.Fatal(err)
			}
			if got := (cron.Window{Schedule: schedule, Length: test.length}).OpenSince(test.now); !got.Equal(test.want) {
				t.Errorf("OpenSince(%v) = %v, want %v", test.now, got, test.want)
			}
		})
	}
}
