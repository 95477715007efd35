// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net"
	"strconv"
	"strings"
	"testing"
	"time"

	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent"
	"github.com/spawnery/spawnery-operator/internal/channel"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/loopback"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// startWithRealAgent starts a game and a real agent on their own loopback address. The game allows
// twice as many players as the agent has seats, so only the agent enforces the limit.
func (n *network) startWithRealAgent(name string, r serverOptions) *server {
	n.t.Helper()
	ip := loopback.IP()
	spec := serverspec.Spec{
		Server: name, Group: "lobby", Flavor: serverspec.FlavorPaper, DataDir: "/data", Port: 25565,
		MaxPlayers: int32(r.slots), Forwarding: serverspec.ForwardingVelocity, GraceSeconds: 60, StopToken: "stop-token",
	}
	const management = "abcdefghijklmnopqrstuvwxyz0123456789ABCD"
	r.settings.Address, r.settings.MaxPlayers = net.JoinHostPort(ip, strconv.Itoa(int(spec.Port))), 2*r.slots
	r.settings.Management = &mctest.ManagementSettings{Address: net.JoinHostPort(ip, strconv.Itoa(int(spec.ManagementPort()))), Secret: management}
	game, err := mctest.Start(n.ctx, r.settings)
	if err != nil {
		n.t.Fatal(err)
	}
	n.t.Cleanup(func() { game.Stop(); <-game.Done() })
	config := agent.Config{
		Spec: spec, GameHost: ip, Listener: listenOn(n.t, ip), LocalListener: listenOn(n.t, ip), RunDir: n.t.TempDir(),
		ManagementSecret: management, ForwardingSecrets: [][]byte{[]byte(secret)},
		Channel: channel.Config{Directory: n.t.TempDir(), TokenFile: "none", Clock: clock.RealClock{}},
	}
	sidecar, err := agent.New(config)
	if err != nil {
		n.t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(n.ctx)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		if err := sidecar.Run(ctx); err != nil {
			n.t.Errorf("agent of %s: Run() = %v, want nil", name, err)
		}
	}()
	n.t.Cleanup(func() { cancel(); <-ended })
	address := config.Listener.Addr().String()
	n.eventually(name+" is ready", func() bool { return respondsOK(n.ctx, "http://"+address+serverspec.ReadyPath) })
	group, _, _ := strings.Cut(name, "-")
	return &server{Server: game, entry: &agentv1alpha1.DirectoryServer{
		Name: name, Group: group, Address: game.Address(), SeatAddress: address,
		Door: agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN, Players: new(int32(0)), Phase: "Ready",
		PlayableSlots: int32(r.slots), Slots: int32(r.slots), Forwarding: true,
	}}
}

// connectMany connects the given number of bots and spreads them evenly over the proxies.
func (n *network) connectMany(players int, proxies []*Proxy, changes ...func(*mctest.BotSettings)) []*mctest.Bot {
	n.t.Helper()
	bots := make([]*mctest.Bot, players)
	for i := range bots {
		bots[i] = n.connect(proxies[i%len(proxies)], fmt.Sprint("player", i), changes...)
	}
	return bots
}

// reportDisconnects reports a test error for each disconnected bot and returns their number.
func (n *network) reportDisconnects(bots []*mctest.Bot) int {
	n.t.Helper()
	count := 0
	for _, b := range bots {
		if b.Err() != nil {
			count++
			n.t.Errorf("%s: %v", b.Name(), b.Err())
		}
	}
	return count
}

func TestRushThroughTwoProxiesFillsExactlyTheSeats(t *testing.T) {
	const players, seats = 200, 12
	n := newSerialNetwork(t)
	n.settings.HoldSeconds = 0
	n.settings.FallbackGroups = []string{"bedwars"}
	bedwars := n.addServer("bedwars-a", serverOptions{playable: seats, realAgent: true})
	proxies := []*Proxy{n.startProxy(), n.startProxy()}
	start := time.Now()
	bots := n.connectMany(players, proxies)
	joined, refusals := 0, map[string]int{}
	n.eventually("every player has joined or was refused", func() bool {
		joined, refusals = 0, map[string]int{}
		for _, b := range bots {
			if b.Server() != "" {
				joined++
			} else if d, ok := errors.AsType[*mctest.DisconnectError](b.Err()); ok {
				refusals[d.Reason.String()]++
			} else if b.Err() != nil {
				refusals[b.Err().Error()]++
			}
		}
		sum := joined
		for count := range maps.Values(refusals) {
			sum += count
		}
		return sum == players
	})
	t.Logf("%d players for %d seats through two proxies, in %s: %d joined, at most %d at once; refusals: %v",
		players, seats, time.Since(start).Round(time.Millisecond), joined, bedwars.PeakPlayers(), refusals)
	if joined != seats || bedwars.Joins() != seats || bedwars.PeakPlayers() != seats || refusals["This round is full."] != players-seats {
		t.Errorf("online, joins, peak = %d, %d, %d, want %d each; refusals: %v", joined, bedwars.Joins(), bedwars.PeakPlayers(), seats, refusals)
	}
	n.expectNoViolations()
}

func TestDrainOverFiveLobbiesKeepsLimitsAndPlayers(t *testing.T) {
	players, lobbies, limit := testSize(68, 340), 5, testSize(14, 70)
	n := newSerialNetwork(t)
	// The full crowd must fit into a hold of 30 seconds. Only the small one runs on a busy machine.
	n.settings.HoldSeconds = int32(testSize(longHold, 30))
	leaving := n.addServer("lobby-a", serverOptions{playable: players, realAgent: true})
	proxies := []*Proxy{n.startProxy(), n.startProxy()}
	bots := n.connectMany(players, proxies, func(s *mctest.BotSettings) { s.Moves = 5 })
	for _, b := range bots {
		n.waitForServer(b, "lobby-a")
	}
	var names []string
	for i := range lobbies {
		name := fmt.Sprint("lobby-", i)
		names = append(names, name)
		n.addServer(name, serverOptions{playable: limit, realAgent: true})
	}
	start := time.Now()
	n.setDoor("lobby-a", agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING)
	for _, b := range bots {
		n.waitForServer(b, names...)
	}
	took := time.Since(start).Round(time.Millisecond)
	n.eventually("the draining server is empty", func() bool { return len(leaving.Players()) == 0 })
	arrived, peaks := 0, map[string]int{}
	for _, name := range names {
		s := n.servers[name]
		arrived += len(s.Players())
		peaks[name] = s.PeakPlayers()
		if s.PeakPlayers() > limit {
			t.Errorf("%s: peak players = %d, want at most %d", name, s.PeakPlayers(), limit)
		}
	}
	lost := n.reportDisconnects(bots)
	t.Logf("%d players drained through two proxies onto %d lobbies of %d seats, in %s: %d arrived, %d were disconnected, peaks %v",
		players, lobbies, limit, took, arrived, lost, peaks)
	if arrived != players {
		t.Errorf("players on the lobbies = %d, want %d", arrived, players)
	}
	n.expectNoViolations()
}

// Players with 150 ms of latency are held in the configuration phase until a server appears. Their
// late responses to the proxy's keep-alives must not reach that server, because it would kick them.
func TestHeldPlayersSurviveJoiningNewServer(t *testing.T) {
	joins := testSize(100, 500)
	seed := uint64(time.Now().UnixNano())
	t.Logf("seed %d, %d joins", seed, joins)
	random := rand.New(rand.NewPCG(seed, 0))
	n := newSerialNetwork(t)
	n.settings.MaxHeld, n.settings.HoldSeconds = new(int32(joins)), longHold
	p := n.startProxy()
	delay := time.Duration(random.IntN(6_000)) * time.Millisecond
	lobby := n.startServer("lobby-a", serverOptions{playable: joins, realAgent: true})
	var bots []*mctest.Bot
	for i := range joins {
		bots = append(bots, n.connect(p, fmt.Sprint("player", i), func(s *mctest.BotSettings) { s.Latency, s.Moves = 550*time.Millisecond, 5 }))
		time.Sleep(time.Duration(random.IntN(int(6*time.Second) / joins)))
	}
	n.eventually("all players are held or a player is disconnected", func() bool { return p.front.Players.Held.Count() == joins || n.reportDisconnects(bots) > 0 })
	time.Sleep(delay) // add the server at a random time between two keep-alives
	n.mu.Lock()
	n.servers["lobby-a"] = lobby
	n.mu.Unlock()
	n.publish()
	for _, b := range bots {
		n.waitForServer(b, "lobby-a")
	}
	time.Sleep(time.Second) // give late keep-alive responses time to arrive
	arrived := len(lobby.Players())
	t.Logf("all were held, and a server appeared %s later: %d of %d joined, %d were disconnected", delay, arrived, joins, n.reportDisconnects(bots))
	if arrived != joins {
		t.Errorf("players on the lobby = %d, want %d", arrived, joins)
	}
	n.expectNoViolations()
}

func TestTwoProxiesSpreadPlayersOverTwoLobbies(t *testing.T) {
	const players = 60
	n := newSerialNetwork(t)
	a, b := n.addServer("lobby-a", serverOptions{playable: players, realAgent: true}), n.addServer("lobby-b", serverOptions{playable: players, realAgent: true})
	proxies := []*Proxy{n.startProxy(), n.startProxy()}
	differences := map[int]int{}
	for i := range players {
		// Send a third of the players through the first proxy, and the rest through the second.
		n.waitForServer(n.connect(proxies[min(i%3, 1)], fmt.Sprint("player", i)))
		n.eventually("all players are on a lobby", func() bool { return len(a.Players())+len(b.Players()) == i+1 })
		d := max(len(a.Players()), len(b.Players())) - min(len(a.Players()), len(b.Players()))
		differences[d]++
		if d > 1 {
			t.Errorf("after %d players: lobbies have %d and %d, want a difference of at most 1", i+1, len(a.Players()), len(b.Players()))
		}
	}
	t.Logf("%d players joined one by one through two proxies: %d and %d; histogram of the difference: %v",
		players, len(a.Players()), len(b.Players()), differences)
	n.expectNoViolations()
}
