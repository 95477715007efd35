// SPDX-License-Identifier: Apache-2.0

package calendar_test

import (
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/channel/calendar"
)

func TestSelect(t *testing.T) {
	at := func(year int, month time.Month, day, hour int) time.Time {
		return time.Date(year, month, day, hour, 0, 0, 0, time.UTC)
	}
	// The first is a Monday. The next four share the week 53 of 2026.
	times := []time.Time{
		at(2027, 1, 4, 4), at(2027, 1, 3, 23), at(2027, 1, 3, 4), at(2027, 1, 1, 4), at(2026, 12, 31, 4),
		at(2025, 12, 31, 4), at(2025, 12, 30, 4), at(2025, 12, 29, 4),
	}
	for name, tt := range map[string]struct {
		retention calendar.Retention
		want      string
	}{
		"no rule keeps nothing":            {calendar.Retention{}, "........"},
		"only days with a snapshot count":  {calendar.Retention{Daily: 3}, "xx.x...."},
		"a day ends in the time zone":      {calendar.Retention{Daily: 3, TimeZone: "Europe/Berlin"}, "x.xx...."},
		"a week spans the new year":        {calendar.Retention{Weekly: 3}, "xx...x.."},
		"the months of two years differ":   {calendar.Retention{Monthly: 3}, "x...xx.."},
		"a spare slot keeps the oldest":    {calendar.Retention{Monthly: 4}, "x...xx.x"},
		"the rules overlap":                {calendar.Retention{Daily: 2, Weekly: 2, Monthly: 2}, "xx..x..."},
		"an unknown zone keeps everything": {calendar.Retention{Daily: 1, TimeZone: "Nether"}, "xxxxxxxx"},
	} {
		selector, err := tt.retention.Selector()
		var got []byte
		for _, kept := range selector.Select(times) {
			got = append(got, map[bool]byte{true: 'x', false: '.'}[kept])
		}
		if string(got) != tt.want || (err != nil) != (tt.retention.TimeZone == "Nether") {
			t.Errorf("%s: got %s (%v), want %s", name, got, err, tt.want)
		}
	}
}
