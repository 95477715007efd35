// SPDX-License-Identifier: Apache-2.0

package plot

import (
	"cmp"
	"math"
	"slices"
)

// maxSteps limits the steps between the grid lines of the vertical axis.
const maxSteps = 5

// axes maps the values of a panel to pixels.
type axes struct {
	// xValues are the distinct horizontal values, in ascending order.
	xValues []float64
	xMax    float64
	yStep   float64
	ySteps  int
}

func axesOf(panel Panel) axes {
	var a axes
	yMax := panel.Target
	for _, series := range panel.Series {
		for _, point := range series.finitePoints() {
			a.xValues = append(a.xValues, point.X)
			a.xMax, yMax = max(a.xMax, point.X), max(yMax, point.Y)
		}
	}
	slices.Sort(a.xValues)
	a.xValues = slices.Compact(a.xValues)
	a.xMax, yMax = cmp.Or(a.xMax, 1), cmp.Or(yMax, 1)
	a.yStep = roundStep(yMax / maxSteps)
	a.ySteps = int(math.Ceil(yMax / a.yStep))
	return a
}

// roundStep rounds up to 1, 2 or 5 times a power of ten.
func roundStep(step float64) float64 {
	power := math.Pow(10, math.Floor(math.Log10(step)))
	for _, factor := range []float64{1, 2, 5} {
		if factor*power >= step {
			return factor * power
		}
	}
	return 10 * power
}

func (a axes) pixel(p Point) Point {
	return Point{X: chartWidth * p.X / a.xMax, Y: chartHeight * (1 - p.Y/(a.yStep*float64(a.ySteps)))}
}
