// SPDX-License-Identifier: Apache-2.0

package players

import (
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/agent/occupancy"
	"github.com/spawnery/spawnery-operator/internal/minecraft/ping"
)

func TestSilenceEndsWithAnySignOfLife(t *testing.T) {
	for name, tt := range map[string]struct {
		event func(*tracker)
		want  time.Duration
	}{
		"a timeout":         {(*tracker).managementTimedOut, 40 * time.Second},
		"a new connection":  {(*tracker).managementOpened, 40 * time.Second},
		"a closed port":     {(*tracker).pingRefused, 40 * time.Second},
		"a status":          {func(t *tracker) { t.statusReceived(at(40), started()) }, 0},
		"an error":          {func(t *tracker) { t.statusRefused(managementFailing) }, 0},
		"a notification":    {func(t *tracker) { t.handleNotification(at(40), joined(bob)) }, 0},
		"a ping":            {func(t *tracker) { t.pingSucceeded(at(40), ping.Status{}) }, 0},
		"a plugin's report": {func(t *tracker) { t.pluginReported(occupancy.Sample{At: at(40)}) }, 0},
	} {
		game := connected()
		game.observe(at(0))
		game.observe(at(20))
		tt.event(game)
		if got := game.observe(at(40)).Silence; got != tt.want {
			t.Errorf("after %s: silence = %s, want %s", name, got, tt.want)
		}
	}
}

func TestSilenceNeedsAnEarlierAnswerAndARunningAgent(t *testing.T) {
	loading, paused := &tracker{}, connected()
	loading.observe(at(0))
	paused.observe(at(0))
	if got := loading.observe(at(20)).Silence; got != 0 {
		t.Errorf("a game that never answered is silent for %s", got)
	}
	if got := paused.observe(at(600)).Silence; got != 0 {
		t.Errorf("a game whose agent was paused is silent for %s", got)
	}
}
