// SPDX-License-Identifier: Apache-2.0

package cron_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/manager/plan/cron"
)

func at(t *testing.T, text string) time.Time {
	t.Helper()
	if text == "" {
		return time.Time{}
	}
	instant, err := time.Parse("2006-01-02 15:04", text)
	if err != nil {
		t.Fatal(err)
	}
	return instant
}

func parse(t *testing.T, schedule, zone string) *cron.Schedule {
	t.Helper()
	parsed, err := cron.Parse(schedule, zone)
	if err != nil {
		t.Fatal(err)
	}
	return parsed
}

func TestParseNamesTheWrongField(t *testing.T) {
	for name, tt := range map[string]struct{ schedule, zone, want string }{
		"six fields":           {"0 0 4 * * *", "", "expected exactly 5 fields"},
		"an eighth day":        {"0 4 * * 8", "", "above maximum"},
		"only spaces":          {"  ", "", "such as"},
		"an hour out of range": {"0 24 * * *", "", "above maximum"},
		"a time zone prefix":   {"TZ=Europe/Berlin 0 4 * * *", "", "set timeZone instead"},
		"only a prefix":        {"CRON_TZ=UTC", "", "set timeZone instead"},
		"an interval":          {"@every 1h", "", "@every is not supported"},
		"February 30":          {"0 4 30 2 *", "", "no date and time match it"},
		"an empty list":        {", 4 * * *", "", "no date and time match it"},
		"an unknown zone":      {"0 4 * * *", "Berlin", "IANA name"},
		"the manager's zone":   {"0 4 * * *", "Local", "IANA name"},
	} {
		t.Run(name, func(t *testing.T) {
			field := "schedule "
			if tt.zone != "" {
				field = "timeZone "
			}
			_, err := cron.Parse(tt.schedule, tt.zone)
			if err == nil || !strings.HasPrefix(err.Error(), field) || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("got %v, want an error about %swith %q", err, field, tt.want)
			}
		})
	}
}

func TestNext(t *testing.T) {
	// All times are UTC. The first is the start, and the others are the due times that follow it.
	for name, tt := range map[string]struct {
		schedule, zone string
		times          []string
	}{
		"UTC is the default":      {"@daily", "", []string{"2027-01-01 00:00", "2027-01-02 00:00"}},
		"a leap day":              {"0 4 29 2 *", "", []string{"2027-01-01 00:00", "2028-02-29 04:00", "2032-02-29 04:00"}},
		"a weekday in the zone":   {"0 1 * * MON", "Asia/Tokyo", []string{"2027-01-01 00:00", "2027-01-03 16:00"}},
		"Sunday as 7":             {"0 4 * * 7", "", []string{"2027-01-01 00:00", "2027-01-03 04:00", "2027-01-10 04:00"}},
		"a range up to 7":         {"0 4 * * 2,6-7", "", []string{"2027-01-01 00:00", "2027-01-02 04:00", "2027-01-03 04:00", "2027-01-05 04:00"}},
		"a step that skips 7":     {"0 4 * * 4-7/2", "", []string{"2027-01-01 00:00", "2027-01-02 04:00", "2027-01-07 04:00"}},
		"a skipped time":          {"30 2 * * *", "Europe/Berlin", []string{"2026-03-28 01:30", "2026-03-29 01:00", "2026-03-30 00:30"}},
		"two skipped times":       {"0,30 2 * * *", "Europe/Berlin", []string{"2026-03-28 01:30", "2026-03-29 01:00", "2026-03-30 00:00"}},
		"a repeated time":         {"30 2 * * *", "Europe/Berlin", []string{"2026-10-24 00:30", "2026-10-25 00:30", "2026-10-26 01:30"}},
		"in the repeated hour":    {"30 2 * * *", "Europe/Berlin", []string{"2026-10-25 01:10", "2026-10-26 01:30"}},
		"a skipped time, west":    {"30 2 * * *", "America/New_York", []string{"2026-03-07 07:30", "2026-03-08 07:00", "2026-03-09 06:30"}},
		"a repeated time, west":   {"30 1 * * *", "America/New_York", []string{"2026-10-31 05:30", "2026-11-01 05:30", "2026-11-02 06:30"}},
		"hourly, repeated hour":   {"0 * * * *", "Europe/Berlin", []string{"2026-10-24 23:00", "2026-10-25 00:00", "2026-10-25 02:00"}},
		"a day without 00:00 too": {"0 0 * * *", "America/Sao_Paulo", []string{"2018-11-03 03:00", "2018-11-04 03:00", "2018-11-05 02:00"}},
	} {
		t.Run(name, func(t *testing.T) {
			schedule := parse(t, tt.schedule, tt.zone)
			for i, want := range tt.times[1:] {
				got := schedule.Next(at(t, tt.times[i]))
				if !got.Equal(at(t, want)) || !schedule.Includes(got) {
					t.Errorf("after %s: got %s (included: %t), want %s", tt.times[i], got, schedule.Includes(got), want)
				}
			}
		})
	}
}

func TestAdvance(t *testing.T) {
	for name, tt := range map[string]struct{ schedule, next, now, wantLast, wantNext string }{
		"a new schedule":       {"0 4 * * *", "", "2027-01-01 04:00", "", "2027-01-02 04:00"},
		"before the time":      {"0 4 * * *", "2027-01-01 04:00", "2027-01-01 03:59", "", "2027-01-01 04:00"},
		"at the time":          {"0 4 * * *", "2027-01-01 04:00", "2027-01-01 04:00", "2027-01-01 04:00", "2027-01-02 04:00"},
		"after an outage":      {"0 4 * * *", "2027-01-01 04:00", "2027-01-09 03:00", "2027-01-08 04:00", "2027-01-09 04:00"},
		"after years":          {"* * * * *", "2020-01-01 04:00", "2027-01-09 03:00", "2027-01-09 03:00", "2027-01-09 03:01"},
		"changed to a past":    {"0 3 * * *", "2027-01-01 04:00", "2027-01-01 03:30", "", "2027-01-02 03:00"},
		"changed in an outage": {"0 3 * * *", "2027-01-01 04:00", "2027-01-02 03:30", "", "2027-01-03 03:00"},
	} {
		t.Run(name, func(t *testing.T) {
			got := parse(t, tt.schedule, "").Advance(cron.Position{Next: at(t, tt.next)}, at(t, tt.now))
			if diff := cmp.Diff(cron.Position{Last: at(t, tt.wantLast), Next: at(t, tt.wantNext)}, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}
