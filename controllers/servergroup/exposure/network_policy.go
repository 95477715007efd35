// SPDX-License-Identifier: Apache-2.0

package exposure

import (
	"context"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/owned"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// Policy reconciles the NetworkPolicy that restricts access to the group's servers. A policy that
// cannot be written is reported and does not block servers. Without an accepted Network, the
// existing policy is kept.
func (r Reconciler) Policy(ctx context.Context, group *v1alpha1.ServerGroup, network *v1alpha1.Network, pods map[types.UID]*corev1.Pod) result.Outcome {
	if network == nil {
		return result.Continue()
	}
	desired := podspec.BuildServerPolicy(network, group, r.Manager, slices.Collect(maps.Values(pods))...)
	return kube.OutcomeOfWrite(owned.SyncOrDelete(ctx, r.Clients, group, naming.PolicyName(group.Name), desired), v1alpha1.ReasonPolicyRefused)
}
