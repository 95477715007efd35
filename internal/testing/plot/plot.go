// SPDX-License-Identifier: Apache-2.0

// Package plot draws the results of a benchmark as a grid of small line charts in SVG.
package plot

import (
	"bytes"
	"fmt"
	"html"
	"math"
	"slices"
	"strconv"
)

// Figure is a grid of panels with a common horizontal axis.
type Figure struct {
	Title string
	// XLabel names the horizontal axis, for example "servers".
	XLabel string
	Panels []Panel
}

// Panel is one chart. Both axes are linear and start at zero, so proportional growth is a straight
// line through the origin.
type Panel struct {
	// Title names the value and its unit.
	Title  string
	Series []Series
	// Target is drawn as a dashed line, unless it is zero.
	Target float64
}

// Series is one line. A series with a name is listed in the panel's legend.
type Series struct {
	Name string
	// Points are ordered by X. Points that are not finite are left out.
	Points []Point
}

// Point is one measurement.
type Point struct{ X, Y float64 }

// The layout, in pixels. The margins are those of a chart within its panel.
const (
	columns                   = 3
	titleHeight               = 36
	panelWidth, panelHeight   = 300, 230
	marginLeft, marginRight   = 48, 24
	marginTop, marginBottom   = 46, 44
	chartWidth                = panelWidth - marginLeft - marginRight
	chartHeight               = panelHeight - marginTop - marginBottom
	characterWidth, legendGap = 6, 14
)

const textColor, gridColor, targetColor = "#222222", "#dddddd", "#666666"

var seriesColors = []string{"#0072b2", "#d55e00", "#009e73", "#cc79a7"}

// SVG returns the figure as an SVG document. Its background is white, also on a dark page.
func (f Figure) SVG() []byte {
	width := panelWidth * max(1, min(columns, len(f.Panels)))
	height := titleHeight + panelHeight*((len(f.Panels)+columns-1)/columns)
	var c canvas
	c.printf(`<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" viewBox="0 0 %[1]d %[2]d" font-family="sans-serif" font-size="11">`, width, height)
	c.printf(`<title>%s</title>`, html.EscapeString(f.Title))
	c.printf(`<rect width="%d" height="%d" fill="white"/>`, width, height)
	c.text(Point{12, 22}, `font-size="14" font-weight="bold"`, textColor, f.Title)
	for i, panel := range f.Panels {
		c.printf(`<g transform="translate(%d %d)">`, i%columns*panelWidth+marginLeft, titleHeight+i/columns*panelHeight+marginTop)
		c.panel(panel, f.XLabel)
		c.printf(`</g>`)
	}
	c.printf(`</svg>`)
	return c.Bytes()
}

// canvas collects SVG elements.
type canvas struct{ bytes.Buffer }

func (c *canvas) printf(format string, args ...any) { fmt.Fprintf(&c.Buffer, format+"\n", args...) }

func (c *canvas) text(at Point, attributes, color, text string) {
	c.printf(`<text x="%.1f" y="%.1f" fill="%s" %s>%s</text>`, at.X, at.Y, color, attributes, html.EscapeString(text))
}

func (c *canvas) line(from, to Point, attributes, color string) {
	c.printf(`<line x1="%.1f" y1="%.1f" x2="%.1f" y2="%.1f" stroke="%s" %s/>`, from.X, from.Y, to.X, to.Y, color, attributes)
}

// panel draws a panel. The origin is the top left corner of its chart.
func (c *canvas) panel(panel Panel, xLabel string) {
	axes := axesOf(panel)
	c.text(Point{0, -28}, `font-size="12" font-weight="bold"`, textColor, panel.Title)
	c.axes(axes, xLabel)
	legend := Point{0, -12}
	addToLegend := func(name, color string) {
		c.text(legend, "", color, name)
		legend.X += float64(characterWidth*len(name) + legendGap)
	}
	for i, series := range panel.Series {
		color := seriesColors[i%len(seriesColors)]
		c.series(axes, series.finitePoints(), color)
		if series.Name != "" {
			addToLegend(series.Name, color)
		}
	}
	if panel.Target != 0 {
		y := axes.pixel(Point{Y: panel.Target}).Y
		c.line(Point{0, y}, Point{chartWidth, y}, `stroke-dasharray="5 4"`, targetColor)
		addToLegend("target "+label(panel.Target), targetColor)
	}
}

func (c *canvas) axes(axes axes, xLabel string) {
	for i := range axes.ySteps + 1 {
		value := float64(i) * axes.yStep
		y := axes.pixel(Point{Y: value}).Y
		c.line(Point{0, y}, Point{chartWidth, y}, "", gridColor)
		c.text(Point{-6, y + 4}, `text-anchor="end"`, textColor, label(value))
	}
	// A label that would overlap its left neighbour is left out.
	free := math.Inf(-1)
	for _, value := range axes.xValues {
		x, half := axes.pixel(Point{X: value}).X, float64(characterWidth*len(label(value))+4)/2
		c.line(Point{x, chartHeight}, Point{x, chartHeight + 4}, "", textColor)
		if x-half >= free {
			c.text(Point{x, chartHeight + 16}, `text-anchor="middle"`, textColor, label(value))
			free = x + half
		}
	}
	c.text(Point{chartWidth / 2, chartHeight + 31}, `text-anchor="middle"`, textColor, xLabel)
}

func (c *canvas) series(axes axes, points []Point, color string) {
	for i, point := range points {
		at := axes.pixel(point)
		if i > 0 {
			c.line(axes.pixel(points[i-1]), at, `stroke-width="2"`, color)
		}
		c.printf(`<circle cx="%.1f" cy="%.1f" r="3" fill="%s"><title>%s</title></circle>`, at.X, at.Y, color, label(point.Y))
	}
}

func (s Series) finitePoints() []Point {
	return slices.DeleteFunc(slices.Clone(s.Points), func(p Point) bool { return math.IsNaN(p.X+p.Y) || math.IsInf(p.X+p.Y, 0) })
}

// label formats a value with at most four significant digits and without an exponent.
func label(value float64) string {
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(value, 'g', 4, 64), 64)
	return strconv.FormatFloat(rounded, 'f', -1, 64)
}
