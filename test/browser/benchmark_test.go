// SPDX-License-Identifier: Apache-2.0

//go:build browser

package browser

import (
	"context"
	"flag"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/go-logr/logr"
	"github.com/google/uuid"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/admin"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
)

var groupSize = flag.Int("servers-per-group", 100, "the servers in each of the benchmark's ten groups")

// BenchmarkConsole measures the real program in Chromium, with 50 players on each server. One
// iteration is one change of a Server, from the write until the overview shows it.
func BenchmarkConsole(b *testing.B) {
	log.SetLogger(logr.Discard())
	plugin, env := testenv.Build(b, "kubectl-spawnery", "./cmd/kubectl-spawnery"), testenv.Start(b)
	n := network{b, env, env.Namespace(b)}
	g, args := n.gatewayFor("admin")
	players := humanize.Comma(int64(n.crowd(g)))
	p := startChromium(b).newTab(b)
	// A user's browser has finished its own start.
	p.navigate(g.URL + "/version")
	p.see("body", "gitVersion")
	time.Sleep(3 * time.Second)

	defer n.churn()()
	start := time.Now()
	url, pid := startProgram(b, plugin, args...)
	p.navigate(url)
	p.see(".figures", players)
	appeared := time.Since(start)
	start = time.Now()
	p.open(url)
	p.see(".figures", players)
	opened := time.Since(start)

	var slowest time.Duration
	for count := 0; b.Loop(); count++ {
		start = time.Now()
		n.setStatus("Server", "group0-s000", fmt.Sprint("players: ", count%50))
		p.waitFor("document.querySelector('#tile-group0-s000 .bar b').textContent === '%d'", count%50)
		slowest = max(slowest, time.Since(start))
	}

	// The list of players needs the most memory, most of all while a new one replaces it.
	p.open(url + "players")
	p.see("#heading", players)
	for round := range 4 {
		name := fmt.Sprint("Renamed", round)
		g.change(func() { g.players["edge-0"][0].Name = name })
		p.fill("#search", name)
		p.see("#online", name)
	}
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	must(b, err)
	peak, err := strconv.ParseFloat(string(regexp.MustCompile(`VmHWM:\s*(\d+) kB`).FindSubmatch(status)[1]), 64)
	must(b, err)
	b.ReportMetric(appeared.Seconds(), "start-to-overview-s")
	b.ReportMetric(opened.Seconds(), "overview-s")
	b.ReportMetric(slowest.Seconds(), "slowest-change-s")
	b.ReportMetric(peak/1024, "peak-MiB")
}

// running returns the status of a server with 50 players, as large as the manager writes it.
func running(name string) string {
	conditions := []string{
		condition("Accepted", "True", "Accepted", "the group exists and the Network is accepted"),
		condition("CountsAgree", "True", "CountsMatch", "the game server and the proxies report the same player count"),
		condition("ForwardingActive", "True", "Forwarding", "the game server only accepts players from proxies that have the Network's forwarding secret"),
		condition("ForwardingSecretCurrent", "True", "SecretInUse", "the server uses the value that the forwarding Secret holds"),
		condition("Ready", "True", "GameReady", "The game accepts players."),
	}
	return fmt.Sprintf(`phase: Ready, players: 50, slots: 100, podName: %s, podUID: %q, address: "10.244.17.123:25565", registered: true, `+
		"startedAt: %s, readySince: %[3]s, servedAt: %[3]s, conditions: [%s]", name, uuid.NewString(), ago(time.Hour), strings.Join(conditions, ", "))
}

// churn changes 20 Servers a second until the returned function is called. The manager writes about 16
// statuses a second at this size (docs/reference/performance.md).
func (n network) churn() func() {
	ctx, cancel := context.WithCancel(n.t.Context())
	var writer sync.WaitGroup
	writer.Go(func() {
		ticks := time.Tick(50 * time.Millisecond)
		for i := 0; ctx.Err() == nil; i++ {
			// The benchmark itself changes group0.
			server := n.object("Server", fmt.Sprintf("group%d-s%03d", 1+i%9, i/9%*groupSize))
			patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"status": {"players": %d}}`, 51+i%7))
			if err := n.env.Client.Status().Patch(ctx, server, patch); err != nil && ctx.Err() == nil {
				n.t.Error(err)
			}
			<-ticks
		}
	})
	return func() {
		cancel()
		writer.Wait()
	}
}

// crowd creates ten groups and ten proxies, and returns the number of their players.
func (n network) crowd(g *gateway) int {
	n.addNetwork()
	count := 0
	for i := range 10 {
		group, proxy := fmt.Sprint("group", i), fmt.Sprint("edge-", i)
		owner := n.addGroup(group, 100, size(*groupSize, 50**groupSize, 100))
		metadata := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"metadata": {"finalizers": [%q], "labels": {%q: %q, %q: "production"}, `+
			`"ownerReferences": [{"apiVersion": %q, "kind": "ServerGroup", "name": %q, "uid": %q, "controller": true}]}}`,
			v1alpha1.FinalizerDrain, naming.LabelManagedBy, naming.ManagedBy, naming.LabelNetwork, owner.GetAPIVersion(), group, owner.GetUID()))
		n.addPod(proxy, naming.ContainerProxy, naming.GroupPods(naming.RoleProxy, "edge"))
		for j := range *groupSize {
			server := fmt.Sprintf("%s-s%03d", group, j)
			n.addServer(server, "podHash: 0123456789abcdef, ", running(server))
			must(n.t, n.env.Client.Patch(n.t.Context(), n.object("Server", server), metadata))
			for range 50 {
				count++
				g.players[proxy] = append(g.players[proxy], admin.Player{
					Name: fmt.Sprint("Player", count), UUID: fmt.Sprintf("00000000-0000-0000-0000-%012d", count), Server: server, Group: group,
				})
			}
		}
	}
	return count
}
