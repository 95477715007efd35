// SPDX-License-Identifier: Apache-2.0

package player

import (
	"math/rand/v2"
	"strconv"
	"sync"
	"time"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
	"github.com/spawnery/spawnery-operator/internal/proxy/messages"
)

const (
	// dialogDelay is the time before a held player sees the waiting dialog. The delay avoids a
	// flicker during a short wait and gives the client time to send its locale.
	dialogDelay = time.Second
	// dialogRefreshInterval is the interval at which the dialog is sent again with the current
	// waiting time.
	dialogRefreshInterval = 5 * time.Second
	// clearDialogTimeout limits the time that the proxy waits for the client to close a dialog
	// before it disconnects the client.
	clearDialogTimeout = 2 * time.Second
	// leaveAction is the action that the button of the dialog sends.
	leaveAction = "spawnery:leave"
)

// showHoldDialog shows a dialog that names the group for which a held player is waiting. It does
// nothing if the client does not support dialogs.
func (p *Player) showHoldDialog(group string, now time.Time) {
	proto, s := p.client.Protocol, p.search
	waited := s.holdTimeout - s.deadline.Sub(now)
	if !supportsDialogs(proto) || waited < dialogDelay || now.Sub(s.dialogShownAt) < dialogRefreshInterval {
		return
	}
	p.sendHoldDialog(group, messages.Text(messages.HoldWaited, seconds(waited), seconds(s.holdTimeout)), now)
}

// sendHoldDialog shows the dialog with a line about the progress of the wait.
func (p *Player) sendHoldDialog(group string, progress protocol.Text, now time.Time) {
	proto, s := p.client.Protocol, p.search
	s.dialogShownAt = now
	notice := protocol.Notice{
		Title:  p.localize(messages.Text(messages.Hold, p.groupName(group))),
		Body:   []protocol.Text{p.localize(progress)},
		Button: p.localize(messages.Text(messages.HoldLeave)),
		Action: leaveAction,
	}
	if s.hasReason {
		notice.Body = append(notice.Body, p.localize(s.reason))
	}
	p.sendDialogPacket(proto.ConfigClient.ShowDialog, notice.Payload(proto.Number))
}

// clearHoldDialog closes the hold dialog before a server can show another dialog.
func (p *Player) clearHoldDialog() {
	if !p.search.dialogShownAt.IsZero() {
		p.search.dialogShownAt = time.Time{}
		p.sendDialogPacket(p.client.Protocol.ConfigClient.ClearDialog, nil)
	}
}

func (p *Player) sendDialogPacket(id int32, payload []byte) {
	p.clientState.withLock(p, func(s *clientState) error {
		if p.ending.Load() {
			return nil
		}
		s.dialogShown = true
		return p.conn.WritePacket(id, payload)
	})
}

// onShowDialog records that a server showed a dialog in the configuration phase.
func (p *Player) onShowDialog(_ *link, f *protocol.Frame) error {
	p.clientState.mu.Lock()
	defer p.clientState.mu.Unlock()
	p.clientState.dialogShown = true
	return p.relayToClient(f)
}

// afterDialogClosed closes any open dialog and then calls closeConn. It does not block.
//
// In the configuration phase, an open dialog would hide the disconnect, because only the screen
// behind the dialog notices a closed connection. The client drops a Clear Dialog packet that it has
// not handled when Disconnect arrives. The proxy therefore sends a ping after Clear Dialog and
// waits for the pong (1.21.11, ClientCommonPacketListenerImpl).
func (p *Player) afterDialogClosed(nc *guard.Conn, closeConn func()) {
	pong := p.clearDialog()
	if pong == nil {
		closeConn()
		return
	}
	nc.SetFinalTimeout(clearDialogTimeout + disconnectTimeout)
	once := sync.OnceFunc(closeConn)
	p.pendingDisconnect.Store(&once)
	timer := p.deps.Clock.NewTimer(clearDialogTimeout)
	go func() {
		defer timer.Stop()
		select {
		case <-pong:
		case <-timer.C():
		case <-p.done:
		}
		once()
	}()
}

// clearDialog sends Clear Dialog and a ping, and returns the channel that receives the pong. It
// returns nil when there is no dialog.
func (p *Player) clearDialog() <-chan []byte {
	var pong chan []byte
	ids := p.client.Protocol.ConfigClient
	p.clientState.withLock(p, func(s *clientState) error {
		configuring := s.phase == phaseUnconfigured || s.phase == phaseHasRegistries
		if !s.dialogShown || !configuring || ids.ClearDialog == protocol.Absent {
			return nil
		}
		pong = make(chan []byte, 1)
		number := rand.Int32()
		p.queries.add(query{kind: queryPing, number: int64(number)}, querySender{reply: pong})
		if err := p.conn.QueuePacket(ids.ClearDialog, nil); err != nil {
			return err
		}
		return p.conn.WritePacket(ids.Ping, protocol.NewWriter().Int32(number).Bytes())
	})
	return pong
}

// supportsDialogs reports whether a version has all three packets that dialogs need. A
// user-supplied protocol table may omit any of them.
func supportsDialogs(p *protocol.Version) bool {
	return p.ConfigClient.ShowDialog != protocol.Absent && p.ConfigClient.ClearDialog != protocol.Absent &&
		p.ConfigServer.CustomClick != protocol.Absent
}

func seconds(d time.Duration) protocol.Text { return protocol.Plain(strconv.Itoa(int(d.Seconds()))) }

// onCustomClick disconnects a player who clicks the leave button of the hold dialog. Other clicks
// are relayed to the server.
func (p *Player) onCustomClick(f *protocol.Frame) error {
	payload, err := f.Payload()
	if err != nil {
		return err
	}
	action, err := protocol.ParseCustomClick(payload)
	if err != nil {
		return err
	}
	if action == leaveAction {
		p.Disconnect(messages.Text(messages.HoldLeft))
		return nil
	}
	p.relayToServer(p.route.Load(), f)
	return nil
}
