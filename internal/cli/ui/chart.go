// SPDX-License-Identifier: Apache-2.0

package ui

import (
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/spawnery/spawnery-operator/internal/cli/why"
)

// minWindow is the time that a chart shows at least.
const minWindow = time.Minute

// chart is a group's past in two panels that share a time axis. Each coordinate is a percentage, so
// that the SVG takes any width while its text keeps its size.
type chart struct {
	Players, Ready panel
	Times          []tick
	Boosts         []band
	Events         []tick
	// Unit is what Ready counts.
	Unit string
	// Since is the time of the first sample.
	Since time.Time

	from, to time.Time
}

// panel holds SVG paths. Only the panel of the players has a Limit, which is the seats.
type panel struct {
	Line, Area, Limit string
	Ticks             []tick
}

type tick struct {
	At    float64
	Label string
}

type band struct {
	From, Width float64
	Label       string
}

func newChart(samples []sample, boosts []span, events []why.Event, now time.Time) chart {
	c := chart{Unit: "servers", Since: now, from: now, to: now}
	if len(samples) > 0 {
		c.Since = samples[0].at
	}
	c.from = now.Add(-min(max(now.Sub(c.Since), minWindow), maxAge))
	var seats, ready int32
	for _, s := range samples {
		seats, ready = max(seats, s.seats, s.players), max(ready, s.ready)
	}
	seats, c.Players.Ticks = scale(seats)
	ready, c.Ready.Ticks = scale(ready)
	c.Players.Line, c.Players.Area = c.steps(samples, seats, func(s sample) int32 { return s.players })
	c.Players.Limit, _ = c.steps(samples, seats, func(s sample) int32 { return s.seats })
	c.Ready.Line, c.Ready.Area = c.steps(samples, ready, func(s sample) int32 { return s.ready })
	for _, boost := range boosts {
		if boost.to.After(c.from) {
			c.Boosts = append(c.Boosts, band{c.x(boost.from), round(c.x(boost.to) - c.x(boost.from)), boost.label})
		}
	}
	for _, event := range events {
		if !event.Time.Time.Before(c.from) {
			c.Events = append(c.Events, tick{c.x(event.Time.Time), event.Time.Local().Format(time.TimeOnly) + " " + event.Reason + ": " + event.Message})
		}
	}
	for i := range 3 {
		at := c.from.Add(c.to.Sub(c.from) * time.Duration(i) / 2)
		c.Times = append(c.Times, tick{c.x(at), at.Local().Format(time.TimeOnly)})
	}
	return c
}

func round(percent float64) float64 { return math.Round(percent*100) / 100 }

func (c *chart) x(at time.Time) float64 {
	return round(min(max(100*float64(at.Sub(c.from))/float64(c.to.Sub(c.from)), 0), 100))
}

// scale returns a round number above the highest value, and the ticks up to it.
func scale(highest int32) (int32, []tick) {
	for unit := int64(1); ; unit *= 10 {
		for _, factor := range []int64{1, 2, 3, 4, 5, 6, 8} {
			if half := unit * factor; 2*half > int64(highest) {
				return int32(min(2*half, math.MaxInt32)), []tick{{100, "0"}, {50, number(int(half))}, {0, number(int(2 * half))}}
			}
		}
	}
}

// steps returns the path of one count, and that of the area below it. An unknown count leaves a gap.
func (c *chart) steps(samples []sample, top int32, count func(sample) int32) (string, string) {
	var line, area strings.Builder
	for i, s := range samples {
		if count(s) == unknown {
			continue
		}
		from, to, y := c.x(s.at), 100.0, round(100-100*float64(count(s))/float64(top))
		step := fmt.Sprintf("V%g", y)
		if i+1 < len(samples) {
			to = c.x(samples[i+1].at)
		}
		if i == 0 || count(samples[i-1]) == unknown {
			fmt.Fprintf(&line, "M%g %g", from, y)
			fmt.Fprintf(&area, "M%g 100", from)
		}
		fmt.Fprintf(&line, "%sH%g", step, to)
		fmt.Fprintf(&area, "%sH%g", step, to)
		if i+1 == len(samples) || count(samples[i+1]) == unknown {
			area.WriteString("V100Z")
		}
	}
	return line.String(), area.String()
}
