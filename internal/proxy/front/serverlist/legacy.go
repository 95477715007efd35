// SPDX-License-Identifier: Apache-2.0

package serverlist

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"strings"
	"unicode/utf16"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
)

// Clients before Minecraft 1.7 send one of these pings, and many status tools still do. The formats
// are those of PaperMC/Velocity 69ee655 (LegacyPingDecoder, LegacyDisconnect).
//
//	up to 1.3   FE
//	1.4, 1.5    FE 01
//	1.6         FE 01 FA, a channel, three bytes, the host and the port
const (
	legacyStart = "\xfe\x01\xfa"
	// legacyKick is the ID of the packet that carries the answer.
	legacyKick = 0xff
	// maxLegacyPing has room for a host of 255 characters.
	maxLegacyPing = 600
	// legacyProtocol stands for the client's version. No client since 1.7 has this number.
	legacyProtocol = 127
)

// LegacyPing is a server list ping of a client before Minecraft 1.7.
type LegacyPing struct {
	// host is empty unless the ping has the format of 1.6.
	host string
	// beta is true for the format of 1.3 and earlier.
	beta bool
}

// MayBeLegacy reports whether a connection's first bytes can be those of a legacy ping. The length of
// a handshake can begin like one too.
func MayBeLegacy(first []byte) bool {
	return len(first) > 0 && bytes.HasPrefix([]byte(legacyStart), first[:min(len(first), len(legacyStart))])
}

// ReadLegacyPing consumes nothing, and returns false if the input is no legacy ping. Only the end of the
// input shows that a short ping is complete, so the connection needs a short read timeout.
func ReadLegacyPing(conn *protocol.Conn) (LegacyPing, bool) {
	for MayBeLegacy(conn.Peek()) {
		host, complete := legacyHost(conn.Peek())
		if complete || conn.Buffered() > maxLegacyPing || conn.AwaitMore() != nil {
			return LegacyPing{host: host, beta: conn.Buffered() == 1}, true
		}
	}
	return LegacyPing{}, false
}

// legacyHost returns the host in a ping of 1.6. It returns false if the ping is incomplete.
func legacyHost(ping []byte) (string, bool) {
	r := protocol.NewReader(ping)
	r.Bytes(len(legacyStart))
	r.Bytes(2*int(r.Uint16()) + 3)
	encoded := r.Bytes(2 * int(r.Uint16()))
	if r.Int32(); r.Err() != nil {
		return "", false
	}
	host := make([]uint16, len(encoded)/2)
	for i := range host {
		host[i] = binary.BigEndian.Uint16(encoded[2*i:])
	}
	return string(utf16.Decode(host)), true
}

// Handshake returns the handshake with which a newer client would ask the same.
func (p LegacyPing) Handshake() protocol.Handshake {
	return protocol.Handshake{Protocol: legacyProtocol, RawHost: p.host, Intent: protocol.IntentStatus}
}

// Answer sends the first line of the MOTD and the player counts.
func (p LegacyPing) Answer(w io.Writer, info Info) error {
	units := utf16.Encode([]rune(p.format(info)))
	packet := binary.BigEndian.AppendUint16([]byte{legacyKick}, uint16(len(units)))
	for _, unit := range units {
		packet = binary.BigEndian.AppendUint16(packet, unit)
	}
	if _, err := w.Write(packet); err != nil {
		return fmt.Errorf("answering a legacy ping: %w", err)
	}
	return nil
}

// format relies on Markup to remove each §, which separates the fields of the oldest format.
func (p LegacyPing) format(info Info) string {
	motd := protocol.Text{Extra: firstLine(messages.Markup(strings.ReplaceAll(info.MOTD, "\x00", "")))}
	if p.beta {
		return fmt.Sprintf("%s§%d§%d", motd, info.Online, info.Limit)
	}
	return fmt.Sprintf("§1\x00%d\x00%s\x00%s\x00%d\x00%d",
		info.shownProtocol(legacyProtocol), info.Clients.Versions, messages.LegacyString(motd), info.Online, info.Limit)
}
