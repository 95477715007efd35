// SPDX-License-Identifier: Apache-2.0

package exposure

import (
	"context"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/owned"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// +kubebuilder:rbac:groups="",resources=services,verbs=get;list;watch;create;patch;delete

// Service reconciles the Service for the group's additional ports. A Service that cannot be
// written is reported and does not block servers. Without an accepted Network, the existing Service
// is kept.
func (r Reconciler) Service(ctx context.Context, group *v1alpha1.ServerGroup, network *v1alpha1.Network) result.Outcome {
	if network == nil {
		return result.Continue()
	}
	err := owned.SyncOrDelete(ctx, r.Clients, group, naming.ServerServiceName(group.Name), podspec.BuildServerService(group))
	return kube.OutcomeOfWrite(err, v1alpha1.ReasonServiceRefused)
}
