// SPDX-License-Identifier: Apache-2.0

package vitals

import (
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/minecraft/gamelog"
)

func at(second int) time.Time { return time.Date(2026, 3, 6, 20, 0, second, 0, time.UTC) }

func TestLag(t *testing.T) {
	type log = map[int]gamelog.Notice
	behind := func(seconds int) gamelog.Notice {
		return gamelog.Notice{Kind: gamelog.FellBehind, Amount: 1000 * seconds}
	}
	stalled := func(seconds int) gamelog.Notice { return gamelog.Notice{Kind: gamelog.Stalled, Amount: seconds} }
	sustained := log{0: behind(5), 30: behind(5), 60: behind(5)}
	for name, test := range map[string]struct {
		log             log
		until, wantLost int
		wantLagging     bool
	}{
		"one long warning is no lag":         {log{0: behind(90)}, 120, 90, false},
		"nor is a burst after the start":     {log{0: behind(9), 20: behind(9), 59: behind(9)}, 120, 27, false},
		"nor are a few short ones":           {log{0: behind(2), 60: behind(2), 120: behind(2)}, 120, 6, false},
		"one tick in 20 is":                  {sustained, 60, 15, true},
		"it lasts just below the threshold":  {sustained, 330, 5, true},
		"it ends with the last warning":      {sustained, 360, 0, false},
		"one long tick of Paper counts once": {log{0: stalled(10), 5: stalled(15), 7: behind(17)}, 60, 17, false},
		"three are lag":                      {log{0: stalled(10), 30: stalled(10), 60: stalled(10)}, 60, 30, true},
	} {
		var lag Lag
		var lost time.Duration
		var lagging bool
		for second := range test.until + 1 {
			lag.Add(test.log[second], at(second))
			lost, lagging = lag.Measure(at(second))
		}
		if int(lost.Seconds()) != test.wantLost || lagging != test.wantLagging {
			t.Errorf("%s: got %s and %t, want %d s and %t", name, lost, lagging, test.wantLost, test.wantLagging)
		}
	}
}

// The game warns when it is two seconds behind, but only once in 300 ticks. So the pause between two
// warnings is 15 seconds plus the lost time, as in the log in MicrosoftDocs/azure-gaming-docs, issue 45.
func TestEverySlowTickRateInTheLogIsLag(t *testing.T) {
	for _, tps := range []float64{15, 10, 5, 3, 2, 1.5, 1, 0.5} {
		var lag Lag
		pause, healthyAt := int(300/tps), 0
		for second := range 3600 {
			if second > 0 && second%pause == 0 {
				lag.Add(gamelog.Notice{Kind: gamelog.FellBehind, Amount: 1000 * (pause - 15)}, at(second))
			}
			if _, lagging := lag.Measure(at(second)); !lagging {
				healthyAt = second
			}
		}
		if healthyAt > 4*pause {
			t.Errorf("at %g TPS, with a warning every %d s, the game still counts as healthy after %d s", tps, pause, healthyAt)
		}
	}
}

func TestWorldIsUnsavedFromTheStopUntilTheEndOfItsSave(t *testing.T) {
	playing, stopping := Sample{World: true, Loaded: true, Ready: true}, Sample{World: true, Loaded: true, PodStopping: true}
	closed := Sample{World: true, PortClosed: true, PodStopping: true}
	for name, test := range map[string]struct {
		first, last Sample
		log         []gamelog.NoticeKind
		want        bool
	}{
		"a game that plays":                   {playing, playing, nil, false},
		"a game that ignores the stop":        {stopping, stopping, nil, true},
		"a save that is not logged":           {stopping, closed, nil, true},
		"a save before the shutdown":          {stopping, stopping, []gamelog.NoticeKind{gamelog.SaveEnded}, true},
		"a shutdown that began earlier":       {playing, closed, []gamelog.NoticeKind{gamelog.SaveBegan}, true},
		"a process that lives after its save": {stopping, closed, []gamelog.NoticeKind{gamelog.SaveBegan, gamelog.SaveEnded}, false},
		"an installation":                     {closed, closed, nil, false},
		"an upgrade":                          {closed, closed, []gamelog.NoticeKind{gamelog.UpgradeStep}, true},
		"an ephemeral server":                 {Sample{PodStopping: true}, Sample{PodStopping: true}, nil, false},
	} {
		var activity Activity
		test.first.Now, test.last.Now = at(0), at(1)
		activity.Observe(test.first)
		for _, kind := range test.log {
			activity.Add(gamelog.Notice{Kind: kind}, at(1))
		}
		if got := activity.Observe(test.last).GetUnsaved(); got != test.want {
			t.Errorf("%s: unsaved = %t, want %t", name, got, test.want)
		}
	}
}

func TestUpgradeReportsItsProgressAtMostEvery15Seconds(t *testing.T) {
	activity := Activity{Upgrade: Upgrade{Begun: true}}
	if got := activity.Observe(Sample{Now: at(0)}).GetUpgrade(); got == nil || got.GetProgressAt() != nil {
		t.Errorf("before any progress, the upgrade is %v", got)
	}
	for second := range 40 {
		activity.Add(gamelog.Notice{Kind: gamelog.UpgradeStep}, at(second))
		if got, want := activity.Observe(Sample{Now: at(second)}).GetUpgrade().GetProgressAt().AsTime(), at(second/15*15); !got.Equal(want) {
			t.Errorf("after %d s, the progress is at %s, want %s", second, got, want)
		}
	}
	// A plugin may import an old world while the game runs.
	activity.Add(gamelog.Notice{Kind: gamelog.UpgradeStep}, at(60))
	if got := activity.Observe(Sample{Now: at(60), Loaded: true}); got != nil {
		t.Errorf("a game that answers has the activity %v", got)
	}
}

// TestActivity counts for how many seconds of 25 hours each activity is reported.
func TestActivity(t *testing.T) {
	const total = 25 * 3600
	type seconds struct{ saving, upgrading, dead int }
	logs := func(kinds map[int]gamelog.NoticeKind) func(int) gamelog.Notice {
		return func(second int) gamelog.Notice { return gamelog.Notice{Kind: kinds[second]} }
	}
	upgrades := func(until int) func(int) gamelog.Notice {
		return func(second int) gamelog.Notice {
			return gamelog.Notice{Kind: gamelog.Upgrading, Amount: min(second+1, until)}
		}
	}
	quiet, stops := logs(nil), logs(map[int]gamelog.NoticeKind{0: gamelog.SaveBegan})
	for name, test := range map[string]struct {
		sample   Sample
		log      func(int) gamelog.Notice
		readyFor int
		want     seconds
	}{
		"a crash, a closed port and no progress": {Sample{CrashedAt: at(0), PortClosed: true}, quiet, 0, seconds{dead: total - 30}},
		"no crash report":                        {Sample{PortClosed: true}, quiet, 0, seconds{}},
		"a crash that the game has survived":     {Sample{CrashedAt: at(-300), PortClosed: true}, quiet, 0, seconds{}},
		"an open port":                           {Sample{CrashedAt: at(0)}, quiet, 0, seconds{}},
		"a log that grows":                       {Sample{CrashedAt: at(0), PortClosed: true, FilesChanged: true}, quiet, 0, seconds{}},
		"a save that ends":                       {Sample{World: true, SaveAnnounced: true}, logs(map[int]gamelog.NoticeKind{0: gamelog.SaveBegan, 100: gamelog.SaveEnded}), 0, seconds{saving: 100}},
		"a save that hangs":                      {Sample{World: true, SaveAnnounced: true}, quiet, 3600, seconds{saving: 900}},
		"a port that closes after the notice":    {Sample{World: true}, stops, 5, seconds{saving: 900}},
		"a freeze long after the notice":         {Sample{World: true}, stops, 60, seconds{}},
		"the save of an ephemeral server":        {Sample{SaveAnnounced: true}, stops, 0, seconds{}},
		"an upgrade that repeats its count":      {Sample{}, upgrades(101), 0, seconds{upgrading: 400}},
		"an upgrade that never ends":             {Sample{}, upgrades(total), 0, seconds{upgrading: total}},
	} {
		var activity Activity
		var got seconds
		one := map[bool]int{true: 1}
		for second := range total {
			test.sample.Now, test.sample.Ready = at(second), second < test.readyFor
			activity.Add(test.log(second), at(second))
			seen := activity.Observe(test.sample)
			got = seconds{got.saving + one[seen.GetSaving()], got.upgrading + one[activity.Upgrade.IsUnderWay(at(second))], got.dead + one[seen.GetDead()]}
		}
		if got != test.want {
			t.Errorf("%s: got %+v, want %+v", name, got, test.want)
		}
	}
}
