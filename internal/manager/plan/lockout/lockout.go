// SPDX-License-Identifier: Apache-2.0

// Package lockout decides from the outcomes of logins whether the players of a ProxyGroup are locked out.
package lockout

import "time"

const (
	// MinPlayers is the number of different players whose refusals begin a lockout.
	MinPlayers = 3
	// Memory is how long a refusal counts.
	Memory = 10 * time.Minute
)

// Cause is the reason why a group did not take a player.
type Cause int

// The causes. A newer proxy may report an unknown one.
const (
	UnknownCause Cause = iota
	NoPermission
	PermissionUnchecked
	GameRefused
	GameSilent
)

// Refusal is a player who has logged in, and got no server. The proxies leave out intended refusals.
type Refusal struct {
	Player, ProxyGroup string
	At                 time.Time
	// Group is a group that the player has tried.
	Group string
	Cause Cause
}

// Logins is what the manager knows about the logins at all proxies of a network.
type Logins struct {
	// WatchedSince is the time of the first report that this manager got. It is zero until then.
	WatchedSince time.Time
	// PlayedAt is the last time at which a player was in a world.
	PlayedAt time.Time
	Refusals []Refusal
}

// Input is the question for one ProxyGroup.
type Input struct {
	Logins
	ProxyGroup string
	// ReportedSince is when the group began to report its lockout. It is zero if it reports none.
	ReportedSince time.Time
	Now           time.Time
}

// State is the answer.
type State int

const (
	// Open means that there is no lockout.
	Open State = iota
	// LockedOut means that players log in and get no server, while nobody joins or plays.
	LockedOut
	// Unconfirmed means that the reported lockout stays, although the manager and the proxies have
	// restarted and forgotten its refusals.
	Unconfirmed
)

// Verdict is the result of Decide.
type Verdict struct {
	State State
	// Last is the group's last refusal. It is set only with LockedOut.
	Last Refusal
	// Recheck is when the lockout ends without a further login. It may be zero.
	Recheck time.Time
}

// Decide counts the players of the whole network, and blames each ProxyGroup that has refused one of them.
// Once a lockout is reported, a single player keeps it up.
func Decide(in Input) Verdict {
	counts := func(refusal Refusal) bool { return refusal.At.After(in.PlayedAt) && in.Now.Sub(refusal.At) < Memory }
	players, last := map[string]bool{}, Refusal{}
	for _, refusal := range in.Refusals {
		if counts(refusal) {
			players[refusal.Player] = true
		}
		if refusal.ProxyGroup == in.ProxyGroup && refusal.At.After(last.At) {
			last = refusal
		}
	}
	continues := in.ReportedSince.After(in.PlayedAt)
	switch {
	case counts(last) && (continues || len(players) >= MinPlayers):
		return Verdict{State: LockedOut, Last: last, Recheck: last.At.Add(Memory)}
	case continues && last.At.IsZero():
		return in.withoutRefusals()
	}
	return Verdict{}
}

// withoutRefusals assumes that the last refusal came just before the restart.
func (in Input) withoutRefusals() Verdict {
	if in.WatchedSince.IsZero() {
		return Verdict{State: Unconfirmed}
	}
	if end := in.WatchedSince.Add(Memory); in.Now.Before(end) {
		return Verdict{State: Unconfirmed, Recheck: end}
	}
	return Verdict{}
}
