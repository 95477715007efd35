// SPDX-License-Identifier: Apache-2.0

package agent_test

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	clocktesting "k8s.io/utils/clock/testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// idleGrace gives a game that does not write one second.
const idleGrace = 11

func expectHookHeld(t *testing.T, hook <-chan int, during string) {
	t.Helper()
	select {
	case <-hook:
		t.Fatalf("the kubelet sends its signal during %s", during)
	case <-time.After(2 * time.Second):
	}
}

func isSaving(r *agentv1alpha1.ServerReport) bool { return r.GetActivity().GetSaving() }

func TestSignalWaitsForTheSaveBeforeTheStop(t *testing.T) {
	if testing.Short() {
		t.Skip("the test waits for real intervals")
	}
	t.Parallel()
	for _, version := range []string{newestVersion, versionWithRCON} {
		t.Run(version, func(t *testing.T) {
			p := newPod(t)
			settings, saves := p.paperSettings(version), clocktesting.NewFakeClock(time.Now())
			settings.Paper, settings.Clock, settings.SaveDelay, p.spec.IdleGraceSeconds = nil, saves, time.Minute, idleGrace+2
			if version == versionWithRCON {
				settings.Management = nil
			}
			manager, game := p.startManager(), p.startGame(settings)
			p.startAgent()
			p.waitForReady()
			hook := p.callStop(t.Context(), p.spec.StopToken)
			manager.waitForReport("the game saves", isSaving)
			expectHookHeld(t, hook, "the save")
			expectHookHeld(t, hook, "the save")
			last := ""
			p.eventually("the game exits", func() bool {
				saves.Step(time.Minute)
				select {
				case <-game.Done():
					return true
				default:
					return false
				}
			}, &last)
			expectHookStatus(t, hook, http.StatusNoContent)
			if !strings.Contains(p.log.String(), "the world was saved before the stop") {
				t.Errorf("the agent has not waited for the save:\n%s", p.log)
			}
		})
	}
}

func TestSignalWaitsForTheSaveOfTheStop(t *testing.T) {
	if testing.Short() {
		t.Skip("the test waits for real intervals")
	}
	t.Parallel()
	for _, version := range []string{newestVersion, versionWithRCON} {
		t.Run(version, func(t *testing.T) {
			p := newPod(t)
			game := p.startGame(p.paperSettings(version, mctest.PhaseSaving))
			p.spec.IdleGraceSeconds = idleGrace + 2
			p.startAgent()
			p.waitForReady()
			hook := p.callStop(t.Context(), p.spec.StopToken)
			<-game.Reached(mctest.PhaseSaving)
			expectHookHeld(t, hook, "the save")
			expectHookHeld(t, hook, "the save")
			game.Release()
			expectHookStatus(t, hook, http.StatusNoContent)
			p.expectCleanExit(game)
		})
	}
}

func TestSignalWaitsForAnUpgrade(t *testing.T) {
	p := newPod(t)
	settings := p.paperSettings(newestVersion, mctest.PhaseUpgrading)
	p.createWorld(settings.Directory, versionWithRCON)
	p.spec.IdleGraceSeconds = idleGrace
	manager := p.startManager()
	p.startAgent()
	game := p.startGame(settings)
	manager.waitForReport("the upgrade makes progress", hasUpgradeProgress)
	hook := p.callStop(t.Context(), p.spec.StopToken)
	expectHookHeld(t, hook, "the upgrade")
	game.Release()
	p.expectCleanExit(game)
	expectHookStatus(t, hook, http.StatusNoContent)
}

func TestHungGameDoesNotGetTheLongGracePeriod(t *testing.T) {
	p := newPod(t)
	p.spec.Ordinal, p.spec.GraceSeconds, p.spec.IdleGraceSeconds = new(int32(0)), 3600, idleGrace+1
	h := startFreezableGame(p)
	p.waitForReady()
	h.management.freeze()
	expectHookStatus(t, p.callStop(t.Context(), p.spec.StopToken), http.StatusNoContent)
}

func TestGameIsSavedAndStoppedBeforeItsDiskIsFullEvenWithoutAManager(t *testing.T) {
	p := newPod(t)
	var free atomic.Int64
	free.Store(50 << 20)
	p.measureDisk = func(string) volume.Space {
		return volume.Space{Size: volume.Amount{Bytes: 100 << 20}, Free: volume.Amount{Bytes: free.Load()}}
	}
	agentClock := clocktesting.NewFakeClock(time.Now())
	p.clock = agentClock
	game := p.startGame(p.paperSettings(newestVersion))
	<-game.Started()
	p.startAgent()
	last := ""
	advanceUntil := func(what, logged string) {
		t.Helper()
		p.eventually(what, func() bool {
			agentClock.Step(time.Second)
			return strings.Contains(p.log.String(), logged)
		}, &last)
	}
	free.Store(1 << 20)
	advanceUntil("the players are warned", "The disk of this server is almost full")
	advanceUntil("the game stops", "Stopping server")
	p.expectCleanExit(game)
}
