// SPDX-License-Identifier: Apache-2.0

package agent_test

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/pluginapi"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

func TestAgentReportsACrashReportAndLeavesItInItsTerminationMessage(t *testing.T) {
	const line = "java.sql.SQLException: password=hunter2"
	p := newPod(t)
	p.spec.DataDir = t.TempDir()
	manager, game := p.startManager(), p.startGame(p.gameSettings())
	p.startAgent()
	p.waitForReady()
	if err := os.CopyFS(p.spec.DataDir, fstest.MapFS{"crash-reports/crash-server.txt": {Data: []byte(line)}}); err != nil {
		t.Fatal(err)
	}
	game.Stop()
	manager.waitForReport("the crash report", func(report *agentv1alpha1.ServerReport) bool {
		return report.GetGameErrors().GetCrashReport().GetLine() == line
	})
	if message := p.terminationMessage(); !strings.Contains(message, line) || strings.Contains(message, serverspec.StoppedByKubelet) {
		t.Errorf("termination message = %q, want only the crash report", message)
	}
	if strings.Contains(p.log.String(), "hunter2") {
		t.Error("the agent has logged the game's line")
	}
}

func TestAgentReportsThatAGameHasStartedAgainAfterItsCrashReport(t *testing.T) {
	if testing.Short() {
		t.Skip("the test waits for real intervals")
	}
	p := newPod(t)
	p.spec.DataDir = t.TempDir()
	manager, game := p.startManager(), p.startGame(p.gameSettings())
	p.startAgent()
	p.waitForReady()
	// The agent has read the files of the running game once it reports this line.
	const lag = "[20:00:00] [Server thread/WARN]: Can't keep up! Is the server overloaded? Running 9000ms or 180 ticks behind\n"
	if err := os.CopyFS(p.spec.DataDir, fstest.MapFS{"logs/latest.log": {Data: []byte(lag)}}); err != nil {
		t.Fatal(err)
	}
	manager.waitForReport("the lost time", func(report *agentv1alpha1.ServerReport) bool { return report.GetLostSeconds() > 0 })
	if err := os.CopyFS(p.spec.DataDir, fstest.MapFS{"crash-reports/crash-server.txt": {}}); err != nil {
		t.Fatal(err)
	}
	game.Stop()
	manager.waitForReport("the exit", func(report *agentv1alpha1.ServerReport) bool {
		return report.GetGameErrors() != nil && report.GetGameState() == agentv1alpha1.GameState_GAME_STATE_STARTING
	})
	p.startGame(p.gameSettings())
	manager.waitForReport("the restart", func(report *agentv1alpha1.ServerReport) bool {
		return report.GetGameErrors().GetCrashReport().GetRestartedAt() != nil
	})
}

func TestAgentFollowsTheLogOfARunningGame(t *testing.T) {
	const log = "[20:00:00] [Server thread/WARN]: Can't keep up! Is the server overloaded? Running 9000ms or 180 ticks behind\n" +
		"[20:00:01] [Server thread/INFO]: Stopping server\n"
	p := newPod(t)
	p.spec.DataDir, p.spec.Ordinal = t.TempDir(), new(int32(0))
	manager, game := p.startManager(), p.startGame(p.gameSettings())
	p.startAgent()
	p.waitForReady()
	if err := os.CopyFS(p.spec.DataDir, fstest.MapFS{"logs/latest.log": {Data: []byte(log)}}); err != nil {
		t.Fatal(err)
	}
	manager.waitForReport("the lost time", func(report *agentv1alpha1.ServerReport) bool {
		return report.GetLostSeconds() == 9 && !report.GetLagging() && report.GetActivity() == nil
	})
	game.Stop()
	manager.waitForReport("a save, and the end of the run's lag", func(report *agentv1alpha1.ServerReport) bool {
		return report.GetLostSeconds() == 0 && report.GetActivity().GetSaving()
	})
}

func TestTerminationMessageSaysThatTheKubeletStoppedTheGame(t *testing.T) {
	p := newPod(t)
	p.startGame(p.gameSettings())
	p.startAgent()
	p.waitForReady()
	expectHookStatus(t, p.callStop(t.Context(), p.spec.StopToken), http.StatusNoContent)
	if message := p.terminationMessage(); message != serverspec.StoppedByKubelet {
		t.Errorf("termination message = %q, want %q", message, serverspec.StoppedByKubelet)
	}
}

// terminationMessage stops the agent, and waits for its message.
func (p *pod) terminationMessage() string {
	p.t.Helper()
	p.stopAgent()
	var last string
	p.eventually("the termination message", func() bool {
		message, _ := os.ReadFile(filepath.Join(p.runDir, "termination-log"))
		last = string(message)
		return last != ""
	}, &last)
	return last
}

func TestTerminationMessageHasTheEndOfARound(t *testing.T) {
	p := newPod(t)
	game := p.startGame(p.gameSettings())
	p.startAgent()
	p.waitForReady()
	p.mustCallPluginAPI("POST", pluginapi.RoundEndPath, "")
	game.Stop()
	<-game.Done()
	if message := p.terminationMessage(); message != serverspec.RoundEnded {
		t.Errorf("termination message = %q, want %q", message, serverspec.RoundEnded)
	}
}
