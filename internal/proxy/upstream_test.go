// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/go-logr/logr"
	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"
	"google.golang.org/protobuf/proto"
	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/secretdigest"
	"github.com/spawnery/spawnery-operator/internal/minecraft/ping"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/front"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

const upstreamSecret = "the secret of Velocity"

// lateStages are the refusals that need a new connection behind Velocity.
var lateStages = []mctest.Stage{mctest.AfterRegistries, mctest.AtConfigurationEnd}

// upstreamNetwork is a network in online mode with a real manager. Its proxies are behind Velocity,
// and its Service leads to the newest of them.
type upstreamNetwork struct {
	*network
	manager    *rpcManager
	service    *loadBalancer
	secretFile string
}

func behindVelocity(n *network) *upstreamNetwork {
	n.t.Helper()
	n.settings.OnlineMode = true
	n.settings.Upstream = &agentv1alpha1.Upstream{TrustedCidrs: []string{"127.0.0.1/32"}}
	u := &upstreamNetwork{network: n, manager: n.startRPCManager(), service: n.newLoadBalancer(nil), secretFile: filepath.Join(n.t.TempDir(), "secret")}
	u.writeFile(u.secretFile, upstreamSecret+"\n")
	return u
}

// behindVelocityWithStoppedClock is behindVelocity for a test that needs a handover to outlast all of
// Velocity's failovers. A final handover expires after seconds, which a busy machine can take.
func behindVelocityWithStoppedClock(n *network) *upstreamNetwork {
	n.t.Helper()
	n.stopClock()
	return behindVelocity(n)
}

func (u *upstreamNetwork) writeFile(name, content string) {
	u.t.Helper()
	if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
		u.t.Fatal(err)
	}
}

func (u *upstreamNetwork) current() *Proxy { return u.service.to.Load() }

func (u *upstreamNetwork) startNextProxy(changes ...func(*Config)) *Proxy {
	u.t.Helper()
	p := u.manager.startProxy(fmt.Sprint("edge-", len(u.proxies)), append(changes, func(c *Config) { c.UpstreamSecretFile = u.secretFile })...)
	u.service.to.Store(p)
	return p
}

// rollOut replaces the newest proxy and waits until it is empty.
func (u *upstreamNetwork) rollOut() {
	u.t.Helper()
	old, name := u.current(), fmt.Sprint("edge-", len(u.proxies)-1)
	u.startNextProxy()
	settings := proto.CloneOf(u.settings)
	settings.Withdrawn, settings.Transfer = true, &agentv1alpha1.Transfer{Takers: 1}
	u.manager.store.SetProxySettings(types.UID(name), settings)
	u.eventually(name+" is empty", func() bool { return old.roster.Size() == 0 })
}

// forward connects a bot that acts like Velocity.
func (u *upstreamNetwork) forward(name string, changes ...func(*mctest.BotSettings)) *mctest.Bot {
	u.t.Helper()
	velocity := func(s *mctest.BotSettings) {
		s.Velocity = &mctest.Velocity{Secret: upstreamSecret, PlayerAddress: "203.0.113.7", Entries: 4}
	}
	return u.connect(u.current(), name, append([]func(*mctest.BotSettings){u.service.through, velocity}, changes...)...)
}

func from(address string) func(*mctest.BotSettings) {
	return func(s *mctest.BotSettings) { s.Velocity.PlayerAddress = address }
}

func (u *upstreamNetwork) switchTo(b *mctest.Bot, server string) {
	u.t.Helper()
	if refused := u.trySwitch(u.current(), b.Name(), server); refused != "" {
		u.t.Fatal(refused)
	}
	u.waitForServer(b, server)
}

func (u *upstreamNetwork) waitUntilHeld(name string) {
	u.t.Helper()
	u.eventually(name+" is held", func() bool {
		session := u.current().roster.Named(name)
		return session != nil && session.Location().WaitingFor != ""
	})
}

// waitForFailovers waits until a bot has reconnected that often and is on the server.
func (u *upstreamNetwork) waitForFailovers(b *mctest.Bot, want int, server string) {
	u.t.Helper()
	u.eventually("the bot has reconnected", func() bool { return len(b.Stats().Failovers) >= want || b.Err() != nil })
	u.waitForServer(b)
	if got := b.Stats().Failovers; len(got) != want || b.Server() != server {
		u.t.Fatalf("%s is on %s after the failovers %q, want %s after %d", b.Name(), b.Server(), got, server, want)
	}
}

func TestUpstreamForwardsBedrockPlayer(t *testing.T) {
	u := behindVelocity(newNetwork(t))
	bedrock := protocol.Profile{Name: ".Ada_B", ID: uuid.MustParse("00000000-0000-0000-0009-01f64f65c7c3"), Properties: ada.Properties}
	u.settings.Permissions = []*agentv1alpha1.PermissionGroup{{Name: "staff", Players: []string{".ada_b"}, Permissions: []string{"*"}}}
	u.settings.ForcedHosts = []*agentv1alpha1.ForcedHost{{Host: "survival.example.org", Groups: []string{"survival"}}}
	u.addServer("lobby-a", serverOptions{})
	survival := u.addServer("survival-0", serverOptions{realAgent: true})
	u.startNextProxy()
	b := u.forward("", from("2001:db8:0:0:0:0:0:1"), func(s *mctest.BotSettings) {
		s.Account, s.Host = &mctest.Account{Profile: bedrock}, "survival.example.org\x00^Floodgate^>"+strings.Repeat("A", 400)
	})
	u.waitForServer(b)
	if diff := cmp.Diff([]protocol.Profile{bedrock}, survival.Players()); diff != "" {
		t.Fatal(diff)
	}
	if info, err := survival.ClientInfo(bedrock.Name); err != nil || info.Address != "2001:db8::1" {
		t.Errorf("ClientInfo() = %+v, %v, want the forwarded address", info, err)
	}
	u.runCommand(b, "cloud list lobby")
	u.expectChat(b, "lobby-a")
	u.runCommand(b, "server lobby")
	u.waitForFailovers(b, 0, u.waitForServer(b, "lobby-a"))
	u.expectNoViolations()
}

func TestUpstreamRefusesLoginsThatVelocityDidNotSign(t *testing.T) {
	for name, tc := range map[string]struct {
		bot      func(*mctest.BotSettings)
		settings func(*agentv1alpha1.ProxySettings)
		want     string
	}{
		"a wrong secret":           {bot: func(s *mctest.BotSettings) { s.Velocity.Secret = "another" }, want: "spec.upstream.secretRef"},
		"the network's secret":     {bot: func(s *mctest.BotSettings) { s.Velocity.Secret = secret }, want: "spec.upstream.secretRef"},
		"a plain client":           {bot: func(s *mctest.BotSettings) { s.Velocity = nil }, want: "player-info-forwarding-mode"},
		"a transferred client":     {bot: func(s *mctest.BotSettings) { s.Velocity, s.Intent = nil, protocol.IntentTransfer }, want: "player-info-forwarding-mode"},
		"a name with a space":      {bot: func(s *mctest.BotSettings) { s.Name = ".Ada B" }, want: `the name ".Ada B"`},
		"a host name as address":   {bot: from("localhost"), want: "not an IP address"},
		"an untrusted address":     {settings: func(s *agentv1alpha1.ProxySettings) { s.Upstream.TrustedCidrs = []string{"10.0.0.0/8"} }, want: "127.0.0.1 is not in"},
		"settings of another mode": {settings: func(s *agentv1alpha1.ProxySettings) { s.Upstream = nil }, want: "The network is starting"},
	} {
		t.Run(name, func(t *testing.T) {
			u := behindVelocity(newNetwork(t))
			u.settings.OnlineMode = false
			var changes []func(*mctest.BotSettings)
			if tc.bot != nil {
				changes = append(changes, tc.bot)
			} else {
				tc.settings(u.settings)
			}
			u.settings.HoldSeconds = 0
			u.startNextProxy()
			if got := u.waitForDisconnect(u.forward("Ada", changes...)); !strings.Contains(got, tc.want) {
				t.Errorf("disconnect reason = %q, want it to contain %q", got, tc.want)
			}
		})
	}
}

func TestProxyWithoutUpstreamSecretRefusesUpstreamSettings(t *testing.T) {
	n := newNetwork(t)
	n.settings.HoldSeconds, n.settings.Upstream = 0, &agentv1alpha1.Upstream{TrustedCidrs: []string{"127.0.0.1/32"}}
	p := n.startProxy()
	n.expectDisconnect(n.connect(p, "Ada"), "The network is starting. Please try again in a moment.")
	if err := p.ready(); !errors.Is(err, front.ErrWrongMode) {
		t.Errorf("ready() = %v, want %v", err, front.ErrWrongMode)
	}
}

func TestUpstreamSecretMustBeItsOwn(t *testing.T) {
	u := behindVelocity(newNetwork(t))
	config := u.config()
	defer config.Listener.Close()
	defer config.HTTP.Close()
	config.UpstreamSecretFile = u.secretFile
	for content, want := range map[string]string{secret: "create a separate secret", "\n": "is empty"} {
		u.writeFile(u.secretFile, content)
		if _, err := New(config, logr.Discard()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("New() with the secret %q = %v, want an error with %q", content, err, want)
		}
	}
}

func TestUpstreamSecretThatBecomesTheNetworksIsRefused(t *testing.T) {
	u := behindVelocity(newNetwork(t))
	u.addServer("lobby-a", serverOptions{})
	file := filepath.Join(t.TempDir(), "secret")
	mountSecret(t, file, secret)
	p := u.startNextProxy(func(c *Config) { c.SecretFile = file })
	problems := func() []*agentv1alpha1.ConfigProblem { return p.report().GetReport().GetConfigProblems() }

	// Servers may still know the value after the Network's Secret is changed back.
	for _, value := range []string{upstreamSecret, secret} {
		mountSecret(t, file, value)
		u.eventually("the proxy has the Network's secret", func() bool { return string(p.keys.Forwarding()[0]) == value })
		b := u.forward("Ada", func(s *mctest.BotSettings) { s.Velocity.Entries = 1 })
		u.eventually("the login has ended", func() bool { return b.Err() != nil || b.Server() != "" })
		if b.Server() != "" {
			t.Fatalf("a login that is signed with a forwarding secret reached %s", b.Server())
		}
		if got := problems(); len(got) != 1 || got[0].GetKey() != secretdigest.SharedUpstreamKey {
			t.Errorf("the report has the problems %v, want the shared secret", got)
		}
	}

	u.writeFile(u.secretFile, "new")
	u.eventually("the problem is gone", func() bool { return len(problems()) == 0 })
	u.waitForServer(u.forward("Ben", func(s *mctest.BotSettings) { s.Velocity.Secret = "new" }))
}

func TestUpstreamSecretChangedToForwardingSecretIsReported(t *testing.T) {
	u := behindVelocity(newNetwork(t))
	u.addServer("lobby-a", serverOptions{})
	p := u.startNextProxy()
	u.writeFile(u.secretFile, secret)
	u.eventually("the proxy reports the shared secret", func() bool {
		problems := p.report().GetReport().GetConfigProblems()
		return len(problems) == 1 && problems[0].GetKey() == secretdigest.SharedUpstreamKey
	})
	b := u.forward("Ada", func(s *mctest.BotSettings) { s.Velocity.Secret = secret })
	u.eventually("the login has ended", func() bool { return b.Err() != nil || b.Server() != "" })
	if b.Server() != "" {
		t.Errorf("a login that is signed with the forwarding secret reached %s", b.Server())
	}
}

func TestUpstreamSecretRotates(t *testing.T) {
	u := behindVelocity(newNetwork(t))
	u.addServer("lobby-a", serverOptions{})
	p := u.startNextProxy()
	u.writeFile(filepath.Join(filepath.Dir(u.secretFile), "previous"), upstreamSecret)
	u.writeFile(u.secretFile, "new")
	u.eventually("the proxy has the new secret", func() bool { return string(p.keys.Upstream()[0]) == "new" })
	u.waitForServer(u.forward("Old"))
	u.waitForServer(u.forward("New", func(s *mctest.BotSettings) { s.Velocity.Secret = "new" }))
}

func TestUpstreamLimitsApplyToForwardedAddress(t *testing.T) {
	u := behindVelocity(newNetwork(t))
	u.settings.RateLimits = &agentv1alpha1.RateLimits{LoginsPerSecond: 1, LoginBurst: 1, StatusPerSecond: 1, StatusBurst: 1}
	u.addServer("lobby-a", serverOptions{})
	p := u.startNextProxy(func(c *Config) { c.Limits.UnprovenPerAddress = 1 })
	var bots []*mctest.Bot
	for i := range 20 {
		bots = append(bots, u.forward(fmt.Sprint("player", i), from(fmt.Sprintf("198.51.%d.1", i))))
		if _, err := ping.Ping(u.ctx, p.address(), 769); err != nil {
			t.Fatalf("ping %d: %v", i, err)
		}
	}
	for _, b := range bots {
		u.waitForFailovers(b, 0, "lobby-a")
	}
	// A slow machine may earn a token between two logins, so join until one is refused.
	for i := 0; ; i++ {
		b := u.forward(fmt.Sprint("same", i), func(s *mctest.BotSettings) { s.Velocity.Entries = 1 })
		if _, err := b.WaitServer(u.ctx); err != nil {
			if got := u.waitForDisconnect(b); !strings.Contains(got, "Too many logins from your IP address") {
				t.Errorf("disconnect reason = %q, want the rate limit", got)
			}
			return
		}
	}
}

func TestUpstreamAnswersNoPingFromUntrustedAddress(t *testing.T) {
	u := behindVelocity(newNetwork(t))
	u.settings.Upstream.TrustedCidrs = []string{"10.0.0.0/8"}
	if _, err := ping.Ping(u.ctx, u.startNextProxy().address(), 769); err == nil {
		t.Error("Ping() succeeded, want an error")
	}
}

func TestUpstreamRolloutsReturnPlayersToTheirServers(t *testing.T) {
	u := behindVelocity(newNetwork(t))
	u.settings.EnforcePlayerLimit, u.settings.PlayerLimit = true, 1
	u.addServer("lobby-a", serverOptions{})
	u.addServer("survival-0", serverOptions{playable: 1, realAgent: true})
	u.startNextProxy()
	b := u.forward("Ada", func(s *mctest.BotSettings) { s.Velocity.Entries, s.Moves = 2, 20 })
	u.waitForServer(b, "lobby-a")
	u.switchTo(b, "survival-0")
	u.setDoor("survival-0", agentv1alpha1.AdmissionState_ADMISSION_STATE_BY_NAME)
	for i := range 3 {
		u.rollOut()
		u.waitForFailovers(b, i+1, "survival-0")
	}
	u.expectNoViolations()
}

func TestUpstreamRolloutKeepsHeldPlayer(t *testing.T) {
	u := behindVelocity(newNetwork(t))
	u.startNextProxy()
	b := u.forward("Ada")
	u.waitUntilHeld("Ada")
	u.rollOut()
	u.addServer("lobby-a", serverOptions{})
	u.manager.publish()
	u.waitForFailovers(b, 1, "lobby-a")
}

func TestUpstreamShutdownReturnsPlayerToServer(t *testing.T) {
	u := behindVelocity(newNetwork(t))
	u.addServer("lobby-a", serverOptions{})
	u.addServer("survival-0", serverOptions{})
	old := u.startNextProxy()
	b := u.forward("Ada")
	u.waitForServer(b, "lobby-a")
	u.switchTo(b, "survival-0")
	u.startNextProxy()
	old.drainer.DisconnectAll(u.ctx)
	u.waitForFailovers(b, 1, "survival-0")
}

func TestUpstreamLateRefusalFailsOver(t *testing.T) {
	for _, stage := range lateStages {
		t.Run(fmt.Sprint("stage ", stage), func(t *testing.T) {
			u := behindVelocity(newNetwork(t))
			u.settings.FallbackGroups = []string{"survival", "lobby"}
			u.addServer("lobby-a", serverOptions{})
			u.addServer("survival-0", serverOptions{}).Refuse(stage, protocol.Plain("no mods here"))
			u.startNextProxy()
			b := u.forward("Ada")
			u.waitForFailovers(b, 1, "lobby-a")
			u.trySwitch(u.current(), "Ada", "survival-0")
			u.waitForFailovers(b, 2, "lobby-a")
			for _, cause := range b.Stats().Failovers {
				if !strings.HasSuffix(cause, "no mods here") {
					t.Errorf("cause of the failover = %q, want the server's refusal", cause)
				}
			}
			u.expectNoViolations()
		})
	}
}

func TestUpstreamKickEndsWithItsReason(t *testing.T) {
	for name, prepare := range map[string]func(*upstreamNetwork){
		"at another proxy": func(u *upstreamNetwork) { u.startNextProxy() },
		"without a manager": func(u *upstreamNetwork) {
			u.manager.stop()
			u.eventually("the manager is gone", func() bool { return !u.current().manager.Available() })
		},
	} {
		t.Run(name, func(t *testing.T) {
			u := behindVelocityWithStoppedClock(newNetwork(t))
			u.addServer("lobby-a", serverOptions{})
			p := u.startNextProxy()
			b := u.forward("Ada")
			u.waitForServer(b)
			prepare(u)
			p.roster.Named("Ada").Disconnect(protocol.Plain("You are banned"))
			u.expectDisconnect(b, "You are banned")
			if got := b.Stats().Failovers; len(got) != 3 {
				t.Errorf("failovers = %q, want one for each other entry", got)
			}
		})
	}
}

// Two instances of Velocity must not take the player from each other forever.
func TestUpstreamLoginElsewhereEndsOlderSession(t *testing.T) {
	u := behindVelocityWithStoppedClock(newNetwork(t))
	u.addServer("lobby-a", serverOptions{})
	u.startNextProxy()
	older := u.forward("Ada")
	u.waitForServer(older)
	u.startNextProxy()
	newer := u.forward("Ada")
	if got := u.waitForDisconnect(older); !strings.Contains(got, "logged in from") {
		t.Errorf("disconnect reason = %q, want the other login", got)
	}
	u.waitForFailovers(newer, 0, "lobby-a")
}

func TestUpstreamRolloutWaitsForManager(t *testing.T) {
	u := behindVelocity(newNetwork(t))
	u.settings.Withdrawn, u.settings.Transfer = true, &agentv1alpha1.Transfer{Takers: 1}
	p := u.startNextProxy()
	if !p.drainer.CanTransfer(p.config.Clock.Now()) {
		t.Error("canTransfer() = false with a manager")
	}
	u.manager.stop()
	u.eventually("transfers pause", func() bool { return !p.drainer.CanTransfer(p.config.Clock.Now()) })
}
