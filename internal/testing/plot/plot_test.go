// SPDX-License-Identifier: Apache-2.0

package plot

import (
	"encoding/xml"
	"math"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

type circle struct {
	X float64 `xml:"cx,attr"`
	Y float64 `xml:"cy,attr"`
}

type drawnPanel struct {
	Texts   []string `xml:"text"`
	Circles []circle `xml:"circle"`
}

func TestSVG(t *testing.T) {
	for name, tc := range map[string]struct {
		panel Panel
		want  drawnPanel
	}{
		"draws points to scale": {
			panel: Panel{Title: "a < b", Series: []Series{{Name: "p99", Points: []Point{{100, 0.15}, {200, 0.3}}}}},
			want: drawnPanel{
				Texts:   []string{"a < b", "0", "0.1", "0.2", "0.3", "100", "200", "servers", "p99"},
				Circles: []circle{{chartWidth / 2, chartHeight / 2}, {chartWidth, 0}},
			},
		},
		"extends the axis to the target": {
			panel: Panel{Title: "MiB", Target: 160, Series: []Series{{Points: []Point{{10, 100}}}}},
			want: drawnPanel{
				Texts:   []string{"MiB", "0", "50", "100", "150", "200", "10", "servers", "target 160"},
				Circles: []circle{{chartWidth, chartHeight / 2}},
			},
		},
		"leaves out points that are not finite": {
			panel: Panel{Title: "ratio", Series: []Series{{Points: []Point{{1, math.NaN()}, {2, math.Inf(1)}}}}},
			want:  drawnPanel{Texts: []string{"ratio", "0", "0.2", "0.4", "0.6", "0.8", "1", "servers"}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			svg := Figure{Title: "R&D", XLabel: "servers", Panels: []Panel{tc.panel}}.SVG()
			var got struct {
				Panels []drawnPanel `xml:"g"`
			}
			if err := xml.Unmarshal(svg, &got); err != nil || strings.Contains(string(svg), "NaN") {
				t.Fatalf("invalid SVG (%v):\n%s", err, svg)
			}
			if diff := cmp.Diff([]drawnPanel{tc.want}, got.Panels); diff != "" {
				t.Errorf("panels differ (-want +got):\n%s", diff)
			}
		})
	}
}
