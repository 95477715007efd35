// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"encoding/json"
	"fmt"
)

// Options are the flags in Apply Options and at the end of Login Success. Each takes effect after the client's
// answer to that packet (ClientHandshakePacketListenerImpl in extremeheat/extracted_minecraft_data 9dcde5f).
type Options byte

// Known options.
const (
	OptionEncryption  Options = 1
	OptionCompression Options = 2
)

// CompressesLate reports whether Set Compression only announces the threshold, which an option then applies. The game
// sends that option with Login Success, and ViaVersion 5.13.2 earlier, with Apply Options (CompressionOptionsHandler).
func (p *Version) CompressesLate() bool { return p.SuccessTail == TailOptions }

// LoginCompressor turns compression on at the client's end of a login. The zero value is ready for use.
type LoginCompressor struct{ announced int }

// Follow must see each packet of the login, and ignores those that do not concern compression. It answers
// Apply Options, which must not turn encryption on. After Login Success, the caller answers with Conn.AcknowledgeLogin.
func (l *LoginCompressor) Follow(conn *Conn, p *Version, id int32, payload []byte) error {
	switch {
	case id == LoginCompression:
		r := NewReader(payload)
		if l.announced = int(r.VarInt()); r.Err() == nil && !p.CompressesLate() {
			conn.SetCompression(l.announced, AcceptBelowThreshold)
		}
		return r.Err()
	case id == LoginApplyOptions:
		return l.applyOptions(conn, p, payload)
	case id != LoginSuccess || !p.CompressesLate():
		return nil
	case len(payload) == 0 || Options(payload[len(payload)-1])&^OptionCompression != 0:
		return fmt.Errorf("%w: Login Success does not end with the options that the row of protocol %d declares", ErrMalformed, p.Number)
	case Options(payload[len(payload)-1]) == OptionCompression:
		conn.readThreshold = max(l.announced, NoCompression)
	}
	return nil
}

func (l *LoginCompressor) applyOptions(conn *Conn, p *Version, payload []byte) error {
	if !p.CompressesLate() || len(payload) != 1 || Options(payload[0])&^OptionCompression != 0 {
		return fmt.Errorf("%w: unexpected Apply Options %x in protocol %d", ErrMalformed, payload, p.Number)
	}
	err := conn.WritePacket(LoginOptionsApplied, nil)
	if Options(payload[0]) == OptionCompression {
		conn.SetCompression(l.announced, AcceptBelowThreshold)
	}
	return err
}

// AcknowledgeLogin queues Login Acknowledged. Later packets are compressed like those from the server.
func (c *Conn) AcknowledgeLogin() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	err := c.writeLocked(LoginAcknowledged, nil)
	c.writeThreshold = c.readThreshold
	return err
}

// AnyLoginReader reads a server's login packets without a row, for agents, which do not get the proxies'
// ConfigMap. The frame after Set Compression shows whether compression has begun. The caller answers Apply Options.
type AnyLoginReader struct {
	Conn *Conn

	frame     Frame
	announced int
	next      nextFrame
}

// nextFrame says whether the announced threshold applies to the next frame.
type nextFrame int

const (
	nextUnchanged nextFrame = iota
	nextUnknown
	nextCompressed
)

// Read returns the ID and the payload of the next packet. The payload is valid until the next call.
func (l *AnyLoginReader) Read() (int32, []byte, error) {
	if err := l.readFrame(); err != nil {
		return 0, nil, err
	}
	payload, err := l.frame.Payload()
	switch {
	case err != nil:
	case l.frame.ID == LoginCompression:
		r := NewReader(payload)
		l.announced, l.next = int(r.VarInt()), nextUnknown
		if err = r.Err(); l.Threshold() != NoCompression {
			l.next = nextCompressed
		}
	case l.frame.ID == LoginApplyOptions && len(payload) == 1 && Options(payload[0])&OptionCompression != 0:
		l.next = nextCompressed
	}
	return l.frame.ID, payload, err
}

// Threshold returns the compression threshold that applies to the last packet and to its answer.
func (l *AnyLoginReader) Threshold() int { return l.Conn.readThreshold }

func (l *AnyLoginReader) readFrame() error {
	next := l.next
	l.next = nextUnchanged
	if next == nextCompressed {
		l.Conn.SetCompression(l.announced, AcceptBelowThreshold)
	}
	if err := l.Conn.ReadFrame(&l.frame); err != nil || next != nextUnknown {
		return err
	}
	threshold, prefix := l.announced, len(l.frame.raw)-len(l.frame.body)
	if threshold < 0 || lacksCompressionHeader(l.frame.body) {
		return nil
	}
	l.Conn.SetCompression(threshold, AcceptBelowThreshold)
	return l.frame.parse(prefix, threshold, AcceptBelowThreshold)
}

// lacksCompressionHeader reports whether a frame of a login begins with a packet ID. A compression header
// is either 0, which is also the ID of Disconnect, or the size to which the rest inflates.
func lacksCompressionHeader(body []byte) bool {
	r := NewReader(body)
	switch first := r.VarInt(); {
	case first == LoginDisconnect:
		reason := r.ByteArray(r.Len())
		return r.end() == nil && json.Valid(reason)
	case first > LoginDisconnect && first <= LoginApplyOptions:
		_, err := inflateInto(nil, r.Rest(), int(first))
		return err != nil
	}
	return false
}
