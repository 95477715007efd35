// SPDX-License-Identifier: Apache-2.0

// Package leaderfence blocks the writes of a manager that may have lost its leader lease. This is
// needed because a process that was paused resumes its work before it notices that another manager
// is the leader.
package leaderfence

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"
	"k8s.io/utils/ptr"
)

// ErrNotLeading is wrapped by the error of every blocked write. A blocked write did not reach the
// API server.
var ErrNotLeading = errors.New("this manager may no longer be the leader")

// Fence tracks when this process last renewed its lease. It is safe for concurrent use.
type Fence struct {
	clock clock.WithTicker
	limit time.Duration

	mu      sync.Mutex
	renewed time.Time
}

// New returns a fence that allows writes for the duration limit after each renewal of the lease.
// Pass the election's renew deadline, which is shorter than the lease duration.
func New(clk clock.WithTicker, limit time.Duration) *Fence {
	return &Fence{clock: clk, limit: limit}
}

// ObserveRenewals returns a copy of config that records lease renewals. Use it for leader election.
func (f *Fence) ObserveRenewals(config *rest.Config) *rest.Config {
	return wrapConfig(config, func(next http.RoundTripper) http.RoundTripper { return &leaseObserver{f, next} })
}

// GuardWrites returns a copy of config that blocks writes while the last renewal is older than the limit.
// Its connections discard unsent data when the process exits.
func (f *Fence) GuardWrites(config *rest.Config) *rest.Config {
	config = wrapConfig(config, func(next http.RoundTripper) http.RoundTripper { return &writeGuard{f, next} })
	config.Dial = withoutLinger(config.Dial)
	return config
}

func wrapConfig(config *rest.Config, wrap func(http.RoundTripper) http.RoundTripper) *rest.Config {
	config = rest.CopyConfig(config)
	config.Wrap(wrap)
	return config
}

// check returns nil if the lease is certainly held.
func (f *Fence) check() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.renewed.IsZero() {
		return fmt.Errorf("%w: it has no lease yet", ErrNotLeading)
	}
	return f.checkAgeLocked()
}

// checkExpiry returns an error if this process acquired the lease, did not release it, and did not
// renew it in time.
func (f *Fence) checkExpiry() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.renewed.IsZero() {
		return nil
	}
	return f.checkAgeLocked()
}

func (f *Fence) checkAgeLocked() error {
	if ago := elapsed(f.renewed, f.clock.Now()); ago > f.limit {
		return fmt.Errorf("%w: its lease was last renewed %s ago", ErrNotLeading, ago.Round(time.Second))
	}
	return nil
}

// elapsed measures a duration with both the monotonic clock and the wall clock, and returns the
// longer result. The wall clock is needed because the monotonic clock stops while the machine is
// suspended.
func elapsed(since, now time.Time) time.Duration {
	return max(now.Sub(since), now.Round(0).Sub(since.Round(0)))
}

func (f *Fence) recordRenewal(instant time.Time) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if instant.After(f.renewed) {
		f.renewed = instant
	}
}

func isWrite(request *http.Request) bool {
	return request.Method != http.MethodGet && request.Method != http.MethodHead
}

// recordRelease records that the lease was released. Another manager can acquire it immediately.
func (f *Fence) recordRelease() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.renewed = time.Time{}
}

// leaseObserver observes writes to Leases. A renewal is recorded with the time at which it was
// sent, because other managers may count the lease duration from that time. A release is recorded
// before it is sent, because its response may be lost.
type leaseObserver struct {
	fence *Fence
	next  http.RoundTripper
}

// RoundTrip implements http.RoundTripper.
func (w *leaseObserver) RoundTrip(request *http.Request) (*http.Response, error) {
	if !isWrite(request) || !strings.Contains(request.URL.Path, "/leases") {
		return w.next.RoundTrip(request)
	}
	holder, err := leaseHolder(request)
	if err != nil {
		return nil, err
	}
	if holder == "" {
		// The elector releases the lease if it last saw itself as the holder, even if the Lease now
		// names another manager (k8s.io/client-go v0.37.2, tools/leaderelection, tryRelease).
		if err := w.fence.checkExpiry(); err != nil {
			return nil, err
		}
		w.fence.recordRelease()
		return w.next.RoundTrip(request)
	}
	sent := w.fence.clock.Now()
	response, err := w.next.RoundTrip(request)
	if err == nil && response.StatusCode < http.StatusMultipleChoices {
		w.fence.recordRenewal(sent)
	}
	return response, err
}

// leaseHolder returns the holder identity that the request writes, or "" if there is none. The
// request's body can be read again afterwards.
func leaseHolder(request *http.Request) (string, error) {
	if request.Body == nil {
		return "", nil
	}
	content, err := io.ReadAll(request.Body)
	if err := errors.Join(err, request.Body.Close()); err != nil {
		return "", fmt.Errorf("reading the lease in the request: %w", err)
	}
	request.Body = io.NopCloser(bytes.NewReader(content))
	// The body can be JSON or any other encoding that the API server accepts.
	object, _, err := scheme.Codecs.UniversalDeserializer().Decode(content, nil, nil)
	if err != nil {
		return "", fmt.Errorf("decoding the lease in the request: %w", err)
	}
	lease, ok := object.(*coordinationv1.Lease)
	if !ok {
		return "", fmt.Errorf("the request contains a %T instead of a lease", object)
	}
	return ptr.Deref(lease.Spec.HolderIdentity, ""), nil
}

// writeGuard blocks writes while the lease may have expired. It always allows reads.
type writeGuard struct {
	fence *Fence
	next  http.RoundTripper
}

// RoundTrip implements http.RoundTripper.
func (g *writeGuard) RoundTrip(request *http.Request) (*http.Response, error) {
	if isWrite(request) {
		if err := g.fence.check(); err != nil {
			if request.Body != nil {
				_ = request.Body.Close()
			}
			return nil, err
		}
	}
	return g.next.RoundTrip(request)
}
