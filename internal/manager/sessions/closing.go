// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// closure is a group's request to close a server that it wants to remove. It is not stored, so a new
// leader reopens the server and decides again.
type closure struct {
	// base holds the settings without this request.
	base   *agentv1alpha1.ServerSettings
	active bool
	// number differs for each request, so that a late report of an earlier one confirms nothing.
	number int64
}

// CloseServer tells the agent in a pod to grant no more seats. Repeated calls continue the same request.
func (s *Store) CloseServer(uid types.UID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if srv := s.servers[uid]; srv != nil && !srv.closure.active {
		srv.closure.active, srv.closure.number = true, max(srv.closure.number+1, s.clock.Now().UnixNano())
		srv.updateSettings()
	}
}

// ReopenServer cancels CloseServer.
func (s *Store) ReopenServer(uid types.UID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if srv := s.servers[uid]; srv != nil && srv.closure.active {
		srv.closure.active = false
		srv.updateSettings()
	}
}

func (s *server) updateSettings() {
	settings := s.closure.base
	if s.closure.active && settings != nil && settings.GetClosing() == 0 {
		settings = proto.CloneOf(settings)
		settings.Closing = s.closure.number
	}
	if !proto.Equal(s.settings, settings) {
		s.settings = settings
		s.notify()
	}
}

func (s *server) admission(now time.Time) model.Admission {
	switch {
	case !s.connected(), s.settings == nil, s.report == nil, freshness(s.sampledAt, now) == Stale,
		!slices.Contains(s.capabilities, agentv1alpha1.CapabilityClosing):
		return model.AdmissionUnknown
	case s.settings.GetClosing() == 0:
		return model.AdmissionOpen
	case s.settings.GetClosing() != s.report.GetClosing():
		return model.AdmissionClosing
	}
	return model.AdmissionClosed
}
