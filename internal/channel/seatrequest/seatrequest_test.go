// SPDX-License-Identifier: Apache-2.0

package seatrequest

import (
	"bytes"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"
	clocktesting "k8s.io/utils/clock/testing"
)

var (
	start       = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	secret      = []byte("a forwarding secret")
	testRequest = Request{
		Server: "lobby-x7fq",
		Player: Player{UUID: uuid.MustParse("11111111-2222-3333-4444-555555555555"), Name: "Ada"},
		Way:    ByChoice,
	}
)

func newClient(t *testing.T, clk *clocktesting.FakePassiveClock, secrets ...[]byte) *Client {
	t.Helper()
	c, err := NewClient(clk, secrets...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func newVerifier(t *testing.T, clk *clocktesting.FakePassiveClock, secrets ...[]byte) *Verifier {
	t.Helper()
	v, err := NewVerifier(clk, secrets...)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// startAgent serves h behind a verifier and returns its host:port.
func startAgent(t *testing.T, v *Verifier, h http.HandlerFunc) string {
	t.Helper()
	srv := httptest.NewServer(v.Protect(h))
	t.Cleanup(srv.Close)
	return strings.TrimPrefix(srv.URL, "http://")
}

func TestCrowdSharesFewConnections(t *testing.T) {
	clk := clocktesting.NewFakePassiveClock(start)
	var mu sync.Mutex
	connections, allInUse := map[string]bool{}, make(chan struct{})
	release := sync.OnceFunc(func() { close(allInUse) })
	addr := startAgent(t, newVerifier(t, clk, secret), func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		if connections[r.RemoteAddr] = true; len(connections) == maxConnections {
			release()
		}
		mu.Unlock()
		<-allInUse
		_ = json.NewEncoder(w).Encode(Seat{ID: "s1"})
	})
	c := newClient(t, clk, secret)
	var crowd sync.WaitGroup
	for range 10 * maxConnections {
		crowd.Go(func() {
			if _, err := c.Reserve(t.Context(), addr, testRequest); err != nil {
				t.Error(err)
			}
		})
	}
	crowd.Wait()
	// The transport may replace a connection, so the total can be a little above the limit.
	if got := len(connections); got > 2*maxConnections {
		t.Errorf("the agent got %d connections, want about %d", got, maxConnections)
	}
}

func TestReserveRenewAndRelease(t *testing.T) {
	clk := clocktesting.NewFakePassiveClock(start)
	var got []string
	addr := startAgent(t, newVerifier(t, clk, secret), func(w http.ResponseWriter, r *http.Request) {
		got = append(got, r.Method+" "+r.URL.Path)
		if r.Method == http.MethodDelete {
			w.WriteHeader(http.StatusNoContent)
			return
		}
		var a Request
		if err := json.NewDecoder(r.Body).Decode(&a); err != nil {
			t.Error(err)
		}
		if diff := cmp.Diff(testRequest, a); diff != "" {
			t.Error(diff)
		}
		_ = json.NewEncoder(w).Encode(Seat{ID: "s1", ExpiresSeconds: 15, Taken: 3})
	})
	c := newClient(t, clk, secret)

	seat, err := c.Reserve(t.Context(), addr, testRequest)
	if err != nil || !cmp.Equal(seat, Seat{ID: "s1", ExpiresSeconds: 15, Taken: 3, SignedWith: secret}) {
		t.Fatalf("got %+v, %v", seat, err)
	}
	if _, err := c.Renew(t.Context(), addr, seat.ID, testRequest); err != nil {
		t.Fatal(err)
	}
	if err := c.Release(t.Context(), addr, seat.ID); err != nil {
		t.Fatal(err)
	}
	want := []string{"POST /v1/seats", "PUT /v1/seats/s1", "DELETE /v1/seats/s1"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestRefusalIsDistinctFromFailure(t *testing.T) {
	clk := clocktesting.NewFakePassiveClock(start)
	status := http.StatusConflict
	addr := startAgent(t, newVerifier(t, clk, secret), func(w http.ResponseWriter, _ *http.Request) {
		if status == http.StatusConflict {
			Refuse(w, status, Refusal{Reason: Full, Message: "20 of 20"})
			return
		}
		http.Error(w, "broken", status)
	})
	c := newClient(t, clk, secret)

	_, err := c.Reserve(t.Context(), addr, testRequest)
	var refusal *Refusal
	if !errors.As(err, &refusal) || refusal.Reason != Full || refusal.Message != "20 of 20" {
		t.Errorf("got %v, want the refusal", err)
	}
	status = http.StatusInternalServerError
	_, err = c.Reserve(t.Context(), addr, testRequest)
	if err == nil || errors.As(err, &refusal) {
		t.Errorf("got %v, want an error that is not a refusal", err)
	}
}

func TestClientDoesNotFollowRedirects(t *testing.T) {
	clk := clocktesting.NewFakePassiveClock(start)
	requests := 0
	other := startAgent(t, newVerifier(t, clk, secret), func(http.ResponseWriter, *http.Request) { requests++ })
	redirector := httptest.NewServer(http.RedirectHandler("http://"+other+Path, http.StatusTemporaryRedirect))
	t.Cleanup(redirector.Close)
	if _, err := newClient(t, clk, secret).Reserve(t.Context(), strings.TrimPrefix(redirector.URL, "http://"), testRequest); err == nil {
		t.Error("a redirect was accepted as a seat")
	}
	if requests > 0 {
		t.Error("the signed request reached another agent")
	}
}

func TestReleaseOfUnknownSeatSucceeds(t *testing.T) {
	clk := clocktesting.NewFakePassiveClock(start)
	addr := startAgent(t, newVerifier(t, clk, secret), func(w http.ResponseWriter, _ *http.Request) {
		Refuse(w, http.StatusNotFound, Refusal{Reason: UnknownSeat})
	})
	if err := newClient(t, clk, secret).Release(t.Context(), addr, "s1"); err != nil {
		t.Error(err)
	}
}

func TestEitherSecretWorksDuringRotation(t *testing.T) {
	clk := clocktesting.NewFakePassiveClock(start)
	previous, next, other := []byte("previous"), []byte("next"), []byte("other")
	for name, tt := range map[string]struct {
		proxy, agent   [][]byte
		wantAccepted   bool
		wantSignedWith []byte
	}{
		"only the proxy has the new secret": {proxy: [][]byte{next, previous}, agent: [][]byte{previous}, wantAccepted: true, wantSignedWith: previous},
		"only the agent has the new secret": {proxy: [][]byte{previous}, agent: [][]byte{next, previous}, wantAccepted: true, wantSignedWith: previous},
		"no shared secret":                  {proxy: [][]byte{next, previous}, agent: [][]byte{other}},
		"different single secrets":          {proxy: [][]byte{next}, agent: [][]byte{other}},
	} {
		t.Run(name, func(t *testing.T) {
			addr := startAgent(t, newVerifier(t, clk, tt.agent...), func(w http.ResponseWriter, _ *http.Request) {
				_ = json.NewEncoder(w).Encode(Seat{ID: "s1", ExpiresSeconds: 15})
			})
			seat, err := newClient(t, clk, tt.proxy...).Reserve(t.Context(), addr, testRequest)
			var refusal *Refusal
			notSigned := errors.As(err, &refusal) && refusal.Reason == NotSigned
			if tt.wantAccepted && err != nil || !tt.wantAccepted && !notSigned {
				t.Errorf("error = %v, want accepted = %v", err, tt.wantAccepted)
			}
			if !bytes.Equal(seat.SignedWith, tt.wantSignedWith) {
				t.Errorf("signed with %q, want %q", seat.SignedWith, tt.wantSignedWith)
			}
		})
	}
}

// signedRequest builds a request as the client would send it.
func signedRequest(t *testing.T, c *Client, body string) *http.Request {
	t.Helper()
	r := httptest.NewRequest(http.MethodPost, "http://10.0.0.1:9357"+Path, bytes.NewReader([]byte(body)))
	c.sign(r, c.keys.Load().derived[0], []byte(body))
	return r
}

func TestVerifyRejectsModifiedRequests(t *testing.T) {
	for name, change := range map[string]func(r *http.Request, body *string, clk *clocktesting.FakePassiveClock){
		"another body":   func(_ *http.Request, body *string, _ *clocktesting.FakePassiveClock) { *body = "{ }" },
		"another method": func(r *http.Request, _ *string, _ *clocktesting.FakePassiveClock) { r.Method = http.MethodPut },
		"another path": func(r *http.Request, _ *string, _ *clocktesting.FakePassiveClock) {
			r.URL.Path += "/s1"
		},
		"a query": func(r *http.Request, _ *string, _ *clocktesting.FakePassiveClock) {
			r.URL.RawQuery = "way=Named"
		},
		"another nonce": func(r *http.Request, _ *string, _ *clocktesting.FakePassiveClock) {
			r.Header.Set(headerNonce, strings.Repeat("00", nonceSize))
		},
		"another time": func(r *http.Request, _ *string, _ *clocktesting.FakePassiveClock) {
			r.Header.Set(headerTime, formatTime(start.Add(time.Second)))
		},
		"no signature": func(r *http.Request, _ *string, _ *clocktesting.FakePassiveClock) { r.Header.Del(headerMAC) },
		"no nonce":     func(r *http.Request, _ *string, _ *clocktesting.FakePassiveClock) { r.Header.Del(headerNonce) },
		"no time":      func(r *http.Request, _ *string, _ *clocktesting.FakePassiveClock) { r.Header.Del(headerTime) },
		"too late": func(_ *http.Request, _ *string, clk *clocktesting.FakePassiveClock) {
			clk.SetTime(start.Add(replayWindow + time.Millisecond))
		},
		"too early": func(_ *http.Request, _ *string, clk *clocktesting.FakePassiveClock) {
			clk.SetTime(start.Add(-replayWindow - time.Millisecond))
		},
	} {
		t.Run(name, func(t *testing.T) {
			clk := clocktesting.NewFakePassiveClock(start)
			body := "{}"
			r := signedRequest(t, newClient(t, clk, secret), body)
			change(r, &body, clk)
			if err := newVerifier(t, clk, secret).Verify(r, []byte(body)); err == nil {
				t.Error("Verify() = nil, want an error")
			}
		})
	}
}

func TestVerifyRejectsReplays(t *testing.T) {
	clk := clocktesting.NewFakePassiveClock(start)
	v := newVerifier(t, clk, secret)
	r := signedRequest(t, newClient(t, clk, secret), "{}")
	// Verify the request at the earliest time at which it is valid. The Verifier must then remember
	// its nonce for the longest possible time.
	clk.SetTime(start.Add(-replayWindow))
	if err := v.Verify(r, []byte("{}")); err != nil {
		t.Fatal(err)
	}
	for at := start.Add(-replayWindow); !at.After(start.Add(2 * replayWindow)); at = at.Add(time.Second) {
		clk.SetTime(at)
		if v.Verify(r, []byte("{}")) == nil {
			t.Fatalf("Verify() accepted a replay at %s", at.Sub(start))
		}
	}
}

func TestRecordedNoncesAreLimited(t *testing.T) {
	clk := clocktesting.NewFakePassiveClock(start)
	v := newVerifier(t, clk, secret)
	for i := range maxNonces {
		v.current[nonce{byte(i), byte(i >> 8), byte(i >> 16), 1}] = struct{}{}
	}
	c := newClient(t, clk, secret)
	if v.Verify(signedRequest(t, c, "{}"), []byte("{}")) == nil {
		t.Error("Verify() accepted more than maxNonces requests")
	}
	clk.SetTime(start.Add(2 * replayWindow))
	if err := v.Verify(signedRequest(t, c, "{}"), []byte("{}")); err != nil {
		t.Errorf("after the window: %v", err)
	}
}

func TestProtectLimitsBodySize(t *testing.T) {
	clk := clocktesting.NewFakePassiveClock(start)
	h := newVerifier(t, clk, secret).Protect(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		t.Error("the oversized request reached the handler")
	}))
	w := httptest.NewRecorder()
	h.ServeHTTP(w, signedRequest(t, newClient(t, clk, secret), strings.Repeat("x", MaxBody+1)))
	if w.Code != http.StatusBadRequest {
		t.Errorf("status = %d, want 400", w.Code)
	}
}

func TestClientAndVerifierRequireSecret(t *testing.T) {
	clk := clocktesting.NewFakePassiveClock(start)
	if _, err := NewClient(clk); err == nil {
		t.Error("NewClient() succeeded without a secret")
	}
	if _, err := NewVerifier(clk); err == nil {
		t.Error("NewVerifier() succeeded without a secret")
	}
}
