// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/rejection"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
)

const (
	// maxResizeErrorLength is the maximum length of status.storageResizeError.
	maxResizeErrorLength = 1024
	// onlineResizeTimeout is how long a file system resize may be pending before the server must be
	// restarted. The wait is needed because a resize that needs no restart is also pending for some
	// seconds, and the kubelet retries a failed resize within two minutes.
	onlineResizeTimeout = 3 * time.Minute
	// resizeRetrySpacing is the shortest time between a rejected resize and the next attempt.
	resizeRetrySpacing = 15 * time.Second
)

// growClaim raises the claim's requested size, and changes no other field. The manager's only other
// write to an existing claim is a Restore's, which removes a label. growClaim never shrinks a claim.
// If the resize is rejected, the server keeps running with the current size.
func (r *Reconciler) growClaim(ctx context.Context, rs *reconcileState, claim *corev1.PersistentVolumeClaim) result.Outcome {
	rs.resizeError = storageResizeError(claim)
	rs.checkFileSystemResize(claim)
	// Comparing or printing a quantity can modify it, and the group shares memory with the cache.
	desired := rs.observed.group.Spec.Storage.DeepCopy().Size
	requested := claim.Spec.Resources.Requests[corev1.ResourceStorage]
	capacity := claim.Status.Capacity[corev1.ResourceStorage]
	rs.claimBytes = max(requested.Value(), capacity.Value())
	if desired == nil || desired.Cmp(requested) <= 0 || desired.Cmp(capacity) <= 0 {
		return result.Continue()
	}
	if claim.Status.Phase != corev1.ClaimBound {
		// Only a bound claim can be resized. Binding it triggers a reconcile.
		return result.Continue()
	}
	if rs.memory.refusedClaim == claim.UID && rs.observed.now.Sub(rs.memory.refusedAt) < resizeRetrySpacing {
		rs.resizeError = rs.server.Status.StorageResizeError
		rs.recheckIn(kube.RejectedRetryDelay)
		return result.Continue()
	}
	// The UID and resourceVersion make the patch fail if the claim has changed since it was read.
	err := r.Client.Patch(ctx, claim.DeepCopy(), kube.MergePatch{
		"metadata": map[string]any{"uid": claim.UID, "resourceVersion": claim.ResourceVersion},
		"spec": map[string]any{"resources": map[string]any{
			"requests": map[string]any{string(corev1.ResourceStorage): desired.String()},
		}},
	}, fieldOwner)
	switch {
	case apierrors.IsForbidden(err), apierrors.IsInvalid(err):
		rs.memory.refusedClaim, rs.memory.refusedAt = claim.UID, rs.observed.now
		rs.resizeError = resizeRejectedMessage(err, claim)
		rs.recheckIn(kube.RejectedRetryDelay)
		return result.Continue()
	case apierrors.IsConflict(err):
		return result.Wait(shortRetryDelay, "", "")
	case err != nil:
		return result.Retry(fmt.Errorf("grow claim %s: %w", claim.Name, err))
	}
	return result.Continue()
}

// resizeRejectedMessage returns the API server's error with advice on how to fix it. Fixing the
// cause does not trigger a reconcile, so the resize is retried periodically.
func resizeRejectedMessage(err error, claim *corev1.PersistentVolumeClaim) string {
	message, _, _ := strings.Cut(err.Error(), "\n")
	advice := "fix the cause; the operator retries every 30 seconds"
	switch {
	case rejection.Reason(err) == v1alpha1.ReasonQuotaExceeded:
		advice = "raise that quota"
	case rejection.Reason(err) == v1alpha1.ReasonPermissionDenied:
		advice = "grant the operator the RBAC permissions that its version requires"
	case strings.Contains(message, "must support resize"):
		advice = fmt.Sprintf("set allowVolumeExpansion: true on StorageClass %q if its storage supports volume expansion; "+
			"otherwise copy the world to a larger claim", ptr.Deref(claim.Spec.StorageClassName, ""))
	}
	return truncateWithSuffix(message, ". What to do: "+advice+".")
}

// truncateWithSuffix joins a message and a suffix. It truncates the message so that the result fits into
// status.storageResizeError.
func truncateWithSuffix(message, suffix string) string {
	return shorten.Bytes(message, maxResizeErrorLength-len(suffix)) + suffix
}

// storageResizeError returns the storage driver's error for a failed resize, or "" if there is none.
func storageResizeError(claim *corev1.PersistentVolumeClaim) string {
	requested := claim.Spec.Resources.Requests[corev1.ResourceStorage]
	capacity := claim.Status.Capacity[corev1.ResourceStorage]
	if requested.Cmp(capacity) <= 0 {
		return ""
	}
	for _, condition := range claim.Status.Conditions {
		failed := condition.Type == corev1.PersistentVolumeClaimControllerResizeError ||
			condition.Type == corev1.PersistentVolumeClaimNodeResizeError
		if failed && condition.Status == corev1.ConditionTrue {
			return truncateWithSuffix(fmt.Sprintf("claim %s requests %s but has %s, and its storage driver reports: %s",
				claim.Name, requested.String(), capacity.String(), strings.TrimSpace(condition.Message)),
				". What to do: check the events of the claim and the free space of its storage.")
		}
	}
	return ""
}

// checkFileSystemResize sets resizePending if the file system can only be resized by a restart. It
// first waits for an online resize. If the resize was already pending before this Server was
// created, a restart has not helped. In that case it reports an error, to avoid a restart loop.
func (rs *reconcileState) checkFileSystemResize(claim *corev1.PersistentVolumeClaim) {
	rs.resizePending = false
	pendingSince, mounted := resizePendingSince(claim), mountedAt(rs.observed.pod)
	if pendingSince == nil || mounted == nil {
		return
	}
	restarted := pendingSince.Before(&rs.server.CreationTimestamp)
	latest := pendingSince.Time
	if restarted {
		latest = mounted.Time
	}
	switch wait := latest.Add(onlineResizeTimeout).Sub(rs.observed.now); {
	case wait > 0:
		rs.recheckIn(wait)
	case !restarted:
		rs.resizePending = true
	case rs.resizeError == "":
		rs.resizeError = fmt.Sprintf("the file system on claim %s was not resized, although the volume was mounted again. What to do: check the "+
			"events of the claim and its storage driver.", claim.Name)
	}
}

// mountedAt returns the pod's start time, at which the kubelet mounted its volumes. It returns nil
// if the pod has not started.
func mountedAt(pod *corev1.Pod) *metav1.Time {
	if pod == nil {
		return nil
	}
	return pod.Status.StartTime
}

// resizePendingSince returns the time at which the file system resize became pending, or nil if
// none is pending. A condition without a timestamp counts as very old.
func resizePendingSince(claim *corev1.PersistentVolumeClaim) *metav1.Time {
	for i := range claim.Status.Conditions {
		condition := &claim.Status.Conditions[i]
		if condition.Type == corev1.PersistentVolumeClaimFileSystemResizePending && condition.Status == corev1.ConditionTrue {
			return &condition.LastTransitionTime
		}
	}
	return nil
}
