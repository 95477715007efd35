// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"errors"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
)

// whilePaused runs work while the game's autosave is off.
func (r *run) whilePaused(ctx context.Context, work func(context.Context) error) error {
	limits := job.PauseLimits{Interval: r.Limits.Interval, Agent: r.Limits.Agent, OtherPause: r.Limits.OtherBackup}
	err := job.Pauser{Agent: r.Spec.Agent, Clock: r.Clock, Limits: limits, OnStep: r.progress.step}.While(ctx, work)
	if refusal, ok := errors.AsType[job.NotPausedError](err); ok {
		return fail(job.AutosaveNotPaused, "%s", refusal)
	}
	return err
}
