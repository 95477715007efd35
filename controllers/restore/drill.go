// SPDX-License-Identifier: Apache-2.0

package restore

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/manager/backuprun"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	backupplan "github.com/spawnery/spawnery-operator/internal/manager/plan/backups"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// decideDrill returns the next state of a drill that has not ended.
func decideDrill(o *observation) backuprun.Decision {
	if !o.Started() {
		return backuprun.FirstDecision(o.awaitGroup, o.CheckRepository, o.TakeTurn)
	}
	decision := o.FollowPod(startTimeout)
	if end := o.GiveWay(); end.Made() && !decision.Phase.Ended() {
		return end
	}
	return decision
}

// decideListing lets the search of a new group succeed if its first backup has yet to create the repository.
func decideListing(o *observation) backuprun.Decision {
	decision := decideDrill(o)
	if podspec.IsSearch(o.restore) && decision.Reason == v1alpha1.ReasonRepositoryNotFound {
		return backuprun.Decision{Phase: v1alpha1.RunSucceeded, Message: "The repository does not exist yet."}
	}
	return decision
}

// startDrill creates a pod with the job of the Restore which the drill stands for.
func (r *Reconciler) startDrill(ctx context.Context, lock *backuprun.Lock, o *observation) (backuprun.Decision, error) {
	inputs := podInputs(o, podspec.BuildRestoredClaim(o.restore, o.Group))
	if ordinal, counts := podspec.DrilledOrdinal(o.restore); counts {
		backups, err := kube.ListBackups(ctx, r.Client, o.restore.Namespace, kube.BackupsOfOrdinal(o.Run.Group, &ordinal))
		if err != nil {
			return backuprun.Decision{}, err
		}
		inputs.Job.LastBackup, inputs.Job.Expected = o.lastBackup(backups), o.Expected(backups, job.MaxExpected)
	}
	return r.Launch(ctx, lock, o.Observation, backuprun.Objects{Pod: inputs})
}

func (r *Reconciler) startListing(ctx context.Context, lock *backuprun.Lock, o *observation) (backuprun.Decision, error) {
	inputs := podInputs(o, podspec.BuildRestoredClaim(o.restore, o.Group))
	backups, err := kube.ListBackups(ctx, r.Client, o.restore.Namespace, kube.RunsOfGroup(o.Run.Group))
	if err != nil {
		return backuprun.Decision{}, err
	}
	limit := job.MaxExpected
	if podspec.IsCheck(o.restore) {
		inputs.Job.Check, limit = true, job.MaxExpectedByCheck
		inputs.Job.SeriesStart, _ = backupplan.DueTimeOf(o.restore.Name)
	}
	inputs.Job.ListWorlds, inputs.Job.Expected = true, o.Expected(backups, limit)
	return r.Launch(ctx, lock, o.Observation, backuprun.Objects{Pod: inputs})
}

func finishDrill(_ context.Context, _ *observation, success backuprun.Decision) (backuprun.Decision, error) {
	return pass(success, fmt.Sprintf("%s of %s was read completely and is intact; nothing was restored",
		backuprun.Describe(success.Result), model.FormatTime(success.Result.SnapshotTime))), nil
}

func finishListing(_ context.Context, o *observation, success backuprun.Decision) (backuprun.Decision, error) {
	if podspec.IsCheck(o.restore) {
		return pass(success, "the repository was checked"), nil
	}
	return pass(success, "the repository's list of snapshots was read"), nil
}

func finishFetch(_ context.Context, _ *observation, success backuprun.Decision) (backuprun.Decision, error) {
	success.Message = strings.TrimSpace(fmt.Sprintf("the files of %s were sent to the client, and no claim was changed. %s", backuprun.Describe(success.Result), success.Message))
	return success, nil
}

func pass(success backuprun.Decision, done string) backuprun.Decision {
	warning := success.Message
	success.Reason, success.Message = v1alpha1.ReasonDrillPassed, done
	if warning != "" {
		success.Message += ". " + warning
	}
	return success
}

// lastBackup returns the time of the newest snapshot that the Backups of the drill's ordinal have reported
// for its title and its repository, or zero.
func (o *observation) lastBackup(backups []v1alpha1.Backup) time.Time {
	var last time.Time
	for i := range backups {
		status := &backups[i].Status
		if status.Repository == o.Repository.Key() && backups[i].Annotations[v1alpha1.AnnotationWorldTitle] == o.restore.Spec.Source.Title {
			last = model.Later(last, model.FromAPITime(status.SnapshotTime).UTC())
		}
	}
	return last
}
