// SPDX-License-Identifier: Apache-2.0

package browser

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"testing"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/go-logr/logr"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/spawnery/spawnery-operator/internal/channel/admin"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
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

	start := time.Now()
	url, pid := startProgram(b, plugin, args...)
	p.navigate(url)
	p.see(".figures", players)
	appeared := time.Since(start)

	var slowest time.Duration
	for count := 0; b.Loop(); count++ {
		start = time.Now()
		n.setStatus("Server", "group0-s000", ready(count%50, 100))
		p.waitFor("document.querySelector('[data-key=group0-s000] .bar b').textContent === '%d'", count%50)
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
	b.ReportMetric(appeared.Seconds(), "overview-s")
	b.ReportMetric(slowest.Seconds(), "slowest-change-s")
	b.ReportMetric(peak/1024, "peak-MiB")
}

// crowd creates ten groups and ten proxies, and returns the number of their players.
func (n network) crowd(g *gateway) int {
	n.addNetwork()
	count := 0
	for i := range 10 {
		group, proxy := fmt.Sprint("group", i), fmt.Sprint("edge-", i)
		n.addGroup(group, 100, size(*groupSize, 50**groupSize, 100))
		n.addPod(proxy, podspec.ContainerProxy, podspec.GroupPods(podspec.RoleProxy, "edge"))
		for j := range *groupSize {
			server := fmt.Sprintf("%s-s%03d", group, j)
			n.addServer(server, "", ready(50, 100))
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
