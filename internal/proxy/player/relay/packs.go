// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"fmt"
	"sync"

	"github.com/google/uuid"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// sha1Chars is the length of the SHA-1 hash with which the client verifies a resource pack.
const sha1Chars = 40

// topPack tracks the resource pack that a server sent last, which overrides all other packs. The
// client keeps its packs across a server switch, but reloads all resources whenever a pack is
// pushed (ServerPackManager of 1.21.3). Pushing the top pack again changes nothing if it is already
// loaded. The proxy therefore answers such a push itself, like Velocity 69ee655
// (ConfigSessionHandler).
type topPack struct {
	mu     sync.Mutex
	id     uuid.UUID
	hash   string
	loaded bool
}

// push makes pack the top pack and reports whether the client needs to load it.
func (t *topPack) push(pack protocol.ResourcePackPush) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	// A pack without a hash never counts as loaded, because the file behind its URL may have
	// changed.
	t.loaded = t.loaded && t.id == pack.ID && t.hash == pack.Hash && len(pack.Hash) == sha1Chars
	t.id, t.hash = pack.ID, pack.Hash
	return !t.loaded
}

// report records a resource pack status from the client. If any pack fails, the top pack no longer
// counts as loaded, because the failure may have unloaded it.
func (t *topPack) report(status protocol.ResourcePackStatus) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if status.Result == protocol.PackLoaded {
		t.loaded = t.loaded || status.ID == t.id
	} else if status.Result.Final() {
		t.loaded = false
	}
}

// reset forgets the top pack. It is called when a server removes resource packs from the client.
func (t *topPack) reset() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.id, t.hash, t.loaded = uuid.Nil, "", false
}

func (s *Server) onPackPush(f *protocol.Frame) error {
	pack, err := parse(f, protocol.ParseResourcePackPush)
	if err != nil {
		return err
	}
	if !s.client.pack.push(pack) {
		return s.confirmPack(pack.ID)
	}
	// Forget the earlier pushes of this pack by other servers. The client never responds to them,
	// because the server switch closed the prompt or this push replaces the download.
	key := query{kind: queryPack, pack: pack.ID}
	s.client.queries.dropOthers(key, s)
	return s.relayQuery(key, f)
}

// confirmPack tells the server that the pack was accepted, downloaded and loaded, on behalf of the
// client.
func (s *Server) confirmPack(pack uuid.UUID) error {
	id := s.client.version.ConfigServer.ResourcePack
	if s.readState == protocol.StatePlay {
		id = s.client.version.PlayServer.ResourcePack
	}
	for _, result := range []protocol.PackResult{protocol.PackAccepted, protocol.PackDownloaded, protocol.PackLoaded} {
		if err := s.conn.WritePacket(id, protocol.ResourcePackStatus{ID: pack, Result: result}.Payload()); err != nil {
			return fmt.Errorf("sending a resource pack status to %s: %w", s.name, err)
		}
	}
	return nil
}

func (s *Server) onPackPop(f *protocol.Frame) error {
	s.client.pack.reset()
	return s.client.relay(f)
}

// onPackStatus handles a resource pack status from the client. The client sends several of them for
// each push, so the query stays pending until the final status.
func (r *clientReader) onPackStatus(f *protocol.Frame) error {
	status, err := parse(f, protocol.ParseResourcePackStatus)
	if err != nil {
		return err
	}
	r.client.pack.report(status)
	find := r.client.queries.peek
	if status.Result.Final() {
		find = r.client.queries.take
	}
	sender, _ := find(query{kind: queryPack, pack: status.ID})
	r.deliverResponse(sender, f)
	return nil
}
