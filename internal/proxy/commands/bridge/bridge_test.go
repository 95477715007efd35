// SPDX-License-Identifier: Apache-2.0

package bridge

import (
	"context"
	"errors"
	"testing"
	"time"

	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
	"github.com/spawnery/spawnery-operator/internal/proxy/commands"
	"github.com/spawnery/spawnery-operator/internal/proxy/fleet"
)

func TestCloudRequestFailsWhenManagerIsUnavailable(t *testing.T) {
	request := func(m *Manager) error {
		_, err := m.Ask(t.Context(), permissions.Player{Name: "Ada"}, &agentv1alpha1.CommandRequest{})
		return err
	}
	m := &Manager{Channel: fleet.NewManager(clock.RealClock{})}
	if got := request(m); !errors.Is(got, commands.ErrNoManager) {
		t.Errorf("request without a manager = %v, want ErrNoManager", got)
	}
	sent := 0
	m.Channel.Connect(func(*agentv1alpha1.ProxyMessage) { sent++ })
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
	defer cancel()
	if _, err := m.Ask(ctx, permissions.Player{Name: "Ada"}, &agentv1alpha1.CommandRequest{}); err == nil || sent != 1 || m.Channel.Pending() != 0 {
		t.Errorf("unanswered request = %v, %d sent, %d pending, want an error, 1 and 0", err, sent, m.Channel.Pending())
	}
	m.Channel.Deliver("late", &agentv1alpha1.ProxyOrder{})
}
