// SPDX-License-Identifier: Apache-2.0

package login

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
	"github.com/spawnery/spawnery-operator/internal/testing/loopback"
)

const adaID = "069a79f444e94726a5befca90e38aaf5"

func respondWith(status int, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		// The client may close the connection before it has read everything.
		_, _ = fmt.Fprint(w, body)
	}
}

func TestHasJoinedAcceptsOnlyValidResponses(t *testing.T) {
	profile := fmt.Sprintf(`{"id":%q,"name":"Ada","properties":[]}`, adaID)
	redirectTarget := httptest.NewServer(respondWith(http.StatusOK, profile))
	t.Cleanup(redirectTarget.Close)
	tests := map[string]struct {
		handler http.HandlerFunc
		want    error
	}{
		"valid profile":               {respondWith(http.StatusOK, profile), nil},
		"name in different case":      {respondWith(http.StatusOK, strings.Replace(profile, "Ada", "aDA", 1)), nil},
		"unknown login":               {respondWith(http.StatusNoContent, ""), ErrUnauthenticated},
		"too many requests":           {respondWith(http.StatusTooManyRequests, ""), ErrRateLimited},
		"forbidden":                   {respondWith(http.StatusForbidden, ""), ErrRateLimited},
		"server error with a profile": {respondWith(http.StatusInternalServerError, profile), ErrUnreachable},
		"redirect to a profile":       {http.RedirectHandler(redirectTarget.URL, http.StatusFound).ServeHTTP, ErrInvalidResponse},
		"permanent redirect":          {http.RedirectHandler(redirectTarget.URL, http.StatusPermanentRedirect).ServeHTTP, ErrInvalidResponse},
		"another player":              {respondWith(http.StatusOK, strings.Replace(profile, "Ada", "Eve", 1)), ErrInvalidResponse},
		"invalid name":                {respondWith(http.StatusOK, strings.Replace(profile, "Ada", "A a", 1)), ErrInvalidResponse},
		"invalid ID":                  {respondWith(http.StatusOK, strings.Replace(profile, adaID, "1", 1)), ErrInvalidResponse},
		"missing ID":                  {respondWith(http.StatusOK, `{"name":"Ada"}`), ErrInvalidResponse},
		"zero ID":                     {respondWith(http.StatusOK, strings.Replace(profile, adaID, strings.Repeat("0", 32), 1)), ErrInvalidResponse},
		"too many properties":         {respondWith(http.StatusOK, strings.Replace(profile, "[]", "["+strings.Repeat(`{"name":"a","value":"b"},`, 16)+`{}]`, 1)), ErrInvalidResponse},
		"oversized property":          {respondWith(http.StatusOK, strings.Replace(profile, "[]", `[{"name":"a","value":"`+strings.Repeat("b", 40_000)+`"}]`, 1)), ErrInvalidResponse},
		"not JSON":                    {respondWith(http.StatusOK, "<html>"), ErrInvalidResponse},
		"oversized response":          {respondWith(http.StatusOK, strings.Repeat(" ", 1<<20)+profile), ErrInvalidResponse},
		"bad request":                 {respondWith(http.StatusBadRequest, profile), ErrInvalidResponse},
		"stalls in the body": {func(w http.ResponseWriter, r *http.Request) {
			respondWith(http.StatusOK, profile[:len(profile)/2])(w, r)
			_ = http.NewResponseController(w).Flush()
			<-r.Context().Done()
		}, ErrTimeout},
		"aborted response": {func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }, ErrUnreachable},
		"no response":      {func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }, ErrTimeout},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := httptest.NewServer(test.handler)
			t.Cleanup(server.Close)
			sessions, err := NewSessionServer(server.URL, SessionLimits{Burst: 1, PerSecond: 1}, clock.RealClock{})
			if err != nil {
				t.Fatal(err)
			}
			timeout, wantFailure := Timeout, errors.Is(test.want, ErrUnauthenticated)
			if errors.Is(test.want, ErrTimeout) {
				// Let the login's context expire before requestTimeout. Such a timeout counts as a
				// failed login of the client's address.
				timeout, wantFailure = time.Second, true
			}
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			defer cancel()
			got, err := sessions.HasJoined(ctx, "Ada", "-hash")
			if !errors.Is(err, test.want) {
				t.Errorf("HasJoined() error = %v, want %v", err, test.want)
			}
			if got := outcomeOf(ctx, err) == guard.Failed; got != wantFailure {
				t.Errorf("counted as a failure of the address = %t, want %t", got, wantFailure)
			}
			if test.want != nil && got.Name != "" {
				t.Errorf("HasJoined() returned profile %s with an error", got.Name)
			}
		})
	}
}

func TestHasJoinedRetriesTemporaryFailures(t *testing.T) {
	profile := fmt.Sprintf(`{"id":%q,"name":"Ada","properties":[]}`, adaID)
	for name, row := range map[string]struct {
		firstStatus int
		requests    int32
		want        error
	}{
		"retries after status 429":  {http.StatusTooManyRequests, 2, nil},
		"retries after status 403":  {http.StatusForbidden, 2, nil},
		"retries after status 503":  {http.StatusServiceUnavailable, 2, nil},
		"does not retry status 204": {http.StatusNoContent, 1, ErrUnauthenticated},
		"does not retry status 400": {http.StatusBadRequest, 1, ErrInvalidResponse},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var requests atomic.Int32
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if requests.Add(1) == 1 {
					w.WriteHeader(row.firstStatus)
					return
				}
				respondWith(http.StatusOK, profile)(w, r)
			}))
			t.Cleanup(server.Close)
			sessions, err := NewSessionServer(server.URL, DefaultSessionLimits(), clock.RealClock{})
			if err != nil {
				t.Fatal(err)
			}
			if _, err := sessions.HasJoined(t.Context(), "Ada", "-hash"); !errors.Is(err, row.want) {
				t.Errorf("HasJoined() error = %v, want %v", err, row.want)
			}
			if got := requests.Load(); got != row.requests {
				t.Errorf("requests = %d, want %d", got, row.requests)
			}
		})
	}
}

func TestZeroRateLimitIsRejected(t *testing.T) {
	for _, limits := range []SessionLimits{{}, {Burst: 1}, {PerSecond: 1}, {Burst: -1, PerSecond: 1}} {
		if _, err := NewSessionServer(DefaultSessionServer, limits, clock.RealClock{}); err == nil || !strings.Contains(err.Error(), "both must be above 0") {
			t.Errorf("NewSessionServer(%+v) error = %v, want an invalid rate limit", limits, err)
		}
	}
}

func TestLoginsOverRateLimitWaitOrFail(t *testing.T) {
	var requests atomic.Int32
	profile := fmt.Sprintf(`{"id":%q,"name":"Ada","properties":[]}`, adaID)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		respondWith(http.StatusOK, profile)(w, r)
	}))
	t.Cleanup(server.Close)
	// The token bucket allows two requests at once, and then one per hour. The third login has a
	// deadline of one minute, so it must fail without waiting.
	sessions, err := NewSessionServer(server.URL, SessionLimits{Burst: 2, PerSecond: 1.0 / 3600}, clock.RealClock{})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for range 2 {
		if _, err := sessions.HasJoined(ctx, "Ada", "-hash"); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := sessions.HasJoined(ctx, "Ada", "-hash"); !errors.Is(err, ErrQueueTimeout) || errors.Is(err, ErrRateLimited) {
		t.Errorf("HasJoined() error = %v, want ErrQueueTimeout", err)
	}
	if ctx.Err() != nil {
		t.Fatal("HasJoined() waited for the deadline, want it to fail at once")
	}
	if requests.Load() != 2 {
		t.Errorf("requests = %d, want 2", requests.Load())
	}
	// With a higher rate the next token arrives before the deadline, so each login waits and
	// succeeds.
	quick, err := NewSessionServer(server.URL, SessionLimits{Burst: 1, PerSecond: 20}, clock.RealClock{})
	if err != nil {
		t.Fatal(err)
	}
	for range 5 {
		if _, err := quick.HasJoined(ctx, "Ada", "-hash"); err != nil {
			t.Error(err)
		}
	}
}

func TestUnreachableSessionServerIsNotATimeout(t *testing.T) {
	sessions, err := NewSessionServer("http://"+loopback.Address(), DefaultSessionLimits(), clock.RealClock{})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := sessions.HasJoined(t.Context(), "Ada", "-hash"); !errors.Is(err, ErrUnreachable) || errors.Is(err, ErrTimeout) {
		t.Errorf("HasJoined() error = %v, want ErrUnreachable", err)
	}
}
