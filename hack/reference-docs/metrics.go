// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spawnery/spawnery-operator/controllers/servergroup"
	"github.com/spawnery/spawnery-operator/internal/proxy"
)

const metricsHead = `<!-- Generated from controllers/servergroup/metrics.go and internal/proxy/metrics.go by make docs. -->
# Metrics

## Manager metrics

The manager serves metrics at ` + "`/metrics`" + ` on the address in ` + "`--metrics-bind-address`" + `.
They are off by default. [Monitoring](../operations/monitoring.md) explains how to turn them on, as plain
HTTP or as HTTPS with authentication.

The metrics below are gauges that are read from the manager's caches at each scrape. A series
disappears when its object is deleted. Only the leader serves them. The manager also serves the
metrics of controller-runtime (` + "`controller_runtime_…`, `workqueue_…`" + `) and the Go runtime.
A reconcile that a busy manager postpones counts in ` + "`workqueue_retries_total`" + `, although nothing failed.

| metric | labels | meaning |
|---|---|---|
`

const proxyMetricsHead = `
There are at most two series for each ServerGroup, three more for each Persistent group, and two
for each deleted group that left claims behind. No label identifies a server, a claim or a player,
so the number of series does not grow with them.

## Proxy metrics

Each proxy pod serves metrics at ` + "`/metrics`" + ` on port 8080. They start at 0 in a new pod.
The table lists all possible label values.

| metric | type | labels | meaning |
|---|---|---|---|
`

func metricsPage() (string, error) {
	var page strings.Builder
	page.WriteString(metricsHead)
	for _, metric := range servergroup.Metrics() {
		fmt.Fprintf(&page, "| `%s` | `%s` | %s |\n", metric.Name, strings.Join(metric.Labels, "`, `"), metric.Help)
	}
	page.WriteString(proxyMetricsHead)
	registry, err := proxy.ReferenceMetrics()
	if err != nil {
		return "", fmt.Errorf("listing the metrics of a proxy: %w", err)
	}
	families, err := registry.Gather()
	if err != nil {
		return "", fmt.Errorf("gathering the metrics of a proxy: %w", err)
	}
	for _, family := range families {
		var labels []string
		for _, metric := range family.GetMetric() {
			for _, label := range metric.GetLabel() {
				labels = append(labels, fmt.Sprintf("`%s=%q`", label.GetName(), label.GetValue()))
			}
		}
		fmt.Fprintf(&page, "| `%s` | %s | %s | %s |\n", family.GetName(), strings.ToLower(family.GetType().String()),
			cmp.Or(strings.Join(labels, ", "), "none"), family.GetHelp())
	}
	return page.String(), nil
}
