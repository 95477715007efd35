// SPDX-License-Identifier: Apache-2.0

package network

import (
	"context"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
)

// +kubebuilder:rbac:groups=spawnery.cloud,resources=worldassignments,verbs=get;list;watch

// observePrivateWorlds lists the worlds that have a valid assignment. The groups and Servers must have been observed.
func (r *Reconciler) observePrivateWorlds(ctx context.Context, network *v1alpha1.Network, observed *observation) error {
	var err error
	if observed.assignedGroups, err = r.Assignments.Groups(ctx, r.Client, network.Namespace); err != nil {
		return err
	}
	for i := range observed.serverGroups {
		group := &observed.serverGroups[i]
		if !group.HasPrivateWorlds() {
			continue
		}
		assignments, all, err := r.Assignments.ListWithClaims(ctx, r.Client, group)
		if err != nil {
			return err
		}
		survey := claims.NewSurvey(group, assignments, all)
		for j := range observed.servers {
			survey.AddServer(observed.servers[j].Server)
		}
		for _, assignment := range survey.Pool().Valid {
			observed.privateWorlds = append(observed.privateWorlds, claims.WorldOf(assignment))
		}
	}
	return nil
}
