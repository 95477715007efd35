// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/phase"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// adoptPod takes back a pod that has no controller: the pod in status.podUID, or a restored pod
// with the Server's name. A restored pod is not replaced, because a backup tool may be copying the
// world into the claim through it.
func (r *Reconciler) adoptPod(ctx context.Context, server *v1alpha1.Server, observed observation) result.Outcome {
	adopter := kube.Adopter{Client: r.Client, Live: r.Live, FieldOwner: fieldOwner, Kind: podspec.KindServer, Owner: server}
	switch {
	case server.DeletionTimestamp != nil:
		return result.Continue()
	case observed.pod != nil && metav1.GetControllerOfNoCopy(observed.pod) == nil:
		return adopter.Adopt(ctx, observed.pod)
	case observed.podState != phase.PodNameTaken || observed.group == nil ||
		!podspec.IsFormerServerPod(observed.conflictingPod, observed.group.Name):
		return result.Continue()
	}
	switch err := r.copyPodHash(ctx, server, observed.conflictingPod); {
	case apierrors.IsConflict(err):
		return result.Wait(result.StaleCacheDelay, "", "")
	case err != nil:
		return result.ContinueAfter(err)
	}
	return adopter.Adopt(ctx, observed.conflictingPod)
}

// copyPodHash sets spec.podHash to the digest of the pod, which may have been built from an older
// spec than the Server. A pod of an earlier release has no digest, and counts as outdated. So
// does a pod of another Network, which the digest does not cover. It also copies the pod's claim to
// spec.claimName, so that this claim is not listed as an orphan.
func (r *Reconciler) copyPodHash(ctx context.Context, server *v1alpha1.Server, pod *corev1.Pod) error {
	hash := pod.Annotations[naming.AnnotationPodHash]
	if pod.Labels[naming.LabelNetwork] != server.Spec.NetworkRef.Name {
		hash = ""
	}
	claim := podspec.WorldClaim(pod)
	if claim == naming.DataClaimName(server.Name) {
		claim = ""
	}
	if server.Spec.PodHash == hash && server.Spec.ClaimName == claim {
		return nil
	}
	updated := server.DeepCopy()
	updated.Spec.PodHash, updated.Spec.ClaimName = hash, claim
	if err := r.Client.Patch(ctx, updated, client.MergeFromWithOptions(server, client.MergeFromWithOptimisticLock{}), fieldOwner); err != nil {
		return kube.Wrap(err, "copy the digest of pod %s to podHash", pod.Name)
	}
	*server = *updated
	return nil
}

// assumeRegistered marks a Server as registered in the past if the pod that it has just adopted is
// labelled as occupied. The pod may still have the players of an earlier Server, and only a Server
// that was registered is drained. The new pod of a world and a world that upgrades have that label too,
// and no players.
func (r *Reconciler) assumeRegistered(server *v1alpha1.Server, observed *observation) {
	pod := observed.pod
	if server.Status.PodUID == "" && pod != nil && naming.OccupancyOf(pod) == naming.Occupied &&
		pod.Annotations[naming.AnnotationCreatedFor] != string(server.UID) && r.Sessions.Server(pod.UID).Report.GetActivity().GetUpgrade() == nil {
		observed.presence.Registration = model.Deregistered
	}
}
