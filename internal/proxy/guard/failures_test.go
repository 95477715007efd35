// SPDX-License-Identifier: Apache-2.0

package guard

import (
	"context"
	"errors"
	"net/netip"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/utils/clock"
)

// rush begins 200 attempts of a tenth of a second at once, and counts those that are made.
func rush(t *testing.T, failures *Failures, address func(int) netip.Addr, outcome Outcome) int32 {
	t.Helper()
	var made atomic.Int32
	var all sync.WaitGroup
	for i := range 200 {
		all.Go(func() {
			err := failures.Try(t.Context(), address(i), func() Outcome {
				made.Add(1)
				time.Sleep(100 * time.Millisecond)
				return outcome
			})
			if spent, ok := errors.AsType[*Exhausted](err); err != nil && (!ok || spent.Wait > time.Minute) {
				t.Errorf("got %v, want a wait of a minute at most", err)
			}
		})
	}
	all.Wait()
	return made.Load()
}

func TestAttemptsThatBeginAtOnceFailNoMoreOftenThanAllowed(t *testing.T) {
	one := func(int) netip.Addr { return v4(7, 7) }
	for name, row := range map[string]struct {
		address             func(int) netip.Addr
		outcome             Outcome
		first, aMinuteLater int32
	}{
		"one address fails":       {one, Failed, 10, 1},
		"a neighbourhood fails":   {func(i int) netip.Addr { return v4(7, byte(i)) }, Failed, 100, 10},
		"strangers fail":          {func(i int) netip.Addr { return v4(byte(i), 7) }, Failed, 200, 200},
		"a school has no failure": {one, Blameless, 200, 200},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				failures := NewFailures(clock.RealClock{}, FailedLogins())
				if got := rush(t, failures, row.address, row.outcome); got != row.first {
					t.Errorf("%d attempts were made, want %d", got, row.first)
				}
				time.Sleep(time.Minute + time.Second)
				if got := rush(t, failures, row.address, row.outcome); got != row.aMinuteLater {
					t.Errorf("%d were made a minute later, want %d", got, row.aMinuteLater)
				}
			})
		})
	}
}

func TestAnAttemptWaitsForEarlierOnesNoLongerThanItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		failures := NewFailures(clock.RealClock{}, Allowance{PerSecond: 1, Burst: 1})
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		var second error
		first := failures.Try(ctx, v4(7, 7), func() Outcome {
			second = failures.Try(ctx, v4(7, 7), func() Outcome { return Failed })
			return Blameless
		})
		if first != nil || !errors.Is(second, context.DeadlineExceeded) {
			t.Errorf("the first ended with %v and the second with %v, want nil and the deadline", first, second)
		}
		if owed := failures.Owed(v4(7, 7)); owed != 0 {
			t.Errorf("%s are owed for no failure", owed)
		}
	})
}

func TestKnockingFromManyAddressesHasNoDebtForgotten(t *testing.T) {
	failures := NewFailures(clock.RealClock{}, Allowance{PerSecond: 1e-4, Burst: 1})
	if err := failures.Try(t.Context(), v4(7, 7), func() Outcome { return Failed }); err != nil {
		t.Fatal(err)
	}
	for i := range remembered {
		failures.Owed(v6(byte(i>>8), byte(i), 1))
	}
	if failures.Owed(v4(7, 7)) == 0 {
		t.Error("the address that failed owes nothing")
	}
}
