// SPDX-License-Identifier: Apache-2.0

package session

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/spawnery/spawnery-operator/internal/mcproto"
)

func TestOnlyAPushThatChangesNothingIsKeptFromTheClient(t *testing.T) {
	ids := protocol(t)
	pack := mcproto.ResourcePackPush{ID: uuid.New(), Hash: strings.Repeat("a", sha1Chars)}
	other := mcproto.ResourcePackPush{ID: uuid.New(), Hash: strings.Repeat("b", sha1Chars)}
	changed := mcproto.ResourcePackPush{ID: pack.ID, Hash: other.Hash}
	unhashed := mcproto.ResourcePackPush{ID: pack.ID}

	// A step is a packet of the server or of the client.
	type step struct{ server, client []byte }
	push := func(p mcproto.ResourcePackPush) []step {
		return []step{{server: framed(t, ids.PlayClient.ResourcePackPush, p.Payload())}}
	}
	ends := func(p mcproto.ResourcePackPush, result mcproto.PackResult) []step {
		return []step{{client: framed(t, ids.PlayServer.ResourcePack, mcproto.ResourcePackStatus{ID: p.ID, Result: result}.Payload())}}
	}
	load := func(p mcproto.ResourcePackPush) []step { return slices.Concat(push(p), ends(p, mcproto.PackLoaded)) }
	pop := []step{{server: framed(t, ids.PlayClient.ResourcePackPop, []byte{0})}}

	for name, tt := range map[string]struct {
		before     []step
		push       mcproto.ResourcePackPush
		wantNeeded bool
	}{
		"it is loaded":                 {load(pack), pack, false},
		"it is loaded over another":    {slices.Concat(load(other), load(pack)), pack, false},
		"another is loaded over it":    {slices.Concat(load(pack), load(other)), pack, true},
		"its hash has changed":         {load(pack), changed, true},
		"it has no hash":               {load(unhashed), unhashed, true},
		"it is still downloading":      {slices.Concat(push(pack), ends(pack, mcproto.PackAccepted)), pack, true},
		"only another has loaded":      {slices.Concat(push(other), push(pack), ends(other, mcproto.PackLoaded)), pack, true},
		"it was declined":              {slices.Concat(push(pack), ends(pack, mcproto.PackDeclined)), pack, true},
		"a later reload has failed":    {slices.Concat(load(pack), ends(other, mcproto.PackReloadFailed)), pack, true},
		"it was removed":               {slices.Concat(load(pack), pop), pack, true},
		"it was removed while loading": {slices.Concat(push(pack), pop, ends(pack, mcproto.PackLoaded)), pack, true},
	} {
		t.Run(name, func(t *testing.T) {
			p, l := playing(t, &tape{}, &tape{})
			for _, s := range tt.before {
				p.conn, l.conn = wire(&tape{in: s.client, again: 1}), wire(&tape{in: s.server, again: 1})
				_, _ = p.relayServer(l), p.readClient()
			}
			if got := p.pack.push(tt.push); got != tt.wantNeeded {
				t.Errorf("the client needs the pack: %v, want %v", got, tt.wantNeeded)
			}
		})
	}
}
