// SPDX-License-Identifier: Apache-2.0

package agent_test

import (
	"net"
	"net/http"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	clocktesting "k8s.io/utils/clock/testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/upgrademark"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// The newest version has the management protocol, and versionWithRCON only RCON.
const newestVersion, versionWithRCON = "", "1.21.4"

// paperSettings makes the pod that of a world, and returns the settings of Paper in itzg's image.
func (p *pod) paperSettings(version string, hold ...mctest.Phase) mctest.Settings {
	p.t.Helper()
	p.spec.DataDir, p.spec.Ordinal, p.spec.GraceSeconds = p.t.TempDir(), new(int32(0)), 3600
	p.spec.Forwarding = serverspec.ForwardingNone
	settings := p.gameSettings()
	settings.Paper, settings.Version = &mctest.Paper{Hold: hold}, version
	settings.RCON = &mctest.RCONSettings{Address: net.JoinHostPort(p.ip, "25575"), Password: "x"}
	settings.Directory, settings.Log = filepath.Join(p.spec.DataDir, "world"), p.log
	filetree.Tree{"server.properties": "enable-rcon=true\nrcon.password=x"}.Write(p.t, p.spec.DataDir)
	return settings
}

func (p *pod) expectCleanExit(game *mctest.Server) {
	p.t.Helper()
	select {
	case <-game.Done():
		if err := game.Err(); err != nil {
			p.t.Error(err)
		}
	case <-time.After(testTimeout):
		p.t.Fatalf("the game still runs in a pod that is stopping; the logs:\n%s", p.log)
	}
}

func TestGameIsStoppedAlthoughItsStartLosesTheSignal(t *testing.T) {
	t.Parallel()
	for _, version := range []string{newestVersion, versionWithRCON} {
		for _, phase := range []mctest.Phase{mctest.PhaseInstalling, mctest.PhaseBooting, mctest.PhaseLoading} {
			t.Run(version+" "+string(phase), func(t *testing.T) {
				p := newPod(t)
				game := p.startGame(p.paperSettings(version, phase))
				<-game.Reached(phase)
				p.startAgent()
				hook := p.callStop(t.Context(), p.spec.StopToken)
				p.waitForNotReady("the game is stopping")
				game.Terminate()
				game.Release()
				p.expectCleanExit(game)
				expectHookStatus(t, hook, http.StatusNoContent)
			})
		}
	}
}

func TestGameThatAPacksScriptRestartsIsStoppedAgain(t *testing.T) {
	p := newPod(t)
	settings := p.paperSettings(versionWithRCON)
	game := p.startGame(settings)
	p.startAgent()
	p.waitForReady()
	expectHookStatus(t, p.callStop(t.Context(), p.spec.StopToken), http.StatusNoContent)
	p.expectCleanExit(game)
	p.expectCleanExit(p.startGame(settings))
}

func TestWorldIsReportedAsUnsavedUntilItsLastSaveEnds(t *testing.T) {
	t.Parallel()
	for _, version := range []string{newestVersion, versionWithRCON} {
		t.Run(version, func(t *testing.T) {
			p := newPod(t)
			manager, game := p.startManager(), p.startGame(p.paperSettings(version, mctest.PhaseSaving))
			p.startAgent()
			p.waitForReady()
			p.callStop(t.Context(), p.spec.StopToken)
			<-game.Reached(mctest.PhaseSaving)
			manager.waitForReport("the world is unsaved", func(r *agentv1alpha1.ServerReport) bool { return r.GetActivity().GetUnsaved() })
			game.Release()
			manager.waitForReport("the world is saved", func(r *agentv1alpha1.ServerReport) bool { return !r.GetActivity().GetUnsaved() })
		})
	}
}

func (p *pod) createWorld(directory, version string) {
	p.t.Helper()
	game := p.startGame(mctest.Settings{Paper: &mctest.Paper{}, Directory: directory, Version: version})
	game.Stop()
	p.expectCleanExit(game)
}

func hasUpgradeProgress(r *agentv1alpha1.ServerReport) bool {
	return r.GetActivity().GetUpgrade().GetProgressAt() != nil
}

func TestUpgradeOutlastsARestartOfTheAgent(t *testing.T) {
	p := newPod(t)
	settings := p.paperSettings("26.1.2", mctest.PhaseInstalling, mctest.PhaseSilent)
	p.createWorld(settings.Directory, "1.21.4")
	manager, game := p.startManager(), p.startGame(settings)
	p.startAgent()
	manager.waitForReport("the agent has started", func(*agentv1alpha1.ServerReport) bool { return true })
	game.Release(mctest.PhaseInstalling)
	<-game.Reached(mctest.PhaseSilent)
	manager.waitForReport("the log shows an upgrade", hasUpgradeProgress)

	p.stopAgent()
	manager = p.startManager()
	p.startAgent()
	if first := manager.waitForReport("the agent has restarted", func(*agentv1alpha1.ServerReport) bool { return true }); first.GetActivity().GetUpgrade() == nil {
		t.Errorf("the first report has no upgrade: %v", first)
	}
	game.Release()
	manager.waitForReport("the upgrade has ended", func(r *agentv1alpha1.ServerReport) bool { return isReady(r) && r.GetActivity() == nil })
	if upgrademark.IsSet(p.runDir) {
		t.Error("the next start in this pod would count as an upgrade")
	}
}

func TestWritesToTheWorldAreTheProgressOfASilentUpgrade(t *testing.T) {
	p := newPod(t)
	clk := clocktesting.NewFakeClock(time.Now())
	p.clock, p.spec.DataDir = clk, t.TempDir()
	if err := upgrademark.Set(p.runDir); err != nil {
		t.Fatal(err)
	}
	manager := p.startManager()
	p.startAgent()
	writes, last := 0, ""
	p.eventually("a write is reported as progress", func() bool {
		writes++
		filetree.Tree{"world/region/r.0." + strconv.Itoa(writes) + ".mca": "chunks"}.Write(t, p.spec.DataDir)
		clk.Step(time.Second)
		return len(manager.reports) > 0 && hasUpgradeProgress(<-manager.reports)
	}, &last)
}

func TestNotificationsShowAnUpgradeWithoutALog(t *testing.T) {
	p := newPod(t)
	settings := p.paperSettings("26.3", mctest.PhaseUpgrading)
	// The agent sees neither the log nor the world.
	settings.Directory = filepath.Join(t.TempDir(), "world")
	p.createWorld(settings.Directory, "26.1")
	manager := p.startManager()
	p.startGame(settings)
	p.startAgent()
	manager.waitForReport("the upgrade makes progress", hasUpgradeProgress)
}

func TestTickRateIsMeasuredOnlyWhilePlayersAreOnline(t *testing.T) {
	if testing.Short() {
		t.Skip("the test waits for real intervals")
	}
	p := newPod(t)
	manager := p.startManager()
	game := p.startGame(p.paperSettings(newestVersion, mctest.PhaseSaving))
	p.startAgent()
	waitFor := func(state agentv1alpha1.TickState) {
		manager.waitForReport("the tick rate is "+state.String(), func(r *agentv1alpha1.ServerReport) bool { return r.GetTickRate().GetState() == state })
	}
	p.waitForReady()
	waitFor(agentv1alpha1.TickState_TICK_STATE_NO_PLAYERS)
	if log := p.log.String(); strings.Contains(log, "RCON Client") {
		t.Errorf("the agent has connected to an empty game:\n%s", log)
	}
	bot := p.join("Ada")
	waitFor(agentv1alpha1.TickState_TICK_STATE_MEASURED)
	bot.Leave()
	waitFor(agentv1alpha1.TickState_TICK_STATE_NO_PLAYERS)

	// Vanilla does not exit while an RCON connection is open.
	game.Stop()
	last := ""
	p.eventually("the agent disconnects from the stopping game", func() bool {
		last = p.log.String()
		return strings.Contains(last, "shutting down")
	}, &last)
}
