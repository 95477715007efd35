// SPDX-License-Identifier: Apache-2.0

package agent_test

import (
	"net"
	"testing"
	"time"

	clocktesting "k8s.io/utils/clock/testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// startUncountedGame starts a game whose management port hangs. The function that it returns advances the
// clock until a report of the missing count has a matching silence.
func startUncountedGame(t *testing.T, console *mctest.RCONSettings) (*mctest.Server, func(string, func(int32) bool)) {
	t.Helper()
	p := newPod(t)
	clk := clocktesting.NewFakeClock(time.Now())
	p.clock = clk
	manager := p.startManager()
	settings := p.gameSettings()
	settings.Management.Address, settings.RCON = net.JoinHostPort(p.ip, "25586"), console
	management := newRelay(t, net.JoinHostPort(p.ip, "25585"), settings.Management.Address)
	game := p.startSavingGame(settings)
	t.Cleanup(game.Recover)
	advanceUntil := func(description string, matches func(silentSeconds int32) bool) {
		last := ""
		p.eventually(description, func() bool {
			clk.Step(time.Second)
			for len(manager.reports) > 0 {
				report := <-manager.reports
				if last = report.String(); report.GetGameState() == agentv1alpha1.GameState_GAME_STATE_NOT_ANSWERING && matches(report.GetSilentSeconds()) {
					return true
				}
			}
			return false
		}, &last)
	}

	management.freeze()
	return game, advanceUntil
}

func TestPingIsASignOfLifeWithoutRCON(t *testing.T) {
	_, advanceUntil := startUncountedGame(t, nil)
	reports := 0
	advanceUntil("ten reports have neither a count nor a silence", func(seconds int32) bool {
		if seconds == 0 {
			reports++
		}
		return reports == 10
	})
}

func TestSilenceIsReportedUntilTheConsoleAnswers(t *testing.T) {
	game, advanceUntil := startUncountedGame(t, &mctest.RCONSettings{Password: "x"})
	game.Hang()
	advanceUntil("the game is silent", func(seconds int32) bool { return seconds >= 20 })
	game.Recover()
	advanceUntil("the game has no count, but is not silent", func(seconds int32) bool { return seconds == 0 })
}
