// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"time"

	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backoff"
)

// planShortRuns finds a game that keeps stopping. That is only reported, and delays nothing.
func (p *Plan) planShortRuns(in Input) {
	history := backoff.RunHistory{
		Servers: in.Servers, Startup: time.Duration(in.Group.Spec.StartupDeadlineSeconds) * time.Second,
		Closed: func(ordinal int) bool {
			if ordinal == model.NoOrdinal {
				return in.Boosts.Pin.Active() && in.Boosts.Pin.Replicas == 0
			}
			return stoppedOrdinals(in.Group)[ordinal] || ordinal >= int(ptr.Deref(in.Group.Spec.Replicas, 0))
		},
	}
	for _, runs := range in.Group.Status.ShortRuns {
		history.Previous = append(history.Previous, backoff.ShortRuns{
			Ordinal: int(ptr.Deref(runs.Ordinal, model.NoOrdinal)), Count: int(runs.Count), LastAt: model.FromAPITime(runs.LastEndedAt),
		})
	}
	var recheck time.Time
	p.ShortRuns, recheck = backoff.CountShortRuns(history, in.Now)
	p.Recheck = model.Earliest(p.Recheck, recheck)
}

// ShortRunsStatus returns the next status.shortRuns.
func (p *Plan) ShortRunsStatus() []v1alpha1.ShortRuns {
	var list []v1alpha1.ShortRuns
	for _, runs := range p.ShortRuns {
		entry := v1alpha1.ShortRuns{Count: int32(runs.Count), LastEndedAt: model.ToAPITime(runs.LastAt)}
		if runs.Ordinal != model.NoOrdinal {
			entry.Ordinal = new(int32(runs.Ordinal))
		}
		list = append(list, entry)
	}
	return list
}
