// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/testing/loopback"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
	"github.com/spawnery/spawnery-operator/test/peers"
)

// These tests put a real Velocity in front of the proxy. They run only if SPAWNERY_VELOCITY holds the
// command that starts it, such as "java -jar /path/to/velocity.jar". The bots use the newest built-in
// protocol, or the number in SPAWNERY_VELOCITY_PROTOCOL.
const (
	velocityVariable = "SPAWNERY_VELOCITY"
	protocolVariable = "SPAWNERY_VELOCITY_PROTOCOL"
	npmClientRelease = "1.21.3"
	velocityConfig   = `config-version = "2.7"
bind = "%[1]s"
online-mode = true
player-info-forwarding-mode = "modern"
forwarding-secret-file = "forwarding.secret"
ping-passthrough = "ALL"
[servers]
%[3]s
a = "%[2]s"
b = "%[2]s"
c = "%[2]s"
d = "%[2]s"
try = [%[4]s"a", "b", "c", "d"]
[forced-hosts]
"smp.example.org" = [%[5]s"a", "b", "c", "d"]
[advanced]
login-ratelimit = 0
[query]
enabled = false
`
)

// realVelocity is a network behind a running Velocity in online mode.
type realVelocity struct {
	*upstreamNetwork
	address  string
	protocol int32 // of the bots
	sessions *mctest.SessionServer
}

func startRealVelocity(t *testing.T, secret string) *realVelocity {
	t.Helper()
	command := velocityCommand(t)
	return runVelocity(t, command, behindVelocity(newSerialNetwork(t)), secret, nil)
}

func velocityCommand(t *testing.T) []string {
	t.Helper()
	command := strings.Fields(os.Getenv(velocityVariable))
	if len(command) == 0 {
		t.Skip(velocityVariable + " is not set")
	}
	return command
}

func velocityProtocol(t *testing.T) int32 {
	t.Helper()
	text := os.Getenv(protocolVariable)
	if text == "" {
		newest, _ := protocol.NewestBuiltIn()
		return newest
	}
	number, err := strconv.ParseInt(text, 10, 32)
	if err != nil {
		t.Fatalf("%s must be a protocol number: %v", protocolVariable, err)
	}
	return int32(number)
}

// runVelocity starts Velocity. servers is optional. It holds further addresses by name, and its "hub"
// starts the try list. Its "survival" starts the list of the forced host smp.example.org.
func runVelocity(t *testing.T, command []string, u *upstreamNetwork, secret string, servers map[string]string) *realVelocity {
	t.Helper()
	v := &realVelocity{upstreamNetwork: u, protocol: velocityProtocol(t)}
	var lines strings.Builder
	first, forced := "", ""
	for name, address := range servers {
		fmt.Fprintf(&lines, "%s = %q\n", name, address)
		first, forced = `"hub", `, `"survival", `
	}
	v.sessions, _ = v.startSessionServer()
	v.address = loopback.Address()
	dir := t.TempDir()
	if err := os.MkdirAll(filepath.Join(dir, "plugins/bStats"), 0o700); err != nil {
		t.Fatal(err)
	}
	v.writeFile(filepath.Join(dir, "plugins/bStats/config.txt"), "enabled=false\nserver-uuid=00000000-0000-0000-0000-000000000000\n")
	v.writeFile(filepath.Join(dir, "forwarding.secret"), secret)
	v.writeFile(filepath.Join(dir, "velocity.toml"), fmt.Sprintf(velocityConfig, v.address, v.service.Addr(), &lines, first, forced))
	cmd := exec.CommandContext(v.ctx, command[0], command[1:]...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = dir, t.Output(), t.Output()
	cmd.Env = append(os.Environ(), "JAVA_TOOL_OPTIONS=-Dmojang.sessionserver="+v.sessions.URL()+"/session/minecraft/hasJoined")
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Process.Kill(); _ = cmd.Wait() })
	v.eventually("Velocity listens", func() bool {
		conn, err := net.Dial("tcp", v.address)
		return err == nil && conn.Close() == nil
	})
	return v
}

// connectPlayer connects a bot as a plain client, so that Velocity is the real one.
func (v *realVelocity) connectPlayer(name string, changes ...func(*mctest.BotSettings)) *mctest.Bot {
	profile := protocol.Profile{Name: name, ID: protocol.OfflineUUID("online " + name), Properties: ada.Properties}
	return v.connect(v.current(), name, append(changes, withAccount(v.sessions, profile), func(s *mctest.BotSettings) {
		if s.Address, s.Protocol = v.address, v.protocol; s.Moves == 0 {
			s.Moves = 50
		}
	})...)
}

// redialFrom replaces a connection with one from another loopback address.
func (v *realVelocity) redialFrom(ip string) func(net.Conn) net.Conn {
	return func(first net.Conn) net.Conn {
		first.Close()
		conn, err := (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(ip)}}).Dial("tcp", v.address)
		if err != nil {
			v.t.Fatal(err)
		}
		return conn
	}
}

func TestRealVelocityWithNpmClient(t *testing.T) {
	v := startRealVelocity(t, upstreamSecret)
	v.settings.Permissions = []*agentv1alpha1.PermissionGroup{{Name: "staff", Players: []string{"Ada"}, Permissions: []string{"*"}}}
	v.addServer("survival-0", serverOptions{playable: 1, realAgent: true})
	v.startNextProxy()
	host, port, _ := net.SplitHostPort(v.address)
	client, err := peers.StartClient(v.ctx, peers.ClientSettings{Host: host, Port: port, Version: npmClientRelease, Name: ada.Name, Env: []string{
		"SESSION_SERVER=" + v.sessions.URL(), "ACCESS_TOKEN=" + v.sessions.Register(ada), "PROFILE_ID=" + strings.ReplaceAll(ada.ID.String(), "-", ""),
	}})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Stop()
	expect := func(nth int, kind, text string) {
		t.Helper()
		if _, err := client.WaitNth(v.ctx, nth, func(e peers.Event) bool { return e.Kind == kind && strings.Contains(e.Text+e.Reason, text) }); err != nil {
			t.Fatalf("waiting for %s %q: %v", kind, text, err)
		}
	}
	v.waitUntilHeld(ada.Name)
	lobby := v.addServer("lobby-a", serverOptions{})
	v.manager.publish()
	expect(1, "chat", mctest.WelcomePrefix+"lobby-a")
	if diff := cmp.Diff([]protocol.Profile{ada}, lobby.Players()); diff != "" {
		t.Error(diff)
	}
	_ = client.Send("/cloud list")
	expect(1, "chat", "survival-0")
	// Velocity passes on its own commands if the player lacks the permission for them there.
	_ = client.Send("/send")
	expect(1, "chat", "<player|current|all>")
	v.trySwitch(v.current(), ada.Name, "survival")
	expect(1, "chat", mctest.WelcomePrefix+"survival-0")
	for i := range 3 {
		v.rollOut()
		expect(i+2, "chat", mctest.WelcomePrefix+"survival-0")
	}
	expect(3, "chat", "You were kicked from")
	_ = client.Send("/hub")
	expect(2, "chat", mctest.WelcomePrefix+"lobby-a")
	v.current().roster.Named(ada.Name).Disconnect(protocol.Plain("You are banned"))
	expect(1, "disconnect", "You are banned")
	v.expectNoViolations()
	t.Log(client.Output())
}

func TestRealVelocityWithBots(t *testing.T) {
	v := startRealVelocity(t, upstreamSecret)
	v.settings.HoldSeconds = 60
	v.settings.ForcedHosts = []*agentv1alpha1.ForcedHost{{Host: "*.example.org", Groups: []string{"survival"}}}
	v.addServer("lobby-a", serverOptions{})
	survival := v.addServer("survival-0", serverOptions{})
	v.startNextProxy()
	toSurvival := func(s *mctest.BotSettings) { s.Host = "Survival.example.org" }

	t.Log("switches of a moving player with latency, and a forced host")
	b := v.connectPlayer("Mover", toSurvival, func(s *mctest.BotSettings) { s.Latency, s.WrapConn = 100*time.Millisecond, v.redialFrom("127.0.0.9") })
	v.waitForServer(b, "survival-0")
	if info, err := survival.ClientInfo(b.Name()); err != nil || info.Address != "127.0.0.9" {
		t.Errorf("ClientInfo() = %+v, %v, want the player's own address", info, err)
	}
	for _, to := range []string{"lobby-a", "survival-0", "lobby-a"} {
		v.switchTo(b, to)
	}
	for i, stage := range lateStages {
		t.Log("late refusals at stage", stage)
		survival.Refuse(stage, protocol.Plain("no mods here"))
		joining := v.connectPlayer(fmt.Sprint("Late", i), toSurvival)
		v.waitForServer(joining, "lobby-a")
		v.expectChat(joining, "no mods here")
		b.ClearLines()
		v.trySwitch(v.current(), b.Name(), "survival-0")
		v.expectChat(b, "no mods here")
		v.waitForServer(b, "lobby-a")
		survival.Admit()
	}

	t.Log("a hold that is longer than Velocity's read timeout, with a rollout")
	v.setDoor("lobby-a", agentv1alpha1.AdmissionState_ADMISSION_STATE_CLOSED)
	v.manager.publish()
	v.eventually("the door is closed", func() bool {
		return v.current().store.View().Server("lobby-a").GetDoor() == agentv1alpha1.AdmissionState_ADMISSION_STATE_CLOSED
	})
	held := v.connectPlayer("Held")
	v.waitUntilHeld("Held")
	v.rollOut()
	v.waitUntilHeld("Held")
	packets := held.Stats().Packets
	v.eventually("seven keep-alives have arrived", func() bool { return held.Stats().Packets >= packets+7 || held.Err() != nil })
	v.setDoor("lobby-a", agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN)
	v.manager.publish()
	v.waitForServer(held, "lobby-a")
	v.expectNoViolations()
}

func TestRealVelocityWithWrongSecret(t *testing.T) {
	v := startRealVelocity(t, "another secret")
	v.startNextProxy()
	if got := v.waitForDisconnect(v.connectPlayer("Ada")); !strings.Contains(got, "spec.upstream.secretRef") {
		t.Errorf("disconnect reason = %q, want one that names the field", got)
	}
}
