// SPDX-License-Identifier: Apache-2.0

package channel

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/testing/managertest"
	"github.com/spawnery/spawnery-operator/internal/testing/poll"
)

func TestResolveAfterAnEarlierAnswer(t *testing.T) {
	earlier, newer := []string{"192.0.2.1", "192.0.2.2"}, []string{"192.0.2.3"}
	timeout := &net.DNSError{IsTimeout: true}
	tests := map[string]struct {
		host  string
		found []string
		err   error
		want  []string
	}{
		"a new answer replaces it":         {host: "managers", found: newer, want: newer},
		"it stays while DNS is silent":     {host: "managers", err: timeout, want: earlier},
		"DNS knows that no manager runs":   {host: "managers", err: &net.DNSError{IsNotFound: true}},
		"it does not answer another name":  {host: "others", err: timeout},
		"another name gets its own answer": {host: "others", found: newer, want: newer},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			cache := addressCache{lookupHost: func(context.Context, string) ([]string, error) { return earlier, nil }}
			cache.resolve(t.Context(), "managers", nil)
			cache.lookupHost = func(context.Context, string) ([]string, error) { return tt.found, tt.err }
			if diff := cmp.Diff(tt.want, cache.resolve(t.Context(), tt.host, nil)); diff != "" {
				t.Errorf("resolve() (-want +got):\n%s", diff)
			}
		})
	}
}

// startWithDNS starts a client that finds the manager only through lookup, which gets the right answer.
func startWithDNS(t *testing.T, m *managertest.Manager, lookup func(ctx context.Context, ip string) ([]string, error)) {
	t.Helper()
	ip, port, err := net.SplitHostPort(m.Address)
	if err != nil {
		t.Fatal(err)
	}
	timing := fastTiming
	timing.ResolveTimeout = 10 * time.Millisecond
	a := newTestClient(t, clock.RealClock{}, timing)
	a.pointAt(m)
	// This is no valid DNS name, so gRPC cannot resolve it and sends no query.
	a.write("endpoint", net.JoinHostPort("the..managers", port))
	a.cfg.lookupHost = func(ctx context.Context, _ string) ([]string, error) { return lookup(ctx, ip) }
	a.start()
}

func TestClientReconnectsWhileDNSHangs(t *testing.T) {
	m := startManager(t, func(number int, stream serverStream) error {
		if number == 1 {
			return stream.Send(welcome())
		}
		return greet(stream, ignore)
	})
	var lookups atomic.Int32
	startWithDNS(t, m, func(ctx context.Context, ip string) ([]string, error) {
		if lookups.Add(1) == 1 {
			return []string{ip}, nil
		}
		<-ctx.Done()
		return nil, ctx.Err()
	})
	poll.Until(t, "a second session", func() bool { return m.Opened() >= 2 })
}

func TestLateAnswerDoesNotReplaceANewerOne(t *testing.T) {
	release := make(chan struct{})
	cache := addressCache{lookupHost: func(_ context.Context, host string) ([]string, error) {
		if host == "slow" {
			<-release
		}
		return []string{host}, nil
	}}
	late := cache.startLookup(t.Context(), "slow")
	want := cache.resolve(t.Context(), "fast", nil)
	close(release)
	if err := <-late; err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, cache.addresses); diff != "" {
		t.Errorf("the addresses (-want +got):\n%s", diff)
	}
}

func TestClientFindsAMovedManagerThroughSlowDNS(t *testing.T) {
	m := startManager(t, func(_ int, stream serverStream) error { return greet(stream, ignore) })
	var asked atomic.Bool
	next := make(chan struct{})
	startWithDNS(t, m, func(ctx context.Context, ip string) ([]string, error) {
		if !asked.Swap(true) {
			return []string{"127.0.0.2"}, nil
		}
		// Each lookup ends only when the next attempt has begun.
		select {
		case next <- struct{}{}:
		default:
		}
		select {
		case <-next:
		case <-ctx.Done():
		}
		return []string{ip}, ctx.Err()
	})
	poll.Until(t, "a session at the new address", func() bool { return m.Opened() > 0 })
}
