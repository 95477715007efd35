// SPDX-License-Identifier: Apache-2.0

package model

import "time"

// Counts is the player count of a server and its freshness. The zero value is an unknown count. The
// fields are private so that an unknown count cannot carry a number of players.
type Counts struct {
	state   CountState
	players int
	seated  int
	sampled time.Time
}

// Fresh returns a count that is recent enough to act on. sampled is the time at which the count was
// taken on the game server.
func Fresh(players int, sampled time.Time) Counts {
	return Counts{state: CountsFresh, players: max(0, players), seated: max(0, players), sampled: sampled}
}

// Stale returns a count that is too old to act on.
func Stale(players int, sampled time.Time) Counts {
	return Counts{state: CountsStale, players: max(0, players), seated: max(0, players), sampled: sampled}
}

// State returns the freshness of the count: fresh, stale or unknown.
func (c Counts) State() CountState { return c.state }

// Players returns the last reported number of players, or 0 if it is unknown.
func (c Counts) Players() int { return c.players }

// WithSeated returns a copy of the count with the given number of taken seats.
func (c Counts) WithSeated(seated int) Counts {
	c.seated = max(0, seated)
	return c
}

// Seated returns the number of taken seats. It differs from Players while a player is connecting or
// has just moved to another server. Scaling uses Seated, which counts each player once. Safety
// checks use Players, which counts a player on every server where they may be.
func (c Counts) Seated() int { return c.seated }

// Sampled returns the time at which the count was taken, or the zero time if it is unknown.
func (c Counts) Sampled() time.Time { return c.sampled }

// KnownEmpty reports whether the count is fresh and zero.
func (c Counts) KnownEmpty() bool { return c.state == CountsFresh && c.players == 0 }

// RosterState summarizes what the rosters of all proxies report about one server. A roster is the
// list of players that a proxy reports.
type RosterState uint8

const (
	// RosterUnknown means that the Network has no proxy, or that a proxy is disconnected or has a
	// stale roster.
	RosterUnknown RosterState = iota
	// RosterOccupied means that a proxy reports a player who is on the server or connecting to it.
	RosterOccupied
	// RosterEmpty means that all rosters are fresh and list no player on the server.
	RosterEmpty
)

// RosterConfirmDelay is how long all proxies must report a server as empty before it counts as
// empty without a report from its agent.
const RosterConfirmDelay = 60 * time.Second

// Roster is the proxies' view of the players on one server. The zero value has the state
// RosterUnknown.
type Roster struct {
	state RosterState
	since time.Time
}

// OccupiedRoster returns the roster of a server on which a proxy reports a connected or connecting
// player.
func OccupiedRoster() Roster { return Roster{state: RosterOccupied} }

// EmptyRosterSince returns the roster of a server that all proxies have reported as empty since the
// given time.
func EmptyRosterSince(since time.Time) Roster { return Roster{state: RosterEmpty, since: since} }

// State returns what the proxies currently report.
func (r Roster) State() RosterState { return r.state }

// ConfirmedAt returns the time from which the server counts as empty according to the rosters. It
// returns the zero time if the state is not RosterEmpty.
func (r Roster) ConfirmedAt() time.Time {
	if r.state != RosterEmpty {
		return time.Time{}
	}
	return r.since.Add(RosterConfirmDelay)
}

func (r Roster) confirmsEmpty(now time.Time) bool {
	return r.state == RosterEmpty && !now.Before(r.ConfirmedAt())
}

// Registration indicates whether a server is in the proxies' directory.
type Registration uint8

const (
	// NeverRegistered means that the server has never been in the directory, so no player can have
	// been sent to it.
	NeverRegistered Registration = iota
	// Registered means that the server is in the directory.
	Registered
	// Deregistered means that the server was removed from the directory.
	Deregistered
)

// Ever reports whether the server is or was in the directory.
func (r Registration) Ever() bool { return r != NeverRegistered }

// Admission says whether a server's agent grants new seats. A count of zero is final only with
// AdmissionClosed, because a player can otherwise join after the report.
type Admission uint8

const (
	// AdmissionUnknown means that the agent cannot be asked to close the server, because it is
	// unreachable or has no current count.
	AdmissionUnknown Admission = iota
	// AdmissionOpen means that the agent was not asked to close the server.
	AdmissionOpen
	// AdmissionClosing means that it was asked, and has not confirmed yet.
	AdmissionClosing
	// AdmissionClosed means that the agent had stopped granting seats when it took the count.
	AdmissionClosed
)

// AwaitsClosing reports whether an empty server must still be closed, or confirm that it is.
func (a Admission) AwaitsClosing() bool { return a == AdmissionOpen || a == AdmissionClosing }

// ClosingBegun reports whether the agent was asked to close the server.
func (a Admission) ClosingBegun() bool { return a == AdmissionClosing || a == AdmissionClosed }

// Presence combines what is known about a server's players: its registration, its player count and
// the proxies' rosters.
type Presence struct {
	Registration Registration
	Counts       Counts
	Roster       Roster
	Admission    Admission
}

// Occupied reports whether the server has players or may have some. A server without a fresh count
// is occupied, with two exceptions: it was never registered, or all proxies have reported it as
// empty for RosterConfirmDelay. Both are safe because players can join only through a proxy.
func (p Presence) Occupied(now time.Time) bool {
	if p.Counts.state == CountsFresh && p.Counts.players > 0 {
		return true
	}
	if !p.Registration.Ever() {
		return false
	}
	if p.Roster.state == RosterOccupied {
		return true
	}
	return p.Counts.state != CountsFresh && !p.Roster.confirmsEmpty(now)
}

// DependsOnEmptyRoster reports whether it matters if the roster is RosterEmpty or RosterUnknown.
func (p Presence) DependsOnEmptyRoster() bool {
	return p.Counts.state != CountsFresh && p.Roster.state != RosterOccupied
}

// ClearsAt returns the time at which Occupied becomes false if no new report arrives. It returns
// the zero time if the server is not occupied, or if only a new report can change the result.
func (p Presence) ClearsAt(now time.Time) time.Time {
	if !p.Occupied(now) || p.Counts.state == CountsFresh {
		return time.Time{}
	}
	return p.Roster.ConfirmedAt()
}

// EmptySince returns the new value of Server.EmptySince. The empty period starts with the first
// fresh count of zero after the server was registered. It does not start earlier, because an empty
// server that is still starting does not indicate low demand. Any report of a player ends the
// period. Missing reports neither start nor end it, so it continues across a manager restart.
func (p Presence) EmptySince(previous, now time.Time) time.Time {
	switch {
	case p.Roster.state == RosterOccupied || p.Counts.players > 0:
		return time.Time{}
	case previous.IsZero() && p.Registration.Ever() && p.Counts.KnownEmpty():
		return now
	}
	return previous
}
