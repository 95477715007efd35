// SPDX-License-Identifier: Apache-2.0

package whatif

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"
)

// shape is a built-in trace. Each point of its curve is a time in hours after the start, and the
// player count at that time as a fraction of the peak.
type shape struct {
	name, description string
	// startHour is the start, in hours after midnight on a Friday.
	startHour float64
	curve     []point
}

type point struct{ hour, share float64 }

// dayCurve is the load of a typical day, from midnight to midnight.
var dayCurve = []point{
	{0, 0.35},
	{1, 0.22},
	{2, 0.13},
	{4, 0.05},
	{6, 0.04},
	{8, 0.07},
	{12, 0.18},
	{14, 0.28},
	{16, 0.45},
	{18, 0.62},
	{19, 0.75},
	{20, 0.8},
	{21, 0.78},
	{22, 0.65},
	{23, 0.48},
	{24, 0.35},
}

var shapes = []shape{
	{"friday", "Friday noon to Saturday noon: a busy afternoon, a long evening and a quiet night", 12, []point{
		{0, 0.18},
		{1.5, 0.25},
		{3, 0.42},
		{5, 0.65},
		{7, 0.9},
		{8.5, 1},
		{10, 0.97},
		{11.5, 0.8},
		{13, 0.5},
		{14.5, 0.28},
		{16, 0.14},
		{18, 0.07},
		{20, 0.09},
		{22, 0.22},
		{24, 0.38},
	}},
	{"weekday", "a day from midnight to midnight, with its peak in the evening", 0, oneDay()},
	{"week", "Friday to Thursday, with more players on Friday and Saturday", 0, sevenDays()},
	{"event", "a quiet evening, then a crowd that joins within three minutes and stays for an hour", 18, []point{
		{0, 0.15}, {2, 0.18}, {2.05, 1}, {3, 0.95}, {3.25, 0.4}, {4, 0.2}, {5, 0.15},
	}},
	{"steady", "twelve hours with a constant number of players, who keep joining and leaving", 8, []point{{0, 1}, {12, 1}}},
}

// oneDay scales dayCurve so that its peak is 1 instead of 0.8.
func oneDay() []point {
	all := slices.Clone(dayCurve)
	for i := range all {
		all[i].share /= 0.8
	}
	return all
}

func sevenDays() []point {
	weights := []float64{1.25, 1.2, 1, 0.85, 0.85, 0.85, 0.95}
	var all []point
	for i, weight := range weights {
		next := weights[(i+1)%len(weights)]
		for _, p := range dayCurve[:len(dayCurve)-1] {
			// At 23:00, use the average of this day's and the next day's weight, so that the curve
			// does not jump at midnight.
			mixed := weight
			if p.hour >= 23 {
				mixed = (weight + next) / 2
			}
			all = append(all, point{24*float64(i) + p.hour, p.share * mixed})
		}
	}
	return append(all, point{24 * float64(len(weights)), dayCurve[0].share * weights[0]})
}

// DescribeShapes returns the name and the description of each built-in trace, each after a line break.
func DescribeShapes() string {
	var text strings.Builder
	for _, s := range shapes {
		fmt.Fprintf(&text, "\n  %-9s %s", s.name, s.description)
	}
	return text.String()
}

// ReadShape returns the trace of a built-in shape, scaled to peak players.
func ReadShape(name string, peak int) (*Trace, error) {
	if peak < 1 || peak > maxPlayers {
		return nil, fmt.Errorf("--peak is %d; it must be from 1 to %d players", peak, maxPlayers)
	}
	var names []string
	for _, s := range shapes {
		if s.name == name {
			return s.trace(peak), nil
		}
		names = append(names, s.name)
	}
	return nil, fmt.Errorf("--shape %q is unknown; use one of %s", name, strings.Join(names, ", "))
}

func (s *shape) trace(peak int) *Trace {
	t := &Trace{Name: fmt.Sprintf("shape %s, peak %d players", s.name, peak)}
	for _, p := range s.curve {
		at := friday.Add(time.Duration((s.startHour + p.hour) * float64(time.Hour))).Round(time.Minute)
		t.Counts = append(t.Counts, Count{at, int(math.Round(p.share * float64(peak)))})
	}
	return t
}
