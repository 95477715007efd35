// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"context"
	"errors"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/commands/bungee"
)

var errNoFinishAck = errors.New("the client did not finish the configuration phase in time")

// SettlePhase brings the client to a phase from which Velocity can configure it again. Velocity does
// not restart a configuration, so a client would get its registries twice (Velocity issue 1832). The
// game needs no world to return from the play phase (ClientPacketListener.handleConfigurationStart).
func (c *Client) SettlePhase(ctx context.Context) error {
	if c.AwaitsAck() {
		return c.ToConfiguration(ctx)
	}
	acked, pending := make(chan []byte, 1), false
	c.withLock(func() error {
		if c.phase != phaseHasRegistries {
			pending = c.queries.redirect(query{kind: queryFinish}, querySender{reply: acked})
			return nil
		}
		c.phase, pending = phaseEntering, true
		c.queries.add(query{kind: queryFinish}, querySender{reply: acked})
		return c.conn.WritePacket(c.version.ConfigClient.Finish, nil)
	})
	if !pending {
		return nil
	}
	timer := c.config.Clock.NewTimer(ackTimeout)
	defer timer.Stop()
	select {
	case <-acked:
		return nil
	case <-timer.C():
		return errNoFinishAck
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// NeedsNewConnection reports whether no other server can configure the client on this connection,
// after its server was lost. Velocity does not pass on Start Configuration before the first Login
// packet of a configuration (69ee655, TransitionSessionHandler and ConfigSessionHandler).
func (c *Client) NeedsNewConnection() bool {
	current := c.currentPhase()
	return current == phaseHasRegistries || c.config.BehindUpstream && current == phaseEntering
}

// ConnectUpstream asks Velocity to move the player to one of its servers. Velocity reads the request
// only while the player is in a world, and never answers it (Velocity 3.5.1, BungeeCordMessageResponder).
func (c *Client) ConnectUpstream(server string) {
	c.sendInWorld(c.version.PlayClient.PluginMessage, protocol.PluginMessage{Channel: bungee.Channel, Data: bungee.ConnectRequest(server)}.Payload())
}

// isReplayed reports whether a packet in the configuration phase is really a play packet. Older
// builds of Velocity hold back what a client sends before it sees Start Configuration, and pass it
// on just before they acknowledge Finish Configuration (Velocity issue 1723).
func (r *clientReader) isReplayed(f *protocol.Frame) bool {
	if !r.client.config.BehindUpstream {
		return false
	}
	if _, finishing := r.client.queries.peek(query{kind: queryFinish}); !finishing {
		return false
	}
	if f.Size() > maxDecompressed {
		return true
	}
	payload, err := f.Payload()
	if err != nil {
		return false
	}
	ids := r.client.version.ConfigServer
	if f.ID == ids.PluginMessage {
		_, err := protocol.ParsePluginMessage(payload)
		return err != nil
	}
	size, expected := map[int32]int{ids.Finish: 0, ids.KeepAlive: 8, ids.Pong: 4, ids.ResourcePack: 17}[f.ID]
	return !expected || len(payload) != size
}
