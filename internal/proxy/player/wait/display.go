// SPDX-License-Identifier: Apache-2.0

package wait

import (
	"time"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

const (
	// dialogDelay is the time before a player at the proxy sees the dialog. The delay avoids a flicker
	// during a short wait and gives the client time to send its locale.
	dialogDelay = time.Second
	// dialogInterval is the interval at which the dialog is sent again with the current progress.
	dialogInterval = 5 * time.Second
	// actionBarInterval is the interval at which the action bar is sent again, because it fades.
	actionBarInterval = 1500 * time.Millisecond
)

// Client is the game of the player who waits.
type Client interface {
	// Ending reports whether the player is leaving the proxy.
	Ending() bool
	QueueChat(line protocol.Text)
	ShowActionBar(text protocol.Text)
	ShowDialog(title protocol.Text, body ...protocol.Text)
}

// Display is what a player sees of a wait. The zero value shows nothing.
type Display struct {
	// Progress appears in the action bar of a player on a server, and in a dialog at the proxy.
	Progress *protocol.Text
	// Announcement appears once in the chat of a player on a server. It is optional.
	Announcement *protocol.Text
	// Title and Notes stand above and below Progress in the dialog.
	Title protocol.Text
	Notes []protocol.Text
	// Since is the time from which the dialog's delay counts.
	Since time.Time
}

// show chooses where a wait appears. Only a player without a server has a wait ForSeat, and such a
// player can see nothing but a dialog.
func (m *Machine) show(w *Wait, d Display) {
	now := m.clock.Now()
	if atProxy := m.cases[ForSeat]; atProxy != nil {
		// All waits share one dialog.
		shownAt := &atProxy.common().shownAt
		if d.Progress != nil && now.Sub(d.Since) >= dialogDelay && now.Sub(*shownAt) >= dialogInterval {
			*shownAt = now
			m.client.ShowDialog(d.Title, append([]protocol.Text{*d.Progress}, d.Notes...)...)
		}
		return
	}
	if d.Announcement != nil && !w.announced {
		w.announced = true
		m.client.QueueChat(*d.Announcement)
	}
	if d.Progress != nil && now.Sub(w.shownAt) >= actionBarInterval {
		w.shownAt = now
		m.client.ShowActionBar(*d.Progress)
	}
}
