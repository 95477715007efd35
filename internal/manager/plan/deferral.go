// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"time"

	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
)

// defaultWarningSeconds is the default of scheduledRestart.warningSeconds. It also applies without a
// schedule.
const defaultWarningSeconds = 300

// DeferralOf converts spec.deferUpdate of a persistent group, and its state. A group announces one
// restart at a time, so a deferred update shares the announcement with the scheduled restarts.
func DeferralOf(group *v1alpha1.ServerGroup) ordinals.Deferral {
	spec, restarts := &group.Spec, &group.Status.ScheduledRestart
	warningSeconds := min(ptr.Deref(spec.ScheduledRestart.WarningSeconds, defaultWarningSeconds), spec.DeferUpdate.MaxDelaySeconds)
	return ordinals.Deferral{
		Until:     spec.DeferUpdate.Until,
		MaxDelay:  time.Duration(spec.DeferUpdate.MaxDelaySeconds) * time.Second,
		Warning:   time.Duration(warningSeconds) * time.Second,
		Sleeps:    group.SleepSeconds() > 0,
		Since:     model.FromAPITime(group.Status.UpdateDeferredSince),
		Announced: ordinals.Announcement{Server: restarts.AnnouncedServer, Time: model.FromAPITime(restarts.AnnouncedTime)},
	}
}

// UpdateDeferred reports whether the rollout has nothing left to do but wait for deferUpdate.
func (p *Plan) UpdateDeferred() bool {
	progress := p.Rollout.Progress
	return progress.Old > 0 && progress.Old == len(p.Deferred.Servers) && progress.Leaving == 0
}
