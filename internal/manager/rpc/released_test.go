// SPDX-License-Identifier: Apache-2.0

package rpc

import (
	"context"
	"encoding/json"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/agent/v1alpha1/released"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/testing/channeltest"
	"github.com/spawnery/spawnery-operator/internal/testing/poll"
)

// eachRelease runs a test once for every stored version of the protocol. The tests use its field names.
func eachRelease(t *testing.T, test func(*testing.T, *channeltest.Schema)) {
	t.Helper()
	versions, err := released.Versions()
	if err != nil || len(versions) == 0 {
		t.Fatalf("found %d released versions, error = %v", len(versions), err)
	}
	for _, version := range versions {
		t.Run(version, func(t *testing.T) {
			release, err := channeltest.SchemaFor(version)
			if err != nil {
				t.Fatal(err)
			}
			test(t, release)
		})
	}
}

// releasedSession is a session between the current manager and a client that uses the protocol of
// an earlier release.
type releasedSession struct {
	*fixture
	*channeltest.Session
}

func (f *fixture) dialAsRelease(release *channeltest.Schema, session, token string) releasedSession {
	f.Helper()
	conn, err := grpc.NewClient("passthrough:///"+f.address, grpc.WithTransportCredentials(credentials.NewTLS(f.tls())))
	if err != nil {
		f.Fatal(err)
	}
	f.Cleanup(func() { _ = conn.Close() })
	ctx, cancel := context.WithTimeout(f.Context(), time.Minute)
	f.Cleanup(cancel)
	opened, err := release.Dial(withToken(ctx, token), conn, session)
	if err != nil {
		f.Fatal(err)
	}
	return releasedSession{f, opened}
}

func (c releasedSession) send(text string) {
	c.Helper()
	if err := c.Send(text); err != nil {
		c.Fatal(err)
	}
}

// expect reads orders (messages from the manager) until one has the given kind and contains all
// fragments. The test fails on an order that the released version does not know.
func (c releasedSession) expect(kind string, fragments ...string) string {
	c.Helper()
	for {
		message, err := c.Receive()
		if err != nil {
			c.Fatalf("waiting for %s with %q: %v", kind, fragments, err)
		}
		if message.Kind == "" {
			c.Fatalf("received an order that the release does not know; its known fields are %s", message.Text)
		}
		if message.Matches(kind, fragments...) {
			return message.Text
		}
	}
}

func TestAgentsOfReleasedVersionsAreServed(t *testing.T) {
	eachRelease(t, func(t *testing.T, release *channeltest.Schema) {
		f := newFixture(t, Limits{}, clock.RealClock{})
		f.store.SetServerSettings("a", &agentv1alpha1.ServerSettings{
			Server: "pod-a", Group: "lobby", DisplayName: "The Lobby", MaxPlayers: 20, PlayableSlots: new(int32(12)), EnforcePlayableSlots: true,
		})
		agent := f.dialAsRelease(release, channeltest.ServerSession, "spawnery-server/a")
		agent.send(`{"hello":{"version":"0.8.0","capabilities":["watchers","closing"]}}`)
		agent.expect("welcome", `"version":"test"`, `"reportIntervalSeconds":5`)
		agent.expect("settings", `"server":"pod-a"`, `"group":"lobby"`, `"displayName":"The Lobby"`, `"maxPlayers":20`, `"playableSlots":12`)
		now := time.Now().UTC().Format(time.RFC3339Nano)
		agent.send(`{"report":{"sampledAt":"` + now + `","sentAt":"` + now + `","gameState":"GAME_STATE_READY","forwarding":"FORWARDING_STATE_ACTIVE",
			"online":2,"players":[{"name":"Ada"},{"name":"Ben"}],"slots":20,"joinsOpen":true,"seatsPending":1}}`)
		poll.Until(f, "the report", func() bool { return f.store.Server("a").Freshness == sessions.Fresh })
		state, counts := f.store.Server("a"), f.store.CountPlayers(types.NamespacedName{Namespace: "minecraft", Name: "lobby"}, map[string]types.UID{"pod-a": "a"})
		if state.Version != "0.8.0" || state.Report.GetSlots() != 20 || !state.Report.GetJoinsOpen() || counts.Seated["pod-a"] != 2 {
			t.Errorf("state = %+v, counts = %+v, want the values of the report", state, counts)
		}

		f.reportSpectator("Ada")
		poll.Until(f, "the proxy", func() bool {
			return f.store.Presence(types.NamespacedName{Namespace: "minecraft", Name: "pod-a"}).Online == 2
		})
		agent.expect("spectators", `"name":"Ada"`)
		var saving sync.WaitGroup
		saving.Go(func() {
			if err := f.save(t.Context(), "a"); err != nil {
				t.Error(err)
			}
		})
		var order struct {
			Save struct{ ID string }
		}
		if err := json.Unmarshal([]byte(agent.expect("save")), &order); err != nil {
			t.Fatal(err)
		}
		agent.send(`{"saveResult":{"id":"` + order.Save.ID + `"}}`)
		saving.Wait()
	})
}

func TestProxiesOfReleasedVersionsAreServed(t *testing.T) {
	eachRelease(t, func(t *testing.T, release *channeltest.Schema) {
		f := newFixture(t, Limits{}, clock.RealClock{})
		f.store.SetProxySettings("p", &agentv1alpha1.ProxySettings{
			Network: "production", OnlineMode: true, FallbackGroups: []string{"lobby"}, HoldSeconds: 120, Motd: "Hello", PlayerLimit: 500,
			Strategy: agentv1alpha1.RoutingStrategy_ROUTING_STRATEGY_SPREAD, DrainSeconds: 300,
			Permissions: []*agentv1alpha1.PermissionGroup{{Name: "staff", Players: []string{"Ada"}, Permissions: []string{"spawnery.cloud.*"}}},
		})
		server := &agentv1alpha1.DirectoryServer{
			Name: "pod-a", Group: "lobby", Address: "10.0.0.7:25565", SeatAddress: "10.0.0.7:9357",
			Door: agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN, Players: new(int32(2)), Slots: 20, PlayableSlots: 12, Forwarding: true, Phase: "Ready",
		}
		production := types.NamespacedName{Namespace: "minecraft", Name: "production"}
		groups := []*agentv1alpha1.DirectoryGroup{{Name: "lobby", DisplayName: "The Lobby"}}
		f.store.SetDirectory(production, sessions.Directory{Servers: []*agentv1alpha1.DirectoryServer{server}, Groups: groups, Players: 2})
		proxy := f.dialAsRelease(release, channeltest.ProxySession, "spawnery-proxy/p")
		proxy.send(`{"hello":{"version":"0.8.0","capabilities":["connect","labels","config","newcomers","parties","rule-deltas","errands",
			"roster-deltas","join-rules","address-bans","queues","sleep","entries","private-worlds","pass-through","known-hosts","rounds"]}}`)
		proxy.expect("welcome", `"version":"test"`)
		proxy.expect("settings", `"onlineMode":true`, `"fallbackGroups":["lobby"]`, `"strategy":"ROUTING_STRATEGY_SPREAD"`, `"holdSeconds":120`, `"permissions":["spawnery.cloud.*"]`)
		proxy.expect("directory", `"full":true`, `"door":"ADMISSION_STATE_OPEN"`, `"address":"10.0.0.7:25565"`, `"seatAddress":"10.0.0.7:9357"`, `"players":2`,
			`"playableSlots":12`, `"forwarding":true`, `"networkPlayers":2`)
		f.store.SetDirectory(production, sessions.Directory{Groups: groups})
		proxy.expect("directory", `"removed":["pod-a"]`)

		sent := time.Now().UTC()
		now := sent.Format(time.RFC3339Nano)
		proxy.send(`{"report":{"sampledAt":"` + now + `","sentAt":"` + now + `","withdrawn":true,
			"roster":[{"player":{"name":"Ada"},"server":"pod-a"},{"player":{"name":"Ben"},"destination":"pod-a"}],
			"waiting":[{"group":"lobby","players":1}],"moves":[{"server":"pod-a","remaining":1,"withoutSeat":1}]}}`)
		poll.Until(f, "the report", func() bool { return f.store.Proxy("p").Freshness == sessions.Fresh })
		on := types.NamespacedName{Namespace: "minecraft", Name: "pod-a"}
		move, _ := f.store.MoveProgress(on)
		if state := f.store.Proxy("p"); state.Players != 2 || !state.Cordoned || f.store.Presence(on) != (sessions.Presence{Online: 1, Incoming: 1}) || move.WithoutSeat != 1 {
			t.Errorf("state = %+v, presence = %+v, move = %+v, want the values of the report", state, f.store.Presence(on), move)
		}
		if waiting := f.store.CountPlayers(types.NamespacedName{Namespace: "minecraft", Name: "lobby"}, nil).Waiting; waiting != 1 {
			t.Errorf("waiting = %d, want 1", waiting)
		}

		// The manager ignores the outdated report, and asks for the whole roster, which replaces the first.
		proxy.send(`{"report":{"sentAt":"` + sent.Add(-time.Second).Format(time.RFC3339Nano) + `"}}`)
		proxy.expect("resend_roster")
		proxy.send(`{"report":{"sampledAt":"` + now + `","sentAt":"` + now + `","roster":[{"player":{"name":"Ben"},"server":"pod-a"}]}}`)
		poll.Until(f, "the second roster", func() bool { return f.store.Presence(on) == sessions.Presence{Online: 1} })
	})
}
