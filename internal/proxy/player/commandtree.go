// SPDX-License-Identifier: Apache-2.0

package player

import (
	"bytes"
	"slices"
	"sync"
	"unique"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// commandTree is the last command tree that a server has sent to the player.
type commandTree struct {
	// mu is held from the check of the permissions until the tree is written, so that an older tree
	// cannot replace a newer one. Take it before clientState.mu.
	mu   sync.Mutex
	from *link // nil if no tree is kept
	// tree lacks the proxy's commands. Players with the same tree share its memory.
	tree     unique.Handle[string]
	literals []string // the proxy's commands that the client has
}

// onCommandTree edits the server's command tree in two steps. It removes the wrapper that mods put
// around their own argument types, and it adds the proxy commands that the player may use. A step
// that cannot parse the tree leaves it unchanged.
func (p *Player) onCommandTree(l *link, f *protocol.Frame) error {
	payload, err := f.Payload()
	if err != nil {
		return err
	}
	tree, err := protocol.UnwrapModArguments(p.client.Protocol.Number, payload)
	if err != nil {
		tree = payload
	}
	kept := &p.commandTree
	kept.mu.Lock()
	defer kept.mu.Unlock()
	literals := p.deps.Commands.Literals(p.identity)
	if p.deps.KeepCommandTrees {
		kept.from, kept.tree, kept.literals = l, unique.Make(string(tree)), literals
	}
	if tree = withCommands(tree, literals); bytes.Equal(tree, payload) {
		return p.relayToClient(f)
	}
	if err := p.conn.QueuePacket(f.ID, tree); err != nil {
		return p.clientFailed(err)
	}
	return nil
}

// RefreshCommands sends the command tree again if the proxy commands that the player may use have
// changed. It needs Dependencies.KeepCommandTrees, and it blocks while the client does not read.
func (p *Player) RefreshCommands() {
	kept := &p.commandTree
	kept.mu.Lock()
	defer kept.mu.Unlock()
	if kept.from == nil {
		return
	}
	literals := p.deps.Commands.Literals(p.identity)
	if slices.Equal(literals, kept.literals) {
		return
	}
	p.clientState.withLock(p, func(s *clientState) error {
		// A player who is switching gets a new tree from the next server.
		if s.phase != phasePlaying || p.route.Load() != kept.from || p.ending.Load() {
			return nil
		}
		kept.literals = literals
		return p.conn.WritePacket(p.client.Protocol.PlayClient.Commands, withCommands([]byte(kept.tree.Value()), literals))
	})
}

func withCommands(tree []byte, literals []string) []byte {
	if len(literals) > 0 {
		if extended, err := protocol.InjectCommands(tree, literals...); err == nil {
			return extended
		}
	}
	return tree
}
