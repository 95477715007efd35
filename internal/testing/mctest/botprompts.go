// SPDX-License-Identifier: Apache-2.0

package mctest

import "github.com/spawnery/spawnery-operator/internal/minecraft/protocol"

// handleDisconnect returns the bot's error for a Disconnect packet. It is a protocol error if a
// real player could not see the reason: a packet bundle is still open, or a dialog covers the
// screen.
func (b *Bot) handleDisconnect(state protocol.State, payload []byte) error {
	switch {
	case b.inBundle:
		return protocolError("the reason of the disconnect is inside an open bundle")
	case b.ShowsDialog():
		return protocolError("the reason of the disconnect is hidden by a dialog")
	}
	return parseDisconnect(state, payload)
}

// IgnoreNextPack makes the bot not respond to the next resource pack. In a real client, a server
// switch closes the prompt without a response.
func (b *Bot) IgnoreNextPack() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.ignorePack = true
}

// handlePackPush responds to a resource pack push.
func (b *Bot) handlePackPush(payload []byte, state protocol.State, response int32) error {
	push, err := protocol.ParseResourcePackPush(payload)
	if err != nil {
		return err
	}
	b.mu.Lock()
	ignore := b.ignorePack
	b.ignorePack = false
	b.stats.Packs++
	b.mu.Unlock()
	if ignore {
		return nil
	}
	results := []protocol.PackResult{protocol.PackAccepted, protocol.PackDownloaded, protocol.PackLoaded}
	if b.settings.Packs == DeclinePacks {
		results = []protocol.PackResult{protocol.PackDeclined}
	}
	for _, result := range results {
		status := protocol.ResourcePackStatus{ID: push.ID, Result: result}
		if err := b.send(state, response, status.Payload()); err != nil {
			return err
		}
	}
	return nil
}
