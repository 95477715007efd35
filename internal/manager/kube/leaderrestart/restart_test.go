// SPDX-License-Identifier: Apache-2.0

package leaderrestart

import (
	"context"
	"errors"
	"fmt"
	"syscall"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"
)

// instantClock ends each wait at once.
type instantClock struct{ clock.RealClock }

func (c instantClock) NewTimer(time.Duration) clock.Timer { return c.RealClock.NewTimer(0) }

// unreachableLease fails once with each error.
type unreachableLease struct {
	*storedLease
	errs []error
}

func (l *unreachableLease) Get(ctx context.Context, name string, options metav1.GetOptions) (*coordinationv1.Lease, error) {
	if len(l.errs) == 0 {
		return l.storedLease.Get(ctx, name, options)
	}
	err := l.errs[0]
	l.errs = l.errs[1:]
	return nil, err
}

func TestCandidateOutlastsAnOutage(t *testing.T) {
	leases := &unreachableLease{heldBy("manager-a_1234"), []error{context.DeadlineExceeded, syscall.ECONNREFUSED, apierrors.NewServiceUnavailable("starting")}}
	Candidate{Leases: leases, Pod: "manager-a", HealthAddress: "0", Clock: instantClock{}}.AwaitAPIServer(t.Context())
	if got := *leases.lease.Spec.HolderIdentity; got != "" {
		t.Errorf("holder = %q, want a released Lease", got)
	}
}

func TestOnlyALostLeaseOrAnOutageRestartsInPlace(t *testing.T) {
	for err, want := range map[error]bool{
		errors.New("leader election lost"): true, fmt.Errorf("discovery: %w", syscall.ECONNREFUSED): true,
		nil: false, errors.New("invalid flag"): false, apierrors.NewUnauthorized("no token"): false,
	} {
		if got := IsDue(t.Context(), err, instantClock{}); got != want {
			t.Errorf("IsDue(%v) = %t, want %t", err, got, want)
		}
	}
}
