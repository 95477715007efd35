// SPDX-License-Identifier: Apache-2.0

package seatrequest

import (
	"bytes"
	"crypto/hmac"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/utils/clock"
)

const (
	// replayWindow is the maximum difference between a request's time and the agent's clock, in
	// either direction.
	replayWindow = 30 * time.Second
	// maxNonces limits the size of Verifier.current, and therefore of Verifier.previous. Only
	// signed requests are recorded, so a client without the secret cannot exhaust the limit.
	maxNonces = 1 << 17
)

// Verifier rejects unsigned and replayed requests. It is safe for concurrent use.
type Verifier struct {
	clock clock.PassiveClock
	keys  atomic.Pointer[[]key]

	mu sync.Mutex
	// current and previous hold the nonces of accepted requests. Periodically, previous is dropped
	// and current takes its place. Each nonce is kept at least until the timestamp of its request
	// is too old to be accepted.
	current, previous map[nonce]struct{}
	rotatedAt         time.Time
}

// NewVerifier returns a Verifier that accepts signatures from any of the given forwarding secrets.
// There are two secrets during a rotation.
func NewVerifier(clk clock.PassiveClock, secrets ...[]byte) (*Verifier, error) {
	v := &Verifier{clock: clk, current: map[nonce]struct{}{}, rotatedAt: clk.Now()}
	if err := v.SetSecrets(secrets); err != nil {
		return nil, err
	}
	return v, nil
}

// SetSecrets replaces the secrets whose signatures are accepted.
func (v *Verifier) SetSecrets(secrets [][]byte) error {
	keys, err := deriveKeys(secrets)
	if err != nil {
		return err
	}
	v.keys.Store(&keys)
	return nil
}

// Protect passes signed requests to next. It responds with a Refusal and status 400 if the body is
// too large or unreadable, and status 401 if Verify fails.
func (v *Verifier) Protect(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, MaxBody))
		if err != nil {
			Refuse(w, http.StatusBadRequest, Refusal{Reason: Malformed, Message: "the body is too large or cannot be read"})
			return
		}
		if err := v.Verify(r, body); err != nil {
			Refuse(w, http.StatusUnauthorized, Refusal{Reason: NotSigned, Message: err.Error()})
			return
		}
		r.Body = io.NopCloser(bytes.NewReader(body))
		next.ServeHTTP(w, r)
	})
}

// Refuse writes a refusal with the given HTTP status. A refused seat uses 409.
func Refuse(w http.ResponseWriter, status int, refusal Refusal) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	// The write fails only if the client has disconnected.
	_ = json.NewEncoder(w).Encode(refusal)
}

// Verify checks that a request has a valid signature, is recent, and is not a replay. The error
// message is safe to send to the client.
func (v *Verifier) Verify(r *http.Request, body []byte) error {
	at, err := parseTime(r.Header.Get(headerTime))
	if err != nil {
		return err
	}
	n, err := parseNonce(r.Header.Get(headerNonce))
	if err != nil {
		return err
	}
	signature, err := hex.DecodeString(r.Header.Get(headerMAC))
	if err != nil {
		return fmt.Errorf("reading %s: %w", headerMAC, err)
	}
	if r.URL.RawQuery != "" {
		return errors.New("query parameters are not allowed, because the signature does not cover them")
	}
	now := v.clock.Now()
	if skew := now.Sub(at); skew > replayWindow || skew < -replayWindow {
		return fmt.Errorf("the request's time differs from the agent's clock by %s, more than the allowed %s", skew.Round(time.Second), replayWindow)
	}
	signed := signedFields{method: r.Method, path: r.URL.EscapedPath(), at: at, nonce: n, body: body}
	if !slices.ContainsFunc(*v.keys.Load(), func(k key) bool { return hmac.Equal(k.mac(signed), signature) }) {
		return errors.New("the signature does not match: check that the proxy and the server use the same forwarding secret")
	}
	return v.recordNonce(n, now)
}

// recordNonce records a nonce. It fails if the nonce is known or maxNonces is reached.
func (v *Verifier) recordNonce(n nonce, now time.Time) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	// A nonce must be remembered for two replayWindows, because a request is valid from one
	// replayWindow before its timestamp until one replayWindow after it.
	if now.Sub(v.rotatedAt) >= 2*replayWindow {
		v.current, v.previous, v.rotatedAt = map[nonce]struct{}{}, v.current, now
	}
	_, inCurrent := v.current[n]
	_, inPrevious := v.previous[n]
	if inCurrent || inPrevious {
		return errors.New("the request is a replay")
	}
	if len(v.current) >= maxNonces {
		return errors.New("the agent cannot check for a replayed request, because there are too many recent requests")
	}
	v.current[n] = struct{}{}
	return nil
}
