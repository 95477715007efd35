// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"fmt"
	"slices"
	"sync"

	"github.com/google/uuid"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

const (
	// sha1Chars is the length of the SHA-1 hash with which the client verifies a resource pack.
	sha1Chars = 40
	// maxPacks limits the packs that the proxy remembers. It forgets the lowest ones.
	maxPacks = 32
)

// packStack tracks the client's resource packs. The client keeps them across a server switch, but a
// push always moves a pack to the top and reloads all resources (ServerPackManager of 1.21.3). The
// proxy therefore answers the push of a loaded pack itself, like Velocity 69ee655
// (ConfigSessionHandler). Unlike Velocity, it relays the push if the server needs another order.
type packStack struct {
	mu    sync.Mutex
	packs []stackedPack // a pack overrides those before it
}

type stackedPack struct {
	id     uuid.UUID
	hash   string
	loaded bool
	// base holds the packs that the last server to push this one had pushed before it.
	base []uuid.UUID
}

// push reports whether the client needs to load a pack. before holds the packs that the same server
// has pushed already, and must not change afterwards.
func (s *packStack) push(pack protocol.ResourcePackPush, before []uuid.UUID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if i := s.index(pack.ID); i >= 0 {
		// A pack without a hash never counts as loaded, because the file behind its URL may have
		// changed.
		if known := &s.packs[i]; known.loaded && known.hash == pack.Hash && len(pack.Hash) == sha1Chars && s.mayStay(i, before) {
			known.base = before
			return false
		}
		s.packs = slices.Delete(s.packs, i, i+1)
	}
	s.packs = append(lastPacks(s.packs), stackedPack{id: pack.ID, hash: pack.Hash, base: before})
	return true
}

// mayStay reports whether the pack at an index may stay below those above it. Each of them must have been
// sent to override it, and not by the present server, which now wants the opposite.
func (s *packStack) mayStay(index int, before []uuid.UUID) bool {
	return !slices.ContainsFunc(s.packs[index+1:], func(above stackedPack) bool {
		return !slices.Contains(above.base, s.packs[index].id) || slices.Contains(before, above.id)
	})
}

func (s *packStack) index(id uuid.UUID) int {
	return slices.IndexFunc(s.packs, func(pack stackedPack) bool { return pack.id == id })
}

// lastPacks returns the end of a list, with room for one more pack.
func lastPacks[T any](list []T) []T { return list[max(0, len(list)-maxPacks+1):] }

// report records a resource pack status from the client. A failed reload may have unloaded any pack.
func (s *packStack) report(status protocol.ResourcePackStatus) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for i := range s.packs {
		if pack := &s.packs[i]; pack.id == status.ID && status.Result.Final() || status.Result == protocol.PackReloadFailed {
			pack.loaded = status.Result == protocol.PackLoaded
		}
	}
}

// pop forgets the pack that a server removes from the client. A packet without an ID removes all packs.
func (s *packStack) pop(payload []byte) {
	r := protocol.NewReader(payload)
	hasID, id := r.Bool(), r.UUID()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.packs = slices.DeleteFunc(s.packs, func(pack stackedPack) bool { return !hasID || pack.id == id })
}

func (s *Server) onPackPush(f *protocol.Frame) error {
	pack, err := parse(f, protocol.ParseResourcePackPush)
	if err != nil {
		return err
	}
	before := s.pushedPacks
	s.pushedPacks = slices.Concat(lastPacks(before), []uuid.UUID{pack.ID})
	if !s.client.packs.push(pack, before) {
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
	payload, err := f.Payload()
	if err != nil {
		return err
	}
	s.client.packs.pop(payload)
	return s.client.relay(f)
}

// onPackStatus handles a resource pack status from the client. The client sends several of them for
// each push, so the query stays pending until the final status.
func (r *clientReader) onPackStatus(f *protocol.Frame) error {
	status, err := parse(f, protocol.ParseResourcePackStatus)
	if err != nil {
		return err
	}
	r.client.packs.report(status)
	find := r.client.queries.peek
	if status.Result.Final() {
		find = r.client.queries.take
	}
	sender, _ := find(query{kind: queryPack, pack: status.ID})
	r.deliverResponse(sender, f)
	return nil
}
