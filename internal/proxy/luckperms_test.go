// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
	"github.com/spawnery/spawnery-operator/internal/testing/luckpermstest"
)

// withLuckPerms mounts a Secret with these keys.
func withLuckPerms(t *testing.T, secret map[string]string) func(*Config) {
	t.Helper()
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "luckperms"), 0o700); err != nil {
		t.Fatal(err)
	}
	for key, value := range secret {
		if err := os.WriteFile(filepath.Join(dir, "luckperms", key), []byte(value), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return func(c *Config) { c.ConfigDir = dir }
}

func (n *network) expectLuckPerms(p *Proxy, want agentv1alpha1.LuckPermsState) {
	n.t.Helper()
	n.eventually("the proxy reports "+want.String(), func() bool { return p.report().GetReport().GetLuckPerms().GetState() == want })
}

// setUntil sets a node and waits for its effect. It repeats the event every second, because a lookup
// can time out on a busy machine.
func (n *network) setUntil(api *luckpermstest.API, holder luckpermstest.Holder, node luckpermstest.Node, effect func() bool) {
	n.t.Helper()
	var last time.Time
	n.eventually("the change of "+string(holder)+" has an effect", func() bool {
		if time.Since(last) > time.Second {
			last = time.Now()
			api.Set(holder, node)
		}
		return effect()
	})
}

// The package luckperms shows on a fake clock that the event, and no expiry, causes the change.
func TestLuckPermsGrantOpensFullRound(t *testing.T) {
	n := newNetwork(t)
	api := luckpermstest.New("key")
	rest := httptest.NewServer(api)
	t.Cleanup(rest.Close)
	sessions, online := n.startSessionServer()
	n.addServer("lobby-a", serverOptions{})
	n.addServer("arena-a", serverOptions{playable: 1, slots: 2})
	p := n.startProxy(online, withLuckPerms(t, map[string]string{"url": rest.URL, "key": "key"}))
	n.expectLuckPerms(p, agentv1alpha1.LuckPermsState_LUCK_PERMS_STATE_CONNECTED)
	ben := ada
	ben.Name, ben.ID[0] = "Ben", 0xff
	n.waitForServer(n.connect(p, "", withAccount(sessions, ben)), "lobby-a")
	n.eventually("Ben is in the round", func() bool { return n.trySwitch(p, "Ben", "arena") == "" })
	bot := n.connect(p, "", withAccount(sessions, ada))
	n.waitForServer(bot, "lobby-a")
	if refusal := n.trySwitch(p, "Ada", "arena"); refusal == "" {
		t.Fatal("Ada joined the full round without the permission")
	}

	start := time.Now()
	api.Set(luckpermstest.User(ada.ID), luckpermstest.Node{Key: permissions.JoinFull + "arena", Context: []luckpermstest.Context{{Key: "group", Value: "arena"}}})
	n.eventually("Ada is in the round", func() bool { return n.trySwitch(p, "Ada", "arena") == "" })
	n.waitForServer(bot, "arena-a")
	t.Logf("from the grant to the full round: %s", time.Since(start))

	n.eventually("Ada has the server's commands", func() bool { return slices.Contains(bot.Commands(), "list") })
	n.setUntil(api, luckpermstest.Group("default"), luckpermstest.Node{Key: permissions.CloudRead}, func() bool {
		return slices.Contains(bot.Commands(), "cloud") && slices.Contains(bot.Commands(), "list")
	})
	n.setUntil(api, luckpermstest.User(ada.ID), luckpermstest.Node{Key: permissions.CloudRead, Denied: true}, func() bool {
		return !slices.Contains(bot.Commands(), "cloud")
	})

	api.Override(func(http.ResponseWriter, *http.Request, http.Handler) { panic(http.ErrAbortHandler) })
	rest.CloseClientConnections()
	n.expectLuckPerms(p, agentv1alpha1.LuckPermsState_LUCK_PERMS_STATE_UNREACHABLE)
	ben.Name, ben.ID[0] = "Cyd", 0xfe
	n.waitForServer(n.connect(p, "", withAccount(sessions, ben)), "lobby-a")
	n.expectNoViolations()
}

func TestMissingLuckPermsSecretKeepsNobodyOut(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxy(withLuckPerms(t, nil))
	n.join(p, "Ada", "lobby-a")
	n.expectLuckPerms(p, agentv1alpha1.LuckPermsState_LUCK_PERMS_STATE_SECRET_INVALID)
	if status := n.startProxy().report().GetReport().GetLuckPerms(); status != nil {
		t.Errorf("a proxy without LuckPerms reports %v", status)
	}
}
