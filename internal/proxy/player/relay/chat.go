// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

const (
	// maxQueuedLines and maxQueuedLineBytes limit the chat lines that are queued for a player.
	maxQueuedLines     = 256
	maxQueuedLineBytes = 1 << 20
	// maxPendingChat limits the chat lines that are kept until the player enters a world. Without a
	// limit, a client could delay its server switch and fill the list with command replies. The limit
	// is more than a screen shows.
	maxPendingChat = 100
)

// Localizer replaces the message keys in a text with the network's translations.
type Localizer interface {
	// Render translates text for a locale. The locale is empty if it is not known yet.
	Render(locale string, text protocol.Text) protocol.Text
}

// storeLocale stores the locale from a Client Information packet.
func (c *Client) storeLocale(information []byte) {
	if parsed, err := protocol.ParseClientInformation(information); err == nil {
		// Clone, because a substring would keep the whole packet in memory.
		c.locale.Store(new(strings.Clone(parsed.Locale)))
	}
}

// Localize translates a text into the player's language.
func (c *Client) Localize(text protocol.Text) protocol.Text {
	if c.config.Localizer == nil {
		return text
	}
	locale := ""
	if stored := c.locale.Load(); stored != nil {
		locale = *stored
	}
	return c.config.Localizer.Render(locale, text)
}

// SendChat shows lines in the player's chat, or keeps them until the player is in a world.
func (c *Client) SendChat(lines ...protocol.Text) {
	c.withLock(func() error {
		if c.phase != phasePlaying {
			c.keepChat(lines...)
			return nil
		}
		return c.writeChat(lines)
	})
}

// QueueChat queues a chat line and does not block. Lines keep their order. They are dropped if the
// client reads too slowly.
func (c *Client) QueueChat(line protocol.Text) { c.TryChat(line) }

// TryChat is like QueueChat, and returns false if the line was dropped.
func (c *Client) TryChat(line protocol.Text) bool { return c.chatQueue.put(line, len(line.String())) }

// ChatInNextWorld keeps a line for the next world, even if the player is in a world now.
func (c *Client) ChatInNextWorld(line protocol.Text) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.keepChat(line)
}

// PendingChat returns the lines that are kept for the next world.
func (c *Client) PendingChat() []protocol.Text {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.pendingChat)
}

// ShowActionBar shows a text above the hotbar of a player who is in a world.
func (c *Client) ShowActionBar(text protocol.Text) {
	c.sendInWorld(c.version.PlayClient.SystemChat, protocol.SystemChatPayload(c.version.Number, c.Localize(text), protocol.InActionBar))
}

func (s *clientState) keepChat(lines ...protocol.Text) {
	s.pendingChat = append(s.pendingChat, lines...)
	s.pendingChat = slices.Clone(s.pendingChat[max(0, len(s.pendingChat)-maxPendingChat):])
}

func (c *Client) writeChat(lines []protocol.Text) error {
	for _, line := range lines {
		payload := protocol.SystemChatPayload(c.version.Number, c.Localize(line), protocol.InChat)
		if err := c.conn.QueuePacket(c.version.PlayClient.SystemChat, payload); err != nil {
			return err
		}
	}
	return c.conn.Flush()
}

// enterWorld is called when the player has entered a world. It sends the queued chat lines and
// clears the on-screen title of the previous server. The client drops boss bars, scoreboards, teams
// and the tab list during the configuration, but 1.21.3 and older keep a title
// (Gui.onDisconnected).
func (c *Client) enterWorld() error {
	c.phase = phasePlaying
	c.dialogNote.Store(nil)
	if c.worldsEntered++; c.worldsEntered > 1 || c.config.Ticket != nil {
		reset := protocol.NewWriter().Bool(true).Bytes()
		if err := c.conn.QueuePacket(c.version.PlayClient.ClearTitles, reset); err != nil {
			return err
		}
	}
	lines := c.pendingChat
	c.pendingChat = nil
	return c.writeChat(lines)
}
