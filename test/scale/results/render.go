// SPDX-License-Identifier: Apache-2.0

package results

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/testing/plot"
)

// Table returns a Markdown table with one column for each run, followed by notes. The runs are
// sorted by size.
func Table(runs []Run) string {
	var out strings.Builder
	line := func(name, target string, cell func(Run) string) {
		out.WriteString("| " + name)
		for _, run := range runs {
			out.WriteString(" | " + cell(run))
		}
		out.WriteString(" | " + target + " |\n")
	}
	line("servers", "target at 1000", func(run Run) string { return strconv.Itoa(run.Servers) })
	out.WriteString("|---" + strings.Repeat("|--:", len(runs)+1) + "|\n")
	for _, row := range slices.Concat(rows(runs), growthRows(runs)) {
		if slices.ContainsFunc(runs, func(run Run) bool { return !math.IsNaN(row.of(run)) }) {
			line(row.name, row.target, row.format)
		}
	}
	for _, run := range runs {
		if run.Extras != "" {
			fmt.Fprintf(&out, "\n%d servers ran with %s.\n", run.Servers, run.Extras)
		}
		for _, name := range slices.Sorted(maps.Keys(run.Phases)) {
			for _, warning := range run.warnings(name) {
				fmt.Fprintf(&out, "\n%d servers, phase %s: %s.\n", run.Servers, name, warning)
			}
		}
	}
	return out.String()
}

// growthRows compares the CPU of each run with that of the smallest.
func growthRows(runs []Run) []row {
	if len(runs) < 2 {
		return nil
	}
	growth := func(phase, load string) row {
		r := row{
			name: fmt.Sprintf("CPU against CPU at %d, %s", runs[0].Servers, load), phase: phase, decimals: 1,
			value: func(_ Run, p Phase) float64 { return p.Cores / unknownIfZero(runs[0].Phases[phase].Cores) },
		}
		if runs[0].Servers == 100 {
			r.target = "10"
		}
		return r
	}
	return []row{growth(Constant, "constant counts"), growth(Moving, "players move")}
}

// warnings returns what a reader must know to trust the figures of a phase.
func (r Run) warnings(name string) []string {
	var list []string
	phase := r.Phases[name]
	if phase.Error != "" {
		list = append(list, "it did not finish: "+phase.Error)
	}
	if phase.Unsettled {
		list = append(list, "the manager was still writing at its end, which adds load to the next phase")
	}
	if r.MemoryLimitMiB > 0 && phase.PeakAnonymousMiB > r.MemoryLimitMiB {
		list = append(list, "anonymous memory exceeded the limit, so a container would have been killed")
	}
	if phase.ReadinessLost > 0 {
		list = append(list, fmt.Sprintf("%d servers lost readiness", phase.ReadinessLost))
	}
	return list
}

// Describe returns all figures of one phase, for a terminal.
func (r Run) Describe(name string) string {
	var out strings.Builder
	phase := r.Phases[name]
	line := func(format string, args ...any) { fmt.Fprintf(&out, "  "+format+"\n", args...) }
	fmt.Fprintf(&out, "%d servers, phase %s, %.0f s\n", r.Servers, name, phase.Seconds)
	// Without runs, there is no row for each kind of write. The line of writes below has them.
	for _, row := range rows(nil) {
		if row.phase == name {
			line("%s: %s", row.name, row.format(r))
		}
	}
	out.WriteString(phase.Costs())
	for _, warning := range r.warnings(name) {
		line("WARNING: %s", warning)
	}
	return out.String()
}

// Costs returns the figures that every phase has, as indented lines.
func (p Phase) Costs() string {
	var out strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&out, "  "+format+"\n", args...) }
	line("cores: %.4f manager, %.2f benchmark, %.2f machine", p.Cores, p.HarnessCores, p.MachineCores)
	for _, name := range slices.Sorted(maps.Keys(p.OtherCores)) {
		line("cores of %s: %.3f", name, p.OtherCores[name])
	}
	line("MiB: %.0f resident (peak %.0f), %.0f anonymous (peak %.0f), %.0f heap; %.0f goroutines",
		p.ResidentMiB, p.PeakResidentMiB, p.AnonymousMiB, p.PeakAnonymousMiB, p.HeapMiB, p.Goroutines)
	line("writes: %s", listCounts(p.Writes))
	line("other calls: %s", listCounts(p.OtherCalls))
	line("reconciles: %s", listCounts(p.Reconciles))
	line("%d moves, %d KiB from proxies, %d KiB to proxies, %d new Servers", p.Moves, p.BytesFromProxies>>10, p.BytesToProxies>>10, p.ServersCreated)
	return out.String()
}

// Plot returns the main figures against the number of servers. The runs are sorted by size.
func Plot(runs []Run) plot.Figure {
	figure := plot.Figure{Title: "The manager by size of the network (targets apply to 1000 servers)", XLabel: "servers"}
	for _, row := range rows(runs) {
		if row.panel == "" {
			continue
		}
		// The rows of a panel follow each other.
		if len(figure.Panels) == 0 || figure.Panels[len(figure.Panels)-1].Title != row.panel {
			figure.Panels = append(figure.Panels, plot.Panel{Title: row.panel})
		}
		panel, series := &figure.Panels[len(figure.Panels)-1], plot.Series{Name: row.series}
		for _, run := range runs {
			series.Points = append(series.Points, plot.Point{X: float64(run.Servers), Y: row.of(run)})
		}
		panel.Series = append(panel.Series, series)
		if target, err := strconv.ParseFloat(row.target, 64); err == nil {
			panel.Target = target
		}
	}
	return figure
}
