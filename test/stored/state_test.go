// SPDX-License-Identifier: Apache-2.0

package stored

import (
	"net"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/configmaps"
	"github.com/spawnery/spawnery-operator/internal/agent/pluginapi"
	"github.com/spawnery/spawnery-operator/internal/agent/secret"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/channel/secretdigest"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/keyring"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/ticket"
	"github.com/spawnery/spawnery-operator/internal/testing/configmaptest"
)

func (r *recording) forwardingSecret(t *testing.T) []byte {
	t.Helper()
	return named[corev1.Secret](t, r, "Secret", "production-forwarding").Data[serverspec.ForwardingKey]
}

func TestAgentsSecretsLoad(t *testing.T) {
	forEachRelease(t, firstRelease, func(t *testing.T, r *recording) {
		management, err := secret.ReadManagement(r.path("agent"))
		must(t, err)
		if !strings.Contains(string(r.read(t, "claims", r.worlds()[0].claim, "server.properties")), "management-server-secret="+management+"\n") {
			t.Error("the game has another management secret")
		}
		if r.since(firstWithKeyring) {
			forwarding, err := secret.EnsureForwarding(r.path("agent"), t.TempDir())
			must(t, err)
			expectEqual(t, "the forwarding secret", r.forwardingSecret(t), forwarding)
		}
	})
}

func TestSettingsOfAPluginLoad(t *testing.T) {
	forEachRelease(t, firstWithPluginAPI, func(t *testing.T, r *recording) {
		state, err := pluginapi.LoadState(r.path("agent"))
		must(t, err)
		expectSameJSON(t, "the state", r.read(t, "agent", "wishes.json"), state)
		expectEqual(t, "the overrides", pluginapi.Overrides{PlayableSlots: new(12), Joins: pluginapi.Closed}, state.Overrides)
		if r.since(firstWithLabels) {
			expectEqual(t, "the labels", map[string]string{"map": "dojo"}, state.Labels)
		}
	})
}

func TestRecordOfConfigMapsLoads(t *testing.T) {
	forEachRelease(t, firstWithTracking, func(t *testing.T, r *recording) {
		dir := t.TempDir()
		tracker, err := configmaps.Open(configmaps.Config{ConfigMaps: []serverspec.ConfigMap{{Name: "shop"}}, Dir: dir, RunDir: r.path("agent")})
		must(t, err)
		configmaptest.Write(t, dir+"/shop", named[corev1.ConfigMap](t, r, "ConfigMap", "shop").Data)
		must(t, tracker.Refresh())
		expectEqual(t, "the differences", configmaps.Differences{}, tracker.Differences())
	})
}

func TestProxysDirectoryLoads(t *testing.T) {
	forEachRelease(t, firstRelease, func(t *testing.T, r *recording) {
		saved := directory.NewStore()
		must(t, saved.Load(r.path("proxy")))
		view := saved.View()
		if !view.Complete() {
			t.Fatal("the directory is incomplete")
		}
		expectEqual(t, "the fallback groups", named[v1alpha1.ProxyGroup](t, r, "ProxyGroup", "edge").Spec.Routing.FallbackGroups, view.Settings.GetFallbackGroups())
		for _, server := range all[v1alpha1.Server](t, r, "Server") {
			if server.Spec.GroupRef.Name == "direct" {
				continue
			}
			entry, pod := view.Server(server.Name), named[corev1.Pod](t, r, "Pod", server.Name)
			expectEqual(t, "the group and address of "+server.Name,
				[]string{server.Spec.GroupRef.Name, net.JoinHostPort(pod.Status.PodIP, "25565")}, []string{entry.GetGroup(), entry.GetAddress()})
		}
		if r.since(firstWithBans) {
			expectEqual(t, "the ban", "Griefing the spawn", view.Rules.Ban(permissions.Player{Name: "Mallory"}, netip.Addr{}, time.Now()).GetReason())
		}
		if r.since(firstWithIslands) {
			expectEqual(t, "the island's players", []string{"Ida"}, view.Rules.PrivateWorld("islands-0").GetPlayers())
		}
	})
}

func TestProxysKeyringLoads(t *testing.T) {
	forEachRelease(t, firstWithKeyring, func(t *testing.T, r *recording) {
		mounted := []byte(strings.Repeat("s", 32))
		agents, err := seatrequest.NewClient(clock.RealClock{}, mounted)
		must(t, err)
		tickets, err := ticket.NewAuthority([][]byte{mounted}, clock.RealClock{}, nil)
		must(t, err)
		keys := keyring.Keyring{StateDir: r.path("proxy"), Agents: agents, Tickets: tickets, Log: logr.Discard()}
		must(t, keys.Load([][]byte{mounted}))
		expectEqual(t, "the secrets", []string{secretdigest.Of(mounted), secretdigest.Of(r.forwardingSecret(t))}, keys.Digests())
	})
}
