// SPDX-License-Identifier: Apache-2.0

// Package roster replaces the roster in a proxy's reports with the changes since the previous
// report.
package roster

import (
	"slices"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// Encoder encodes the reports of one session. It compares each roster with the roster that it saw
// last, so reports that are merged or skipped before Encode lose no change. It is not safe for
// concurrent use.
type Encoder struct {
	supported bool
	// sent is the roster that the manager has, by player name. It is nil if the manager has none.
	sent     map[string]*sentEntry
	sequence uint64
}

// sentEntry is a copy of a roster entry.
type sentEntry struct {
	uuid, server, destination string
	spectator                 bool
	// queue is nil unless the player is in a queue.
	queue *agentv1alpha1.QueueEntry
	// sequence identifies the last report that had this player.
	sequence uint64
}

// NewEncoder returns the encoder for the session that began with welcome. The proxy must have
// announced CapabilityRosterDeltas. If the manager has not, all rosters stay whole.
func NewEncoder(welcome *agentv1alpha1.Welcome) *Encoder {
	return &Encoder{supported: slices.Contains(welcome.GetCapabilities(), agentv1alpha1.CapabilityRosterDeltas)}
}

// Reset makes the next report keep its whole roster. It is the response to ResendRoster.
func (e *Encoder) Reset() { e.sent = nil }

// Encode replaces the whole roster of a report with a delta, except in the first report. The caller
// must send every encoded report, in order. The delta shares its entries with the roster, which is
// not modified.
func (e *Encoder) Encode(report *agentv1alpha1.ProxyReport) {
	if !e.supported || report == nil {
		return
	}
	first := e.sent == nil
	if first {
		e.sent, e.sequence = make(map[string]*sentEntry, len(report.GetRoster())), 0
	} else {
		e.sequence++
	}
	delta := e.advance(report.GetRoster())
	switch {
	case len(e.sent) != len(report.GetRoster()):
		// A delta cannot describe two players with the same name.
		e.Reset()
	case !first:
		report.Roster, report.RosterDelta = nil, delta
	}
}

// advance records the roster as sent and returns the changes.
func (e *Encoder) advance(entries []*agentv1alpha1.RosterEntry) *agentv1alpha1.RosterDelta {
	delta := &agentv1alpha1.RosterDelta{Sequence: e.sequence, Players: int32(len(entries))}
	for _, entry := range entries {
		name := entry.GetPlayer().GetName()
		sent := e.sent[name]
		if !sent.equals(entry) {
			sent = &sentEntry{
				uuid: string(entry.GetPlayer().GetUuid()), server: entry.GetServer(),
				destination: entry.GetDestination(), spectator: entry.GetWatches(), queue: entry.GetQueue(),
			}
			e.sent[name] = sent
			delta.Changed = append(delta.Changed, entry)
		}
		sent.sequence = e.sequence
	}
	for name, sent := range e.sent {
		if sent.sequence != e.sequence {
			delete(e.sent, name)
			delta.Removed = append(delta.Removed, name)
		}
	}
	slices.Sort(delta.Removed)
	return delta
}

func (s *sentEntry) equals(entry *agentv1alpha1.RosterEntry) bool {
	return s != nil && s.server == entry.GetServer() && s.destination == entry.GetDestination() &&
		s.spectator == entry.GetWatches() && s.uuid == string(entry.GetPlayer().GetUuid()) && sameQueueEntry(s.queue, entry.GetQueue())
}

// sameQueueEntry ignores the time waited. An ID is never used for another group or priority.
func sameQueueEntry(a, b *agentv1alpha1.QueueEntry) bool {
	return a.GetId() == b.GetId() && a.GetServer() == b.GetServer() && a.GetNumber() == b.GetNumber()
}
