// SPDX-License-Identifier: Apache-2.0

package metrics

import (
	"slices"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/types"
)

// output sends the series of one scrape.
type output struct {
	to chan<- prometheus.Metric
	// object holds the values of the first labels of each series.
	object []string
}

// forObject returns an output whose series start with the labels for a namespace and a name.
func (o output) forObject(name types.NamespacedName) output {
	return output{to: o.to, object: []string{name.Namespace, name.Name}}
}

// set sends one series of a gauge or a counter.
func (o output) set(metric *Metric, value int64, labels ...string) {
	kind := prometheus.GaugeValue
	if metric.Type == Counter {
		kind = prometheus.CounterValue
	}
	o.to <- prometheus.MustNewConstMetric(metric.desc, kind, float64(value), slices.Concat(o.object, labels)...)
}

// setEach sends one series for each possible value of the metric's last label. A missing value is
// sent as 0, so that rate() sees the first event of a counter.
func (o output) setEach(metric *Metric, values map[string]int, labels ...string) {
	for _, last := range metric.Labels[len(metric.Labels)-1].Values {
		o.set(metric, int64(values[last]), append(slices.Clip(labels), last)...)
	}
}

// setStartTimes sends the histogram of a group's times to Ready.
func (o output) setStartTimes(times startTimes) {
	buckets := make(map[float64]uint64, len(startBounds))
	for i, bound := range startBounds {
		buckets[bound] = times.atMost[i]
	}
	o.to <- prometheus.MustNewConstHistogram(readyMetric.desc, times.count, times.sum, buckets, o.object...)
}
