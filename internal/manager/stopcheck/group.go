// SPDX-License-Identifier: Apache-2.0

package stopcheck

import (
	"cmp"
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/joinable"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
)

// GroupState says whether a group would start a new server.
type GroupState struct {
	// Problem explains why it would not, or is empty.
	Problem string
	// Frozen is true if the group does not stop servers either.
	Frozen bool

	// network is nil unless it is accepted and the caller may read it.
	network *v1alpha1.Network
	// podRefusal is the manager's report about the next pod of status.refusedServer.
	podRefusal string
}

// ObserveGroup repeats the checks of the group's controller. The group's status adds what only the
// manager can find out.
func (o Observer) ObserveGroup(ctx context.Context, group *v1alpha1.ServerGroup) (GroupState, error) {
	network, err := observe.NetworkOf(ctx, o.Client, group, client.ObjectKey{Namespace: group.Namespace, Name: group.Spec.NetworkRef.Name})
	if problem := NetworkProblem(group, network); problem.Found() && !apierrors.IsForbidden(err) {
		return GroupState{Problem: problem.Message, Frozen: true}, err
	}
	var reported, podRefusal string
	if ptr.Deref(group.Status.ObservedGeneration, 0) >= group.Generation {
		reported = group.Status.StartProblem
	}
	if group.Status.RefusedServer != "" {
		reported, podRefusal = "", reported
	}
	inEffect, hold := joinable.ApplyHolds(group)
	spec := Spec{Group: inEffect, Allowed: group.Status.AllowedVersion, VersionHold: cmp.Or(reported, hold.Message)}
	return GroupState{Problem: cmp.Or(spec.Problem().Message, reported), network: network.Network, podRefusal: podRefusal}, nil
}
