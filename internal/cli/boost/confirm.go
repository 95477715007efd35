// SPDX-License-Identifier: Apache-2.0

package boost

import (
	"context"
	"fmt"

	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/await"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/boosts"
)

// confirm waits until the status of a group shows the effect of its boosts.
func confirm(ctx context.Context, command *await.Command, name string, change await.Change) error {
	c := command.Client
	key, group := client.ObjectKey{Namespace: c.Namespace, Name: name}, &v1alpha1.ServerGroup{}
	if c.Get(ctx, key, group) != nil {
		command.NoteUnconfirmed()
		return nil //nolint:nilerr // The change is stored, and a boost can outlive its group.
	}
	change.Network = group.Spec.NetworkRef.Name
	change.Applied = func(ctx context.Context, _ *v1alpha1.Network) (bool, error) {
		var current v1alpha1.ServerGroup
		if err := c.Get(ctx, key, &current); err != nil {
			return false, fmt.Errorf("reading group %s: %w", name, err)
		}
		now := c.Clock.Now()
		active, err := listActive(ctx, c, name, now)
		return shows(&current.Status, boosts.EffectAt(now, current.Spec.Type, observe.BoostsOf(active))), err
	}
	return command.Confirm(ctx, change)
}

func shows(status *v1alpha1.ServerGroupStatus, effect boosts.Effect) bool {
	if effect.Pin.Active() {
		return ptr.Equal(status.PinnedReplicas, new(int32(effect.Pin.Replicas))) && model.FromAPITime(status.PinnedUntil).Equal(effect.Pin.Until)
	}
	return status.PinnedReplicas == nil && int(ptr.Deref(status.BoostedReplicas, 0)) == effect.Added
}
