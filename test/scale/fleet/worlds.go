// SPDX-License-Identifier: Apache-2.0

package fleet

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// CreateBoundClaim creates a claim as it is after a provisioner has given it a volume.
func (f *Fleet) CreateBoundClaim(ctx context.Context, claim *corev1.PersistentVolumeClaim) error {
	claim.Spec.VolumeName = "volume-of-" + claim.Name
	if err := f.config.Client.Create(ctx, claim); err != nil {
		return fmt.Errorf("creating claim %s: %w", claim.Name, err)
	}
	claim.Status = corev1.PersistentVolumeClaimStatus{Phase: corev1.ClaimBound, AccessModes: claim.Spec.AccessModes, Capacity: claim.Spec.Resources.Requests}
	if err := f.config.Client.Status().Update(ctx, claim); err != nil {
		return fmt.Errorf("binding claim %s: %w", claim.Name, err)
	}
	return nil
}

// WaitFor lets a player at the first proxy wait for a world, until the returned function is called.
func (f *Fleet) WaitFor(group, world string) func() {
	report := func(waiting ...*agentv1alpha1.WaitingPlayers) {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.proxies[0].waiting = waiting
		f.proxies[0].changed.requestReport()
	}
	report(&agentv1alpha1.WaitingPlayers{Group: group, Server: world, Players: 1, Names: []string{"Early_Riser"}})
	return func() { report() }
}
