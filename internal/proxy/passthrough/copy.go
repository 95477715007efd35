// SPDX-License-Identifier: Apache-2.0

package passthrough

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
)

const (
	// Games send chunks, and clients small packets.
	gameBuffer, clientBuffer = 16 << 10, 2 << 10
	// confirmTimeout limits the time in which a game must accept or refuse a login. Most games give up sooner.
	confirmTimeout = 2 * time.Minute
	// stallTimeout is the only limit of a confirmed connection, apart from TCP keep-alive. A large modpack
	// freezes a client for minutes.
	stallTimeout = 15 * time.Minute
	// closeGrace is the time that a client gets to read the game's last packet.
	closeGrace = 2 * time.Second
	// statusTimeout limits a server list ping.
	statusTimeout = 10 * time.Second
)

// Run copies bytes until one side closes the connection, a JoinRule excludes the client, or the proxy stops.
func (c *Connection) Run() {
	defer c.close(nil)
	log := c.relay.Log.WithValues("claimedName", c.claim.Name, "from", c.client.From.String(), "server", c.world)
	log.Info("connection passed through", "host", c.client.Handshake.CleanHost(), "protocol", c.client.Handshake.Protocol)
	// If a deadline cannot be set, the next read fails too.
	_ = errors.Join(c.client.Conn.SetReadDeadline(time.Time{}), c.game.SetReadTimeout(confirmTimeout))
	c.client.Conn.SetWriteTimeout(stallTimeout)
	c.game.SetWriteTimeout(stallTimeout)
	c.cancel(c.relay.join(c.client, c.game, c.confirm))
	log.Info("passed connection ended", "cause", c.ended().Error())
}

// confirm is called at the first bytes after the game's first answer. They are encrypted, but a game that has
// refused the client closes the connection after them.
func (c *Connection) confirm() {
	_ = c.game.SetReadDeadline(time.Time{})
	c.place.StopRenewing()
	c.client.OnConfirmed()
	c.relay.setStage(c, confirmed)
}

// RelayStatus lets the group's game answer a server list ping. It returns false if the game does not run
// or is not reached, and has then read nothing from the client.
func (r *Relay) RelayStatus(ctx context.Context, client Client) bool {
	server := WorldOf(r.Store.View(), client.Group).Server
	if !takesPassed(server) {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	game, err := r.dial(ctx, server)
	if err != nil || protocol.NewClientConn(game).WritePacket(protocol.HandshakeIntention, client.Handshake.Payload()) != nil {
		return false
	}
	_ = r.join(client, game, func() {})
	return true
}

// join copies in both directions, and returns the error that ended the game's. onAnswer is called before the
// game's first bytes are passed on.
func (r *Relay) join(client Client, game *guard.Conn, onAnswer func()) error {
	done := make(chan struct{})
	r.OnPanic.Go(func() {
		defer close(done)
		defer game.SetFinalTimeout(closeGrace)
		defer func() { _ = game.CloseWrite() }()
		if _, err := game.Write(client.Packets.TakeBuffered()); err == nil {
			_ = copyBytes(game, client.Conn, make([]byte, clientBuffer), nil)
		}
	})
	err := copyBytes(client.Conn, game, make([]byte, gameBuffer), onAnswer)
	// Closing a socket with unread input resets it, and the client might then never see why it was kicked.
	client.Conn.SetFinalTimeout(closeGrace)
	_ = errors.Join(client.Conn.CloseWrite(), game.Close())
	<-done
	_, _ = io.Copy(io.Discard, client.Conn)
	return err
}

// copyBytes copies until an error, which may be io.EOF. onFirst may be nil.
func copyBytes(to, from *guard.Conn, buffer []byte, onFirst func()) error {
	for {
		n, err := from.Read(buffer)
		if err != nil {
			return err
		}
		if onFirst != nil {
			onFirst()
			onFirst = nil
		}
		if _, err := to.Write(buffer[:n]); err != nil {
			return err
		}
	}
}
