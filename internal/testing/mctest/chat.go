// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"time"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

const (
	maxChatChars       = 256
	chatSignatureBytes = 256
	// seenMessagesBytes is the size in bytes of the bit set of recently seen messages.
	seenMessagesBytes = 3
	// chatChecksumSince is the first protocol version in which a checksum byte follows the bit set
	// of seen messages. A checksum of 0 means no checksum.
	chatChecksumSince = 770
)

// Chat sends an unsigned chat message.
func (b *Bot) Chat(line string) error {
	w := timestamped(line, b.settings.Clock.Now()).Bool(false)
	return b.send(protocol.StatePlay, b.version.PlayServer.ChatMessage, b.withSeenMessages(w, 0))
}

// CommandSigned runs a command with a signed message argument, like a real client. The signature is
// all zeros.
func (b *Bot) CommandSigned(line string) error {
	w := timestamped(line, b.settings.Clock.Now()).VarInt(1).String("message").Raw(make([]byte, chatSignatureBytes)...)
	return b.send(protocol.StatePlay, b.version.PlayServer.ChatCommandSigned, b.withSeenMessages(w, 0))
}

// CommandWithoutSignatures runs a command in a signed command packet that has no signatures. Geyser
// 6e70ba2 sends every command in this form. acknowledged is the number of chat messages that the
// player has seen.
func (b *Bot) CommandWithoutSignatures(line string, acknowledged int32) error {
	w := timestamped(line, b.settings.Clock.Now()).VarInt(0)
	return b.send(protocol.StatePlay, b.version.PlayServer.ChatCommandSigned, b.withSeenMessages(w, acknowledged))
}

// timestamped encodes the fields that precede the signatures of a chat message or a signed command.
func timestamped(line string, now time.Time) *protocol.Writer {
	return protocol.NewWriter().String(line).Int64(now.UnixMilli()).Int64(0)
}

// withSeenMessages appends the acknowledgement of seen messages and returns the payload.
func (b *Bot) withSeenMessages(w *protocol.Writer, acknowledged int32) []byte {
	w.VarInt(acknowledged).Raw(make([]byte, seenMessagesBytes)...)
	if b.version.Number >= chatChecksumSince {
		w.Raw(0)
	}
	return w.Bytes()
}

// handleChatAck records the count in a Chat Acknowledgement packet.
func (p *session) handleChatAck(payload []byte) error {
	r := protocol.NewReader(payload)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.chatAcks = append(p.chatAcks, r.VarInt())
	return readToEnd(r, "a chat acknowledgement")
}

// parseChat parses a chat message. Like a real server, it rejects trailing bytes.
func parseChat(version int32, payload []byte) (string, error) {
	r := protocol.NewReader(payload)
	text := r.String(maxChatChars)
	r.Int64() // timestamp
	r.Int64() // salt of the signature
	if r.Bool() {
		r.Bytes(chatSignatureBytes)
	}
	r.VarInt() // number of acknowledged messages
	r.Bytes(seenMessagesBytes)
	if version >= chatChecksumSince {
		r.Byte()
	}
	return text, readToEnd(r, "a chat message")
}
