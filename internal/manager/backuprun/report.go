// SPDX-License-Identifier: Apache-2.0

package backuprun

import (
	"context"
	"errors"
	"fmt"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/decoding"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
)

// LimitWait fails a run that has been blocked for BlockedTimeout. It returns other decisions as they
// are.
func (o *Observation) LimitWait(decision Decision) Decision {
	if since := o.Run.Status.BlockedSince; decision.Blocked && since != nil && o.Now.Sub(since.Time) >= BlockedTimeout {
		return timeOut(decision, BlockedTimeout)
	}
	return decision
}

// Describe names a snapshot and its size.
func Describe(snapshot job.Result) string {
	return fmt.Sprintf("snapshot %.8s (%s, %s)",
		snapshot.SnapshotID, english.Plural(int(max(0, snapshot.Files)), "file", ""), humanize.IBytes(uint64(max(0, snapshot.SizeBytes))))
}

// Report writes a decision to the status, records its event, and then deletes the pod of a run that
// has ended. claim is the value of status.claimName.
func (d *Driver) Report(ctx context.Context, observed *Observation, claim string, outcome Outcome) (ctrl.Result, error) {
	err := outcome.Err
	if outcome.Made() {
		next, conditions := observed.nextStatus(outcome.Decision)
		next.ClaimName = claim
		if observed.Run.Status.StartedAt == nil {
			next.Repository = observed.Repository.Key()
		}
		// The pod's result is read again only until the run's own status is written.
		writeErr := errors.Join(d.markRemoved(ctx, observed, outcome.Result.Removed), d.markLost(ctx, observed, outcome.Result))
		if writeErr == nil {
			writeErr = d.writeStatus(ctx, observed.Run, next)
		}
		if writeErr == nil {
			conditions.RecordEvents(d.Events, observed.Run.Object)
		}
		err = errors.Join(err, writeErr)
	}
	switch {
	case errors.Is(err, errOutdated):
		return ctrl.Result{RequeueAfter: result.StaleCacheDelay}, nil
	case apierrors.IsInvalid(err) && decoding.Problem(observed.Run) != "":
		// The value also makes the API server refuse the status, so only an event can name it.
		d.Events.Eventf(observed.Run.Object, nil, corev1.EventTypeWarning, v1alpha1.ReasonPodRefused, v1alpha1.EventActionRefuse, "%s", decoding.Problem(observed.Run))
	case err != nil:
		return ctrl.Result{}, err
	case observed.Run.Over() && observed.Pod != nil && observed.Pod.DeletionTimestamp == nil:
		return d.deletePod(ctx, observed.Pod)
	}
	return ctrl.Result{RequeueAfter: outcome.Recheck}, nil
}

// Outcome is a decision after it was acted on, and the error of that action.
type Outcome struct {
	Decision
	Err error
}

func (o *Observation) nextStatus(decision Decision) (Status, *status.Conditions) {
	next := o.Run.Status
	next.Phase, next.ObservedGeneration = decision.Phase, new(o.Run.GetGeneration())
	switch {
	case !decision.Blocked:
		next.BlockedSince = nil
	case next.BlockedSince == nil:
		next.BlockedSince = timeOf(o.Now)
	}
	if o.Pod != nil {
		next.PodName = o.Pod.Name
		if next.StartedAt == nil {
			next.StartedAt = timeOf(o.Pod.CreationTimestamp.Time)
		}
	}
	if decision.Phase.Ended() {
		next.CompletedAt, next.RepositoryID = timeOf(o.Now), decision.Result.RepositoryID
	}
	if decision.Phase == v1alpha1.RunSucceeded {
		o.recordResult(&next, decision.Result)
	}
	conditions := status.NewConditions(next.Conditions, o.Run.GetGeneration(), o.Now)
	setConditions(conditions, decision)
	next.Conditions = conditions.List()
	return next, conditions
}

func (o *Observation) recordResult(next *Status, snapshot job.Result) {
	for _, world := range snapshot.Worlds {
		next.Worlds = append(next.Worlds, v1alpha1.StoredWorld{Ordinal: &world.Ordinal, SnapshotID: world.SnapshotID, Title: world.Title, Players: world.Members})
	}
	next.SnapshotID, next.SizeBytes, next.Files = snapshot.SnapshotID, new(max(0, snapshot.SizeBytes)), new(max(0, snapshot.Files))
	next.Software = v1alpha1.WorldSoftware(snapshot.Software.Checked())
	if year := snapshot.SnapshotTime.Year(); year >= 1970 && year < 9999 {
		next.SnapshotTime = timeOf(snapshot.SnapshotTime)
	}
	if o.Run.Kind == podspec.KindBackup {
		next.AddedBytes, next.Content = new(max(0, snapshot.AddedBytes)), claims.ContentOf(snapshot.Content)
		next.EarlierTerrainBytes = min(max(0, snapshot.EarlierTerrain), claims.MaxTerrainBytes)
	} else {
		next.Warning = clean(snapshot.Message)
		next.JoinRulesOrigin = fmt.Sprintf("%.64s", snapshot.RulesOrigin)
	}
}

func setConditions(conditions *status.Conditions, decision Decision) {
	switch decision.Phase {
	case v1alpha1.RunSucceeded:
		conditions.True(v1alpha1.ConditionSucceeded, decision.Reason, decision.Message)
	case v1alpha1.RunFailed:
		conditions.False(v1alpha1.ConditionSucceeded, decision.Reason, decision.Message)
		cause, _ := conditions.Get(v1alpha1.ConditionSucceeded)
		conditions.Stalled(cause)
	case v1alpha1.RunPending, v1alpha1.RunRunning:
		conditions.Unknown(v1alpha1.ConditionSucceeded, decision.Reason, decision.Message)
		cause, _ := conditions.Get(v1alpha1.ConditionSucceeded)
		conditions.Reconciling(cause)
	}
}

// writeStatus returns errOutdated if the run has changed or is gone.
func (d *Driver) writeStatus(ctx context.Context, run *Run, next Status) error {
	if equality.Semantic.DeepEqual(run.Status, next) {
		return nil
	}
	version := run.GetResourceVersion()
	err := kube.ApplyStatus(ctx, d.Client, run.FieldOwner(), run.Object, &run.Status, &next)
	switch {
	case apierrors.IsConflict(err), err == nil && run.GetResourceVersion() == version:
		return errOutdated
	case err == nil:
		run.Status = next
	}
	return err
}
