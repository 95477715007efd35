// SPDX-License-Identifier: Apache-2.0

package restore

import (
	"cmp"
	"context"
	"fmt"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/backuprun"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/claims/live"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/rejection"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// releaseRetryDelay is the delay before a refused change of the claim's label is tried again.
const releaseRetryDelay = 30 * time.Second

// Reconciler reconciles Restores.
type Reconciler struct {
	backuprun.Driver
}

// SetupWithManager registers the controller.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	err := backuprun.NewController(mgr, &v1alpha1.Restore{}, r.list).Named("restore").Complete(reconcile.AsReconciler(mgr.GetClient(), r))
	return kube.Wrap(err, "set up the restore controller")
}

func (r *Reconciler) list(ctx context.Context, namespace string) ([]*backuprun.Run, error) {
	restores, err := kube.ListRestores(ctx, r.Client, namespace, kube.UnfinishedRuns())
	all := make([]*backuprun.Run, len(restores))
	for i := range restores {
		all[i] = backuprun.OfRestore(&restores[i])
	}
	return all, err
}

// mode holds the steps that differ between the kinds of Restores.
type mode struct {
	decide func(*observation) backuprun.Decision
	start  func(context.Context, *backuprun.Lock, *observation) (backuprun.Decision, error)
	// finish completes a success, whose message is the pod's warning so far.
	finish func(context.Context, *observation, backuprun.Decision) (backuprun.Decision, error)
}

func (r *Reconciler) modeOf(restore *v1alpha1.Restore) mode {
	switch {
	case restore.ListsWorlds():
		return mode{decideListing, r.startListing, finishListing}
	case restore.FetchesFiles():
		return mode{decideDrill, r.startDrill, finishFetch}
	case restore.Stages():
		return mode{decideStage, r.startStage, finishStage}
	case restore.IsDrill():
		return mode{decideDrill, r.startDrill, finishDrill}
	}
	return mode{decide, r.start, r.finish}
}

// Reconcile advances one Restore. The cache is enough for a wait. Before the Restore starts or ends,
// the decision is made again with what the API server shows.
func (r *Reconciler) Reconcile(ctx context.Context, restore *v1alpha1.Restore) (ctrl.Result, error) {
	if run := backuprun.OfRestore(restore); run.Over() {
		return r.DeletePod(ctx, run)
	}
	mode := r.modeOf(restore)
	observed, err := r.observe(ctx, r.Client, restore)
	if err != nil {
		return ctrl.Result{}, err
	}
	decision := mode.decide(observed)
	lock := r.Lock(observed.Observation, decision)
	defer lock.Release()
	if decision.Irreversible() {
		if observed, err = r.observe(ctx, r.Live, restore); err != nil {
			return ctrl.Result{}, err
		}
		decision = mode.decide(observed)
	}
	switch {
	case decision.Start:
		decision, err = mode.start(ctx, lock, observed)
	case decision.Phase == v1alpha1.RunSucceeded:
		decision, err = mode.finish(ctx, observed, decision)
	}
	created := restore.Status.ClaimName
	if observed.ownsClaim() || restore.Stages() {
		created = observed.Claim
	}
	return r.Report(ctx, observed.Observation, created, backuprun.Outcome{Decision: observed.addRemedy(observed.LimitWait(decision)), Err: err})
}

func (r *Reconciler) observe(ctx context.Context, reader client.Reader, restore *v1alpha1.Restore) (*observation, error) {
	shared, err := r.Observe(ctx, reader, backuprun.OfRestore(restore), restore.Spec.Repository)
	if err != nil {
		return nil, err
	}
	observed := &observation{Observation: shared, restore: restore}
	if shared.Claim = naming.RestoredClaimName(restore); shared.Claim != "" {
		observed.claim, err = live.Claim(ctx, reader, restore.Namespace, shared.Claim)
	} else if restore.Stages() {
		err = observeStage(ctx, reader, observed)
	}
	return observed, err
}

// start creates the claim and the pod. A pod that already names the claim, for example after an
// earlier claim with that name was deleted, would mount it at once.
func (r *Reconciler) start(ctx context.Context, lock *backuprun.Lock, observed *observation) (backuprun.Decision, error) {
	switch pod, err := live.FindMounter(ctx, r.Live, observed.restore.Namespace, observed.Claim); {
	case err != nil:
		return backuprun.Decision{}, err
	case pod != nil:
		return backuprun.Block(v1alpha1.ReasonClaimInUse, fmt.Sprintf(
			"pod %s references claim %s, and would mount the claim before the restore finishes; delete that pod", pod.Name, observed.Claim)), nil
	}
	var objects backuprun.Objects
	if observed.claim == nil {
		objects.Claim = podspec.BuildRestoredClaim(observed.restore, observed.Group)
		objects.Pod = podInputs(observed, objects.Claim)
	} else {
		objects.Pod = podInputs(observed, observed.claim)
	}
	decision, err := r.Launch(ctx, lock, observed.Observation, objects)
	if objects.Claim != nil && objects.Claim.UID != "" {
		observed.claim = objects.Claim
	}
	return decision, err
}

func (r *Reconciler) finish(ctx context.Context, observed *observation, success backuprun.Decision) (backuprun.Decision, error) {
	target, err := r.findTarget(ctx, observed)
	if err != nil {
		return backuprun.Decision{}, err
	}
	success.Message = observed.describeSuccess(success, target)
	return r.releaseClaim(ctx, observed, success)
}

// findTarget returns the ordinal that is to get the restored world, or nil if that is unknown. A private
// world goes to its assignment, because the ordinal of its snapshot may now be another player's.
func (r *Reconciler) findTarget(ctx context.Context, observed *observation) (*int32, error) {
	switch spec := &observed.restore.Spec; {
	case spec.TargetOrdinal != nil, observed.Group == nil, spec.Source.Title == "" && !observed.Group.HasPrivateWorlds():
		return cmp.Or(spec.TargetOrdinal, spec.Source.Ordinal), nil
	default:
		assignments, all, err := r.Assignments.ListWithClaims(ctx, r.Client, observed.Group)
		return claims.NewSurvey(observed.Group, assignments, all).OrdinalTitled(spec.Source.Title), err
	}
}

// releaseClaim removes the label that keeps servers off the claim. It comes before the status, so
// that the claim of a Restore that has succeeded is always usable.
func (r *Reconciler) releaseClaim(ctx context.Context, observed *observation, success backuprun.Decision) (backuprun.Decision, error) {
	if !claims.IsRestoring(observed.claim) {
		return success, nil
	}
	released := observed.claim.DeepCopy()
	delete(released.Labels, v1alpha1.LabelRestoring)
	patch := client.MergeFromWithOptions(observed.claim, client.MergeFromWithOptimisticLock{})
	switch err := r.Client.Patch(ctx, released, patch, observed.Run.FieldOwner()); {
	case err == nil:
		return success, nil
	case rejection.Reason(err) == "":
		return backuprun.Decision{}, fmt.Errorf("mark claim %s as restored: %w", released.Name, err)
	default:
		return backuprun.Decision{Phase: v1alpha1.RunRunning, Reason: v1alpha1.ReasonPermissionDenied, Recheck: releaseRetryDelay, Message: fmt.Sprintf(
			"the files are restored and verified, but the operator is not permitted to mark the claim as complete: %v. Apply the admission policy "+
				"of this version, or run: kubectl label pvc %s -n %s %s-", err, released.Name, released.Namespace, v1alpha1.LabelRestoring)}, nil
	}
}
