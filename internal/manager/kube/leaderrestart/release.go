// SPDX-License-Identifier: Apache-2.0

// Package leaderrestart returns a manager to the election after it has lost its Lease or was killed, without
// waiting for the kubelet's back-off or for the Lease to expire.
package leaderrestart

import (
	"context"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	coordinationv1 "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/spawnery/spawnery-operator/internal/objects/leaderversion"
)

// ReleaseLease releases the Lease if an earlier process in the given pod holds it. That process has
// ended, because the kubelet starts a container again only after it has exited, and Exec replaces it. The caller must not
// have joined the election yet. An empty name means that the manager does not run in a pod.
func ReleaseLease(ctx context.Context, leases coordinationv1.LeaseInterface, pod string) error {
	lease, err := leases.Get(ctx, leaderversion.LeaseName, metav1.GetOptions{})
	if err != nil || pod == "" || leaderversion.Holder(lease) != pod {
		return client.IgnoreNotFound(err)
	}
	// Any manager may take a Lease without a holder at once (k8s.io/client-go v0.37.2, tools/leaderelection).
	// The update fails if a standby has taken the Lease since it was read.
	lease.Spec.HolderIdentity = new("")
	if _, err := leases.Update(ctx, lease, metav1.UpdateOptions{}); err != nil {
		return fmt.Errorf("updating Lease %s: %w", lease.Name, err)
	}
	logf.FromContext(ctx).Info("Released the Lease of this pod's previous process")
	return nil
}
