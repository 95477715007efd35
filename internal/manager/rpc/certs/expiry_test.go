// SPDX-License-Identifier: Apache-2.0

package certs

import (
	"testing"
	"time"

	"k8s.io/client-go/kubernetes/fake"
	clocktesting "k8s.io/utils/clock/testing"
)

func TestExpiryFollowsRenewalAndRotation(t *testing.T) {
	clk := clocktesting.NewFakeClock(time.Now())
	a := newAuthority(fake.NewClientset(), clk)
	if expiry, loaded := a.Expiry(); loaded {
		t.Errorf("Expiry() = %v before a certificate was loaded", expiry)
	}
	expectLifetimes := func(ca, serving time.Duration) {
		t.Helper()
		ensure(t, a)
		got, _ := a.Expiry()
		if (got.CA.Sub(clk.Now())-ca).Abs() > 2*clockSkewAllowance || (got.Serving.Sub(clk.Now())-serving).Abs() > 2*clockSkewAllowance {
			t.Errorf("Expiry() = %v at %v, want %v for the CA and %v for the serving certificate", got, clk.Now(), ca, serving)
		}
	}
	expectLifetimes(caLifetime, servingLifetime)
	const renewal = 61 * 24 * time.Hour
	clk.Step(renewal)
	expectLifetimes(caLifetime-renewal, servingLifetime)
	// After the rotation, the bundle still contains the CA that is about to expire.
	clk.Step(caLifetime - renewal - rotateBefore/2)
	expectLifetimes(caLifetime, servingLifetime)
}
