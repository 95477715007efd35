// SPDX-License-Identifier: Apache-2.0

package agent_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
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
	p.stopAgent()
	var last string
	p.eventually("the termination message", func() bool {
		message, _ := os.ReadFile(filepath.Join(p.runDir, "termination-log"))
		last = string(message)
		return strings.Contains(last, line)
	}, &last)
	if strings.Contains(p.log.String(), "hunter2") {
		t.Error("the agent has logged the game's line")
	}
}
