// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

const (
	readTimeout = 10 * time.Second
	// idleTimeout is longer than the idle timeout of the proxies, so that the client closes an idle
	// connection first.
	idleTimeout     = time.Minute
	maxHeaderBytes  = 16 << 10
	maxSeatIDLength = 64
	// kubeletAgent starts the User-Agent of the kubelet's probes (kubernetes/kubernetes v1.37.2,
	// pkg/probe/http/request.go).
	kubeletAgent = "kube-probe/"
	// probeHold is just below the period and the timeout of the pod's readiness probe.
	probeHold = serverspec.ProbeSeconds*time.Second - 200*time.Millisecond
)

// newHTTPServer creates the HTTP server for probes, the preStop hook, seat requests and backups. It
// has no write timeout, because a stop may take the whole grace period.
func (a *Agent) newHTTPServer(ctx context.Context) *http.Server {
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+serverspec.LivePath, func(w http.ResponseWriter, _ *http.Request) { writeText(w, http.StatusOK, "alive") })
	mux.HandleFunc("GET "+serverspec.ReadyPath, a.serveReady)
	mux.HandleFunc("GET "+serverspec.StopPath, a.serveStop(ctx))
	mux.Handle("POST "+seatrequest.Path, a.verifier.Protect(http.HandlerFunc(a.serveSeat)))
	mux.Handle("PUT "+seatrequest.Path+"/{id}", a.verifier.Protect(http.HandlerFunc(a.serveSeat)))
	mux.Handle("DELETE "+seatrequest.Path+"/{id}", a.verifier.Protect(http.HandlerFunc(a.serveRelease)))
	a.pauser.Register(mux)
	return &http.Server{
		Handler:     mux,
		ReadTimeout: readTimeout, IdleTimeout: idleTimeout, MaxHeaderBytes: maxHeaderBytes,
		BaseContext: func(net.Listener) context.Context { return ctx },
	}
}

// writeText writes a plain text response to a kubelet probe. The text of a failed probe appears in
// the pod's events.
func writeText(w http.ResponseWriter, status int, message string) {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.WriteHeader(status)
	// A write error means that the client has disconnected.
	_, _ = fmt.Fprintln(w, message)
}

// serveReady serves the readiness probe. While the game starts, it holds the kubelet's request, so
// that the pod becomes ready together with the game, and not at the next probe.
func (a *Agent) serveReady(w http.ResponseWriter, r *http.Request) {
	if strings.HasPrefix(r.UserAgent(), kubeletAgent) {
		timer := a.clock.NewTimer(probeHold)
		defer timer.Stop()
		a.waitForState(r.Context(), timer.C(), func(s state) bool { return !s.gameStatus().starting() })
	}
	s, _ := a.snapshot()
	if status := s.gameStatus(); !status.ready() {
		writeText(w, http.StatusServiceUnavailable, status.detail)
		return
	}
	writeText(w, http.StatusOK, "the game accepts players")
}

func (a *Agent) serveRelease(w http.ResponseWriter, r *http.Request) {
	if !a.occupancy.Release(r.PathValue("id")) {
		seatrequest.Refuse(w, http.StatusNotFound, seatrequest.Refusal{Reason: seatrequest.UnknownSeat, Message: "there is no such seat"})
		return
	}
	a.updateState(func(*state) {}) // The empty update triggers a report with the new SeatsPending.
	w.WriteHeader(http.StatusNoContent)
}

// serveSeat grants a seat, or renews the seat that the path names.
func (a *Agent) serveSeat(w http.ResponseWriter, r *http.Request) {
	request, err := readSeatRequest(r)
	if err != nil {
		seatrequest.Refuse(w, http.StatusBadRequest, seatrequest.Refusal{Reason: seatrequest.Malformed, Message: err.Error()})
		return
	}
	var seat seatrequest.Seat
	var refusal *seatrequest.Refusal
	if r.Method == http.MethodPut {
		seat, refusal = a.occupancy.Renew(a.clock.Now(), r.PathValue("id"), request)
	} else {
		seat, refusal = a.occupancy.Reserve(a.clock.Now(), request)
	}
	if refusal != nil {
		seatrequest.Refuse(w, http.StatusConflict, *refusal)
		return
	}
	a.updateState(func(*state) {}) // The empty update triggers a report with the new SeatsPending.
	w.Header().Set("Content-Type", "application/json")
	// The write error is ignored. If the proxy has disconnected, the seat expires by itself.
	_ = json.NewEncoder(w).Encode(seat)
}

// readSeatRequest decodes and validates a seat request.
func readSeatRequest(r *http.Request) (seatrequest.Request, error) {
	var request seatrequest.Request
	err := json.NewDecoder(r.Body).Decode(&request)
	switch {
	case err != nil:
		err = fmt.Errorf("decoding the seat request: %w", err)
	case !protocol.ValidName(request.Player.Name):
		err = fmt.Errorf("invalid player name %q", request.Player.Name)
	case request.Way != seatrequest.ByChoice && request.Way != seatrequest.ByName:
		err = fmt.Errorf("invalid value %q for the field way", request.Way)
	case len(r.PathValue("id")) > maxSeatIDLength:
		err = fmt.Errorf("the seat ID is longer than %d characters", maxSeatIDLength)
	}
	return request, err
}
