// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/secretdigest"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

func mountSecret(t *testing.T, file, value string) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(value), 0o600)); err != nil {
		t.Fatal(err)
	}
}

func expectDigests(t *testing.T, p *Proxy, secrets ...string) {
	t.Helper()
	var want []string
	for _, value := range secrets {
		want = append(want, secretdigest.Of([]byte(value)))
	}
	if diff := cmp.Diff(want, p.report().GetReport().GetSecretDigests()); diff != "" {
		t.Errorf("digests differ from those of %q (-want +got):\n%s", secrets, diff)
	}
}

func TestProxyFollowsTheSecretAndStillReachesOldServers(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	n.addServer("survival-0", serverOptions{settings: mctest.Settings{ForwardingSecret: "second"}})
	n.addServer("survival-1", serverOptions{settings: mctest.Settings{ForwardingSecret: "third"}})
	file, stateDir := filepath.Join(t.TempDir(), "secret"), t.TempDir()
	mountSecret(t, file, secret)
	p := n.startProxy(func(c *Config) { c.SecretFile, c.StateDir = file, stateDir })
	b := n.join(p, "Ada", "lobby-a")

	for i, value := range []string{"second", "third"} {
		mountSecret(t, file, value)
		n.eventually("the proxy has read the secret "+value, func() bool { return len(p.keys.Digests()) > i+1 })
	}
	expectDigests(t, p, "third", "second", secret)
	for _, to := range []string{"survival-1", "survival-0", "lobby-a"} {
		if err := p.player("Ada").Switch(n.ctx, to); err != nil {
			t.Fatal(err)
		}
		n.waitForServer(b, to)
	}

	restarted := n.startProxy(func(c *Config) { c.Secrets, c.StateDir = [][]byte{[]byte("third")}, stateDir })
	expectDigests(t, restarted, "third", "second", secret)
	n.join(restarted, "Ben", "lobby-a")
}

func TestProxyReportsAGameThatRejectsItsSecret(t *testing.T) {
	n := newNetwork(t)
	n.settings.HoldSeconds = 0
	game := n.startServer("lobby-a", serverOptions{settings: mctest.Settings{ForwardingSecret: "of another network"}})
	n.addServer("lobby-a", serverOptions{}).entry.Address = game.Address()
	p := n.startProxy()
	n.waitForDisconnect(n.connect(p, "Ada"))
	problems := p.report().GetReport().GetForwardingProblems()
	if len(problems) != 1 || problems[0].GetState() != agentv1alpha1.ForwardingState_FORWARDING_STATE_WRONG_SECRET {
		t.Errorf("forwarding problems = %v, want WRONG_SECRET for lobby-a", problems)
	}
}
