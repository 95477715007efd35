// SPDX-License-Identifier: Apache-2.0

//go:build peers

package peers

import (
	"bufio"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// The builds of examples/minestom that `make test-peers` puts into bin.
const (
	exampleMinestom        = "minestom/app"
	newestMinestom         = "minestom/newest"
	newestMinestomProtocol = 776
)

// minestom is a running lobby of examples/minestom.
type minestom struct {
	t   *testing.T
	log <-chan string
}

// serveMinestom starts a Minestom lobby that expects the given forwarding secret, and adds it to
// the proxy's server list.
func (f *proxyFixture) serveMinestom(name, build, secret string) *minestom {
	f.t.Helper()
	java := exec.CommandContext(f.t.Context(), filepath.Join(javaFolder(f.t), "java"),
		"-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx256m", "-Dspawnery.api=http://127.0.0.1:1",
		"-cp", filepath.Join(tool(f.t, build), "*"), "cloud.spawnery.examples.Lobby")
	java.Env = append(os.Environ(), "SERVER_IP=127.0.0.1", "SERVER_PORT=0", "SPAWNERY_SERVER="+name, "FORWARDING_SECRET="+secret)
	server := startMinestom(f.t, name, java)
	port := server.waitForLog("listens on port ")
	f.register(&agentv1alpha1.DirectoryServer{Name: name, Address: "127.0.0.1:" + port, Forwarding: true})
	return server
}

func javaFolder(t *testing.T) string {
	t.Helper()
	jdk, err := exec.CommandContext(t.Context(), filepath.Join(project, "hack/jdk.sh")).Output()
	if err != nil {
		t.Fatalf("finding a JDK: %v", err)
	}
	return filepath.Join(strings.TrimSpace(string(jdk)), "bin")
}

func startMinestom(t *testing.T, name string, java *exec.Cmd) *minestom {
	t.Helper()
	output, err := java.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := java.Start(); err != nil {
		t.Fatal(err)
	}
	log := make(chan string, 1000)
	go func() {
		defer close(log)
		for lines := bufio.NewScanner(output); lines.Scan(); {
			log <- lines.Text()
		}
	}()
	t.Cleanup(func() {
		for line := range log {
			t.Log(name, line)
		}
		_ = java.Wait()
	})
	return &minestom{t: t, log: log}
}

// waitForLog waits for the next log line that contains text, and returns the rest of that line.
func (m *minestom) waitForLog(text string) string {
	m.t.Helper()
	ctx := testContext(m.t)
	for {
		select {
		case line, running := <-m.log:
			if !running {
				m.t.Fatalf("Minestom exited before it logged %q", text)
			}
			m.t.Log(line)
			if _, rest, found := strings.Cut(line, text); found {
				return rest
			}
		case <-ctx.Done():
			m.t.Fatalf("Minestom did not log %q: %v", text, context.Cause(ctx))
		}
	}
}

func TestNpmClientPlaysOnMinestomThroughProxy(t *testing.T) {
	t.Parallel()
	f := startProxy(t, &agentv1alpha1.ProxySettings{Network: "production"}, "http://127.0.0.1:1")
	lobby := f.serveMinestom("lobby-1", exampleMinestom, forwardingSecret)
	f.serveMinestom("survival-0", exampleMinestom, forwardingSecret)
	client := startClient(t, f.address, "26.1", "npmplayer")
	expectWelcome(t, client, "lobby-1", 1)
	lobby.waitForLog("npmplayer (" + protocol.OfflineUUID("npmplayer").String() + ") joined")
	if tree := expectEvent(t, client, "commands", ""); !slices.Contains(tree.Names, "play") || !slices.Contains(tree.Names, "server") {
		t.Errorf("the client knows the commands %v, want Minestom's /play and the proxy's /server", tree.Names)
	}
	expectReply(t, client, "/server survival", "Welcome to survival-0")
	f.setDoor("survival-0", agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING)
	expectWelcome(t, client, "lobby-1", 2)
	for _, e := range client.Events() {
		if e.Kind == "error" || e.Kind == "disconnect" {
			t.Errorf("the client reports %+v", e)
		}
	}
}

func TestMinestomRefusesAProxyWithAnotherSecret(t *testing.T) {
	t.Parallel()
	f := startProxy(t, &agentv1alpha1.ProxySettings{Network: "production"}, "http://127.0.0.1:1")
	f.serve("lobby-1", "26.1")
	f.serveMinestom("survival-0", exampleMinestom, "another secret")
	client := startClient(t, f.address, "26.1", "npmplayer")
	expectWelcome(t, client, "lobby-1", 1)
	expectReply(t, client, "/server survival", "Invalid proxy response!")
}

// No npm client supports newestMinestomProtocol, so the test uses the mctest bot.
func TestAuthenticatedPlayerPlaysOnNewestMinestom(t *testing.T) {
	t.Parallel()
	sessions, err := mctest.StartSessionServer(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	profile := protocol.Profile{ID: uuid.New(), Name: "Premium", Properties: []protocol.Property{{Name: "textures", Value: "ZmFrZQ==", Signature: "c2ln"}}}
	account := &mctest.Account{Profile: profile, Token: sessions.Register(profile), SessionServer: sessions.URL()}
	f := startProxy(t, &agentv1alpha1.ProxySettings{Network: "production", OnlineMode: true}, sessions.URL())
	lobby := f.serveMinestom("lobby-1", newestMinestom, forwardingSecret)
	f.serveMinestom("survival-0", newestMinestom, forwardingSecret)
	bot, err := mctest.Join(t.Context(), mctest.BotSettings{Address: f.address, Account: account, Protocol: newestMinestomProtocol})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(bot.Leave)
	expectArrival := func(server string) {
		t.Helper()
		if _, err := bot.WaitServer(testContext(t), server); err != nil {
			t.Fatal(err)
		}
	}

	expectArrival("lobby-1")
	lobby.waitForLog("Premium (" + profile.ID.String() + ") joined")
	if !bot.OnlineMode() {
		t.Error("the client is in offline mode, so it would not sign its chat")
	}
	if names := bot.Commands(); !slices.Contains(names, "play") || !slices.Contains(names, "server") {
		t.Errorf("the client knows the commands %v, want Minestom's /play and the proxy's /server", names)
	}
	if err := bot.Command("server survival"); err != nil {
		t.Fatal(err)
	}
	expectArrival("survival-0")
	f.setDoor("survival-0", agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING)
	expectArrival("lobby-1")
}
