// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"context"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	clocktesting "k8s.io/utils/clock/testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/proxy/fleet"
	"github.com/spawnery/spawnery-operator/internal/testing/managertest"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// storeManager is a test manager that is built on the real sessions.Store. Proxies that are
// connected to it can detect each other's duplicate sessions.
type storeManager struct {
	store   *sessions.Store
	leaders []*managertest.Manager
}

// startFrozenManager starts a manager whose clock stands still. A login that waits for one of its
// timeouts never succeeds.
func (n *network) startFrozenManager() *storeManager {
	return n.startStoreManager(clocktesting.NewFakeClock(time.Now()))
}

func (n *network) startStoreManager(clk clock.WithTicker) *storeManager {
	n.t.Helper()
	m := &storeManager{store: sessions.New(sessions.Config{Version: "1.2.3", Clock: clk})}
	ctx, stop := context.WithCancel(n.ctx)
	go m.store.Run(ctx)
	n.t.Cleanup(func() { stop(); m.stop() })
	return m
}

func (m *storeManager) stop() {
	for _, l := range m.leaders {
		l.Stop()
	}
}

// channelDir starts a gRPC server through which one proxy reaches the manager. It returns the
// directory that the proxy needs as Channel.Directory.
func (n *network) channelDir(m *storeManager, name string) string {
	n.t.Helper()
	dir := n.t.TempDir()
	pod := sessions.ProxyPod{
		UID: types.UID(name), Pod: types.NamespacedName{Namespace: "minecraft", Name: name}, Group: "front", Network: "production",
	}
	m.leaders = append(m.leaders, managertest.StartFor(n.t, dir, managertest.Hooks{
		ProxySession: func(stream agentv1alpha1.Channel_ProxySessionServer) error { return m.serve(pod, stream) },
	}))
	return dir
}

// serve connects a proxy's session to the store.
func (m *storeManager) serve(pod sessions.ProxyPod, stream agentv1alpha1.Channel_ProxySessionServer) error {
	first, err := stream.Recv()
	if err != nil || first.GetHello() == nil {
		return fmt.Errorf("the first message is not a Hello: %w", err)
	}
	session := m.store.OpenProxy(pod, first.GetHello())
	defer session.Close()
	ended := make(chan error, 2)
	go func() { ended <- passMessages(stream.Recv, session.Receive) }()
	go func() {
		ended <- passMessages(func() (*agentv1alpha1.ProxyOrder, error) { return session.Next(stream.Context()) }, stream.Send)
	}()
	return <-ended
}

// passMessages passes messages from receive to send, until one of them fails.
func passMessages[T any](receive func() (T, error), send func(T) error) error {
	for {
		message, err := receive()
		if err == nil {
			err = send(message)
		}
		if err != nil {
			return err
		}
	}
}

// startProxyPair starts two proxies that are connected to the same manager.
func (n *network) startProxyPair(m *storeManager, changes ...func(*Config)) (*Proxy, *Proxy) {
	n.t.Helper()
	var both []*Proxy
	for _, name := range []string{"front-a", "front-b"} {
		dir := n.channelDir(m, name)
		p := n.startProxy(append(changes, func(c *Config) {
			c.Channel.Directory, c.Channel.TokenFile = dir, filepath.Join(dir, "token")
		})...)
		n.eventually(name+" is connected to the manager", p.canClaimLogins)
		both = append(both, p)
	}
	return both[0], both[1]
}

func (p *Proxy) canClaimLogins() bool {
	return p.manager.Available()
}

func TestDuplicateSessionOnTwoProxies(t *testing.T) {
	t.Run("the new session wins in online mode", func(t *testing.T) {
		n := newNetwork(t)
		sessions, online := n.startSessionServer()
		lobby := n.addServer("lobby-a", serverOptions{})
		a, b := n.startProxyPair(n.startFrozenManager(), online)
		older := n.connect(a, "Ada", withAccount(sessions, ada))
		n.waitForServer(older)
		newer := n.connect(b, "Ada", withAccount(sessions, ada))
		n.waitForServer(newer)
		n.expectDisconnect(older, "Your account logged in from somewhere else.")
		n.eventually("the first proxy is empty", func() bool { return a.roster.Size() == 0 })
		if got := len(lobby.Players()); got != 1 || newer.Err() != nil {
			t.Errorf("players, error of the new session = %d, %v, want 1, nil", got, newer.Err())
		}
	})
	t.Run("the old session stays in offline mode, in any letter case", func(t *testing.T) {
		n := newNetwork(t)
		n.addServer("lobby-a", serverOptions{})
		a, b := n.startProxyPair(n.startFrozenManager())
		older := n.join(a, "Ada")
		n.expectDisconnect(n.connect(b, "aDA"), "Ada is already online.")
		if older.Err() != nil || b.roster.Size() != 0 {
			t.Errorf("error of the old session, second roster's size = %v, %d, want nil, 0", older.Err(), b.roster.Size())
		}
	})
	t.Run("without a manager, each proxy checks only its own players", func(t *testing.T) {
		n := newNetwork(t)
		n.addServer("lobby-a", serverOptions{})
		m := n.startFrozenManager()
		a, b := n.startProxyPair(m)
		n.join(a, "Ada")
		m.stop()
		n.eventually("the manager is disconnected", func() bool { return !b.canClaimLogins() })
		n.expectDisconnect(n.connect(a, "ada"), "Ada is already online.")
		n.waitForServer(n.connect(b, "Ada"))
	})
}

// joinDeadClient puts a player on a server with a client that no longer responds.
func (n *network) joinDeadClient(p *Proxy, name string) {
	n.t.Helper()
	logIn(n.t, dial(n.t, p), name)
	n.eventually("the dead client is on a server", func() bool {
		older := p.player(name)
		return older != nil && older.Location().Server != ""
	})
}

func TestDeadSessionOnAnotherProxyIsEvicted(t *testing.T) {
	t.Parallel()
	t.Run("the dead session ends before the new session joins", func(t *testing.T) {
		n := newNetwork(t)
		n.addServer("lobby-a", serverOptions{})
		a, b := n.startProxyPair(n.startFrozenManager())
		n.joinDeadClient(a, "Ben")
		n.waitForServer(n.connect(b, "Ben"))
		n.eventually("the first proxy is empty", func() bool { return a.roster.Size() == 0 })
	})
	t.Run("a pending login is not reported", func(t *testing.T) {
		n := newNetwork(t)
		n.addServer("lobby-a", serverOptions{})
		a, b := n.startProxyPair(n.startFrozenManager())
		n.joinDeadClient(a, "Ada")
		n.connect(b, "Ada")
		n.eventually("the new login is pending", func() bool { return b.roster.Size() == 1 })
		if names := b.names(); len(names) != 0 {
			t.Errorf("reported players = %v, want none", names)
		}
	})
}

func TestPendingLoginIsAdmittedWhenManagerStops(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	m := n.startFrozenManager()
	a, b := n.startProxyPair(m)
	n.joinDeadClient(a, "Ada")
	newer := n.connect(b, "Ada")
	n.eventually("the new login is pending", func() bool { return b.roster.Size() == 1 })
	m.stop()
	n.waitForServer(newer)
}

func TestConcurrentDuplicateLoginsAdmitOnePlayer(t *testing.T) {
	n := newNetwork(t)
	lobby := n.addServer("lobby-a", serverOptions{})
	a, b := n.startProxyPair(n.startFrozenManager())
	var bots []*mctest.Bot
	for i := range 20 {
		bots = append(bots, n.connect([]*Proxy{a, b}[i%2], []string{"Ada", "aDA"}[i/2%2]))
	}
	joined := 0
	for _, bot := range bots {
		n.eventually("the bot has joined or was refused", func() bool { return bot.Server() != "" || bot.Err() != nil })
		if bot.Server() != "" {
			joined++
			continue
		}
		if got := n.waitForDisconnect(bot); got != "Ada is already online." && got != "aDA is already online." {
			t.Errorf("disconnect reason = %q, want the duplicate login message", got)
		}
	}
	if joined != 1 || len(lobby.Players()) != 1 {
		t.Errorf("joined bots, players on the server = %d, %d, want 1, 1", joined, len(lobby.Players()))
	}
	n.expectNoViolations()
}

// A killed proxy leaves no stale roster entries. Its players can rejoin through the other proxy at
// once and get their seats back.
func TestPlayersOfKilledProxyRejoinThroughAnother(t *testing.T) {
	const players = 20
	n := newNetwork(t)
	lobby := n.addServer("lobby-a", serverOptions{playable: players, slots: players})
	clk := clocktesting.NewFakeClock(time.Now())
	m := n.startStoreManager(clk)
	other := n.channelDir(m, "front-b")
	killed := launchProxyIn(n, n.channelDir(m, "front-a"), buildProxy(t))
	b := n.startProxy(func(c *Config) { c.Channel.Directory, c.Channel.TokenFile = other, filepath.Join(other, "token") })
	n.eventually("the second proxy is connected to the manager", b.canClaimLogins)
	m.publish(n, lobby)
	n.eventually("the proxy has the directory", func() bool { return m.store.Proxy("front-a").HasDirectory })

	var lost []*mctest.Bot
	for i := range players {
		bot, err := mctest.Join(n.ctx, mctest.BotSettings{Address: killed.address, Name: fmt.Sprint("player", i)})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(bot.Leave)
		n.waitForServer(bot, "lobby-a")
		lost = append(lost, bot)
	}
	n.eventually("the manager counts the players", func() bool { return m.store.Proxy("front-a").Players == players })
	// Wait before the kill, because the fake agent releases a seat only if it has seen the player
	// online.
	n.eventually("the agent has seen the players", func() bool { return lobby.agent.Pending() == 0 })
	if err := killed.cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	// The manager drops a player from the dead proxy's roster only for a report that is newer by its
	// own clock.
	n.eventually("the manager has lost the proxy", func() bool { return !m.store.Proxy("front-a").Connected })
	clk.Step(time.Second)
	for _, bot := range lost {
		n.waitForDisconnect(bot)
		n.waitForServer(n.connect(b, bot.Name()), "lobby-a")
	}
	n.eventually("each player has one seat", func() bool { return len(lobby.Players()) == players && lobby.agent.Pending() == 0 })
	n.eventually("the manager counts each player once", func() bool {
		return m.store.NetworkPlayers(types.NamespacedName{Namespace: "minecraft", Name: "production"}) == players
	})
	n.expectNoViolations()
}

// publish stores a directory of the given servers, and the proxy settings, in the manager. The
// manager sends both to its proxies.
func (m *storeManager) publish(n *network, servers ...*server) {
	var d sessions.Directory
	for _, s := range servers {
		if group := s.entry.GetGroup(); !slices.ContainsFunc(d.Groups, func(g *agentv1alpha1.DirectoryGroup) bool { return g.GetName() == group }) {
			d.Groups = append(d.Groups, &agentv1alpha1.DirectoryGroup{Name: group})
		}
		d.Servers = append(d.Servers, s.entry)
	}
	m.store.SetDirectory(types.NamespacedName{Namespace: "minecraft", Name: "production"}, d)
	for _, pod := range []types.UID{"front-a", "front-b"} {
		m.store.SetProxySettings(pod, n.settings)
	}
}

// A transferred player replaces their own session on the old proxy, even in offline mode.
func TestTransferredPlayerIsNotDuplicate(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	n.addServer("lobby-b", serverOptions{})
	a, b := n.startProxyPair(n.startFrozenManager())
	lb := n.newLoadBalancer(a)
	before := n.connect(a, "Ada", lb.through)
	n.waitForServer(before)
	lb.to.Store(b)
	n.cordon(a, 1)
	after := n.follow(before)
	n.eventually("only the second proxy has the player", func() bool { return a.roster.Size() == 0 && b.roster.Size() == 1 })
	if after.Err() != nil {
		t.Errorf("the transferred player was disconnected: %v", after.Err())
	}
	// A login with the same name and without a ticket is still refused.
	n.expectDisconnect(n.connect(a, "ada"), "Ada is already online.")
	n.expectNoViolations()
}

// A dead client can keep its connection open and stop reading. The proxy's write of the keep-alive
// that checks the client then blocks. A new login must still evict the session.
func TestDeadSessionThatStopsReadingIsEvicted(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{settings: mctest.Settings{Traffic: mctest.Traffic{Large: 400}, Timeout: time.Hour}})
	// Only the eviction may end the session, so the usual read and write timeouts are off.
	onlyShort := func(deadline time.Time) time.Time {
		if time.Until(deadline) > fleet.EvictionTimeout {
			return time.Time{}
		}
		return deadline
	}
	p := n.startProxy(withDeadlines(onlyShort, onlyShort))
	link := n.newCuttableLink(p)
	n.waitForServer(n.connect(p, "Ada", func(s *mctest.BotSettings) { s.Address = link.Addr().String() }))
	link.cut.Store(true)
	time.Sleep(3 * time.Second) // let the server's traffic fill all buffers
	n.waitForServer(n.connect(p, "Ada"))
}

// cuttableLink forwards one client's connection to a proxy. When cut is set, it stops forwarding to
// the client without closing either side.
type cuttableLink struct {
	net.Listener
	cut atomic.Bool
}

func (n *network) newCuttableLink(p *Proxy) *cuttableLink {
	n.t.Helper()
	c := &cuttableLink{Listener: listen(n.t)}
	n.t.Cleanup(func() { c.Close() })
	go func() {
		client, err := c.Accept()
		if err != nil {
			return
		}
		defer client.Close()
		server, err := net.Dial("tcp", p.address())
		if err != nil {
			return
		}
		defer server.Close()
		go func() { _, _ = io.Copy(server, client) }()
		for buf := make([]byte, 4<<10); !c.cut.Load(); {
			read, err := server.Read(buf)
			if _, err2 := client.Write(buf[:read]); err != nil || err2 != nil {
				return
			}
		}
		<-n.ctx.Done()
	}()
	return c
}
