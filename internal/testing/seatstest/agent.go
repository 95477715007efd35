// SPDX-License-Identifier: Apache-2.0

// Package seatstest provides a fake agent for tests of code that reserves seats on a server. It
// counts seats like a real agent but has no game. The test supplies the online players.
package seatstest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/testing/loopback"
)

// Agent is the fake agent of one server.
type Agent struct {
	server     string
	http       *httptest.Server
	mu         sync.Mutex
	playable   int
	slots      int
	online     func() []string
	refusal    *seatrequest.Refusal
	granted    map[string]seatrequest.Request
	next       int
	requests   int
	refuseFrom int
	renewals   int
	peakTaken  int
}

// Config describes the server.
type Config struct {
	Server          string
	Playable, Slots int
	Secret          []byte
	// Online returns the names of the players who have joined the game. A player's seat reservation
	// ends when the player appears in this list. Online may be nil.
	Online func() []string
}

// Start starts an Agent, which serves until Close is called.
func Start(c Config) (*Agent, error) {
	verifier, err := seatrequest.NewVerifier(clock.RealClock{}, c.Secret)
	if err != nil {
		return nil, fmt.Errorf("starting an agent: %w", err)
	}
	a := &Agent{server: c.Server, playable: c.Playable, slots: c.Slots, online: c.Online, granted: map[string]seatrequest.Request{}}
	mux := http.NewServeMux()
	mux.HandleFunc("POST "+seatrequest.Path, a.reserve)
	mux.HandleFunc("PUT "+seatrequest.Path+"/{id}", a.renew)
	mux.HandleFunc("DELETE "+seatrequest.Path+"/{id}", a.release)
	listener, err := loopback.Listen()
	if err != nil {
		return nil, fmt.Errorf("starting an agent: %w", err)
	}
	a.http = &httptest.Server{Listener: listener, Config: &http.Server{Handler: verifier.Protect(mux), ReadHeaderTimeout: time.Minute}}
	a.http.Start()
	return a, nil
}

// Observe ends the reservations of the players who are online. Call it during each join. Seats never
// expire here, so a player who leaves before the next request would otherwise keep theirs.
func (a *Agent) Observe() { _ = a.Pending() }

// Close stops the agent.
func (a *Agent) Close() { a.http.Close() }

// Address returns the agent's host:port.
func (a *Agent) Address() string { return strings.TrimPrefix(a.http.URL, "http://") }

// SetRefusal makes the agent refuse all seat requests with the given refusal. nil restores normal
// behavior.
func (a *Agent) SetRefusal(refusal *seatrequest.Refusal) { a.RefuseAfter(0, refusal) }

// RefuseAfter is SetRefusal from the time at which the agent has granted that many seats.
func (a *Agent) RefuseAfter(seats int, refusal *seatrequest.Refusal) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.refusal, a.refuseFrom = refusal, seats
}

// Requests returns the number of seat requests received.
func (a *Agent) Requests() int { return a.read(&a.requests) }

// Renewals returns the number of renewals received.
func (a *Agent) Renewals() int { return a.read(&a.renewals) }

// PeakTaken returns the largest number of seats that were taken at one time.
func (a *Agent) PeakTaken() int { return a.read(&a.peakTaken) }

// Pending returns the number of seats whose players have not arrived.
func (a *Agent) Pending() int {
	a.mu.Lock()
	defer a.mu.Unlock()
	_ = a.taken()
	return len(a.granted)
}

func (a *Agent) read(n *int) int {
	a.mu.Lock()
	defer a.mu.Unlock()
	return *n
}

// taken removes the reservations of players who have joined. It returns the number of remaining
// reservations plus online players.
func (a *Agent) taken() int {
	if a.online == nil {
		return len(a.granted)
	}
	online := a.online()
	for id, request := range a.granted {
		if slices.Contains(online, request.Player.Name) {
			delete(a.granted, id)
		}
	}
	return len(a.granted) + len(online)
}

func (a *Agent) reserve(w http.ResponseWriter, r *http.Request) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.requests++
	var request seatrequest.Request
	if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
		seatrequest.Refuse(w, http.StatusBadRequest, seatrequest.Refusal{Reason: seatrequest.Malformed, Message: err.Error()})
		return
	}
	if refusal := a.checkLimits(request); refusal != nil {
		seatrequest.Refuse(w, http.StatusConflict, *refusal)
		return
	}
	a.next++
	id := fmt.Sprintf("seat-%d", a.next)
	a.granted[id] = request
	a.peakTaken = max(a.peakTaken, a.taken())
	a.writeSeat(w, id)
}

func (a *Agent) checkLimits(request seatrequest.Request) *seatrequest.Refusal {
	taken := a.taken()
	switch {
	case a.refusal != nil && a.next >= a.refuseFrom:
		return a.refusal
	case request.Server != a.server:
		return &seatrequest.Refusal{Reason: seatrequest.WrongServer, Message: "this is " + a.server}
	case taken >= a.slots:
		return &seatrequest.Refusal{Reason: seatrequest.Full, Message: fmt.Sprintf("%d of %d slots are taken", taken, a.slots)}
	case request.Way == seatrequest.ByChoice && !request.Bypass && taken >= a.playable:
		return &seatrequest.Refusal{Reason: seatrequest.PlayableSeatsTaken, Message: fmt.Sprintf("%d of %d seats are taken", taken, a.playable)}
	}
	return nil
}

func (a *Agent) renew(w http.ResponseWriter, r *http.Request) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.renewals++
	if _, ok := a.granted[r.PathValue("id")]; !ok {
		seatrequest.Refuse(w, http.StatusNotFound, seatrequest.Refusal{Reason: seatrequest.UnknownSeat, Message: "there is no such seat"})
		return
	}
	a.writeSeat(w, r.PathValue("id"))
}

func (a *Agent) release(w http.ResponseWriter, r *http.Request) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if _, ok := a.granted[r.PathValue("id")]; !ok {
		seatrequest.Refuse(w, http.StatusNotFound, seatrequest.Refusal{Reason: seatrequest.UnknownSeat, Message: "there is no such seat"})
		return
	}
	delete(a.granted, r.PathValue("id"))
	w.WriteHeader(http.StatusNoContent)
}

func (a *Agent) writeSeat(w http.ResponseWriter, id string) {
	w.Header().Set("Content-Type", "application/json")
	// The write fails only if the client has disconnected.
	_ = json.NewEncoder(w).Encode(seatrequest.Seat{ID: id, ExpiresSeconds: int32(seatrequest.Lifetime.Seconds()), Taken: int32(a.taken())})
}
