// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/backuprun"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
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
	var backups v1alpha1.BackupList
	err := r.Client.List(ctx, &backups, client.InNamespace(namespace), client.UnsafeDisableDeepCopy)
	all := make([]*backuprun.Run, len(backups.Items))
	for i := range backups.Items {
		all[i] = backuprun.OfBackup(&backups.Items[i])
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

// recordAndObserve observes a Backup from the cache, and sets its annotations. The title tells the
// Backups of a private world from those of an earlier world with the same ordinal.
func (r *Reconciler) recordAndObserve(ctx context.Context, backup *v1alpha1.Backup) (*observation, error) {
	if err := r.annotateOnce(ctx, backup, v1alpha1.AnnotationOriginalUID, string(backup.UID)); err != nil {
		return nil, err
	}
	observed, err := r.observe(ctx, r.Client, backup)
	if err != nil || observed.claim == nil || claims.TitleOf(observed.claim) == "" || backup.Annotations[v1alpha1.AnnotationWorldTitle] != "" {
		return observed, err
	}
	if err := r.annotateOnce(ctx, backup, v1alpha1.AnnotationWorldTitle, claims.TitleOf(observed.claim)); err != nil {
		return nil, err
	}
	return r.observe(ctx, r.Client, backup)
}

// annotateOnce sets an annotation that a Backup does not have yet.
func (r *Reconciler) annotateOnce(ctx context.Context, backup *v1alpha1.Backup, key, value string) error {
	if backup.Annotations[key] != "" {
		return nil
	}
	patch := client.MergeFromWithOptions(backup.DeepCopy(), client.MergeFromWithOptimisticLock{})
	metav1.SetMetaDataAnnotation(&backup.ObjectMeta, key, value)
	return kube.Wrap(r.Client.Patch(ctx, backup, patch, backuprun.OfBackup(backup).FieldOwner()), "set the annotation %s", key)
}

// start creates the pod. Without a server, no agent can make the files hold still, so no other pod
// may be able to write to them.
func (r *Reconciler) start(ctx context.Context, lock *backuprun.Lock, observed *observation) (backuprun.Decision, error) {
	if observed.serverPod == nil {
		switch problem, err := live.CheckUsers(ctx, r.Live, observed.mount); {
		case err != nil:
			return backuprun.Decision{}, err
		case problem.Found():
			return backuprun.Block(v1alpha1.ReasonClaimInUse, problem.Message), nil
		}
	}
	return r.Launch(ctx, lock, observed.Observation, backuprun.Objects{Pod: podInputs(observed)})
}
