// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"fmt"
	"net/http"
	"time"

	"golang.org/x/time/rate"

	"github.com/spawnery/spawnery-operator/internal/agent/players"
	"github.com/spawnery/spawnery-operator/internal/agent/pluginapi"
)

// publishBurst and publishInterval limit the changes of labels, each of which goes to every proxy. They
// also limit added gates, which change the Server's status.
const (
	publishBurst    = 20
	publishInterval = time.Second
)

// publisher implements pluginapi.Publisher.
type publisher struct {
	agent *Agent
	// The limits are separate, so that one plugin's labels cannot cost another plugin its gate.
	labelLimit, gateLimit *rate.Limiter
}

func newPublisher(a *Agent) *publisher {
	every := rate.Every(publishInterval)
	return &publisher{agent: a, labelLimit: rate.NewLimiter(every, publishBurst), gateLimit: rate.NewLimiter(every, publishBurst)}
}

// UpdateLabels needs no connected manager, because every report carries the labels.
func (p *publisher) UpdateLabels(changes map[string]string) error {
	return p.publish(p.labelLimit, func(s *state) (pluginapi.Published, error) { return s.published.WithLabels(changes) })
}

// AddGate refuses a server that has been ready. It may have players, and its group has counted its seats.
func (p *publisher) AddGate(name string) error {
	return p.publish(p.gateLimit, func(s *state) (pluginapi.Published, error) {
		if s.wasReady {
			return s.published, &pluginapi.StatusError{Status: http.StatusConflict, Message: fmt.Sprintf(
				"%s has already become ready, so it is too late to add a readiness gate; list %s in spec.server.readinessGates of ServerGroup %s, "+
					"so that the gate exists from the start",
				s.spec.Server, name, s.spec.Group)}
		}
		return s.published.WithGate(name)
	})
}

// RemoveGate has no limit, because a refusal would fail the server.
func (p *publisher) RemoveGate(name string) error {
	return p.publish(nil, func(s *state) (pluginapi.Published, error) {
		return s.published.WithoutGate(name, s.spec.ReadinessGates), nil
	})
}

// publish saves a change and applies it. Only a real change counts against limit, which may be nil.
func (p *publisher) publish(limit *rate.Limiter, change func(*state) (pluginapi.Published, error)) error {
	var err error
	p.agent.updateState(func(s *state) {
		var updated pluginapi.Published
		if updated, err = change(s); err != nil || updated.Same(s.published) {
			return
		}
		if limit != nil && !limit.AllowN(p.agent.clock.Now(), 1) {
			err = &pluginapi.StatusError{Status: http.StatusTooManyRequests, Message: fmt.Sprintf(
				"this server has made too many changes: the rate limit allows a burst of %d changes, and then one change "+
					"every %s; try again later", publishBurst, publishInterval)}
			return
		}
		if err = p.agent.saveOverrides(s, s.overrides, updated); err == nil {
			s.published = updated
		}
	})
	return err
}

// gates returns the readiness gates that no plugin has removed yet.
func (s *state) gates() []string { return s.published.Gates(s.spec.ReadinessGates) }

// gated reports whether only a gate keeps the game from being ready.
func (s *state) gated() bool {
	return !s.stopping && s.game.Presence == players.Answering && s.forwardingProblem() == "" && len(s.gates()) > 0
}

// remainingPublished returns the labels and gates that still apply given the observation next. What is
// published after an exit belongs to the next run, whose plugins may call before the game listens.
func (s *state) remainingPublished(next players.Observation, runID string) pluginapi.Published {
	// A stopping game may have closed its socket, so an empty runID alone proves no exit.
	replaced := s.overridesRunID != "" && runID != s.overridesRunID && (runID != "" || next.Presence == players.Absent)
	if replaced || next.Run != s.game.Run {
		return pluginapi.Published{}
	}
	return s.published
}
