// SPDX-License-Identifier: Apache-2.0

package results

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
)

// row is one figure of the table.
type row struct {
	name string
	// phase is the phase that measures the figure. It is empty for a figure of the whole run.
	phase string
	// value returns NaN if the figure is unknown.
	value    func(Run, Phase) float64
	decimals int
	// target applies to 1,000 servers. It is empty if there is none.
	target string
	// panel is the title of the plot's panel that shows the figure, if any. series names it there.
	panel, series string
}

// The titles of the panels that show several rows.
const (
	memoryPanel   = "memory, MiB"
	toServerPanel = "seats gone → Server, s"
	toPodPanel    = "Server → its pod, s"
)

// rows returns the figures that the runs can have.
func rows(runs []Run) []row {
	return slices.Concat(memoryRows, loadRows,
		latencyRows("seats gone → Server created", toServerPanel, "1", func(p Phase) Latency { return p.ToServer }),
		latencyRows("Server created → its pod", toPodPanel, "2", func(p Phase) Latency { return p.ToPod }),
		rampRows, writeRows(runs), outageRows)
}

var memoryRows = []row{
	{name: "proxies", value: func(r Run, _ Phase) float64 { return float64(r.Proxies) }},
	{name: "players", value: func(r Run, _ Phase) float64 { return float64(r.Players) }},
	{name: "memory limit, MiB", value: func(r Run, _ Phase) float64 { return unknownIfZero(r.MemoryLimitMiB) }},
	{
		name: "resident memory, constant counts, MiB", phase: Constant, target: "128", panel: memoryPanel, series: "resident",
		value: func(_ Run, p Phase) float64 { return p.ResidentMiB },
	},
	{name: "resident memory, players move, MiB", phase: Moving, value: func(_ Run, p Phase) float64 { return p.ResidentMiB }},
	{name: "resident memory, peak, MiB", panel: memoryPanel, series: "peak", value: peak(func(p Phase) float64 { return p.PeakResidentMiB })},
	{name: "anonymous memory, constant counts, MiB", phase: Constant, value: func(_ Run, p Phase) float64 { return p.AnonymousMiB }},
	{name: "anonymous memory, peak, MiB", value: peak(func(p Phase) float64 { return p.PeakAnonymousMiB })},
}

var loadRows = []row{
	{
		name: "cores, constant counts", phase: Constant, decimals: 3, target: "0.05", panel: "cores, constant counts",
		value: func(_ Run, p Phase) float64 { return p.Cores },
	},
	{
		name: "cores, 5 % of players move each minute", phase: Moving, decimals: 3, target: "0.20", panel: "cores, players move",
		value: func(_ Run, p Phase) float64 { return p.Cores },
	},
	{name: "API writes a minute, constant counts, without the Lease", phase: Constant, target: "60", value: writesPerMinute},
	{name: "API writes a minute, the Lease", phase: Constant, value: func(_ Run, p Phase) float64 { return 60 * float64(p.LeaseWrites) / p.Seconds }},
	{name: "API writes a minute, players move, without the Lease", phase: Moving, value: writesPerMinute},
	{name: "bytes from the proxies per move", phase: Moving, value: func(_ Run, p Phase) float64 { return ratio(p.BytesFromProxies, p.Moves) }},
}

var rampRows = []row{
	{name: "zero to all Ready, s", phase: Ramp, decimals: 1, target: "60", panel: "zero to all Ready, s", value: completeSeconds},
	{name: "surplus Servers after the ramp", phase: Ramp, target: "0", value: func(r Run, p Phase) float64 { return float64(max(0, p.ServersCreated-r.Servers)) }},
	{name: "API writes per new server", phase: Ramp, decimals: 2, value: func(_ Run, p Phase) float64 { return ratio(p.TotalWrites(), p.ServersCreated) }},
}

var outageRows = []row{
	{name: "45 s outage: servers that lost readiness", phase: Outage, target: "0", value: func(_ Run, p Phase) float64 { return float64(p.ReadinessLost) }},
	{name: "45 s outage: Servers created", phase: Outage, value: func(_ Run, p Phase) float64 { return float64(p.ServersCreated) }},
	{name: "45 s outage: restart → full view, s", phase: Outage, decimals: 1, target: "10", value: completeSeconds},
	{name: "leader killed → full view on the standby, s", phase: Failover, decimals: 1, value: completeSeconds},
	{name: "leader stopped → full view on the new manager, s", phase: Upgrade, decimals: 1, value: completeSeconds},
}

func latencyRows(name, panel, target string, of func(Phase) Latency) []row {
	field := func(get func(Latency) float64) func(Run, Phase) float64 {
		return func(_ Run, p Phase) float64 {
			if of(p).Tries == 0 {
				return math.NaN()
			}
			return get(of(p))
		}
	}
	return []row{
		{name: name + ", median, s", phase: Reaction, decimals: 3, panel: panel, series: "median", value: field(func(l Latency) float64 { return l.Median })},
		{name: name + ", p99, s", phase: Reaction, decimals: 3, target: target, panel: panel, series: "p99", value: field(func(l Latency) float64 { return l.P99 })},
		{name: name + ", max, s", phase: Reaction, decimals: 3, value: field(func(l Latency) float64 { return l.Max })},
		{name: name + ", tries", phase: Reaction, value: field(func(l Latency) float64 { return float64(l.Tries) })},
		{name: name + ", tries that timed out", phase: Reaction, value: field(func(l Latency) float64 { return float64(l.TimedOut) })},
	}
}

// writeRows returns one row for each kind of write in the ramp, the most frequent first.
func writeRows(runs []Run) []row {
	totals := map[string]int{}
	for _, run := range runs {
		for call, count := range run.Phases[Ramp].Writes {
			totals[call] += count
		}
	}
	var list []row
	for _, call := range byCount(totals) {
		list = append(list, row{
			name: "– `" + call + "`", phase: Ramp, decimals: 2,
			value: func(_ Run, p Phase) float64 { return ratio(p.Writes[call], p.ServersCreated) },
		})
	}
	return list
}

// of returns the row's figure in a run, or NaN if it is unknown.
func (r row) of(run Run) float64 {
	phase, measured := run.Phases[r.phase]
	if r.phase != "" && !measured {
		return math.NaN()
	}
	return r.value(run, phase)
}

func (r row) format(run Run) string {
	if math.IsNaN(r.of(run)) {
		return "–"
	}
	return strconv.FormatFloat(r.of(run), 'f', r.decimals, 64)
}

func peak(of func(Phase) float64) func(Run, Phase) float64 {
	return func(run Run, _ Phase) float64 {
		var highest float64
		for _, phase := range run.Phases {
			highest = max(highest, of(phase))
		}
		return unknownIfZero(highest)
	}
}

func writesPerMinute(_ Run, p Phase) float64 { return 60 * float64(p.TotalWrites()) / p.Seconds }

func completeSeconds(_ Run, p Phase) float64 { return unknownIfZero(p.CompleteSeconds) }

func ratio(a, b int) float64 { return float64(a) / unknownIfZero(float64(b)) }

func unknownIfZero(value float64) float64 { return cmp.Or(value, math.NaN()) }

// byCount returns the keys, the one with the highest count first.
func byCount(counts map[string]int) []string {
	return slices.SortedFunc(maps.Keys(counts), func(a, b string) int { return cmp.Or(counts[b]-counts[a], cmp.Compare(a, b)) })
}

// listCounts formats counts as "3 a, 1 b", or "none".
func listCounts(counts map[string]int) string {
	var list []string
	for _, key := range byCount(counts) {
		list = append(list, fmt.Sprint(counts[key], " ", key))
	}
	return cmp.Or(strings.Join(list, ", "), "none")
}
