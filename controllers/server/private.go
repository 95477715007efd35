// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/claims/live"
	"github.com/spawnery/spawnery-operator/internal/manager/phase"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// +kubebuilder:rbac:groups=spawnery.cloud,resources=worldassignments,verbs=get;list;watch

// observePrivateWorld reads the assignment of a private world. Before the pod exists, it asks the API
// server, because a new claim keeps the title for good. Afterwards the players count as members only
// while the mounted claim has their title.
func (r *Reconciler) observePrivateWorld(ctx context.Context, server *v1alpha1.Server, observed *observation) error {
	if private, err := r.isPrivate(ctx, observed); !private {
		return err
	}
	observed.privateWorld = &agentv1alpha1.PrivateWorld{}
	key := client.ObjectKey{Namespace: server.Namespace, Name: naming.PersistentServerName(observed.group.Name, *server.Spec.Ordinal)}
	if observed.podState == phase.PodNotCreated {
		assignment, err := r.Assignments.Get(ctx, r.Live, key)
		if assignment != nil {
			observed.privateWorld = claims.WorldOf(assignment)
		}
		return err
	}
	assignment, err := r.Assignments.Get(ctx, r.Client, key)
	if assignment == nil {
		return err
	}
	claim, err := live.Claim(ctx, r.Client, server.Namespace, observed.mount.Claim)
	if claims.MembersOf(claim, assignment) != nil {
		observed.privateWorld = claims.WorldOf(assignment)
	}
	return err
}

// isPrivate reports whether a world admits only members. A running world does so for as long as its claim
// has a title, even if the group has lost spec.privateWorlds.
func (r *Reconciler) isPrivate(ctx context.Context, observed *observation) (bool, error) {
	if inPool := observed.group.HasPrivateWorlds(); inPool || observed.podState == phase.PodNotCreated {
		return inPool, nil
	}
	claim, err := live.Claim(ctx, r.Client, observed.mount.Namespace, observed.mount.Claim)
	return claim != nil && claims.TitleOf(claim) != "", err
}

// checkNewMount finds out whether a new pod may mount a claim, which may be nil.
func (o *observation) checkNewMount(claim *corev1.PersistentVolumeClaim) claims.Problem {
	if problem := o.mount.Check(claim); problem.Found() {
		return problem
	}
	if o.privateWorld != nil && o.privateWorld.GetTitle() == "" {
		return claims.Problem{Reason: v1alpha1.ReasonWorldNotAssigned, Message: "the world is private and has no WorldAssignment, " +
			"so it does not start; create a WorldAssignment with the name of this Server, or let the group delete the Server"}
	}
	return claims.CheckTitle(claim, o.privateWorld.GetTitle())
}
