// SPDX-License-Identifier: Apache-2.0

package model

import "time"

// GateState indicates whether a group may create servers.
type GateState uint8

const (
	// GateOpen means that servers may be created.
	GateOpen GateState = iota
	// GateWaiting means that no server is created until the backoff delay ends.
	GateWaiting
	// GateGivenUp means that no server is created until a start succeeds, the group is edited, or a
	// retry is requested.
	GateGivenUp
)

// Gate blocks the creation of servers after failed starts or repeated crashes. It does not affect
// deletions, retirements or drains. The zero value is open.
type Gate struct {
	state        GateState
	until        time.Time
	afterCrashes bool
}

// WaitUntil returns a gate that opens at the given time.
func WaitUntil(until time.Time) Gate { return Gate{state: GateWaiting, until: until} }

// WaitAfterCrashes is WaitUntil for a group whose servers start, but then crash.
func WaitAfterCrashes(until time.Time) Gate {
	return Gate{state: GateWaiting, until: until, afterCrashes: true}
}

// GivenUp returns a closed gate that does not open after a delay.
func GivenUp() Gate { return Gate{state: GateGivenUp} }

// State returns the state of the gate.
func (g Gate) State() GateState { return g.state }

// OpensAt returns the time at which a waiting gate opens, or the zero time for other gates.
func (g Gate) OpensAt() time.Time { return g.until }

// WaitNote says why a waiting gate is closed, and until when.
func (g Gate) WaitNote() string {
	if g.afterCrashes {
		return "servers keep crashing, next start at " + FormatTime(g.until)
	}
	return "servers failed to start, next attempt at " + FormatTime(g.until)
}
