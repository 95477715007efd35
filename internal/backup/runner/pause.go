// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"errors"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
)

// maxPauses limits the attempts while the game turns autosave on. Old Forge does that for each dimension
// that it loads (MinecraftForge/MinecraftForge d3f0184, DimensionManager.initDimension).
const maxPauses = 3

// whilePaused runs work while the game's autosave is off. It may run work again.
func (r *run) whilePaused(ctx context.Context, work func(context.Context) error) error {
	limits := job.PauseLimits{Interval: r.Limits.Interval, Agent: r.Limits.Agent, OtherPause: r.Limits.OtherBackup}
	pauser := job.Pauser{Agent: r.Spec.Agent, Clock: r.Clock, Limits: limits, OnStep: r.progress.step}
	var err error
	for range maxPauses {
		err = pauser.While(ctx, work)
		if _, repeatable := errors.AsType[job.RepeatableError](err); !repeatable {
			break
		}
	}
	if refusal, ok := errors.AsType[job.NotPausedError](err); ok {
		return fail(job.AutosaveNotPaused, "%s", refusal)
	}
	return err
}
