// SPDX-License-Identifier: Apache-2.0

//go:build linux

package main

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/testing/plot"
)

// results holds the repeats of one trial.
type results []result

// comparison holds the results of one size. Results with the same index were measured in a row.
type comparison struct {
	size, players int
	ours, haproxy results
}

type loadReport struct {
	load   load
	rows   []comparison
	direct results // at the largest size
}

// A metric selects one figure of a result.
type metric func(result) float64

func cores(r result) float64   { return r.cores }
func p99(r result) float64     { return r.delay(0.99) }
func peakMiB(r result) float64 { return r.peakMiB }

// sample holds the values of one figure, in ascending order.
type sample []float64

func (s sample) median() float64 { return (s[(len(s)-1)/2] + s[len(s)/2]) / 2 }

func (s sample) withRange() string {
	return fmt.Sprintf("%.2f (%.2f–%.2f)", s.median(), s[0], s[len(s)-1])
}

func (rs results) sample(of metric) sample {
	var s sample
	for _, r := range rs {
		s = append(s, of(r))
	}
	slices.Sort(s)
	return s
}

// ratios returns the ratio of the proxy to haproxy in each repeat.
func (c comparison) ratios(of metric) sample {
	var s sample
	for i := range c.ours {
		s = append(s, of(c.ours[i])/of(c.haproxy[i]))
	}
	slices.Sort(s)
	return s
}

// medians formats the medians of the proxy and of haproxy.
func (c comparison) medians(format string, of metric) string {
	return fmt.Sprintf(format+" / "+format, c.ours.sample(of).median(), c.haproxy.sample(of).median())
}

// percentDelivered rounds down, so that 100 means every packet of every repeat.
func (rs results) percentDelivered() float64 {
	delivered, scheduled := 0, 0
	for _, r := range rs {
		delivered, scheduled = delivered+r.delivered, scheduled+r.scheduled
	}
	return math.Floor(1000*float64(delivered)/float64(scheduled)) / 10
}

// table formats the reports as Markdown.
func table(reports []loadReport) string {
	var b strings.Builder
	b.WriteString("| load | players | cores | CPU ratio | p99 delay, ms | p99 ratio | peak RSS, MiB | delivered, % |\n")
	b.WriteString("|---|---|---|---|---|---|---|---|\n")
	for _, report := range reports {
		for _, c := range report.rows {
			fmt.Fprintf(&b, "| %s %d× | %d | %s | %s | %s | %s | %s | %g / %g |\n", report.load.name, c.size, c.players,
				c.medians("%.3f", cores), c.ratios(cores).withRange(), c.medians("%.2f", p99), c.ratios(p99).withRange(),
				c.medians("%.0f", peakMiB), c.ours.percentDelivered(), c.haproxy.percentDelivered())
		}
	}
	b.WriteString("\nA pair of values is proxy / haproxy. Values are medians, and a ratio has its range in brackets.\n")
	for _, report := range reports {
		fmt.Fprintf(&b, "Without a relay, the p99 delay of the largest %s load is %.2f ms.\n", report.load.name, report.direct.sample(p99).median())
	}
	return b.String()
}

// figure has two rows of panels for each load: the figures of both relays, and their ratios.
func figure(reports []loadReport) plot.Figure {
	f := plot.Figure{Title: "The proxy and haproxy in TCP mode", XLabel: "players"}
	for _, r := range reports {
		f.Panels = append(f.Panels,
			r.valuePanel("cores", cores), r.valuePanel("p99 delay, ms", p99), r.valuePanel("peak RSS, MiB", peakMiB),
			r.ratioPanel("CPU ratio", cores), r.ratioPanel("p99 ratio", p99),
			r.valuePanel("delivered, %", func(r result) float64 { return results{r}.percentDelivered() }),
		)
	}
	return f
}

func (r loadReport) valuePanel(title string, of metric) plot.Panel {
	return plot.Panel{Title: r.load.name + ": " + title, Series: []plot.Series{
		r.series("proxy", func(c comparison) sample { return c.ours.sample(of) }),
		r.series("haproxy", func(c comparison) sample { return c.haproxy.sample(of) }),
	}}
}

func (r loadReport) ratioPanel(title string, of metric) plot.Panel {
	return plot.Panel{Title: r.load.name + ": " + title, Series: []plot.Series{
		r.series("proxy / haproxy", func(c comparison) sample { return c.ratios(of) }),
	}}
}

func (r loadReport) series(name string, of func(comparison) sample) plot.Series {
	s := plot.Series{Name: name}
	for _, c := range r.rows {
		s.Points = append(s.Points, plot.Point{X: float64(c.players), Y: of(c).median()})
	}
	return s
}
