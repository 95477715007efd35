// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// +kubebuilder:rbac:groups="",resources=configmaps,resourceNames=spawnery-channel,verbs=get
// +kubebuilder:rbac:groups="",resources=pods,verbs=patch

// anchorNewPod makes the ConfigMap naming.ChannelConfigMap a second owner of a pod that is about to
// be created. Without it, a foreground deletion of the Server or its group would delete the pod
// before its players are moved. If the ConfigMap cannot be read, anchorPod tries again and logs why.
func (r *Reconciler) anchorNewPod(ctx context.Context, pod *corev1.Pod) {
	if anchor, err := r.readAnchor(ctx, pod.Namespace); err == nil {
		pod.OwnerReferences = append(pod.OwnerReferences, anchor)
	}
}

// anchorPod adds the second owner to a pod that lacks it. It waits until status.podUID is set,
// because only that field links an older pod to the Server after a foreground deletion. A failure
// does not delay the other steps.
func (r *Reconciler) anchorPod(ctx context.Context, rs *reconcileState) result.Outcome {
	pod := rs.observed.pod
	if pod == nil || pod.DeletionTimestamp != nil || rs.server.Status.PodUID == "" || podspec.IsAnchored(pod) {
		return result.Continue()
	}
	if err := r.addAnchor(ctx, pod); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Could not protect the pod from a foreground deletion")
		rs.recheckIn(kube.RejectedRetryDelay)
	}
	return result.Continue()
}

func (r *Reconciler) readAnchor(ctx context.Context, namespace string) (metav1.OwnerReference, error) {
	var configMap corev1.ConfigMap
	if err := r.Live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: naming.ChannelConfigMap}, &configMap); err != nil {
		return metav1.OwnerReference{}, fmt.Errorf("read config map %s: %w", naming.ChannelConfigMap, err)
	}
	if configMap.DeletionTimestamp != nil {
		return metav1.OwnerReference{}, fmt.Errorf("config map %s is being deleted", configMap.Name)
	}
	return podspec.Anchor(configMap.UID), nil
}

func (r *Reconciler) addAnchor(ctx context.Context, pod *corev1.Pod) error {
	anchor, err := r.readAnchor(ctx, pod.Namespace)
	if err != nil {
		return err
	}
	anchored, base := pod.DeepCopy(), pod.DeepCopy()
	anchored.OwnerReferences = append(anchored.OwnerReferences, anchor)
	// Clearing the UID in the base puts it into the patch, so a newer pod with the same name is not
	// changed. A strategic merge adds one reference and leaves the others as they are.
	base.UID = ""
	err = r.Client.Patch(ctx, anchored, client.StrategicMergeFrom(base), fieldOwner)
	return kube.Wrap(client.IgnoreNotFound(err), "add an owner to pod %s", pod.Name)
}

// detachedBeforeRecorded reports whether the pod was created for this Server, and the Server was
// deleted in the foreground before status.podUID was written.
func detachedBeforeRecorded(server *v1alpha1.Server, pod *corev1.Pod) bool {
	return server.Status.PodUID == "" && server.DeletionTimestamp != nil && podspec.IsDetached(pod) &&
		!pod.CreationTimestamp.Before(&server.CreationTimestamp)
}
