// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/manager/backuprun"
	"github.com/spawnery/spawnery-operator/internal/manager/claims/live"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
)

// Reconciler reconciles Backups.
type Reconciler struct {
	backuprun.Driver
}

// SetupWithManager registers the controller.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	err := backuprun.NewController(mgr, &v1alpha1.Backup{}, r.list).Named("backup").Complete(reconcile.AsReconciler(mgr.GetClient(), r))
	return kube.Wrap(err, "set up the backup controller")
}

func (r *Reconciler) list(ctx context.Context, namespace string) ([]*backuprun.Run, error) {
	backups, err := kube.ListBackups(ctx, r.Client, namespace, kube.UnfinishedRuns())
	all := make([]*backuprun.Run, len(backups))
	for i := range backups {
		all[i] = backuprun.OfBackup(&backups[i])
	}
	return all, err
}

// Reconcile advances one Backup. The cache is enough for a wait. Before the Backup starts or ends,
// the decision is made again with what the API server shows.
func (r *Reconciler) Reconcile(ctx context.Context, backup *v1alpha1.Backup) (ctrl.Result, error) {
	if run := backuprun.OfBackup(backup); run.Over() {
		return r.DeletePod(ctx, run)
	}
	observed, err := r.recordAndObserve(ctx, backup)
	switch {
	case apierrors.IsConflict(err):
		return ctrl.Result{RequeueAfter: result.StaleCacheDelay}, nil
	case err != nil:
		return ctrl.Result{}, client.IgnoreNotFound(err)
	case observed == nil:
		return ctrl.Result{RequeueAfter: backuprun.PollInterval}, nil
	case observed.annotateErr != nil && !observed.Started():
		decision, err := backuprun.BlockAfter(observed.annotateErr)
		return r.Report(ctx, observed.Observation, observed.Claim, backuprun.Outcome{Decision: observed.LimitWait(decision), Err: err})
	}
	decision := decide(observed)
	lock := r.Lock(observed.Observation, decision)
	defer lock.Release()
	if decision.Irreversible() {
		if observed, err = r.observe(ctx, r.Live, backup); err != nil {
			return ctrl.Result{}, err
		}
		decision = decide(observed)
	}
	if decision.Start {
		decision, err = r.start(ctx, lock, observed)
	}
	return r.Report(ctx, observed.Observation, observed.Claim, backuprun.Outcome{Decision: observed.LimitWait(decision), Err: err})
}

// recordAndObserve observes a Backup from the cache, and keeps its annotations up to date until it starts.
// It returns nil for a Backup that stays far back in its line.
func (r *Reconciler) recordAndObserve(ctx context.Context, backup *v1alpha1.Backup) (*observation, error) {
	shared, err := r.Observe(ctx, r.Client, backuprun.OfBackup(backup), backup.Spec.Repository)
	if err != nil || shared.StaysQueued() {
		return nil, err
	}
	observed, err := r.observeWorld(ctx, r.Client, shared, backup)
	if err != nil || observed.isAnnotated() {
		return observed, err
	}
	annotated := backup.DeepCopy()
	annotated.Annotations = observed.annotations()
	err = r.Client.Patch(ctx, annotated, client.MergeFromWithOptions(backup, client.MergeFromWithOptimisticLock{}), observed.Run.FieldOwner())
	if err == nil {
		*backup = *annotated
		return r.observe(ctx, r.Client, backup)
	}
	if apierrors.IsConflict(err) || apierrors.IsNotFound(err) {
		return nil, err
	}
	observed.annotateErr = kube.Wrap(err, "set the annotations")
	return observed, nil
}

// start creates the pod. Without a server, no agent can make the files hold still, so no other pod
// may be able to write to them.
func (r *Reconciler) start(ctx context.Context, lock *backuprun.Lock, observed *observation) (backuprun.Decision, error) {
	if !observed.isAnnotated() {
		return backuprun.Queue("the title, the members or the settings of the world have just changed"), nil
	}
	if observed.serverPod == nil {
		switch problem, err := live.CheckUsers(ctx, r.Live, observed.mount); {
		case err != nil:
			return backuprun.Decision{}, err
		case problem.Found():
			return backuprun.Block(v1alpha1.ReasonClaimInUse, problem.Message), nil
		}
	}
	failed, err := kube.ListBackups(ctx, r.Client, observed.backup.Namespace, kube.FailedRuns())
	if err != nil {
		return backuprun.Decision{}, err
	}
	earlier, err := r.BackupsOfWorld(ctx, observed.Observation)
	if err != nil {
		return backuprun.Decision{}, err
	}
	earlier = slices.DeleteFunc(earlier, func(b v1alpha1.Backup) bool { return b.Spec.Ordinal == nil && b.Status.ClaimName != observed.Claim })
	inputs := podInputs(observed)
	inputs.Job.Expected = observed.Expected(earlier, job.MaxExpected)
	inputs.Job.FailedUIDs = failedUIDs(earlier)
	inputs.SettlesImport = slices.ContainsFunc(failed, observed.wasUnreadable)
	inputs.Job.EndedPods = observed.endedPods(failed)
	return r.Launch(ctx, lock, observed.Observation, backuprun.Objects{Pod: inputs})
}
