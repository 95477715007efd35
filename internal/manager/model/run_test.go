// SPDX-License-Identifier: Apache-2.0

package model_test

import (
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

func TestOutcomeOfARun(t *testing.T) {
	const clean, failing = model.RunExitedCleanly, model.RunExitedWithError
	for name, tt := range map[string]struct {
		run  model.Run
		want v1alpha1.RunOutcome
	}{
		"an error before Ready":      {model.Run{Event: failing}, v1alpha1.RunFailedStart},
		"code 0 before Ready":        {model.Run{Event: clean, World: true, RoundEnded: true}, v1alpha1.RunFailedStart},
		"silence before Ready":       {model.Run{Event: model.RunFrozen}, v1alpha1.RunFailedStart},
		"a deadline before Ready":    {model.Run{Event: model.RunTimedOut}, v1alpha1.RunFailedStart},
		"a deadline after Ready":     {model.Run{Event: model.RunTimedOut, WasReady: true}, v1alpha1.RunUnready},
		"silence after Ready":        {model.Run{Event: model.RunFrozen, WasReady: true}, v1alpha1.RunFreeze},
		"an error after the round":   {model.Run{Event: failing, WasReady: true, RoundEnded: true}, v1alpha1.RunCrash},
		"code 0 with a crash report": {model.Run{Event: clean, WasReady: true, World: true, CrashReported: true}, v1alpha1.RunCrash},
		"code 0 in a world":          {model.Run{Event: clean, WasReady: true, World: true}, v1alpha1.RunStop},
		"code 0 after the round":     {model.Run{Event: clean, WasReady: true, RoundEnded: true}, v1alpha1.RunStop},
		"code 0 after a minute":      {model.Run{Event: clean, WasReady: true, ReadyFor: time.Minute}, v1alpha1.RunStop},
		"code 0 in the first minute": {model.Run{Event: clean, WasReady: true, ReadyFor: 59 * time.Second}, v1alpha1.RunCrash},
	} {
		if got := tt.run.Outcome(); got != tt.want {
			t.Errorf("%s: outcome = %s, want %s", name, got, tt.want)
		}
	}
}
