// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"syscall"
	"time"
)

// request is a message sent to a node's control socket.
type request struct {
	Verb      verb   `json:"verb"`
	Component string `json:"component,omitempty"`
}

type verb string

const (
	verbList    verb = "list"
	verbKill    verb = "kill"
	verbRestart verb = "restart"
	verbPause   verb = "pause"
	verbResume  verb = "resume"
)

// response is a node's response to a request.
type response struct {
	Error string `json:"error,omitempty"`
	// Ready is true once the node has started all its components.
	Ready      bool             `json:"ready"`
	Components []componentState `json:"components,omitempty"`
}

// componentState is the current state of a component. PID is 0 if it is not running.
type componentState struct {
	Name   string `json:"name"`
	PID    int    `json:"pid"`
	Starts int    `json:"starts"`
	// Failures counts failed starts and exits that no request caused. Failure describes the last one.
	Failures int    `json:"failures,omitempty"`
	Failure  string `json:"failure,omitempty"`
}

// serve handles requests in the background until the node exits.
func (s *supervisor) serve(ready func() bool) error {
	listener, err := net.Listen("unix", nodeControl)
	if err != nil {
		return fmt.Errorf("listening on %s: %w", nodeControl, err)
	}
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go s.handle(conn, ready)
		}
	}()
	return nil
}

func (s *supervisor) handle(conn net.Conn, ready func() bool) {
	defer func() { _ = conn.Close() }()
	var r request
	if err := json.NewDecoder(conn).Decode(&r); err != nil {
		return
	}
	var err error
	switch r.Verb {
	case verbList:
	case verbKill:
		err = s.kill(r.Component)
	case verbRestart:
		err = s.restart(r.Component)
	case verbPause:
		err = s.signal(r.Component, syscall.SIGSTOP)
	case verbResume:
		err = s.signal(r.Component, syscall.SIGCONT)
	}
	a := response{Ready: ready(), Components: s.list()}
	if err != nil {
		a.Error = err.Error()
	}
	// The error is ignored, because it means that the client has disconnected.
	_ = json.NewEncoder(conn).Encode(a)
}

func (s *supervisor) list() []componentState {
	s.mu.Lock()
	defer s.mu.Unlock()
	var states []componentState
	for _, name := range slices.Sorted(maps.Keys(s.running)) {
		u := s.running[name]
		states = append(states, componentState{Name: name, PID: u.pid, Starts: u.starts, Failures: u.failures, Failure: u.failure})
	}
	return states
}

// send sends a request to the node whose init process is p.
func (p process) send(ctx context.Context, r request) (response, error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	var dialer net.Dialer
	conn, err := dialer.DialContext(ctx, "unix", p.hostPath(nodeControl))
	if err != nil {
		return response{}, err
	}
	defer func() { _ = conn.Close() }()
	deadline, _ := ctx.Deadline()
	if err := conn.SetDeadline(deadline); err != nil {
		return response{}, err
	}
	if err := json.NewEncoder(conn).Encode(r); err != nil {
		return response{}, err
	}
	var a response
	if err := json.NewDecoder(conn).Decode(&a); err != nil {
		return response{}, err
	}
	if a.Error != "" {
		return a, errors.New(a.Error)
	}
	return a, nil
}
