// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"errors"
	"fmt"
	"time"

	"github.com/spawnery/spawnery-operator/internal/base/waiting"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// startKeepAlives sends keep-alives until the returned function is called.
func (p *session) startKeepAlives() func() {
	return p.every(p.server.settings.KeepAlive, func() error {
		if p.server.hang.active() {
			return nil
		}
		now := p.server.settings.Clock.Now()
		if p.keepAliveOverdue(now) {
			p.kick(protocol.Text{Translate: "disconnect.timeout", Fallback: "Timed out"})
			return errPacketDropped
		}
		p.mu.Lock()
		state := p.outbound
		p.lastID++
		id := now.UnixMilli()<<16 | p.lastID&0xffff
		p.mu.Unlock()
		packet := p.version.ConfigClient.KeepAlive
		if state == protocol.StatePlay {
			packet = p.version.PlayClient.KeepAlive
		}
		err := p.sendRequest(state, packet, protocol.KeepAlivePayload(id), func() { p.keepAlives[id] = now })
		// If the session is changing state, the next tick sends a keep-alive.
		return ignoreDropped(err)
	})
}

func (p *session) keepAliveOverdue(now time.Time) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, sent := range p.keepAlives {
		if now.Sub(sent) > p.server.settings.Timeout {
			return true
		}
	}
	return false
}

func (p *session) handleKeepAlive(payload []byte) error {
	id, err := protocol.ParseKeepAlive(payload)
	if err != nil {
		return err
	}
	p.mu.Lock()
	_, requested := p.keepAlives[id]
	delete(p.keepAlives, id)
	p.mu.Unlock()
	if !requested && p.server.settings.enabled(UnrequestedKeepAlive) {
		return &violationError{UnrequestedKeepAlive, fmt.Sprintf("Timed out: response to keep-alive %d, which was not sent", id)}
	}
	return nil
}

// startTraffic sends the configured Traffic until the returned function is called.
func (p *session) startTraffic() func() {
	const ticks = 20 // per second, as in the game
	settings := p.server.settings.Traffic
	if settings == (Traffic{}) {
		return func() {}
	}
	filler := FillerID(p.version)
	small, large := make([]byte, 20), noise(8<<10)
	tick, smallSent, largeSent := 0, 0, 0
	return p.every(time.Second/ticks, func() error {
		if p.server.hang.active() {
			return nil
		}
		tick++
		p.mu.Lock()
		defer p.mu.Unlock()
		if p.outbound != protocol.StatePlay || p.changingState || p.kicked {
			return nil
		}
		var err error
		for ; smallSent < tick*settings.Small/ticks && err == nil; smallSent++ {
			err = p.conn.QueuePacket(filler, small)
		}
		for ; largeSent < tick*settings.Large/ticks && err == nil; largeSent++ {
			err = p.conn.QueuePacket(filler, large)
		}
		return errors.Join(err, p.conn.Flush())
	})
}

// chunkBytes is the approximate size of a Minecraft chunk.
const chunkBytes = 16 << 10

// sendWorld sends the world data as fast as the client reads it.
func (p *session) sendWorld() error {
	world := p.server.settings.World
	data := noise(chunkBytes)
	if world.Content == Terrain {
		// Repeat each byte six times, so that the data is compressible.
		const run = 6
		for i := range data {
			data[i] = data[i-i%run]
		}
	}
	for sent := 0; sent < world.Bytes; sent += len(data) {
		// Renew the deadline for each chunk, because the connection may be slow.
		p.renewDeadline()
		err := p.send(protocol.StatePlay, FillerID(p.version), data[:min(len(data), world.Bytes-sent)])
		if err != nil {
			return ignoreDropped(err)
		}
	}
	return nil
}

// FillerID returns the ID of a clientbound play packet that is not in the protocol table. Bots ignore
// such packets.
func FillerID(version *protocol.Version) int32 { return version.PlayClient.Login + 2 }

// SendFrames sends encoded play packets to an online player in a single write.
func (s *Server) SendFrames(name string, frames []byte) error {
	player, err := s.player(name)
	if err != nil {
		return err
	}
	if s.settings.Authentication == Online {
		return errors.New("encoded packets cannot be sent on an encrypted connection")
	}
	_, err = player.conn.NetConn().Write(frames)
	return err
}

// Moves returns the number of movement packets that the server has received.
func (s *Server) Moves() int { return int(s.moves.Load()) }

// every starts a goroutine that calls the function do at each interval, until do fails or the
// returned function is called. The returned function waits for the goroutine to exit.
func (p *session) every(interval time.Duration, do func() error) func() {
	stop, ended := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		for range waiting.Ticks(stop, p.server.settings.Clock, interval) {
			if do() != nil {
				return
			}
		}
	}()
	return func() {
		close(stop)
		<-ended
	}
}

// noise returns deterministic bytes that are almost incompressible.
func noise(n int) []byte {
	b := make([]byte, n)
	state := uint32(2463534242)
	for i := range b {
		state ^= state << 13
		state ^= state >> 17
		state ^= state << 5
		b[i] = byte(state)
	}
	return b
}
