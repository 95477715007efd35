// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
)

const (
	// clearDialogTimeout limits the time that the proxy waits for the client to close a dialog
	// before it disconnects the client.
	clearDialogTimeout = 2 * time.Second
	// leaveAction is the action that the button of the dialog sends.
	leaveAction = "spawnery:leave"
)

// ShowDialog shows a dialog with a button to leave the network. The client must be in the
// configuration phase, without a server. A client that does not support dialogs gets nothing.
func (c *Client) ShowDialog(title protocol.Text, body ...protocol.Text) {
	// A user-supplied protocol table may omit any of the three packets.
	ids := c.version.ConfigClient
	if slices.Contains([]int32{ids.ShowDialog, ids.ClearDialog, c.version.ConfigServer.CustomClick}, protocol.Absent) {
		return
	}
	notice := protocol.Notice{Title: c.Localize(title), Button: c.Localize(messages.Text(messages.HoldLeave)), Action: leaveAction}
	for _, line := range body {
		notice.Body = append(notice.Body, c.Localize(line))
	}
	if note := c.dialogNote.Load(); note != nil {
		notice.Body = append(notice.Body, c.Localize(*note))
	}
	c.withLock(func() error {
		if c.ending.Load() {
			return nil
		}
		c.dialogShown, c.ownDialog = true, true
		return c.conn.WritePacket(ids.ShowDialog, notice.Payload(c.version.Number))
	})
}

// SetDialogNote sets the last line of the following dialogs, until the player enters a world.
func (c *Client) SetDialogNote(line protocol.Text) { c.dialogNote.Store(&line) }

// closeOwnDialog closes the proxy's dialog before a server can show another one.
func (c *Client) closeOwnDialog() {
	c.withLock(func() error {
		if !c.ownDialog || c.ending.Load() {
			return nil
		}
		c.ownDialog = false
		return c.conn.WritePacket(c.version.ConfigClient.ClearDialog, nil)
	})
}

// onShowDialog records that a server showed a dialog in the configuration phase.
func (s *Server) onShowDialog(f *protocol.Frame) error {
	s.client.mu.Lock()
	defer s.client.mu.Unlock()
	s.client.dialogShown = true
	return s.onPrompt(f)
}

// onPrompt relays a packet that the player may take any time to answer.
func (s *Server) onPrompt(f *protocol.Frame) error {
	s.prompted.Store(true)
	return s.client.relay(f)
}

// afterDialogClosed closes any open dialog and then calls closeConn. It does not block.
//
// In the configuration phase, an open dialog would hide the disconnect, because only the screen
// behind the dialog notices a closed connection. The client drops a Clear Dialog packet that it has
// not handled when Disconnect arrives. The proxy therefore sends a ping after Clear Dialog and
// waits for the pong (1.21.11, ClientCommonPacketListenerImpl).
func (c *Client) afterDialogClosed(nc *guard.Conn, closeConn func()) {
	pong := c.clearDialog()
	if pong == nil {
		closeConn()
		return
	}
	nc.SetFinalTimeout(clearDialogTimeout + disconnectTimeout)
	once := sync.OnceFunc(closeConn)
	c.pendingDisconnect.Store(&once)
	timer := c.config.Clock.NewTimer(clearDialogTimeout)
	go func() {
		defer c.config.OnPanic.Recover()
		defer timer.Stop()
		select {
		case <-pong:
		case <-timer.C():
		case <-c.config.Done:
		}
		once()
	}()
}

// clearDialog sends Clear Dialog and a ping, and returns the channel that receives the pong. It
// returns nil when there is no dialog.
func (c *Client) clearDialog() <-chan []byte {
	var pong chan []byte
	ids := c.version.ConfigClient
	c.withLock(func() error {
		if !c.dialogShown || !c.phase.inConfiguration() || ids.ClearDialog == protocol.Absent {
			return nil
		}
		pong = make(chan []byte, 1)
		number := rand.Int32()
		c.queries.add(query{kind: queryPing, number: int64(number)}, querySender{reply: pong})
		if err := c.conn.QueuePacket(ids.ClearDialog, nil); err != nil {
			return err
		}
		return c.conn.WritePacket(ids.Ping, protocol.NewWriter().Int32(number).Bytes())
	})
	return pong
}

// onCustomClick disconnects a player who clicks the leave button of the proxy's dialog. Other clicks
// are relayed to the server.
func (r *clientReader) onCustomClick(f *protocol.Frame) error {
	action, err := parse(f, protocol.ParseCustomClick)
	if err != nil {
		return err
	}
	if action == leaveAction {
		r.client.config.Player.Disconnect(messages.Text(messages.HoldLeft))
		return nil
	}
	r.relay(f)
	return nil
}
