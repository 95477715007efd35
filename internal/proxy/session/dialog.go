// SPDX-License-Identifier: Apache-2.0

package session

import (
	"strconv"
	"time"

	"github.com/spawnery/spawnery-operator/internal/mcproto"
	"github.com/spawnery/spawnery-operator/internal/proxy/messages"
)

const (
	// dialogAfter spares a player who waits for a moment a flicker, and gives
	// the client time to say its language.
	dialogAfter = time.Second
	// dialogEvery is how often the dialog is replaced by one with the present time.
	dialogEvery = 5 * time.Second
	// leaveAction is what its button sends.
	leaveAction = "spawnery:leave"
)

// showWait tells a held player what they wait for, if their client has dialogs.
func (p *Player) showWait(group string, now time.Time) {
	protocol, j := p.client.Protocol, p.journey
	waited := j.hold - j.deadline.Sub(now)
	if !hasDialogs(protocol) || waited < dialogAfter || now.Sub(j.shown) < dialogEvery {
		return
	}
	j.shown = now
	notice := mcproto.Notice{
		Title:  p.rendered(messages.Text(messages.Hold, p.groupName(group))),
		Body:   []mcproto.Text{p.rendered(messages.Text(messages.HoldWaited, seconds(waited), seconds(j.hold)))},
		Button: p.rendered(messages.Text(messages.HoldLeave)),
		Action: leaveAction,
	}
	if j.told {
		notice.Body = append(notice.Body, p.rendered(j.why))
	}
	p.toDialog(protocol.ConfigClient.ShowDialog, notice.Payload(protocol.Number))
}

// clearWait takes the dialog away, before a server may show one of its own.
func (p *Player) clearWait() {
	if !p.journey.shown.IsZero() {
		p.journey.shown = time.Time{}
		p.toDialog(p.client.Protocol.ConfigClient.ClearDialog, nil)
	}
}

func (p *Player) toDialog(id int32, payload []byte) {
	p.screen.show(p, func(*screen) error {
		if p.ending.Load() {
			return nil
		}
		return p.conn.WritePacket(id, payload)
	})
}

// hasDialogs wants all three packets: an owner's row may leave any of them out.
func hasDialogs(p *mcproto.Protocol) bool {
	return p.ConfigClient.ShowDialog != mcproto.Absent && p.ConfigClient.ClearDialog != mcproto.Absent &&
		p.ConfigServer.CustomClick != mcproto.Absent
}

func seconds(d time.Duration) mcproto.Text { return mcproto.Plain(strconv.Itoa(int(d.Seconds()))) }

// onCustomClick lets a player go who has had enough of waiting. Other buttons are
// those of a server.
func (p *Player) onCustomClick(f *mcproto.Frame) error {
	payload, err := f.Payload()
	if err != nil {
		return err
	}
	action, err := mcproto.ParseCustomClick(payload)
	if err != nil {
		return err
	}
	if action == leaveAction {
		p.Disconnect(messages.Text(messages.HoldLeft))
		return nil
	}
	p.toServer(p.route.Load(), f)
	return nil
}
