// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Volume returns the PersistentVolume that a claim names. It returns nil if the claim names none, or
// if the volume does not exist. The reader must not be a cache, because the operator has no
// permission to watch volumes.
func Volume(ctx context.Context, reader client.Reader, claim *corev1.PersistentVolumeClaim) (*corev1.PersistentVolume, error) {
	if claim.Spec.VolumeName == "" {
		return nil, nil
	}
	return Get[corev1.PersistentVolume](ctx, reader, "volume", client.ObjectKey{Name: claim.Spec.VolumeName})
}
