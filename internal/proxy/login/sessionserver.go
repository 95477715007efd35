// SPDX-License-Identifier: Apache-2.0

package login

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
	"golang.org/x/time/rate"
	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
)

// DefaultSessionServer is the URL of Mojang's session server.
const DefaultSessionServer = "https://sessionserver.mojang.com"

// hasJoinedPath is the endpoint that verifies a login.
const hasJoinedPath = "session/minecraft/hasJoined"

// HasJoined returns these errors.
var (
	// ErrUnauthenticated means that the client did not prove its identity.
	ErrUnauthenticated = errors.New("the session server has no record of this login")
	// ErrRateLimited means that the session server rate-limits the proxy's address.
	ErrRateLimited = errors.New("the session server is rate-limiting this address")
	// ErrQueueTimeout means that the proxy's own rate limit would delay the request beyond the login
	// timeout.
	ErrQueueTimeout = errors.New("too many logins are waiting for the session server")
	// ErrUnreachable means a connection error or an HTTP 5xx response.
	ErrUnreachable = errors.New("the session server is unavailable")
	// ErrTimeout means that the session server did not respond in time.
	ErrTimeout = errors.New("the session server timed out")
	// ErrInvalidResponse means an unexpected HTTP status or an invalid profile.
	ErrInvalidResponse = errors.New("the session server sent an invalid response")
)

const (
	requestTimeout = 10 * time.Second
	// dialTimeout is shorter than requestTimeout, to distinguish an unreachable server from a slow
	// server.
	dialTimeout        = 5 * time.Second
	idleConnTimeout    = 90 * time.Second
	maxIdleConns       = 16
	initialBackoff     = 500 * time.Millisecond
	maxSessionResponse = 256 << 10
)

// errTemporary marks errors that are retried.
var errTemporary = errors.New("possibly temporary")

// SessionLimits limits the requests to the session server. The session server blocks addresses that
// send too many requests, and the proxies of a network often share one address.
type SessionLimits struct {
	// Burst and PerSecond define a token bucket. Further logins wait for a token if their deadline
	// allows it.
	Burst     int
	PerSecond float64
	// RetryFor is the time for which a request is retried after a rate-limit response or a server
	// error.
	RetryFor time.Duration
}

// DefaultSessionLimits returns limits that keep one proxy near the strictest limit per address that
// is reported for Mojang's API: 600 calls in ten minutes (minecraft.wiki, "Mojang API", December
// 2024). Later reports allow more: 200 in two minutes (apis.io, "Mojang Rate Limits").
func DefaultSessionLimits() SessionLimits {
	return SessionLimits{Burst: 60, PerSecond: 1, RetryFor: 10 * time.Second}
}

// SessionServer is a rate-limited client of a session server.
type SessionServer struct {
	hasJoined *url.URL
	http      *http.Client
	clock     clock.WithTicker
	limits    SessionLimits
	limiter   atomic.Pointer[rate.Limiter]
	failures  failureStreak
}

// NewSessionServer returns a client of the session server at the given base URL.
func NewSessionServer(address string, limits SessionLimits, clk clock.WithTicker) (*SessionServer, error) {
	base, err := url.Parse(address)
	if err != nil {
		return nil, fmt.Errorf("parsing the session server address: %w", err)
	}
	if base.Scheme != "http" && base.Scheme != "https" || base.Host == "" {
		return nil, fmt.Errorf("session server address %q is not an HTTP or HTTPS URL", address)
	}
	if limits.Burst < 1 || limits.PerSecond <= 0 {
		return nil, fmt.Errorf("invalid session server rate limit (burst %d, %g per second): both must be above 0", limits.Burst, limits.PerSecond)
	}
	// Redirects are not followed. Only the configured address is trusted, and a redirect could lead
	// to an unencrypted endpoint.
	transport := &http.Transport{
		Proxy:                 http.ProxyFromEnvironment,
		DialContext:           (&net.Dialer{Timeout: dialTimeout}).DialContext,
		TLSHandshakeTimeout:   dialTimeout,
		ForceAttemptHTTP2:     true,
		IdleConnTimeout:       idleConnTimeout,
		MaxIdleConnsPerHost:   maxIdleConns,
		ResponseHeaderTimeout: requestTimeout,
	}
	client := &http.Client{
		Transport:     transport,
		Timeout:       requestTimeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	s := &SessionServer{hasJoined: base.JoinPath(hasJoinedPath), http: client, clock: clk, limits: limits}
	s.SetRateLimit(0, 0)
	return s, nil
}

// SetRateLimit changes the rate limit. A value of 0 selects the limit that was passed to
// NewSessionServer. A changed limit starts with a full bucket, so that raising it helps at once.
// Setting the same limit again has no effect.
func (s *SessionServer) SetRateLimit(burst, perMinute int) {
	burst = cmp.Or(burst, s.limits.Burst)
	perSecond := rate.Limit(cmp.Or(float64(perMinute)/time.Minute.Seconds(), s.limits.PerSecond))
	if current := s.limiter.Load(); current == nil || current.Burst() != burst || current.Limit() != perSecond {
		s.limiter.CompareAndSwap(current, rate.NewLimiter(perSecond, burst))
	}
}

// HasJoined returns the profile of the player who joined with this name and hash. It waits for the
// rate limit and retries temporary failures. The error wraps one of the exported errors above.
func (s *SessionServer) HasJoined(ctx context.Context, name, hash string) (protocol.Profile, error) {
	profile, err := s.requestWithRetries(ctx, name, hash)
	// A player who leaves says nothing about the session server.
	if !errors.Is(ctx.Err(), context.Canceled) {
		s.failures.record(err, s.clock.Now())
	}
	return profile, err
}

// Failing reports whether the last logins have all failed because of the session server.
func (s *SessionServer) Failing() bool { return s.failures.lasts(s.clock.Now()) }

func (s *SessionServer) requestWithRetries(ctx context.Context, name, hash string) (protocol.Profile, error) {
	retryDeadline := s.clock.Now().Add(s.limits.RetryFor)
	var lastErr error
	for backoff := initialBackoff; ; backoff *= 2 {
		if err := s.limiter.Load().Wait(ctx); err != nil {
			return protocol.Profile{}, cmp.Or(lastErr, fmt.Errorf("%w: %w", ErrQueueTimeout, err))
		}
		profile, err := s.requestProfile(ctx, name, hash)
		if err == nil || !errors.Is(err, errTemporary) {
			return profile, err
		}
		lastErr = err
		// Jitter spreads the retries of logins that failed together.
		wait := backoff/2 + rand.N(backoff)
		if s.clock.Now().Add(wait).After(retryDeadline) {
			return protocol.Profile{}, lastErr
		}
		select {
		case <-s.clock.After(wait):
		case <-ctx.Done():
			return protocol.Profile{}, lastErr
		}
	}
}

func (s *SessionServer) requestProfile(ctx context.Context, name, hash string) (protocol.Profile, error) {
	target := *s.hasJoined
	query := target.Query()
	query.Set("username", name)
	query.Set("serverId", hash)
	target.RawQuery = query.Encode()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, target.String(), nil)
	if err != nil {
		return protocol.Profile{}, fmt.Errorf("%w: %w", ErrUnreachable, err)
	}
	response, err := s.http.Do(request)
	if err != nil {
		return protocol.Profile{}, fmt.Errorf("%w: %w", classifyError(err, ErrUnreachable), err)
	}
	defer response.Body.Close()
	switch response.StatusCode {
	case http.StatusOK:
		return readProfile(response.Body, name)
	case http.StatusNoContent:
		return protocol.Profile{}, ErrUnauthenticated
	case http.StatusForbidden, http.StatusTooManyRequests:
		return protocol.Profile{}, fmt.Errorf("%w: %s, %w", ErrRateLimited, response.Status, errTemporary)
	}
	if response.StatusCode >= http.StatusInternalServerError {
		return protocol.Profile{}, fmt.Errorf("%w: status %s, %w", ErrUnreachable, response.Status, errTemporary)
	}
	return protocol.Profile{}, fmt.Errorf("%w: status %s", ErrInvalidResponse, response.Status)
}

// classifyError maps a network error to ErrUnreachable or ErrTimeout, and any other error to
// fallback. A dial timeout counts as ErrUnreachable.
func classifyError(err, fallback error) error {
	if dial, ok := errors.AsType[*net.OpError](err); ok && dial.Op == "dial" {
		return ErrUnreachable
	}
	if netErr, ok := errors.AsType[net.Error](err); ok && netErr.Timeout() || errors.Is(err, context.DeadlineExceeded) {
		return ErrTimeout
	}
	return fallback
}

func readProfile(body io.Reader, name string) (protocol.Profile, error) {
	var response struct {
		ID         string              `json:"id"`
		Name       string              `json:"name"`
		Properties []protocol.Property `json:"properties"`
	}
	if err := json.NewDecoder(io.LimitReader(body, maxSessionResponse)).Decode(&response); err != nil {
		return protocol.Profile{}, fmt.Errorf("%w: decoding the profile: %w", classifyError(err, ErrInvalidResponse), err)
	}
	id, err := uuid.Parse(response.ID)
	if err != nil {
		return protocol.Profile{}, fmt.Errorf("%w: parsing the player's UUID: %w", ErrInvalidResponse, err)
	}
	profile := protocol.Profile{ID: id, Name: response.Name, Properties: response.Properties}
	if !strings.EqualFold(profile.Name, name) || !profile.Valid() {
		return protocol.Profile{}, fmt.Errorf("%w: the profile is invalid or belongs to another player", ErrInvalidResponse)
	}
	return profile, nil
}

// rejectionMessage returns the message that the player sees when HasJoined fails with err.
func rejectionMessage(err error) protocol.Text {
	switch {
	case errors.Is(err, ErrUnauthenticated):
		return messages.Text(messages.LoginUnauthenticated)
	case errors.Is(err, ErrQueueTimeout):
		return messages.Text(messages.LoginQueue)
	case errors.Is(err, ErrRateLimited):
		return messages.Text(messages.LoginLimited)
	case errors.Is(err, ErrTimeout):
		return messages.Text(messages.LoginSlow)
	case errors.Is(err, ErrInvalidResponse):
		return messages.Text(messages.LoginInvalidResponse)
	}
	return messages.Text(messages.LoginUnreachable)
}
