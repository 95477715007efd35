// SPDX-License-Identifier: Apache-2.0

package vitals

import (
	"testing"
	"time"
)

func TestRequestedSaveCountsWhileTheGameAnswersPings(t *testing.T) {
	var activity Activity
	began := time.Unix(1_800_000_000, 0)
	for _, step := range []struct {
		after           time.Duration
		requested, want bool
	}{{0, true, true}, {14 * time.Minute, true, true}, {16 * time.Minute, true, false}, {17 * time.Minute, false, false}, {18 * time.Minute, true, true}} {
		sample := Sample{Now: began.Add(step.after), World: true, Ready: true, Loaded: true, SaveRequested: step.requested}
		if got := activity.Observe(sample).GetSaving(); got != step.want {
			t.Errorf("after %s, saving = %t, want %t", step.after, got, step.want)
		}
	}
	if !activity.Observe(Sample{Now: began.Add(time.Hour), World: true, PodStopping: true, SaveUnconfirmed: true}).GetSaveUnconfirmed() {
		t.Error("a stop whose save the game has not confirmed is not reported")
	}
}
