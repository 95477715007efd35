// SPDX-License-Identifier: Apache-2.0

package server

import (
	"cmp"
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/claims/live"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/phase"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/status/catalogue"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// hasWorld reports whether the server keeps its world on a PersistentVolumeClaim.
func hasWorld(server *v1alpha1.Server, group *v1alpha1.ServerGroup) bool {
	return group != nil && !group.IsEphemeral() && server.Spec.Ordinal != nil
}

// mountOf describes the claim that the Server's pod mounts. Until the pod is created, that is the
// claim that the group's spec gives the ordinal.
func mountOf(server *v1alpha1.Server, observed *observation) claims.Mount {
	mount := claims.NextMount(observed.group, server)
	created := observed.pod != nil || server.Status.PodUID != "" || observed.podState == phase.PodNotObserved
	if current := podspec.CurrentClaim(server, observed.pod); created && current != mount.Claim {
		mount.Claim, mount.SubPath, mount.Existing = current, "", current != naming.DataClaimName(server.Name)
	}
	return mount
}

// observeClaim sets PodClaimUnavailable if the server's PersistentVolumeClaim must not be mounted.
// A server in that state waits and never fails. The check runs only until the pod is created. It
// asks the API server about a claim of storage.existingClaims, and about any claim that blocked an
// earlier reconcile.
func (r *Reconciler) observeClaim(ctx context.Context, server *v1alpha1.Server, observed *observation) error {
	if !hasWorld(server, observed.group) {
		return nil
	}
	observed.mount = mountOf(server, observed)
	if err := r.observePrivateWorld(ctx, server, observed); err != nil || observed.podState != phase.PodNotCreated {
		return err
	}
	return r.observeNewMount(ctx, server, observed)
}

// observeNewMount checks the claim of a server whose pod is not created yet.
func (r *Reconciler) observeNewMount(ctx context.Context, server *v1alpha1.Server, observed *observation) error {
	wasBlocked := observe.HoldOf(server).IsOnClaim()
	reader := r.Live
	if !wasBlocked && !observed.mount.Existing {
		reader = r.Client
	}
	claim, err := live.Claim(ctx, reader, server.Namespace, observed.mount.Claim)
	if err != nil {
		return err
	}
	observed.claimProblem = cmp.Or(observed.checkNewMount(claim), observed.hold)
	if observed.mount.Existing {
		observed.claimProblem = cmp.Or(observed.claimProblem, claims.CheckVolume(claim))
	}
	checks := []func() (claims.Problem, error){
		func() (claims.Problem, error) { return r.checkOtherWorlds(ctx, server, observed, claim) },
		func() (claims.Problem, error) { return r.checkImage(ctx, server, observed) },
	}
	if wasBlocked {
		checks = append(checks, func() (claims.Problem, error) { return live.CheckUsers(ctx, r.Live, observed.mount) })
	}
	for _, check := range checks {
		if err == nil && !observed.claimProblem.Found() {
			observed.claimProblem, err = check()
		}
	}
	if observed.claimProblem.Found() {
		observed.podState = phase.PodClaimUnavailable
	}
	return err
}

// waitForClaim reports a problem with a claim. It polls, because the cache lacks unlabelled claims
// and foreign pods.
func waitForClaim(problem claims.Problem) result.Outcome {
	if catalogue.WaitOf(problem.Reason).PollsFast {
		return result.Wait(nameConflictPollInterval, problem.Reason, problem.Message)
	}
	return result.Wait(kube.RejectedRetryDelay, problem.Reason, problem.Message)
}

// reconcileClaim reconciles the claim of a persistent server. It creates the claim before the pod, waits
// if the claim cannot be mounted, and grows it to the group's storage size.
func (r *Reconciler) reconcileClaim(ctx context.Context, rs *reconcileState) result.Outcome {
	if !hasWorld(rs.server, rs.observed.group) {
		return result.Continue()
	}
	rs.resizeError = rs.server.Status.StorageResizeError
	rs.resizePending = ptr.Deref(rs.server.Status.StorageResizePending, false)
	if rs.observed.claimProblem.Found() {
		return waitForClaim(rs.observed.claimProblem)
	}
	claim, outcome := r.ensureClaim(ctx, rs)
	if claim == nil {
		return outcome
	}
	if pod := rs.observed.pod; pod != nil && claim.DeletionTimestamp != nil {
		return result.Wait(kube.RejectedRetryDelay, v1alpha1.ReasonClaimTerminating, fmt.Sprintf(
			"claim %s is being deleted. The claim and its world are removed as soon as pod %s stops, and this cannot be "+
				"canceled. %s", claim.Name, pod.Name, claims.Rescue(pod.Namespace, pod.Name)))
	}
	if problem := rs.observed.mount.Check(claim); problem.Found() {
		return waitForClaim(problem)
	}
	if rs.observed.mount.Claim != podspec.NextClaim(rs.observed.group, rs.server) {
		// The ordinal is about to leave this claim, so it is not expanded.
		return result.Continue()
	}
	return r.growClaim(ctx, rs, claim)
}

// ensureClaim returns the claim, and creates it if necessary. It never creates a claim of
// storage.existingClaims. A new claim has no owner reference, so deleting a group by mistake does
// not delete a world.
func (r *Reconciler) ensureClaim(ctx context.Context, rs *reconcileState) (*corev1.PersistentVolumeClaim, result.Outcome) {
	if mount := rs.observed.mount; mount.Existing {
		existing, err := live.Claim(ctx, r.Client, mount.Namespace, mount.Claim)
		return existing, result.FromError(err)
	}
	desired := podspec.WithTitle(podspec.BuildDataClaim(rs.observed.group.DeepCopy(), *rs.server.Spec.Ordinal), rs.observed.privateWorld.GetTitle())
	existing, err := live.Claim(ctx, r.Client, desired.Namespace, desired.Name)
	if err != nil {
		return nil, result.Retry(err)
	}
	lacksTitle := rs.observed.privateWorld != nil && rs.observed.privateWorld.GetTitle() == ""
	if existing != nil || !rs.needsPod() || lacksTitle {
		// If the server needs no pod, one has already mounted the claim. A claim that is
		// missing then means that the cache is stale or the label was removed, so it is not created
		// again.
		return existing, result.Continue()
	}
	err = r.Client.Create(ctx, desired, fieldOwner)
	if err == nil {
		return desired, result.Continue()
	}
	if !apierrors.IsAlreadyExists(err) {
		return nil, kube.OutcomeOfCreate(fmt.Errorf("create claim %s: %w", desired.Name, err))
	}
	existing, err = live.Claim(ctx, r.Live, desired.Namespace, desired.Name)
	switch {
	case err != nil:
		return nil, result.Retry(err)
	case existing == nil:
		// The claim was deleted between the two calls.
		return nil, result.Wait(shortRetryDelay, "", "")
	}
	return existing, result.Continue()
}
