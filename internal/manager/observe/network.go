// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"context"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/decoding"
)

// GroupNetwork is the state of the Network that a group names.
type GroupNetwork struct {
	// Network is nil unless it exists, is accepted, and Unreadable is empty.
	Network *v1alpha1.Network
	// NetworkExists is true if the Network exists, even if it is not accepted.
	NetworkExists bool
	// Unreadable names a value in the spec of the group or the Network that could not be read.
	Unreadable string
}

// NetworkOf reads the Network of a group.
func NetworkOf(ctx context.Context, reader client.Reader, group client.Object, key client.ObjectKey, options ...client.GetOption) (GroupNetwork, error) {
	network, err := Get[v1alpha1.Network](ctx, reader, "network", key, options...)
	if network == nil {
		return GroupNetwork{Unreadable: decoding.Problem(group)}, err
	}
	found := GroupNetwork{NetworkExists: true, Unreadable: decoding.GroupProblem(group, network)}
	if found.Unreadable == "" && apimeta.IsStatusConditionTrue(network.Status.Conditions, v1alpha1.ConditionAccepted) {
		found.Network = network
	}
	return found, nil
}
