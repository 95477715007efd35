// SPDX-License-Identifier: Apache-2.0

//go:build peers

package peers

import (
	"context"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/google/uuid"
	"google.golang.org/protobuf/proto"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy"
	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
	proxylogin "github.com/spawnery/spawnery-operator/internal/proxy/login"
	"github.com/spawnery/spawnery-operator/internal/testing/managertest"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
	"github.com/spawnery/spawnery-operator/internal/testing/seatstest"
)

const forwardingSecret = "a forwarding secret"

// proxyFixture is a running proxy with a fake manager.
type proxyFixture struct {
	t         *testing.T
	manager   *managertest.Manager
	address   string
	directory *agentv1alpha1.Directory
}

func listen(t *testing.T) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func startProxy(t *testing.T, settings *agentv1alpha1.ProxySettings, sessionServer string, changes ...func(*proxy.Config)) *proxyFixture {
	t.Helper()
	dir := t.TempDir()
	manager, err := managertest.Start(dir, managertest.Hooks{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(manager.Stop)
	players := listen(t)
	config := proxy.Config{
		Listener: players, HTTP: listen(t), Secrets: [][]byte{[]byte(forwardingSecret)},
		Channel:       channel.Config{Directory: dir, TokenFile: filepath.Join(dir, "token"), Clock: clock.RealClock{}},
		SessionServer: sessionServer, Sessions: proxylogin.DefaultSessionLimits(), Limits: guard.DefaultLimits(), Clock: clock.RealClock{}, DrainTimeout: time.Second,
	}
	for _, change := range changes {
		change(&config)
	}
	p, err := proxy.New(config, logr.Discard())
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- p.Run(ctx) }()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	settings.FallbackGroups, settings.HoldSeconds = []string{"lobby", "survival"}, 30
	// Exempt this machine from the rate limits, because every client connects from it.
	settings.RateLimits = &agentv1alpha1.RateLimits{ExemptCidrs: []string{"127.0.0.0/8"}}
	settings.Permissions = []*agentv1alpha1.PermissionGroup{{
		Name: "staff", TrustOfflineNames: true, Players: []string{"npmplayer"}, Permissions: []string{"spawnery.cloud.*"},
	}}
	f := &proxyFixture{t: t, manager: manager, address: players.Addr().String(), directory: &agentv1alpha1.Directory{
		Full: true, Groups: []*agentv1alpha1.DirectoryGroup{{Name: "lobby"}, {Name: "survival"}},
	}}
	manager.SetState(settings, nil)
	return f
}

// serve starts an npm server and adds it to the proxy's server list.
func (f *proxyFixture) serve(name, version string) *Peer {
	f.t.Helper()
	server, address := startServer(f.t, "VERSION="+version, "SERVER_NAME="+name, "PAPER_VELOCITY_SECRET="+forwardingSecret)
	f.register(&agentv1alpha1.DirectoryServer{Name: name, Address: address, Forwarding: true})
	return server
}

// register starts a fake agent with 20 seats for the server, and adds the server to the proxy's
// server list (the Directory).
func (f *proxyFixture) register(server *agentv1alpha1.DirectoryServer) {
	f.t.Helper()
	agent, err := seatstest.Start(seatstest.Config{Server: server.GetName(), Playable: 20, Slots: 20, Secret: []byte(forwardingSecret)})
	if err != nil {
		f.t.Fatal(err)
	}
	f.t.Cleanup(agent.Close)
	server.Group, _, _ = strings.Cut(server.GetName(), "-")
	server.SeatAddress, server.Phase, server.Door = agent.Address(), "Ready", agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN
	server.Players, server.Slots, server.PlayableSlots = new(int32(0)), 20, 20
	f.directory.Servers = append(f.directory.Servers, server)
	f.publish()
}

func (f *proxyFixture) publish() {
	f.t.Helper()
	list := &agentv1alpha1.Directory{Revision: f.directory.GetRevision() + 1, Full: true, Servers: slices.Clone(f.directory.GetServers()), Groups: f.directory.GetGroups()}
	f.directory.Revision = list.GetRevision()
	f.manager.SetState(nil, list)
	_, err := f.manager.Await(testContext(f.t), func(r *agentv1alpha1.ProxyReport) bool { return r.GetDirectoryRevision() == list.GetRevision() })
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *proxyFixture) setDoor(name string, door agentv1alpha1.AdmissionState) {
	f.t.Helper()
	for i, s := range f.directory.GetServers() {
		if s.GetName() == name {
			changed := proto.CloneOf(s)
			changed.Door = door
			f.directory.Servers[i] = changed
		}
	}
	f.publish()
}

// proxyVersions are versions that both the npm client and the npm server support.
var proxyVersions = []string{"1.20.6", "1.21.4", "1.21.11", "26.1"}

func TestNpmClientPlaysOnNpmServersThroughProxy(t *testing.T) {
	t.Parallel()
	for _, version := range proxyVersions {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			f := startProxy(t, &agentv1alpha1.ProxySettings{Network: "production"}, "http://127.0.0.1:1")
			lobby := f.serve("lobby-1", version)
			survival := f.serve("survival-0", version)
			client := startClient(t, f.address, version, "npmplayer")
			expectEvent(t, client, "chat", "Welcome to lobby-1")
			forwarded := expectEvent(t, lobby, "forwarded", "")
			if want := protocol.OfflineUUID("npmplayer").String(); forwarded.UUID != want || forwarded.Address != "127.0.0.1" {
				t.Errorf("forwarded player = %+v, want the offline UUID and 127.0.0.1", forwarded)
			}
			if tree := expectEvent(t, client, "commands", ""); !slices.Contains(tree.Names, "cloud") || !slices.Contains(tree.Names, "ping") {
				t.Errorf("commands = %v, want cloud and ping among them", tree.Names)
			}
			expectReply(t, client, "/cloud list", "lobby-1: 0/20 players, 20 free seats, Ready")
			expectReply(t, client, "/ping", "You ran /ping")
			if err := client.Send("tab /cloud list s"); err != nil {
				t.Fatal(err)
			}
			if got := expectEvent(t, client, "suggestions", ""); !slices.Equal(got.Matches, []string{"survival"}) {
				t.Errorf("suggestions = %v, want [survival]", got.Matches)
			}

			f.connect("npmplayer", "lobby-1", "survival")
			expectEvent(t, client, "chat", "Welcome to survival-0")
			expectEvent(t, lobby, "leave", "")
			expectReply(t, client, "/ping", "You ran /ping")
			f.connect("npmplayer", "survival-0", "lobby-1")
			expectWelcome(t, client, "lobby-1", 2)

			f.setDoor("lobby-1", agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING)
			expectWelcome(t, client, "survival-0", 2)
			expectEvent(t, client, "chat", "You were moved here from lobby-1: the server is shutting down")
			f.setDoor("lobby-1", agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN)
			survival.Kill()
			expectWelcome(t, client, "lobby-1", 3)
			expectEvent(t, client, "chat", "You were moved here from survival-0: the connection was lost")
			for _, e := range client.Events() {
				if e.Kind == "error" || e.Kind == "disconnect" {
					t.Errorf("the client reports %+v", e)
				}
			}
		})
	}
}

// expectWelcome waits until a server has welcomed the client the given number of times.
func expectWelcome(t *testing.T, client *Peer, server string, times int) {
	t.Helper()
	if _, err := client.WaitNth(testContext(t), times, func(e Event) bool { return e.Text == "Welcome to "+server }); err != nil {
		t.Fatalf("%v; the client's output: %s", err, client.Output())
	}
}

// connect makes the fake manager order the proxy to move an offline-mode player to another server.
func (f *proxyFixture) connect(name, from, to string) {
	id := protocol.OfflineUUID(name)
	f.manager.Order(&agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_Connect{Connect: &agentv1alpha1.ConnectOrder{
		Id: uuid.NewString(), Player: &agentv1alpha1.Player{Uuid: id[:], Name: name}, From: from, To: to,
	}}})
}

func expectReply(t *testing.T, client *Peer, line, want string) {
	t.Helper()
	if err := client.Send(line); err != nil {
		t.Fatal(err)
	}
	expectEvent(t, client, "chat", want)
}

func TestNpmClientTransfersWithoutSecondAuthentication(t *testing.T) {
	t.Parallel()
	for _, version := range proxyVersions {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			sessions, err := mctest.StartSessionServer(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			profile := protocol.Profile{ID: uuid.New(), Name: "Premium", Properties: []protocol.Property{{Name: "textures", Value: "ZmFrZQ==", Signature: "c2ln"}}}
			token := sessions.Register(profile)
			f := startProxy(t, &agentv1alpha1.ProxySettings{Network: "production", OnlineMode: true}, sessions.URL())
			lobby := f.serve("lobby-1", version)
			client := startClient(t, f.address, version, profile.Name,
				"SESSION_SERVER="+sessions.URL(), "ACCESS_TOKEN="+token, "PROFILE_ID="+strings.ReplaceAll(profile.ID.String(), "-", ""))
			expectEvent(t, client, "chat", "Welcome to lobby-1")
			if forwarded := expectEvent(t, lobby, "forwarded", ""); forwarded.UUID != profile.ID.String() || forwarded.Username != profile.Name {
				t.Errorf("forwarded player = %+v, want the authenticated profile", forwarded)
			}

			// Make the session server fail, so that the transfer can succeed only without a second
			// authentication.
			sessions.Fail(http.StatusTooManyRequests)
			next := startProxy(t, &agentv1alpha1.ProxySettings{Network: "production", OnlineMode: true}, sessions.URL())
			next.directory.Servers = f.directory.GetServers()
			next.publish()
			f.manager.SetState(&agentv1alpha1.ProxySettings{
				Network: "production", OnlineMode: true, Withdrawn: true, Transfer: &agentv1alpha1.Transfer{Address: next.address, Takers: 1},
			}, nil)
			expectEvent(t, client, "transfer", "")
			expectWelcome(t, client, "lobby-1", 2)
			if _, err := lobby.WaitNth(testContext(t), 2, func(e Event) bool { return e.Kind == "forwarded" && e.UUID == profile.ID.String() }); err != nil {
				t.Error(err)
			}
		})
	}
}

// A client that joins before any server exists waits at the proxy, in the configuration state of
// the Minecraft protocol.
func TestProxyHoldsNpmClient(t *testing.T) {
	t.Parallel()
	for _, version := range []string{"1.21.4", "26.1"} {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			f := startProxy(t, &agentv1alpha1.ProxySettings{Network: "production"}, "http://127.0.0.1:1")
			f.publish()
			client := startClient(t, f.address, version, "npmplayer")
			_, err := f.manager.Await(testContext(t), func(r *agentv1alpha1.ProxyReport) bool {
				return len(r.GetWaiting()) == 1 && r.GetWaiting()[0].GetGroup() == "lobby" && r.GetWaiting()[0].GetPlayers() == 1
			})
			if err != nil {
				t.Fatalf("%v; the client's output: %s", err, client.Output())
			}
			f.serve("lobby-1", version)
			expectEvent(t, client, "chat", "Welcome to lobby-1")
		})
	}
}

// The survival server refuses the player after it has sent its registries. It is an mctest fake,
// because the npm server cannot refuse a player that late.
func TestNpmClientReturnsToLobbyAfterLateRefusal(t *testing.T) {
	t.Parallel()
	for _, version := range proxyVersions {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			f := startProxy(t, &agentv1alpha1.ProxySettings{Network: "production"}, "http://127.0.0.1:1")
			f.serve("lobby-1", version)
			survival := startDouble(t, mctest.Settings{Name: "survival-0", ForwardingSecret: forwardingSecret})
			survival.Refuse(mctest.AfterRegistries, protocol.Plain("no mods here"))
			f.register(&agentv1alpha1.DirectoryServer{Name: "survival-0", Address: survival.Address(), Forwarding: true})
			client := startClient(t, f.address, version, "npmplayer")
			expectWelcome(t, client, "lobby-1", 1)
			expectReply(t, client, "/server survival", "You were moved here from survival-0: no mods here")
			expectEvent(t, client, "transfer", "")
			expectWelcome(t, client, "lobby-1", 2)
		})
	}
}

func TestNpmClientsSeeQueueDialogAndCanLeave(t *testing.T) {
	t.Parallel()
	for _, version := range []string{"1.21.6", "26.1"} {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			f := startProxy(t, &agentv1alpha1.ProxySettings{Network: "production"}, "http://127.0.0.1:1")
			f.publish()
			waiter, leaver := startClient(t, f.address, version, "patient"), startClient(t, f.address, version, "hasty")
			expectEvent(t, waiter, "dialog", "You are in the queue for lobby. | Time in queue: ")
			if err := leaver.Send("click " + expectEvent(t, leaver, "dialog", " of up to 30 seconds. | Leave").ID); err != nil {
				t.Fatal(err)
			}
			expectEvent(t, leaver, "disconnect", "You left the queue.")
			f.serve("lobby-1", version)
			expectEvent(t, waiter, "clear_dialog", "")
			expectWelcome(t, waiter, "lobby-1", 1)
		})
	}
}
