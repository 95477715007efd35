// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"net/http"
	"os"
	"runtime/debug"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/go-logr/logr/testr"
	"google.golang.org/protobuf/proto"
	"k8s.io/utils/clock"
	clocktesting "k8s.io/utils/clock/testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
	"github.com/spawnery/spawnery-operator/internal/proxy/login"
	"github.com/spawnery/spawnery-operator/internal/testing/loopback"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
	"github.com/spawnery/spawnery-operator/internal/testing/poll"
	"github.com/spawnery/spawnery-operator/internal/testing/seatstest"
)

const secret = "a forwarding secret"

// TestMain raises the default of -parallel, because these tests mostly wait.
func TestMain(m *testing.M) {
	_ = flag.Set("test.parallel", "8")
	m.Run()
}

// network is a test fixture of game servers, their agents and proxies. The test acts as the manager
// and writes directly to each proxy's directory.
type network struct {
	t               testing.TB
	ctx             context.Context
	settings        *agentv1alpha1.ProxySettings
	proxies         []*Proxy
	paused          bool // if set, publish does nothing
	quiet           bool // if set, the proxies do not log
	pins            map[string]*int32
	staying         int32 // the number of staying servers in every group
	joinPermissions map[string]*agentv1alpha1.JoinPermission
	// sizes holds the type and the maximum size of groups. They exist even without a server.
	sizes map[string]groupSize
	// worlds replaces the directory entry of its group. It is optional.
	worlds *agentv1alpha1.DirectoryGroup
	// clock is the clock of the proxies and of an rpcManager's store.
	clock        clock.WithTicker
	drainTimeout time.Duration
	// logger replaces the log of the proxies that start later. It is optional.
	logger *logr.Logger

	mu       sync.Mutex
	revision uint64
	servers  map[string]*server
}

// server is a game server with its agent and its directory entry.
type server struct {
	*mctest.Server
	agent *seatstest.Agent // nil if the server has a real agent
	entry *agentv1alpha1.DirectoryServer
}

// newNetwork creates a network and calls t.Parallel. It is for tests that spend most of their time
// waiting. If slow subtests call it, their parent should call t.Parallel too: otherwise all other tests
// wait for them.
func newNetwork(t *testing.T) *network {
	t.Helper()
	t.Parallel()
	return newSerialNetwork(t)
}

// testTimeout limits the duration of one test. It is generous because the machine may be busy.
const testTimeout = 5 * time.Minute

// testSize returns the argument full if the environment variable SPAWNERY_EVIDENCE is set, and the
// argument short otherwise. make test-crowd and make bench set the variable.
func testSize(short, full int) int {
	if os.Getenv("SPAWNERY_EVIDENCE") != "" {
		return full
	}
	return short
}

// newSerialNetwork creates a network without calling t.Parallel. It is for tests that measure the
// process, and for tests whose load would delay the others.
func newSerialNetwork(t testing.TB) *network {
	t.Helper()
	skipUnlessSampled(t)
	ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
	t.Cleanup(cancel)
	return &network{
		t: t, ctx: ctx, servers: map[string]*server{}, clock: clock.RealClock{}, drainTimeout: 20 * time.Second,
		settings: &agentv1alpha1.ProxySettings{
			Network: "production", FallbackGroups: []string{"lobby"}, HoldSeconds: 30,
			Motd: "A §agreen§r network", PlayerLimit: 500,
			RateLimits: &agentv1alpha1.RateLimits{ExemptCidrs: []string{"127.0.0.0/8"}}, // all bots connect from loopback
		},
	}
}

// stopClock stops the clock of the proxies that start later. It is behind the real time from the
// start, as it would soon be on a busy machine.
func (n *network) stopClock() {
	n.clock, n.drainTimeout = clocktesting.NewFakeClock(time.Now().Add(-time.Hour)), 0
}

// serverOptions configures a test server.
type serverOptions struct {
	playable, slots int
	settings        mctest.Settings
	noForwarding    bool // turns forwarding off in the game and in its directory entry
	realAgent       bool // use the real agent instead of a fake
}

// addServer starts a server and adds it to the directory of every proxy. Its group is the part of
// the name before the dash.
func (n *network) addServer(name string, r serverOptions) *server {
	n.t.Helper()
	s := n.startServer(name, r)
	n.mu.Lock()
	n.servers[name] = s
	n.mu.Unlock()
	n.publish()
	return s
}

func (n *network) startServer(name string, r serverOptions) *server {
	n.t.Helper()
	r.slots = max(r.slots, r.playable)
	if r.slots == 0 {
		r.playable, r.slots = 500, 500
	}
	r.settings.Name, r.settings.MaxPlayers = name, r.slots
	if !r.noForwarding && r.settings.ForwardingSecret == "" {
		r.settings.ForwardingSecret = secret
	}
	if r.realAgent {
		return n.startWithRealAgent(name, r)
	}
	// No other test may take the address of a server that has stopped.
	r.settings.Address = cmp.Or(r.settings.Address, loopback.Address())
	game, err := mctest.Start(n.ctx, r.settings)
	if err != nil {
		n.t.Fatal(err)
	}
	agent, err := seatstest.Start(seatstest.Config{
		Server: name, Playable: r.playable, Slots: r.slots, Secret: []byte(cmp.Or(r.settings.ForwardingSecret, secret)),
		Online: func() []string { return namesOf(game) },
	})
	if err != nil {
		n.t.Fatal(err)
	}
	game.OnJoin(agent.Observe)
	n.t.Cleanup(func() { game.Stop(); <-game.Done(); agent.Close() })
	group, _, _ := strings.Cut(name, "-")
	return &server{Server: game, agent: agent, entry: &agentv1alpha1.DirectoryServer{
		Name: name, Group: group, Address: game.Address(), SeatAddress: agent.Address(),
		Door: agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN, Players: new(int32(0)), Phase: "Ready",
		PlayableSlots: int32(r.playable), Slots: int32(r.slots), Forwarding: !r.noForwarding,
	}}
}

func namesOf(game *mctest.Server) []string {
	var names []string
	for _, profile := range game.Players() {
		names = append(names, profile.Name)
	}
	return names
}

// setDoor sets the door state in a server's directory entry, and publishes the directory.
func (n *network) setDoor(name string, door agentv1alpha1.AdmissionState) {
	n.mu.Lock()
	changed := proto.CloneOf(n.servers[name].entry)
	changed.Door = door
	n.servers[name].entry = changed
	n.mu.Unlock()
	n.publish()
}

// removeServer removes a server from the directory.
func (n *network) removeServer(name string) {
	n.mu.Lock()
	delete(n.servers, name)
	n.mu.Unlock()
	n.publish()
}

// publish sends the current settings and directory to every proxy.
func (n *network) publish() {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.paused {
		return
	}
	n.revision++
	d := &agentv1alpha1.Directory{Revision: n.revision, Full: true}
	groups := map[string]bool{"lobby": true}
	for _, s := range n.servers {
		entry := proto.CloneOf(s.entry)
		entry.Players = new(int32(len(s.Players())))
		d.Servers = append(d.Servers, entry)
		d.NetworkPlayers += entry.GetPlayers()
		groups[entry.GetGroup()] = true
	}
	for group := range n.joinPermissions {
		groups[group] = true
	}
	for group := range n.pins {
		groups[group] = true
	}
	for group := range n.sizes {
		groups[group] = true
	}
	if n.worlds != nil {
		delete(groups, n.worlds.GetName())
		d.Groups = append(d.Groups, n.worlds)
	}
	for group := range groups {
		d.Groups = append(d.Groups, &agentv1alpha1.DirectoryGroup{
			Name: group, JoinPermission: n.joinPermissions[group], Pinned: n.pins[group],
			Type: string(n.sizes[group].kind), MaxServers: n.sizes[group].maxServers, StayingServers: n.staying,
		})
	}
	for _, p := range n.proxies {
		p.store.SetSettings(n.settings)
		p.store.Apply(d)
	}
}

// configure applies change to a copy of the proxy settings, and publishes the result to every
// proxy.
func (n *network) configure(change func(*agentv1alpha1.ProxySettings)) {
	n.mu.Lock()
	changed := proto.CloneOf(n.settings)
	change(changed)
	n.settings = changed
	n.mu.Unlock()
	n.publish()
}

func (n *network) config() Config {
	n.t.Helper()
	return Config{
		Listener: listen(n.t), HTTP: listen(n.t),
		Channel: channel.Config{Directory: n.t.TempDir(), TokenFile: "none", Clock: clock.RealClock{}},
		Secrets: [][]byte{[]byte(secret)}, SessionServer: "http://127.0.0.1:1",
		Sessions: login.SessionLimits{Burst: 1000, PerSecond: 1000, RetryFor: time.Second},
		Limits:   guard.DefaultLimits(), DrainTimeout: n.drainTimeout, Clock: n.clock,
		loginClaimTimeout: time.Hour,
		onPanic:           func(value any) { n.t.Errorf("panic: %v\n%s", value, debug.Stack()) },
	}
}

func (n *network) log() logr.Logger {
	if n.logger != nil {
		return *n.logger
	}
	if testing.Verbose() && !n.quiet {
		return testr.NewWithInterface(newTestLog(n.t), testr.Options{Verbosity: 1})
	}
	return logr.Discard()
}

// startProxy runs a proxy until the test ends. The functions in changes can modify its Config
// first.
func (n *network) startProxy(changes ...func(*Config)) *Proxy {
	n.t.Helper()
	config := n.config()
	for _, change := range changes {
		change(&config)
	}
	p, err := New(config, n.log())
	if err != nil {
		n.t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(n.ctx)
	done := make(chan struct{})
	go func() {
		defer close(done)
		if err := p.Run(ctx); err != nil {
			n.t.Errorf("Run() = %v, want nil", err)
		}
	}()
	n.proxies = append(n.proxies, p)
	n.t.Cleanup(func() {
		// Disconnect the players, so that the drain ends at once.
		for _, session := range p.roster.All() {
			session.Disconnect(protocol.Plain("the test is over"))
		}
		cancel()
		<-done
	})
	n.publish()
	return p
}

// listen listens on an IP address that no other test uses.
func listen(t testing.TB) net.Listener {
	t.Helper()
	return listenOn(t, loopback.IP())
}

func listenOn(t testing.TB, ip string) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", net.JoinHostPort(ip, "0"))
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func (p *Proxy) peer() channel.ProxyPeer { return p.manager.Peer(p.report, p.orders) }

func (p *Proxy) address() string { return p.config.Listener.Addr().String() }

// connect connects a bot to a proxy.
func (n *network) connect(p *Proxy, name string, changes ...func(*mctest.BotSettings)) *mctest.Bot {
	n.t.Helper()
	settings := mctest.BotSettings{Address: p.address(), Name: name}
	for _, change := range changes {
		change(&settings)
	}
	b, err := mctest.Join(n.ctx, settings)
	if err != nil {
		n.t.Fatal(err)
	}
	n.t.Cleanup(b.Leave)
	return b
}

// join connects a bot and waits until it is on one of the given servers, or on any server if none
// is given. It also waits until that server's agent has no pending seat reservation.
func (n *network) join(p *Proxy, name string, servers ...string) *mctest.Bot {
	n.t.Helper()
	b := n.connect(p, name)
	current := n.servers[n.waitForServer(b, servers...)]
	n.eventually("the agent has seen the player", func() bool { return current.agent.Pending() == 0 })
	return b
}

func (n *network) waitForServer(b *mctest.Bot, servers ...string) string {
	n.t.Helper()
	name, err := b.WaitServer(n.ctx, servers...)
	if err != nil {
		n.t.Fatal(err)
	}
	return name
}

// expectChat waits for a chat line that contains text.
func (n *network) expectChat(b *mctest.Bot, text string) {
	n.t.Helper()
	if _, err := b.WaitLine(n.ctx, func(line string) bool { return strings.Contains(line, text) }); err != nil {
		n.t.Fatalf("%v; chat lines: %q", err, b.Lines())
	}
}

// waitForDisconnect waits until a bot is disconnected and returns the reason.
func (n *network) waitForDisconnect(b *mctest.Bot) string {
	n.t.Helper()
	select {
	case <-b.Done():
	case <-n.ctx.Done():
		n.t.Fatalf("%s was not disconnected", b.Name())
	}
	if d, ok := errors.AsType[*mctest.DisconnectError](b.Err()); ok {
		return d.Reason.String()
	}
	return fmt.Sprint("without a reason: ", b.Err())
}

// expectDisconnect waits until a bot is disconnected and checks the reason.
func (n *network) expectDisconnect(b *mctest.Bot, want string) {
	n.t.Helper()
	if got := n.waitForDisconnect(b); got != want {
		n.t.Errorf("%s: disconnect reason = %q, want %q", b.Name(), got, want)
	}
}

// respondsOK reports whether a GET request returns status 200.
func respondsOK(ctx context.Context, page string) bool {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, page, nil)
	if err != nil {
		return false
	}
	request.Close = true
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	return response.StatusCode == http.StatusOK
}

func (n *network) eventually(what string, condition func() bool) {
	n.t.Helper()
	poll.Until(n.t, what, condition)
}

// expectNoViolations fails the test if a server saw a protocol violation.
func (n *network) expectNoViolations() {
	n.t.Helper()
	n.mu.Lock()
	defer n.mu.Unlock()
	for name, s := range n.servers {
		for _, v := range s.Violations() {
			n.t.Errorf("%s: %s: %s", name, v.Player, v.Detail)
		}
	}
}

// refusalFull is the agent's response when the server has no free seat.
var refusalFull = &seatrequest.Refusal{Reason: seatrequest.Full, Message: "every slot is taken"}
