// SPDX-License-Identifier: Apache-2.0

package front

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/proxy/front/admission"
	"github.com/spawnery/spawnery-operator/internal/proxy/front/serverlist"
	"github.com/spawnery/spawnery-operator/internal/proxy/login"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
)

// portRetryInterval is the pause before a port that could not be opened is tried again.
const portRetryInterval = time.Second

var errPortsNotOpen = errors.New("the ports of spec.upstream.entries are not open yet")

// EntryPorts is the state of the ports in spec.upstream.entries.
type EntryPorts struct {
	// OnChange is called when Problems has changed. It must not block.
	OnChange func()

	// problems is nil until the first attempt to open a port.
	problems atomic.Pointer[[]string]
}

// CheckTried returns an error if there are entries and no port was tried yet. A port that cannot be
// opened is no error here, because the others work.
func (e *EntryPorts) CheckTried(view *directory.View) error {
	if len(view.Settings.GetUpstream().GetEntries()) > 0 && e.problems.Load() == nil {
		return errPortsNotOpen
	}
	return nil
}

// Problems reports the ports that cannot be opened.
func (e *EntryPorts) Problems() []*agentv1alpha1.ConfigProblem {
	var problems []*agentv1alpha1.ConfigProblem
	if reasons := e.problems.Load(); reasons != nil {
		for _, reason := range *reasons {
			problems = append(problems, &agentv1alpha1.ConfigProblem{Key: agentv1alpha1.EntryPortProblem, Reason: reason})
		}
	}
	return problems
}

func (e *EntryPorts) setProblems(reasons []string) {
	// The report has room for 32 problems of all kinds.
	const maxReasons = 8
	reasons = reasons[:min(len(reasons), maxReasons)]
	if before := e.problems.Swap(&reasons); before == nil || !slices.Equal(*before, reasons) {
		e.OnChange()
	}
}

// followEntries keeps one listener for each entry until ctx ends. Closing one leaves its players connected.
func (s *Server) followEntries(ctx context.Context, connections *sync.WaitGroup) {
	listeners := map[int32]net.Listener{}
	ticker := s.Clock.NewTicker(portRetryInterval)
	defer ticker.Stop()
	for {
		changed, upstream := s.Store.Changed(), s.Store.Settings().GetUpstream()
		for port, listener := range listeners {
			if upstream.GroupAt(port) == "" {
				listener.Close()
				delete(listeners, port)
			}
		}
		if len(upstream.GetEntries()) > 0 || s.Entries.problems.Load() != nil {
			s.Entries.setProblems(s.openEntries(ctx, upstream.GetEntries(), listeners, connections))
		}
		select {
		case <-ctx.Done():
			return
		case <-changed:
		case <-ticker.C():
		}
	}
}

// openEntries adds the missing listeners, on the address of the main port. It returns what has failed.
func (s *Server) openEntries(ctx context.Context, entries []*agentv1alpha1.UpstreamEntry, listeners map[int32]net.Listener, connections *sync.WaitGroup) []string {
	host, _, _ := net.SplitHostPort(s.Listener.Addr().String())
	var problems []string
	for _, entry := range entries {
		port := entry.GetPort()
		if listeners[port] != nil {
			continue
		}
		listener, err := new(net.ListenConfig).Listen(ctx, "tcp", net.JoinHostPort(host, strconv.Itoa(int(port))))
		if err != nil {
			problems = append(problems, fmt.Sprintf("the port of entry %s cannot be opened (%v)", entry.GetName(), err))
			continue
		}
		listeners[port] = listener
		// The error only says that the entry was removed, or that the proxy stops.
		connections.Go(func() { _ = s.accept(ctx, listener, port, connections) })
	}
	return problems
}

// takeOver logs in a player whom Velocity moves from another entry. Velocity closes the older session
// when the login succeeds, so only then can this one join the roster.
func (s *Server) takeOver(ctx context.Context, in *incoming, p *player.Player, client *login.Client, mode login.Mode) error {
	if reason := s.Admission.PrepareSwitch(ctx, p); reason != nil {
		return s.Identifier.reject(in, *reason, admission.Cause(*reason))
	}
	if err := s.Identifier.Login.Accept(client); err != nil {
		return err
	}
	if reason := s.Admission.Admit(ctx, p, mode); reason != nil {
		// Velocity fails over, and its next login gets the reason.
		return fmt.Errorf("refusing %s after a switch: %s", client.Profile.Name, reason)
	}
	return nil
}

// groupListEntry returns the data for a ping on the port of a group: its players, and the playable seats
// of its servers that admit players.
func (s *Server) groupListEntry(group string) serverlist.Info {
	view := s.Store.View()
	info := s.listEntry(view, []string{group})
	info.Online, info.Limit = 0, 0
	for _, server := range view.Servers(group) {
		info.Online += int(server.GetPlayers())
		if directory.Joinable(server) {
			info.Limit += int(server.GetPlayableSlots())
		}
	}
	return info
}
