// SPDX-License-Identifier: Apache-2.0

// Package cron parses schedules, and computes when they are due.
package cron

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	robfig "github.com/robfig/cron/v3"

	"github.com/spawnery/spawnery-operator/internal/channel/calendar"
)

// Schedule is a set of times on the wall clock of one time zone. Each is due once. A time that the
// clock skips for daylight saving is due when the clock jumps, and a time that the clock repeats is
// due the first time.
type Schedule struct {
	// wall works on wall clock times that are written as UTC. In a time zone, the library drops a
	// skipped time and returns a repeated time twice (robfig/cron v3.0.1, spec.go).
	wall *robfig.SpecSchedule
	zone *time.Location
}

const example = `write five fields for minute, hour, day of the month, month and day of the week, such as "0 4 * * *"`

// Parse parses the fields schedule and timeZone. An empty time zone means UTC. An error starts with
// the name of the wrong field.
func Parse(schedule, timeZone string) (*Schedule, error) {
	zone, err := calendar.LoadZone(timeZone)
	if err != nil {
		return nil, err
	}
	wall, err := parseFields(strings.TrimSpace(schedule))
	if err != nil {
		return nil, fmt.Errorf("schedule %q is invalid: %w", schedule, err)
	}
	return &Schedule{wall: wall, zone: zone}, nil
}

func parseFields(schedule string) (*robfig.SpecSchedule, error) {
	// The library accepts the prefixes TZ= and CRON_TZ=, and panics if no space follows them.
	if strings.Contains(schedule, "TZ=") {
		return nil, errors.New("the schedule must not contain a time zone; set timeZone instead")
	}
	parsed, err := robfig.ParseStandard(withSundayAsZero(schedule))
	if err != nil {
		return nil, fmt.Errorf("%w; %s", err, example)
	}
	wall, ok := parsed.(*robfig.SpecSchedule)
	if !ok {
		return nil, errors.New("@every is not supported; " + example)
	}
	wall.Location = time.UTC
	// The library searches five years, which include a leap day. An empty field would take it long.
	if wall.Minute == 0 || wall.Hour == 0 || wall.Next(time.Unix(0, 0)).IsZero() {
		return nil, errors.New("no date and time match it; " + example)
	}
	return wall, nil
}

// endsOnSeven matches the day of the week 7, and a range up to it with an optional step.
var endsOnSeven = regexp.MustCompile(`^(?:([0-7])-)?7(?:/([1-9]\d?))?$`)

// withSundayAsZero rewrites 7 in the day of the week. Most crons accept it for Sunday, and the
// library does not (robfig/cron v3.0.1, spec.go).
func withSundayAsZero(schedule string) string {
	fields := strings.Fields(schedule)
	if len(fields) != 5 {
		return schedule
	}
	var days []string
	for item := range strings.SplitSeq(fields[4], ",") {
		match := endsOnSeven.FindStringSubmatch(item)
		if match == nil {
			days = append(days, item)
			continue
		}
		// The pattern allows only digits.
		first, _ := strconv.Atoi(cmp.Or(match[1], "7"))
		step, _ := strconv.Atoi(cmp.Or(match[2], "1"))
		for day := first; day <= 7; day += step {
			days = append(days, strconv.Itoa(day%7))
		}
	}
	return strings.Join(append(fields[:4], strings.Join(days, ",")), " ")
}

// Next returns the first due time after the given time.
func (s *Schedule) Next(after time.Time) time.Time {
	wall := after.UTC().Add(s.offsetAt(after))
	for {
		if wall = s.wall.Next(wall); wall.IsZero() {
			return wall
		}
		if due := s.instant(wall); due.After(after) {
			return due
		}
	}
}

// instant returns the first instant at which the zone's clock shows wall or a later time.
func (s *Schedule) instant(wall time.Time) time.Time {
	const day = 24 * time.Hour
	before, after := s.offsetAt(wall.Add(-day)), s.offsetAt(wall.Add(day))
	for _, offset := range []time.Duration{before, after} {
		if instant := wall.Add(-offset); s.offsetAt(instant) == offset {
			return instant
		}
	}
	jump, _ := wall.Add(-before).In(s.zone).ZoneBounds()
	return jump.UTC()
}

func (s *Schedule) offsetAt(instant time.Time) time.Duration {
	_, seconds := instant.In(s.zone).Zone()
	return time.Duration(seconds) * time.Second
}

// Includes reports whether the given time is a due time.
func (s *Schedule) Includes(instant time.Time) bool {
	return !instant.IsZero() && s.Next(instant.Add(-time.Second)).Equal(instant)
}

// Position is the progress through a schedule. The zero value is the position of a new schedule.
type Position struct {
	// Last is the last time that was due. It is zero if there was none.
	Last time.Time
	Next time.Time
}

// Advance returns the position at now. Of several times that have passed, only the latest becomes
// due. Nothing becomes due unless from.Next belongs to this schedule, so a new or changed schedule
// does not apply to the past.
func (s *Schedule) Advance(from Position, now time.Time) Position {
	to := Position{Last: from.Last, Next: s.Next(now)}
	if now.Before(from.Next) || !s.Includes(from.Next) {
		return to
	}
	// Bisect, because a long outage can span many due times. A time is due at low, and none after high.
	low, high := from.Next, now
	for s.Next(low).Before(to.Next) {
		middle := low.Add(high.Sub(low) / 2)
		if due := s.Next(middle); due.After(now) {
			high = middle
		} else {
			low = due
		}
	}
	to.Last = low
	return to
}
