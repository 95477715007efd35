// SPDX-License-Identifier: Apache-2.0

package worlds

import (
	"fmt"
	"time"

	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
)

// mayRestartOnSchedule reports whether the schedule could delete a server in this reconcile. It
// excludes a server that waits for its players, because that can take days and the check of its claim
// calls the API server.
func mayRestartOnSchedule(group *v1alpha1.ServerGroup, server *model.Server, now time.Time) bool {
	if ptr.Deref(group.Spec.ScheduledRestart.OnlyWhenEmpty, false) && server.MayHavePlayers(now) {
		return false
	}
	state := &group.Status.ScheduledRestart
	becomesDue := state.NextScheduleTime != nil && !now.Before(state.NextScheduleTime.Time)
	return becomesDue || (ptr.Deref(state.InProgress, false) && server.ReadySince.Before(model.FromAPITime(state.LastScheduleTime)))
}

// reportRestarts sets the condition RestartScheduled.
func (s *State) reportRestarts(conditions *status.Conditions, decided plan.Plan) {
	restarts, times := decided.Restarts, decided.RestartTimes
	switch {
	case s.invalidRestarts != nil:
		conditions.False(v1alpha1.ConditionRestartScheduled, v1alpha1.ReasonInvalidSchedule, "spec.scheduledRestart."+s.invalidRestarts.Error())
	case s.restarts == nil:
	case restarts.Note != "":
		conditions.True(v1alpha1.ConditionRestartScheduled, v1alpha1.ReasonRestarting, restarts.Note)
	case len(restarts.Missed) > 0:
		conditions.False(v1alpha1.ConditionRestartScheduled, v1alpha1.ReasonRestartMissed, fmt.Sprintf(
			"%s: the restart scheduled for %s was skipped, because it could not start within an hour. Possible causes: the manager was not running, "+
				"another server was not Ready, or a backup had not ended. The next restart is due at %s",
			shorten.Join(restarts.Missed, maxListedServers), model.FormatTime(times.Last), model.FormatTime(times.Next)))
	default:
		conditions.True(v1alpha1.ConditionRestartScheduled, v1alpha1.ReasonScheduled, "the next restart is due at "+model.FormatTime(times.Next))
	}
}

func (s *State) restartStatus(decided plan.Plan, outcome result.Outcome) v1alpha1.ScheduledRestartStatus {
	if s.restarts == nil {
		return v1alpha1.ScheduledRestartStatus{}
	}
	built := v1alpha1.ScheduledRestartStatus{
		LastScheduleTime: model.ToAPITime(decided.RestartTimes.Last),
		NextScheduleTime: model.ToAPITime(decided.RestartTimes.Next),
		LastRestartTime:  s.Group.Status.ScheduledRestart.LastRestartTime,
		AnnouncedServer:  decided.Restarts.Announced.Server,
		AnnouncedTime:    model.ToAPITime(decided.Restarts.Announced.Time),
	}
	if decided.Restarts.InProgress {
		built.InProgress = new(true)
	}
	if decided.Restarts.Deletes && outcome.Err == nil {
		built.LastRestartTime = model.ToAPITime(s.Now)
	}
	return built
}
