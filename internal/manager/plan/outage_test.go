// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// awaitedWorld plays a sleeping world that a player waits for. Only the group's status lasts between two plans.
type awaitedWorld struct{ in Input }

func newAwaitedWorld(maxAwake int32) *awaitedWorld {
	in := inputFor(asleepGroup())
	in.Sleep.Awaited = []string{"survival-0"}
	if in.Group.Spec.PrivateWorlds.MaxAwake = maxAwake; maxAwake > 0 {
		in.Sleep.Titles, in.Group.Status.Worlds[0].Title = map[int]string{0: "ada"}, "ada"
	}
	return &awaitedWorld{in}
}

func (w *awaitedWorld) decide() Plan {
	p, status := Decide(w.in), &w.in.Group.Status
	streak := p.Failures.Streak
	status.ConsecutiveFailures, status.OutageAttempts = new(int32(max(streak.Failures, p.Worlds.MostFailures))), int32(streak.Outages)
	status.LastFailureAt, status.LastHungDownloadAt, status.Worlds = model.ToAPITime(streak.LastFailureAt), model.ToAPITime(streak.LastHangAt), p.Worlds.Status
	return p
}

// fail lets a start fail, and returns the pause until the next one. It returns 0 if there is none within an hour.
func (w *awaitedWorld) fail(run model.LastRun, revealed ...v1alpha1.Crash) time.Duration {
	failedAt := w.in.Now
	w.in.Servers = []model.Server{{Name: "survival-0", Phase: v1alpha1.ServerFailed, FailedAt: failedAt, LastRun: run}}
	for ; w.in.Now.Sub(failedAt) < time.Hour; w.in.Now = w.in.Now.Add(5 * time.Second) {
		switch p := w.decide(); {
		case len(p.Create) > 0:
			return w.in.Now.Sub(failedAt)
		case len(p.Remove) > 0:
			w.in.Servers, w.in.Group.Status.RecentCrashes = nil, revealed
		}
	}
	return 0
}

func TestASleepingWorldOutlastsAnOutage(t *testing.T) {
	for name, maxAwake := range map[string]int32{"public": 0, "private": 1} {
		t.Run(name, func(t *testing.T) {
			w := newAwaitedWorld(maxAwake)
			for attempt := range 40 {
				pause := 10 * time.Second << min(attempt, 4)
				if got := w.fail(model.LastRun{DownloadOutage: true}); got < pause || got > pause+10*time.Second {
					t.Fatalf("attempt %d: the pause is %s, want %s", attempt+1, got, pause)
				}
			}
			for attempt := range 10 {
				hang := v1alpha1.Crash{Time: metav1.NewTime(w.in.Now), Server: "survival-0", DownloadOutage: new(true)}
				if w.fail(model.LastRun{}, hang) == 0 || *w.in.Group.Status.ConsecutiveFailures != 0 {
					t.Fatalf("hang %d was counted: %+v", attempt+1, w.in.Group.Status)
				}
			}
			for attempt := 1; attempt <= 6; attempt++ {
				if gaveUp := w.fail(model.LastRun{}, w.in.Group.Status.RecentCrashes...) == 0; gaveUp != (attempt == 6) {
					t.Fatalf("after failure %d, the group has given up: %t", attempt, gaveUp)
				}
			}
		})
	}
}
