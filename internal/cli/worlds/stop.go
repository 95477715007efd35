// SPDX-License-Identifier: Apache-2.0

package worlds

import (
	"context"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
)

// Stop adds a world to spec.stoppedOrdinals. It returns false if it was listed already. Like the other
// actions, it updates the group that it is given.
func Stop(ctx context.Context, c client.Client, world cluster.World) (bool, error) {
	spec := &world.Group.Spec
	return edit(ctx, c, world.Group, func() error {
		if !world.IsStopped() {
			spec.StoppedOrdinals = append(spec.StoppedOrdinals, world.Ordinal)
			slices.Sort(spec.StoppedOrdinals)
		}
		return checkExists(world)
	})
}

// Start removes a world from spec.stoppedOrdinals. It returns false if it was not listed. In a group
// with spec.sleep, the world then sleeps until something wakes it.
func Start(ctx context.Context, c client.Client, world cluster.World) (bool, error) {
	spec := &world.Group.Spec
	return edit(ctx, c, world.Group, func() error {
		spec.StoppedOrdinals = slices.DeleteFunc(spec.StoppedOrdinals, func(ordinal int32) bool { return ordinal == world.Ordinal })
		if len(spec.StoppedOrdinals) == 0 {
			spec.StoppedOrdinals = nil
		}
		return checkExists(world)
	})
}

// Retry resets the count of failed starts, if a world would have to wait because of it.
func Retry(ctx context.Context, c client.Client, world cluster.World) error {
	group := world.Group
	_, err := edit(ctx, c, group, func() error {
		if ptr.Deref(group.Status.ConsecutiveFailures, 0) > 0 || group.Status.OutageAttempts > 0 || world.Status().FailedAt != nil {
			metav1.SetMetaDataAnnotation(&group.ObjectMeta, v1alpha1.AnnotationRetry, time.Now().UTC().Format(time.RFC3339Nano))
		}
		return nil
	})
	return err
}
