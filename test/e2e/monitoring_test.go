// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"math"
	"path/filepath"
	"slices"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/internal/testing/dashboards"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

var _ = Describe("Prometheus", Label("monitoring", slowLabel), orderManager, func() {
	It("scrapes the network, and every query of the dashboards returns data", func(ctx SpecContext) {
		turnOnMetrics(ctx)
		forgetCrashes(ctx)
		// This runs after the players have left.
		DeferCleanup(resetNetwork)
		players := startScenario(ctx)
		prometheus := startPrometheus(ctx, "2s")

		By("waiting for the first scrapes, in which the counters are 0")
		prometheus.waitForValue(ctx, `sum(spawnery_manager_leader{namespace="spawnery-system"})`, 1)
		prometheus.waitForValue(ctx, `spawnery_proxy_manager_connected{namespace="minecraft", group="edge"}`, 1)
		prometheus.waitForValue(ctx, `sum(spawnery_channel_peers{namespace="minecraft", state="reporting"})`, minLobbies+3)
		prometheus.waitForValue(ctx, `sum(spawnery_drains_total{outcome="timed_out"})`, 0)

		By("draining a lobby with players, which starts another one")
		joinBots(ctx, players, botNames(4)...)
		lobby := players.FullestServer(hub)
		affected := players.On(lobby)
		kubectl(ctx, "delete", "server", lobby, inNetwork, "--wait=false")
		waitUntilMoved(ctx, players, lobby, affected...)
		players.Leave(affected[0])
		prometheus.waitForValue(ctx, `spawnery_servergroup_players{namespace="minecraft", group="hub"}`, 3)
		prometheus.waitForValue(ctx, `sum(increase(spawnery_proxy_disconnects_total[10m])) > bool 0`, 1)
		prometheus.waitForValue(ctx, `increase(spawnery_drains_total{group="hub", outcome="completed"}[10m]) > bool 0`, 1)
		prometheus.waitForValue(ctx, `increase(spawnery_servergroup_time_to_ready_seconds_count{group="hub"}[10m]) > bool 0`, 1)

		By("asking for more seats than the ceiling allows")
		patchGroup(ctx, npm, `{"spec":{"scaling":{"spareSlots":9}}}`)
		prometheus.waitForValue(ctx, `ALERTS{alertname="SpawneryCeilingHoldsDemandBack", namespace="minecraft", group="npm"}`, 1)
		Expect(prometheus.query(ctx, "ALERTS")).To(HaveLen(1), "no other alert is pending")

		By("letting more players join than there are seats, so that some wait")
		joinBots(ctx, players, botNames(17)[4:]...)
		prometheus.waitForValue(ctx, `sum(increase(spawnery_proxy_wait_seconds_count{reason="seat"}[10m])) > bool 0`, 1)

		By("waiting for a full minute, at which the peaks are sampled")
		prometheus.waitForValue(ctx, `max_over_time(sum(spawnery_servergroup_servers)[1h:1m]) > bool 0`, 1)

		By("running the queries of the dashboards")
		queries, err := dashboards.Queries(filepath.Join(repoRoot, "config/grafana"), dashboards.Selection{
			Namespace: framework.Namespace, ManagerNamespace: framework.SystemNamespace, ServerGroup: hub, RateInterval: "10m",
		})
		Expect(err).NotTo(HaveOccurred())
		var withoutData []string
		for _, query := range queries {
			samples, err := prometheus.query(ctx, query.Expr)
			GinkgoWriter.Printf("%s: %v\n", query.Name, samples)
			if strings.Contains(query.Expr, "spawnery_proxy_wait_seconds") {
				// The other kinds of waits have not occurred, so they have no percentile.
				samples = slices.DeleteFunc(samples, func(s sample) bool { return s.Labels["reason"] != "seat" })
			}
			if err != nil || len(samples) == 0 || slices.ContainsFunc(samples, func(s sample) bool { return !s.isComplete(query.Labels) }) {
				withoutData = append(withoutData, query.Name)
			}
		}
		Expect(withoutData).To(BeEmpty(), "of %d queries", len(queries))
	})
})

// isComplete reports whether the sample is a number and has the given labels.
func (s sample) isComplete(labels []string) bool {
	return !math.IsNaN(s.Value) && !slices.ContainsFunc(labels, func(name string) bool { return s.Labels[name] == "" })
}

// turnOnMetrics applies the patch of config/prometheus to the manager until the spec ends.
func turnOnMetrics(ctx context.Context) {
	GinkgoHelper()
	replaceManager := func(ctx context.Context, args ...string) {
		old := managerPod(ctx).Name
		kubectl(ctx, append(args, managerDeployment, inSystem)...)
		kubectl(ctx, "rollout", "status", managerDeployment, inSystem, timeoutArg)
		waitForLeader(ctx, old)
	}
	replaceManager(ctx, "patch", "--type=json", "--patch-file="+filepath.Join(repoRoot, "config/prometheus/manager_metrics_patch.yaml"))
	DeferCleanup(func(ctx context.Context) { replaceManager(ctx, "rollout", "undo") })
}
