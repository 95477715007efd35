// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"errors"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/vitals"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/minecraft/rcon"
	"github.com/spawnery/spawnery-operator/internal/minecraft/ticks"
)

const (
	// tickTimeout limits one reading. The commands wait for the end of the current tick.
	tickTimeout = time.Minute
	// maxTickRetryPause limits the pause after a failure, which doubles, because the game logs each connection.
	maxTickRetryPause = 10 * time.Minute
)

// measureTicks measures the tick rate of each run of the game, until ctx is cancelled.
func (a *Agent) measureTicks(ctx context.Context) {
	for ctx.Err() == nil && a.waitForState(ctx, nil, func(s state) bool { return s.isPlayed() }) {
		s, _ := a.snapshot()
		meter := tickMeter{agent: a, run: s.game.Run, version: protocol.FindVersion(s.game.Version)}
		meter.follow(ctx)
		// A stopping vanilla game waits for its RCON connections to close (GenericThread.stop, Minecraft 26.1).
		meter.disconnect()
		a.updateState(func(s *state) { s.speed = vitals.Speed{} })
	}
}

// tickMeter measures one run of the game. It keeps one connection, also while the game is empty.
type tickMeter struct {
	agent   *Agent
	run     int
	version string

	client *rcon.Client
	reader *ticks.Reader
	ticks  vitals.Ticks
	// saves is the state of the agent's saves at the previous reading.
	saves saveCount
}

func (m *tickMeter) hasEnded(s state) bool {
	return s.game.Run != m.run || !s.game.Presence.Loaded() || s.stopping
}

func (m *tickMeter) follow(ctx context.Context) {
	a, retryPause := m.agent, vitals.TickInterval
	// A stop ends a sample at once, so that its save does not wait for the console.
	ctx, cancel := a.cancelWhen(ctx, m.hasEnded)
	defer cancel()
	for a.waitForState(ctx, nil, func(s state) bool { return s.isPlayed() || m.hasEnded(s) }) {
		if s, _ := a.snapshot(); m.hasEnded(s) || ctx.Err() != nil {
			return
		}
		if err := m.sample(ctx); err != nil && ctx.Err() == nil {
			m.fail(err, retryPause)
			retryPause = min(2*retryPause, maxTickRetryPause)
			m.sleep(ctx, retryPause, m.hasEnded)
			continue
		}
		retryPause = vitals.TickInterval
		if m.sleep(ctx, vitals.TickInterval, func(s state) bool { return !s.isPlayed() || m.hasEnded(s) }) {
			// An empty game may pause.
			m.forget(agentv1alpha1.TickState_TICK_STATE_UNSPECIFIED)
		}
	}
}

// sleep reports whether it was interrupted.
func (m *tickMeter) sleep(ctx context.Context, pause time.Duration, interrupt func(state) bool) bool {
	timer := m.agent.clock.NewTimer(pause)
	defer timer.Stop()
	return m.agent.waitForState(ctx, timer.C(), interrupt)
}

// sample leaves out the time in which the agent makes the game save, as it does for a backup. It does nothing
// while another command runs.
func (m *tickMeter) sample(ctx context.Context) error {
	if s, _ := m.agent.snapshot(); s.saves.begun != s.saves.ended {
		return nil
	}
	unlock, locked := m.agent.console.tryLock()
	if !locked {
		return nil
	}
	reading, err := m.read(ctx)
	unlock()
	if err != nil {
		return err
	}
	m.agent.updateState(func(s *state) {
		if s.saves != m.saves {
			m.saves = s.saves
			m.ticks.Interrupt()
		}
		s.speed = m.ticks.Add(reading, m.agent.clock.Now())
	})
	return nil
}

func (m *tickMeter) read(ctx context.Context) (ticks.Reading, error) {
	if !ticks.Supports(m.version) {
		return ticks.Reading{}, ticks.ErrUnsupported
	}
	ctx, cancel := context.WithTimeout(ctx, tickTimeout)
	defer cancel()
	if m.client == nil {
		var err error
		if m.client, err = m.agent.console.dial(ctx); err != nil {
			return ticks.Reading{}, err
		}
		if m.reader, err = ticks.NewReader(ctx, m.client, m.version); err != nil {
			return ticks.Reading{}, err
		}
	}
	return m.reader.Read(ctx)
}

// fail logs only the first of several failures in a row.
func (m *tickMeter) fail(err error, lastPause time.Duration) {
	if lastPause == vitals.TickInterval {
		m.agent.log.Info("the tick rate is not measured", "cause", err.Error())
	}
	switch {
	case errors.Is(err, ticks.ErrUnsupported):
		m.forget(agentv1alpha1.TickState_TICK_STATE_UNSUPPORTED)
	case isRCONOff(err):
		m.forget(agentv1alpha1.TickState_TICK_STATE_RCON_OFF)
	default:
		m.disconnect()
		m.forget(agentv1alpha1.TickState_TICK_STATE_RCON_FAILED)
	}
}

func (m *tickMeter) forget(why agentv1alpha1.TickState) {
	m.ticks = vitals.Ticks{}
	m.agent.updateState(func(s *state) { s.speed = vitals.Speed{State: why} })
}

func (m *tickMeter) disconnect() {
	if m.client != nil {
		m.client.Close()
	}
	m.client, m.reader = nil, nil
}

// isPlayed reports whether the game runs and has players.
func (s *state) isPlayed() bool {
	return s.game.Presence.Loaded() && !s.stopping && s.game.Sample.Online > 0
}

// reportSpeed adds the tick rate and the lag to a report. The log decides only without a measurement.
func (s *state) reportSpeed(report *agentv1alpha1.ServerReport) {
	report.LostSeconds, report.Lagging = int32(s.found.lost.Seconds()), s.found.lagging
	switch speed := s.speed; {
	case !s.game.Presence.Loaded() || s.stopping:
	case !s.isPlayed():
		report.TickRate = &agentv1alpha1.TickRate{State: agentv1alpha1.TickState_TICK_STATE_NO_PLAYERS}
	case speed == vitals.Speed{}:
		report.TickRate = &agentv1alpha1.TickRate{State: agentv1alpha1.TickState_TICK_STATE_MEASURING}
	default:
		report.TickRate = &agentv1alpha1.TickRate{State: speed.State, Actual: speed.Actual, Target: speed.Target}
		if speed.Conclusive {
			report.LostSeconds, report.Lagging = int32(speed.Lost.Seconds()), speed.Lagging
		}
	}
}
