// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

var networkPack = protocol.ResourcePackPush{
	ID: uuid.MustParse("00000000-0000-4000-8000-000000000001"), URL: "http://127.0.0.1:1/pack.zip", Hash: strings.Repeat("a", 40),
}

// withoutPack configures a server that pushes no resource pack during the join.
var withoutPack = serverOptions{settings: mctest.Settings{Off: mctest.PushPack}}

// packAnswered makes a server push networkPack to Ada, and reports whether the server received the
// final status of that resource pack. It first runs two commands and waits for their replies, so
// that any status from the client has had time to arrive.
func (n *network) packAnswered(on *server, b *mctest.Bot) bool {
	n.t.Helper()
	if err := on.PushPackTo("Ada", networkPack); err != nil {
		n.t.Fatal(err)
	}
	for range 2 {
		b.ClearLines()
		n.runCommand(b, "list")
		n.expectChat(b, "players online")
	}
	pending, err := on.PackPending("Ada", networkPack.ID)
	if err != nil {
		n.t.Fatal(err)
	}
	return !pending
}

func TestNextServerGetsPackStatusAfterIgnoredPrompt(t *testing.T) {
	n := newNetwork(t)
	lobby, survival := n.addServer("lobby-a", withoutPack), n.addServer("survival-0", withoutPack)
	b := n.join(n.startProxy(), "Ada", "lobby-a")
	b.IgnoreNextPack()
	if n.packAnswered(lobby, b) {
		t.Fatal("the first prompt was answered")
	}
	n.runCommand(b, "server survival-0")
	n.waitForServer(b, "survival-0")
	if !n.packAnswered(survival, b) {
		t.Error("the second server still waits for the pack")
	}
	n.expectNoViolations()
}

func TestLoadedPackIsNotReloadedAfterSwitch(t *testing.T) {
	n := newNetwork(t)
	lobby, survival := n.addServer("lobby-a", withoutPack), n.addServer("survival-0", withoutPack)
	b := n.join(n.startProxy(), "Ada", "lobby-a")
	first := n.packAnswered(lobby, b)
	n.runCommand(b, "server survival-0")
	n.waitForServer(b, "survival-0")
	if second := n.packAnswered(survival, b); !first || !second {
		t.Errorf("pack status received by the first, second server = %v, %v, want true, true", first, second)
	}
	if got := b.Stats().Packs; got != 1 {
		t.Errorf("the client loaded %d packs, want 1", got)
	}
	n.expectNoViolations()
}

func TestLoadedPackIsNotReloadedInConfiguration(t *testing.T) {
	n := newNetwork(t)
	lobby := n.addServer("lobby-a", serverOptions{})
	b := n.join(n.startProxy(), "Ada", "lobby-a")
	b.ClearLines()
	if err := lobby.Reconfigure("Ada"); err != nil {
		t.Fatal(err)
	}
	n.expectChat(b, "Welcome to lobby-a")
	if got := b.Stats().Packs; got != 1 {
		t.Errorf("the client loaded %d packs, want 1", got)
	}
	n.expectNoViolations()
}

// Every server sends the same two packs in the same order, so a switch needs no reload.
func TestStackedPacksAreNotReloadedAfterSwitch(t *testing.T) {
	items := protocol.ResourcePackPush{
		ID: uuid.MustParse("00000000-0000-4000-8000-000000000002"), URL: "http://127.0.0.1:1/items.zip", Hash: strings.Repeat("b", 40),
	}
	n := newNetwork(t)
	lobby, survival := n.addServer("lobby-a", withoutPack), n.addServer("survival-0", withoutPack)
	b := n.join(n.startProxy(), "Ada", "lobby-a")
	pushBoth := func(on *server) {
		for _, pack := range []protocol.ResourcePackPush{networkPack, items} {
			if err := on.PushPackTo("Ada", pack); err != nil {
				t.Fatal(err)
			}
		}
		for range 2 {
			b.ClearLines()
			n.runCommand(b, "list")
			n.expectChat(b, "players online")
		}
	}
	pushBoth(lobby)
	n.runCommand(b, "server survival-0")
	n.waitForServer(b, "survival-0")
	pushBoth(survival)
	if got := b.Stats().Packs; got != 2 {
		t.Errorf("the client loaded %d packs, want 2", got)
	}
	n.expectNoViolations()
}
