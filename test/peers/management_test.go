// SPDX-License-Identifier: Apache-2.0

//go:build peers

package peers

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

func startManagement(t *testing.T, address, secret string) *Peer {
	t.Helper()
	p, err := StartManagement(context.Background(), address, secret)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Stop)
	return p
}

// call sends one command to the management client and returns its result.
func call(t *testing.T, p *Peer, line string) Event {
	t.Helper()
	if err := p.Send(line); err != nil {
		t.Fatal(err)
	}
	kind, _, _ := strings.Cut(line, " ")
	return expectEvent(t, p, kind, "")
}

// startManagedDouble starts a fake Minecraft server and connects an npm client to its management
// protocol port. It also checks that wrong secrets are rejected.
func startManagedDouble(t *testing.T) (*mctest.Server, *Peer) {
	t.Helper()
	secret := strings.Repeat("a1B2", 10)
	s := startDouble(t, mctest.Settings{MaxPlayers: 7, Management: &mctest.ManagementSettings{Secret: secret}})
	for _, wrong := range []string{strings.Repeat("x", 40), secret[:39], ""} {
		expectEvent(t, startManagement(t, s.ManagementAddress(), wrong), "refused", "401")
	}
	p := startManagement(t, s.ManagementAddress(), secret)
	expectEvent(t, p, "connected", "")
	return s, p
}

func TestManagementClientSeesPlayersOfDouble(t *testing.T) {
	t.Parallel()
	s, p := startManagedDouble(t)
	_, release := protocol.NewestBuiltIn()
	if status := call(t, p, "status"); status.Message != "" || len(status.Names) != 0 || status.State != "started" || status.Text != release {
		t.Fatalf("status of an empty server: %+v", status)
	}
	b, err := mctest.Join(testContext(t), mctest.BotSettings{Address: s.Address(), Name: "visitor"})
	if err != nil {
		t.Fatal(err)
	}
	defer b.Leave()
	joined := expectEvent(t, p, "joined", "")
	if joined.Username != "visitor" || joined.UUID != b.Profile().ID.String() {
		t.Fatalf("joined event = %+v, want the visitor's name and UUID", joined)
	}
	for _, line := range []string{"players", "kick visitor"} {
		if got := call(t, p, line); got.Message != "" || !slices.Equal(got.Names, []string{"visitor"}) {
			t.Fatalf("%s: %+v", line, got)
		}
	}
	<-b.Done()
	expectEvent(t, p, "left", "")
}

func TestManagementClientControlsDouble(t *testing.T) {
	t.Parallel()
	s, p := startManagedDouble(t)
	if got := call(t, p, "max"); got.Port != 7 {
		t.Fatalf("max players: %+v", got)
	}
	if got := call(t, p, "unknown"); !strings.Contains(got.Message, "-32601") {
		t.Fatalf("unknown method: %+v", got)
	}
	if got := call(t, p, "save"); got.Message != "" {
		t.Fatalf("save: %+v", got)
	}
	if got := call(t, p, "stop"); got.Message != "" {
		t.Fatalf("stop: %+v", got)
	}
	for _, what := range []string{"saving", "saved", "stopping"} {
		expectEvent(t, p, "notified", what)
	}
	<-s.Done()
}
