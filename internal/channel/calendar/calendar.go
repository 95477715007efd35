// SPDX-License-Identifier: Apache-2.0

// Package calendar chooses the daily, weekly and monthly snapshots of a world in a time zone. A backup
// applies it to snapshots, and the manager to their Backup objects.
package calendar

import (
	"fmt"
	"time"
	_ "time/tzdata" // The manager's image has no time zone database, and restic's may have none.
)

// LoadZone returns the zone in a timeZone field. An empty name means UTC. An error starts with the
// name of the field.
func LoadZone(name string) (*time.Location, error) {
	zone, err := time.LoadLocation(name)
	if err != nil || name == "Local" {
		return nil, fmt.Errorf("timeZone %q is unknown; use an IANA name, such as Europe/Berlin", name)
	}
	return zone, nil
}

// Retention holds the numbers of days, weeks and months whose last snapshot is kept. The zero value
// keeps none.
type Retention struct {
	Daily    int32  `json:"daily,omitempty"`
	Weekly   int32  `json:"weekly,omitempty"`
	Monthly  int32  `json:"monthly,omitempty"`
	TimeZone string `json:"timeZone,omitempty"`
}

// Selector is a Retention with its time zone loaded. The zero value keeps nothing.
type Selector struct {
	retention Retention
	// zone is nil if it is unknown.
	zone *time.Location
}

// Selector loads the time zone. With an error, the result keeps every snapshot, because any of them
// may be the last of a day in the intended zone.
func (r Retention) Selector() (Selector, error) {
	zone, err := LoadZone(r.TimeZone)
	return Selector{retention: r, zone: zone}, err
}

// Select reports which snapshots are kept. times lists the newest first.
//
// The rules are those of restic/restic v0.18.1, ApplyPolicy in internal/restic/snapshot_policy.go: only
// periods with a snapshot count, one snapshot can serve several rules, and a rule with a slot left keeps
// the oldest snapshot.
func (s Selector) Select(times []time.Time) []bool {
	kept := make([]bool, len(times))
	fill := func(slots int32, periodOf func(time.Time) period) {
		for i := 0; i < len(times) && slots > 0; i++ {
			switch {
			case s.zone == nil:
				kept[i] = true
			case i == 0, i == len(times)-1, periodOf(times[i].In(s.zone)) != periodOf(times[i-1].In(s.zone)):
				kept[i] = true
				slots--
			}
		}
	}
	fill(s.retention.Daily, dayOf)
	fill(s.retention.Weekly, weekOf)
	fill(s.retention.Monthly, monthOf)
	return kept
}

type period struct{ year, number int }

func dayOf(at time.Time) period   { return period{at.Year(), at.YearDay()} }
func monthOf(at time.Time) period { return period{at.Year(), int(at.Month())} }

func weekOf(at time.Time) period {
	year, week := at.ISOWeek()
	return period{year, week}
}
