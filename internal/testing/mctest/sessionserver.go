// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"
	"golang.org/x/time/rate"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// Paths of the session server, relative to its base URL.
const (
	joinPath      = "/session/minecraft/join"
	hasJoinedPath = "/session/minecraft/hasJoined"
	// lookUpPath stands for Mojang's lookup of a name, which is another service. Only the double uses it.
	lookUpPath = "/double/profile"
)

// SessionServer is a fake of Mojang's session server, which authenticates players in online mode.
type SessionServer struct {
	listener net.Listener
	http     *http.Server

	mu                sync.Mutex
	accounts          map[string]protocol.Profile // by access token
	joined            map[string]protocol.Profile // by server hash
	status            int                         // if not 0, the status of every response
	hasJoinedRequests int
	limiter           *rate.Limiter    // limits hasJoined requests; nil if unlimited
	override          http.HandlerFunc // if set, handles hasJoined requests
}

// sessionProfile is a profile in the session server's JSON format.
type sessionProfile struct {
	ID         string              `json:"id"` // without dashes
	Name       string              `json:"name"`
	Properties []protocol.Property `json:"properties"`
}

func undashed(id uuid.UUID) string { return strings.ReplaceAll(id.String(), "-", "") }

// StartSessionServer serves on a free loopback port until ctx is done.
func StartSessionServer(ctx context.Context) (*SessionServer, error) {
	return StartSessionServerAt(ctx, anyPort)
}

// StartSessionServerAt serves on host:port until ctx is done. Port 0 selects a free port.
func StartSessionServerAt(ctx context.Context, address string) (*SessionServer, error) {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", address)
	if err != nil {
		return nil, fmt.Errorf("listening for session requests: %w", err)
	}
	s := &SessionServer{
		listener: listener,
		accounts: make(map[string]protocol.Profile),
		joined:   make(map[string]protocol.Profile),
	}
	s.http = &http.Server{Handler: s, ReadHeaderTimeout: 10 * time.Second}
	go func() { _ = s.http.Serve(listener) }()
	context.AfterFunc(ctx, func() { _ = s.http.Close() })
	return s, nil
}

// URL returns the base URL without a trailing slash.
func (s *SessionServer) URL() string { return "http://" + s.listener.Addr().String() }

// Register creates an account and returns its access token.
func (s *SessionServer) Register(profile protocol.Profile) string {
	token := uuid.NewString()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.accounts[token] = profile
	return token
}

// AccountOf logs a player in. A name always gets the same UUID, which differs from its offline UUID.
func (s *SessionServer) AccountOf(name string) *Account {
	profile := protocol.Profile{Name: name, ID: uuid.NewSHA1(uuid.Nil, []byte(name))}
	return &Account{Profile: profile, Token: s.Register(profile), SessionServer: s.URL()}
}

// Fail makes every further request fail with an HTTP status. 0 restores normal responses.
func (s *SessionServer) Fail(status int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.status = status
}

// OverrideHasJoined replaces the handler of hasJoined requests, to simulate a faulty session server. nil
// restores the default. Join requests are not affected.
func (s *SessionServer) OverrideHasJoined(override http.HandlerFunc) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.override = override
}

// SetRateLimit limits hasJoined requests, like the real service. It allows a burst of n requests
// and then n requests per minute.
func (s *SessionServer) SetRateLimit(n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.limiter = rate.NewLimiter(rate.Limit(float64(n)/time.Minute.Seconds()), n)
}

// HasJoinedRequests returns the number of hasJoined requests.
func (s *SessionServer) HasJoinedRequests() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.hasJoinedRequests
}

// ServeHTTP implements http.Handler. It ignores the prefix of the path.
func (s *SessionServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	isHasJoined := strings.HasSuffix(r.URL.Path, "/hasJoined")
	if override := s.countRequest(isHasJoined); isHasJoined && override != nil {
		override(w, r)
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.status != 0:
		w.WriteHeader(s.status)
	case isHasJoined && s.limiter != nil && !s.limiter.Allow():
		w.WriteHeader(http.StatusTooManyRequests)
	case isHasJoined && r.Method == http.MethodGet:
		s.handleHasJoined(w, r)
	case strings.HasSuffix(r.URL.Path, "/join") && r.Method == http.MethodPost:
		s.handleJoin(w, r)
	case strings.HasSuffix(r.URL.Path, lookUpPath):
		s.handleLookUp(w, r)
	default:
		w.WriteHeader(http.StatusNotFound)
	}
}

// countRequest counts a hasJoined request and returns the replacement handler, if any. The caller runs that
// handler without the lock, because it may be slow.
func (s *SessionServer) countRequest(isHasJoined bool) http.HandlerFunc {
	s.mu.Lock()
	defer s.mu.Unlock()
	if isHasJoined {
		s.hasJoinedRequests++
	}
	return s.override
}

func (s *SessionServer) handleLookUp(w http.ResponseWriter, r *http.Request) {
	for _, profile := range s.accounts {
		if strings.EqualFold(profile.Name, r.URL.Query().Get("username")) {
			_ = json.NewEncoder(w).Encode(sessionProfile{ID: undashed(profile.ID), Name: profile.Name})
			return
		}
	}
	w.WriteHeader(http.StatusNotFound)
}

func (s *SessionServer) handleJoin(w http.ResponseWriter, r *http.Request) {
	var body struct {
		AccessToken     string    `json:"accessToken"`
		SelectedProfile uuid.UUID `json:"selectedProfile"`
		ServerID        string    `json:"serverId"`
	}
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, 1<<16)).Decode(&body); err != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	profile, known := s.accounts[body.AccessToken]
	if !known || profile.ID != body.SelectedProfile {
		w.WriteHeader(http.StatusForbidden)
		return
	}
	s.joined[body.ServerID] = profile
	w.WriteHeader(http.StatusNoContent)
}

// handleHasJoined handles a hasJoined request. It confirms each join only once, because the real service
// also keeps joins only briefly.
func (s *SessionServer) handleHasJoined(w http.ResponseWriter, r *http.Request) {
	hash := r.URL.Query().Get("serverId")
	profile, ok := s.joined[hash]
	if !ok || !strings.EqualFold(profile.Name, r.URL.Query().Get("username")) {
		w.WriteHeader(http.StatusNoContent)
		return
	}
	delete(s.joined, hash)
	w.Header().Set("Content-Type", "application/json")
	// With null instead of a list, a login at Velocity 3.5.1 never finishes (GameProfileSerializer).
	properties := append([]protocol.Property{}, profile.Properties...)
	_ = json.NewEncoder(w).Encode(sessionProfile{undashed(profile.ID), profile.Name, properties})
}
