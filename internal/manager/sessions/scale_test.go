// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strconv"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"
	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

const (
	serversPerGroup  = 10
	serversPerProxy  = 50
	playersPerServer = 50
)

// largeNetwork is a store with many servers and proxies. Player i is on server i%servers. Each proxy
// has a range of players, so it has players on every server.
type largeNetwork struct {
	*fixture
	agents   []*ServerSession
	fronts   []*ProxySession
	listed   []*agentv1alpha1.DirectoryServer
	group    map[string]types.UID
	sequence []uint64
	// away is true while player 0 is on server 1.
	away bool
}

func numberedServer(i int) string { return fmt.Sprintf("server-%04d", i) }

func numberedPlayer(i int) *agentv1alpha1.Player {
	return &agentv1alpha1.Player{Name: fmt.Sprintf("Player%06d", i), Uuid: fmt.Appendf(nil, "%016d", i)}
}

func newLargeNetwork(t testing.TB, servers int) *largeNetwork {
	n := &largeNetwork{fixture: newFixture(t), group: map[string]types.UID{}}
	for i := range servers {
		pod := ServerPod{UID: types.UID(numberedServer(i)), Server: objectKey(numberedServer(i)), Group: strconv.Itoa(i / serversPerGroup), Network: "production"}
		n.agents = append(n.agents, n.OpenServer(pod, &agentv1alpha1.Hello{}))
		n.listed = append(n.listed, &agentv1alpha1.DirectoryServer{Name: pod.Server.Name, Group: pod.Group})
		if i < serversPerGroup {
			n.group[pod.Server.Name] = pod.UID
		}
	}
	n.SetDirectory(objectKey("production"), Directory{Servers: n.listed})
	for i := range servers {
		n.reportServer(i)
	}
	for i := range servers / serversPerProxy {
		n.fronts = append(n.fronts, n.OpenProxy(proxyPod(types.UID(strconv.Itoa(i))), currentProxy))
		n.sequence = append(n.sequence, 0)
		n.proxyReport(n.fronts[i], n.wholeRoster(i))
	}
	n.sweep()
	n.takeTriggers()
	return n
}

func (n *largeNetwork) wholeRoster(proxy int) *agentv1alpha1.ProxyReport {
	const size = serversPerProxy * playersPerServer
	report := &agentv1alpha1.ProxyReport{}
	for i := proxy * size; i < (proxy+1)*size; i++ {
		report.Roster = append(report.Roster, &agentv1alpha1.RosterEntry{Player: numberedPlayer(i), Server: numberedServer(i % len(n.agents))})
	}
	return report
}

func (n *largeNetwork) serverReport(server int) *agentv1alpha1.ServerReport {
	report := &agentv1alpha1.ServerReport{Online: playersPerServer}
	for i := range playersPerServer {
		report.Players = append(report.Players, numberedPlayer(server+i*len(n.agents)))
	}
	return report
}

func (n *largeNetwork) reportServer(server int) {
	n.report(n.agents[server], n.serverReport(server), 0, 0)
}

func (n *largeNetwork) sendProxyReport(proxy int, report *agentv1alpha1.ProxyReport) {
	report.SampledAt = timestamppb.New(n.clock.Now())
	if err := n.fronts[proxy].Receive(&agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_Report{Report: report}}); err != nil {
		n.Fatal(err)
	}
}

func (n *largeNetwork) sendDelta(proxy int, changed ...*agentv1alpha1.RosterEntry) {
	n.sequence[proxy]++
	n.sendProxyReport(proxy, &agentv1alpha1.ProxyReport{RosterDelta: &agentv1alpha1.RosterDelta{
		Sequence: n.sequence[proxy], Players: serversPerProxy * playersPerServer, Changed: changed,
	}})
}

// move makes a proxy report that player 0 has switched servers.
func (n *largeNetwork) move() {
	n.away = !n.away
	to := n.listed[0].GetName()
	if n.away {
		to = n.listed[1].GetName()
	}
	n.sendDelta(0, &agentv1alpha1.RosterEntry{Player: numberedPlayer(0), Server: to})
	// Time stands still, so the departures would never expire.
	n.agents[0].server.place.departures, n.agents[1].server.place.departures = nil, nil
}

// frequentWork prepares each operation that must cost the same in a network of any size.
var frequentWork = map[string]func(*largeNetwork) func(){
	"ProxyReport": func(n *largeNetwork) func() { return func() { n.sendDelta(0) } },
	"Move":        func(n *largeNetwork) func() { return n.move },
	"WholeRoster": func(n *largeNetwork) func() {
		entries := n.wholeRoster(0).GetRoster()
		return func() { n.sendProxyReport(0, roster(entries...)) }
	},
	"ServerReport": func(n *largeNetwork) func() {
		listed := n.serverReport(0).GetPlayers()
		return func() {
			report := &agentv1alpha1.ServerReport{SampledAt: timestamppb.New(n.clock.Now()), Online: playersPerServer, Players: listed}
			if err := n.agents[0].Receive(&agentv1alpha1.ServerMessage{Message: &agentv1alpha1.ServerMessage_Report{Report: report}}); err != nil {
				n.Fatal(err)
			}
		}
	},
	"GroupRead": func(n *largeNetwork) func() {
		n.move()
		return func() { n.CountPlayers(objectKey("0"), n.group) }
	},
	"DirectoryDelta": func(n *largeNetwork) func() {
		before := n.networks[objectKey("production")].directory
		n.SetDirectory(objectKey("production"), Directory{Servers: append(slices.Clone(n.listed), lobbyServer("new", 0))})
		return func() { n.networks[objectKey("production")].directory.deltaSince(before) }
	},
	"Sweep": func(n *largeNetwork) func() { return n.sweep },
}

func BenchmarkStore(b *testing.B) {
	for _, name := range slices.Sorted(maps.Keys(frequentWork)) {
		for _, servers := range []int{100, 1000} {
			b.Run(fmt.Sprintf("%s/servers=%d", name, servers), func(b *testing.B) {
				run := frequentWork[name](newLargeNetwork(b, servers))
				b.ReportAllocs()
				for b.Loop() {
					run()
				}
			})
		}
	}
}

// allocated returns the objects and bytes that two runs allocate. It takes the lowest of several
// tries, because maps grow at random moments and other goroutines allocate too.
func allocated(run func()) (uint64, uint64) {
	var objects, bytes []uint64
	for range 20 {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		run()
		run()
		runtime.ReadMemStats(&after)
		objects, bytes = append(objects, after.Mallocs-before.Mallocs), append(bytes, after.TotalAlloc-before.TotalAlloc)
	}
	return slices.Min(objects), slices.Min(bytes)
}

func TestWorkDoesNotGrowWithTheNetwork(t *testing.T) {
	if testing.Short() {
		t.Skip("the test measures allocations")
	}
	for name, prepare := range frequentWork {
		objects, bytes := allocated(prepare(newLargeNetwork(t, 50)))
		largeObjects, largeBytes := allocated(prepare(newLargeNetwork(t, 500)))
		// The margin allows for the way in which the runtime packs small strings.
		if largeObjects > objects+2 || largeBytes > bytes+64 || largeBytes > 8<<10 {
			t.Errorf("%s allocates %d objects and %d bytes with 50 servers, and %d and %d with 500; want the same and at most 8 KiB",
				name, objects, bytes, largeObjects, largeBytes)
		}
	}
}

func TestMemoryPerPlayerIsSmall(t *testing.T) {
	const servers, limit = 1000, 450
	live := func() int64 {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return int64(stats.HeapAlloc)
	}
	before := live()
	n := newLargeNetwork(t, servers)
	perPlayer := (live() - before) / (servers * playersPerServer)
	t.Logf("%d bytes per player", perPlayer)
	if players := n.NetworkPlayers(objectKey("production")); players != servers*playersPerServer || perPlayer > limit {
		t.Errorf("the store holds %d players with %d bytes each, want %d with at most %d", players, perPlayer, servers*playersPerServer, limit)
	}
}

// TestSteadyNetworkNeedsNoWork also checks that the first agreements of the counts are spread out.
func TestSteadyNetworkNeedsNoWork(t *testing.T) {
	const servers = 50
	n := newLargeNetwork(t, servers)
	var triggers, due []int
	for range 12 {
		n.clock.Step(ReportInterval)
		for i := range servers {
			n.reportServer(i)
		}
		n.sendDelta(0)
		due = append(due, len(slices.DeleteFunc(slices.Concat(n.index.expiries, n.checks.due), func(d *deadline) bool { return d.at.After(n.clock.Now()) })))
		n.sweep()
		triggers = append(triggers, len(n.takeTriggers()))
	}
	if want := []int{0, 0, 0, 0, 0, 20, 20, 10, 0, 0, 0, 0}; !slices.Equal(triggers, want) {
		t.Errorf("triggers after each round of reports = %v, want %v", triggers, want)
	}
	if want := []int{0, 0, 0, 0, 0, servers, 0, 0, 0, 0, 0, 0}; !slices.Equal(due, want) {
		t.Errorf("servers that each sweep checks = %v, want %v", due, want)
	}
	for name, at := range n.index.namespaces["minecraft"].places {
		if at.settled != playersPerServer || len(at.contested) != 0 {
			t.Errorf("%s has %d settled and %d contested players, want only settled players", name, at.settled, len(at.contested))
		}
	}
}
