// SPDX-License-Identifier: Apache-2.0

package wait

import (
	"context"
	"slices"
	"testing"
	"time"

	clocktesting "k8s.io/utils/clock/testing"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// screen records what the player sees.
type screen struct {
	ending bool
	seen   []string
}

func (s *screen) Ending() bool                     { return s.ending }
func (s *screen) QueueChat(line protocol.Text)     { s.seen = append(s.seen, "chat "+line.Text) }
func (s *screen) ShowActionBar(text protocol.Text) { s.seen = append(s.seen, "bar "+text.Text) }

func (s *screen) ShowDialog(_ protocol.Text, body ...protocol.Text) {
	s.seen = append(s.seen, "dialog "+body[0].Text)
}

// script is a Case whose attempts all have the same outcome.
type script struct {
	Wait
	outcome Outcome
	during  func()
	tries   int
	ends    []Outcome
}

func (s *script) Try(context.Context) Outcome {
	if s.tries++; s.during != nil {
		s.during()
	}
	return s.outcome
}

func (s *script) Finish(outcome Outcome) { s.ends = append(s.ends, outcome) }

type fixture struct {
	*Machine
	t      *testing.T
	clock  *clocktesting.FakeClock
	screen *screen
}

func newFixture(t *testing.T) fixture {
	f := fixture{t: t, clock: clocktesting.NewFakeClock(time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)), screen: &screen{}}
	f.Machine = NewMachine(f.clock, f.screen)
	return f
}

func (f fixture) begin(w Wait, outcome Outcome) *script {
	s := &script{Wait: w, outcome: outcome}
	f.Begin(s)
	return s
}

// pass advances the clock in small steps, and makes the attempts that become due.
func (f fixture) pass(d time.Duration) {
	const step = 100 * time.Millisecond
	for range d / step {
		f.clock.Step(step)
		for due := true; due; {
			select {
			case <-f.Due():
				f.TryNext(f.t.Context())
			default:
				due = false
			}
		}
	}
}

func (f fixture) expectEnd(s *script, state State, message string) {
	f.t.Helper()
	if len(s.ends) != 1 || s.ends[0].State != state || s.ends[0].Message.Text != message || f.Get(s.Reason) == Case(s) {
		f.t.Errorf("the wait ended with %+v, want one end in state %d with the message %q", s.ends, state, message)
	}
}

func (f fixture) expectSeen(want ...string) {
	f.t.Helper()
	if !slices.Equal(f.screen.seen, want) {
		f.t.Errorf("the player saw %q, want %q", f.screen.seen, want)
	}
}

func TestWaitWithoutDeadlineIsTriedEverySecond(t *testing.T) {
	f := newFixture(t)
	s := f.begin(Wait{Reason: ForTurn}, Outcome{State: Waiting})
	due := f.Due()
	f.clock.Step(interval)
	<-due
	f.TryNext(t.Context())
	if f.pass(9 * time.Second); s.tries != 10 || len(s.ends) != 0 {
		t.Errorf("%d attempts and %d ends after 10 s, want 10 and none", s.tries, len(s.ends))
	}
}

func TestLastAttemptIsAtTheDeadline(t *testing.T) {
	f := newFixture(t)
	s := f.begin(Wait{Reason: ForStart, Deadline: f.clock.Now().Add(2500 * time.Millisecond)}, Outcome{State: Waiting, Message: protocol.Plain("late")})
	if f.pass(2400 * time.Millisecond); s.tries != 2 || len(s.ends) != 0 {
		t.Fatalf("%d attempts and %d ends before the deadline, want 2 and none", s.tries, len(s.ends))
	}
	f.pass(100 * time.Millisecond)
	f.expectEnd(s, Failed, "late")
	if f.Due() != nil {
		t.Error("an attempt is due without a wait")
	}
}

func TestAttemptThatBeganInTimeIsNotTheLast(t *testing.T) {
	f := newFixture(t)
	s := f.begin(Wait{Reason: ForSeat, Deadline: f.clock.Now().Add(time.Minute)}, Outcome{State: Waiting})
	s.during = func() { f.clock.Step(time.Hour) }
	if f.Try(t.Context(), ForSeat); !f.IsDue(ForSeat) {
		t.Errorf("the wait ended with %+v, want one more attempt at once", s.ends)
	}
}

func TestRetryIsDueAtOnceAndIgnoresTheDeadline(t *testing.T) {
	f := newFixture(t)
	s := f.begin(Wait{Reason: ForSeat, Deadline: f.clock.Now()}, Outcome{State: Retry})
	if f.Try(t.Context(), ForSeat); !f.IsDue(ForSeat) {
		t.Errorf("the wait ended with %+v, want one more attempt at once", s.ends)
	}
}

func TestWaitEndsExactlyOnce(t *testing.T) {
	for name, tt := range map[string]struct {
		outcome     Outcome
		prepare     func(fixture, *script)
		wantState   State
		wantMessage string
		wantSeen    []string
	}{
		"it succeeds":             {outcome: Outcome{State: Done}, wantState: Done},
		"it fails":                {outcome: Fail(protocol.Plain("no")), wantState: Failed, wantMessage: "no"},
		"the player is leaving":   {outcome: Fail(protocol.Plain("no")), prepare: func(f fixture, _ *script) { f.screen.ending = true }, wantState: Done},
		"its own attempt ends it": {outcome: Fail(protocol.Plain("no")), prepare: func(f fixture, s *script) { s.during = func() { f.End(ForTurn) } }, wantState: Done},
		"another one replaces it": {prepare: func(f fixture, _ *script) { f.begin(Wait{Reason: ForTurn}, Outcome{}) }, wantState: Done, wantSeen: []string{"chat left"}},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			s := f.begin(Wait{Reason: ForTurn, Cancelled: protocol.Plain("left")}, tt.outcome)
			if tt.prepare != nil {
				tt.prepare(f, s)
			}
			f.pass(3 * time.Second)
			f.expectEnd(s, tt.wantState, tt.wantMessage)
			f.expectSeen(tt.wantSeen...)
		})
	}
}

func TestWaitsForDifferentReasonsRunSideBySide(t *testing.T) {
	f := newFixture(t)
	turn := f.begin(Wait{Reason: ForTurn}, Outcome{State: Waiting})
	start := f.begin(Wait{Reason: ForStart, Deadline: f.clock.Now().Add(2 * time.Second)}, Outcome{State: Waiting})
	f.pass(5 * time.Second)
	f.expectEnd(start, Failed, "")
	if turn.tries != 5 || len(turn.ends) != 0 {
		t.Errorf("the queue had %d attempts and %d ends, want 5 and none", turn.tries, len(turn.ends))
	}
}

func TestPlayerOnServerSeesChatOnceAndActionBarRepeatedly(t *testing.T) {
	f := newFixture(t)
	f.begin(Wait{Reason: ForTurn}, Outcome{Display: Display{Announcement: new(protocol.Plain("joined")), Progress: new(protocol.Plain("3rd"))}})
	f.pass(5 * time.Second)
	f.expectSeen("chat joined", "bar 3rd", "bar 3rd", "bar 3rd")
}

func TestPlayerAtProxySeesDialogAfterDelay(t *testing.T) {
	f := newFixture(t)
	f.begin(Wait{Reason: ForSeat}, Outcome{})
	f.begin(Wait{Reason: ForTurn}, Outcome{Display: Display{Announcement: new(protocol.Plain("joined")), Progress: new(protocol.Plain("3rd")), Since: f.clock.Now()}})
	f.Try(t.Context(), ForTurn)
	f.expectSeen()
	f.pass(dialogDelay + dialogInterval)
	f.expectSeen("dialog 3rd", "dialog 3rd")
}
