// SPDX-License-Identifier: Apache-2.0

package claims_test

import (
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/manager/claims"
)

func TestClaimLockAdmitsOneServer(t *testing.T) {
	var locks claims.Locks
	now := time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC)
	first := claims.Mount{Namespace: "minecraft", Claim: "old", Server: "survival-0"}
	second := claims.Mount{Namespace: "minecraft", Claim: "old", Server: "survival-1"}
	expectHolder := func(when string, mount claims.Mount, at time.Time, want string) {
		t.Helper()
		if got := locks.Lock(mount, at); got != want {
			t.Fatalf("%s: lock by %s = %q, want %q", when, mount.Server, got, want)
		}
	}
	expectHolder("at first", first, now, "")
	expectHolder("while the lock is held", second, now.Add(time.Hour), "survival-0")
	expectHolder("in another namespace", claims.Mount{Namespace: "other", Claim: "old", Server: "survival-1"}, now, "")

	locks.Unlock(first, now.Add(claims.InFlightTimeout))
	expectHolder("after its own request failed", first, now, "")
	locks.Unlock(first, time.Time{})
	expectHolder("while the failed request may take effect", second, now, "survival-0")
	expectHolder("after that time", second, now.Add(claims.InFlightTimeout), "")

	locks.Unlock(second, time.Time{})
	expectHolder("after a clean release", first, now, "")
}
