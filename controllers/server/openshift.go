// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// createWithAllowedUser creates a server's pod, and stores the result in pod. If OpenShift refuses
// the default runAsUser, runAsGroup and fsGroup, it tries again without them, and OpenShift assigns
// IDs from the namespace's range. The defaults are tried first so that the files of existing worlds
// keep their owner wherever a security context constraint allows those IDs.
func (r *Reconciler) createWithAllowedUser(ctx context.Context, in podspec.Inputs, pod *corev1.Pod) (kube.CreateResult, error) {
	outcome, err := kube.CreateChild(ctx, r.Client, r.Live, pod)
	if !podspec.IsSCCRefusal(err) {
		return outcome, err
	}
	withoutIDs, ok := podspec.WithoutDefaultIDs(in, pod)
	if !ok {
		return outcome, err
	}
	*pod = *withoutIDs
	return kube.CreateChild(ctx, r.Client, r.Live, pod)
}
