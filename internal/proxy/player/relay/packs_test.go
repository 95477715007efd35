// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

func TestOnlyRedundantPackPushIsSkipped(t *testing.T) {
	ids := testProtocol(t)
	pack := protocol.ResourcePackPush{ID: uuid.New(), Hash: strings.Repeat("a", sha1Chars)}
	other := protocol.ResourcePackPush{ID: uuid.New(), Hash: strings.Repeat("b", sha1Chars)}
	changed := protocol.ResourcePackPush{ID: pack.ID, Hash: other.Hash}
	unhashed := protocol.ResourcePackPush{ID: pack.ID}

	// A step is one packet from the server or from the client.
	type step struct{ server, client []byte }
	push := func(p protocol.ResourcePackPush) []step {
		return []step{{server: mustFrame(t, ids.PlayClient.ResourcePackPush, p.Payload())}}
	}
	reports := func(p protocol.ResourcePackPush, result protocol.PackResult) []step {
		return []step{{client: mustFrame(t, ids.PlayServer.ResourcePack, protocol.ResourcePackStatus{ID: p.ID, Result: result}.Payload())}}
	}
	load := func(p protocol.ResourcePackPush) []step {
		return slices.Concat(push(p), reports(p, protocol.PackLoaded))
	}
	pop := []step{{server: mustFrame(t, ids.PlayClient.ResourcePackPop, []byte{0})}}
	popOne := func(p protocol.ResourcePackPush) []step {
		return []step{{server: mustFrame(t, ids.PlayClient.ResourcePackPop, append([]byte{1}, p.ID[:]...))}}
	}

	for name, tt := range map[string]struct {
		before     []step
		push       protocol.ResourcePackPush
		wantNeeded bool
	}{
		"already loaded":                {load(pack), pack, false},
		"loaded on top of another pack": {slices.Concat(load(other), load(pack)), pack, false},
		"another pack is on top":        {slices.Concat(load(pack), load(other)), pack, true},
		"hash changed":                  {load(pack), changed, true},
		"no hash":                       {load(unhashed), unhashed, true},
		"still downloading":             {slices.Concat(push(pack), reports(pack, protocol.PackAccepted)), pack, true},
		"only another pack is loaded":   {slices.Concat(push(other), push(pack), reports(other, protocol.PackLoaded)), pack, true},
		"declined":                      {slices.Concat(push(pack), reports(pack, protocol.PackDeclined)), pack, true},
		"a later reload failed":         {slices.Concat(load(pack), reports(other, protocol.PackReloadFailed)), pack, true},
		"removed":                       {slices.Concat(load(pack), pop), pack, true},
		"removed by its ID":             {slices.Concat(load(pack), popOne(pack)), pack, true},
		"the pack on top was removed":   {slices.Concat(load(pack), load(other), popOne(other)), pack, false},
		"removed while loading":         {slices.Concat(push(pack), pop, reports(pack, protocol.PackLoaded)), pack, true},
	} {
		t.Run(name, func(t *testing.T) {
			p, l := newPlayerInWorld(t, &fakeConn{}, &fakeConn{})
			for _, s := range tt.before {
				p.conn, l.conn = packetConn(&fakeConn{in: s.client, repeat: 1}), packetConn(&fakeConn{in: s.server, repeat: 1})
				_, _ = l.relayAll(), p.reader.run()
			}
			if got := p.packs.push(tt.push, l.pushedPacks); got != tt.wantNeeded {
				t.Errorf("push() = %v, want %v", got, tt.wantNeeded)
			}
		})
	}
}

// Each letter is a pack, and each word is what one server pushes.
func TestPacksAreReloadedOnlyForAnotherOrder(t *testing.T) {
	for servers, want := range map[string]string{
		"ab ab ab":  "ab",
		"abc abc":   "abc",
		"ab a ab":   "ab",
		"a b a":     "aba",
		"ab ba":     "aba",
		"ab ac ab":  "abcb",
		"ab cab":    "abcab",
		"ab c ab":   "abcab",
		"abc ac bc": "abcbc",
	} {
		var stack packStack
		var loaded []rune
		for server := range strings.FieldsSeq(servers) {
			var before []uuid.UUID
			for _, name := range server {
				pack := protocol.ResourcePackPush{ID: uuid.UUID{byte(name)}, Hash: strings.Repeat("a", sha1Chars)}
				if stack.push(pack, before) {
					loaded = append(loaded, name)
					stack.report(protocol.ResourcePackStatus{ID: pack.ID, Result: protocol.PackLoaded})
				}
				before = append(before, pack.ID)
			}
		}
		if string(loaded) != want {
			t.Errorf("for the servers %q, the client has loaded %q, want %q", servers, string(loaded), want)
		}
	}
}

func TestRememberedPacksAreLimited(t *testing.T) {
	var stack packStack
	for range 2 * maxPacks {
		stack.push(protocol.ResourcePackPush{ID: uuid.New()}, nil)
	}
	if len(stack.packs) != maxPacks {
		t.Errorf("%d packs are remembered, want %d", len(stack.packs), maxPacks)
	}
}
