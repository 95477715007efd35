// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/phase"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// hasWorld reports whether the server keeps its world on a PersistentVolumeClaim.
func hasWorld(server *v1alpha1.Server, group *v1alpha1.ServerGroup) bool {
	return group != nil && !group.IsEphemeral() && server.Spec.Ordinal != nil
}

// observeClaim sets PodClaimUnavailable if the server's PersistentVolumeClaim must not be mounted.
// A server in that state waits and never fails. The check runs only until the pod is created. If
// the claim is not in the cache, it is read from the API server, but only if the Server's status
// shows that it blocked an earlier reconcile.
func (r *Reconciler) observeClaim(ctx context.Context, server *v1alpha1.Server, observed *observation) error {
	if observed.podState != phase.PodNotCreated || !hasWorld(server, observed.group) {
		return nil
	}
	name := podspec.DataClaimName(server.Name)
	claim, err := readClaim(ctx, r.Client, server.Namespace, name)
	if claim == nil && err == nil && observe.ClaimUnavailable(server) {
		claim, err = readClaim(ctx, r.Live, server.Namespace, name)
	}
	if err != nil {
		return err
	}
	if claim != nil {
		if reason, _ := claimProblem(claim, nil); reason != "" {
			observed.podState = phase.PodClaimUnavailable
		}
	}
	return nil
}

// readClaim returns the claim, or nil if it does not exist.
func readClaim(ctx context.Context, reader client.Reader, namespace, name string) (*corev1.PersistentVolumeClaim, error) {
	var claim corev1.PersistentVolumeClaim
	err := reader.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, &claim)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read claim %s: %w", name, err)
	}
	return &claim, nil
}

// claimProblem returns a reason and a message if the claim must not be mounted, and otherwise two
// empty strings. A claim is managed by the operator only if it has LabelManagedBy. No new pod may
// mount a terminating claim, because that pod would delay the claim's deletion.
func claimProblem(claim *corev1.PersistentVolumeClaim, pod *corev1.Pod) (string, string) {
	switch {
	case claim.Labels[podspec.LabelManagedBy] != podspec.ManagedBy:
		return v1alpha1.ReasonClaimNotOurs, fmt.Sprintf(
			"claim %s exists and is not managed by this operator; label it %s=%s to hand it over",
			claim.Name, podspec.LabelManagedBy, podspec.ManagedBy)
	case claim.DeletionTimestamp == nil:
		return "", ""
	case pod != nil:
		return v1alpha1.ReasonClaimTerminating, fmt.Sprintf(
			"claim %s is being deleted. It and its world are removed as soon as pod %s stops, and this cannot be "+
				"canceled; copy any data that you need now", claim.Name, pod.Name)
	}
	return v1alpha1.ReasonClaimTerminating, fmt.Sprintf(
		"claim %s is being deleted, together with its world. No new pod mounts it, and an empty claim "+
			"replaces it when it is gone. Its finalizers (%s) delay the deletion; check for other pods that mount it",
		claim.Name, strings.Join(claim.Finalizers, ", "))
}

// reconcileClaim reconciles the claim of a persistent server. It creates the claim before the pod, waits
// if the claim cannot be mounted, and grows it to the group's storage size.
func (r *Reconciler) reconcileClaim(ctx context.Context, rs *reconcileState) result.Outcome {
	if !hasWorld(rs.server, rs.observed.group) {
		return result.Continue()
	}
	rs.resizeError = rs.server.Status.StorageResizeError
	rs.resizePending = ptr.Deref(rs.server.Status.StorageResizePending, false)
	claim, outcome := r.ensureClaim(ctx, rs)
	if claim == nil {
		return outcome
	}
	if reason, message := claimProblem(claim, rs.observed.pod); reason != "" {
		return result.Wait(rejectedRetryDelay, reason, message)
	}
	return r.growClaim(ctx, rs, claim)
}

// ensureClaim returns the claim, and creates it if necessary. A claim is matched only by its name
// and LabelManagedBy. It has no owner reference, so deleting a group by mistake does not delete a
// world.
func (r *Reconciler) ensureClaim(ctx context.Context, rs *reconcileState) (*corev1.PersistentVolumeClaim, result.Outcome) {
	desired := podspec.BuildDataClaim(rs.observed.group.DeepCopy(), *rs.server.Spec.Ordinal)
	existing, err := readClaim(ctx, r.Client, desired.Namespace, desired.Name)
	if err != nil {
		return nil, result.Retry(err)
	}
	if existing != nil || rs.decision.Next != v1alpha1.ServerPending {
		// If the server is past Pending, a pod has already mounted the claim. A claim that is
		// missing then means that the cache is stale or the label was removed, so it is not created
		// again.
		return existing, result.Continue()
	}
	err = r.Client.Create(ctx, desired, fieldOwner)
	if err == nil {
		return desired, result.Continue()
	}
	if !apierrors.IsAlreadyExists(err) {
		return nil, outcomeOfWrite(fmt.Errorf("create claim %s: %w", desired.Name, err))
	}
	existing, err = readClaim(ctx, r.Live, desired.Namespace, desired.Name)
	switch {
	case err != nil:
		return nil, result.Retry(err)
	case existing == nil:
		// The claim was deleted between the two calls.
		return nil, result.Wait(shortRetryDelay, "", "")
	}
	return existing, result.Continue()
}
