// SPDX-License-Identifier: Apache-2.0

package worlds

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
)

// fieldOwner does not start with "kubectl", because Flux removes the fields of such managers
// (fluxcd/pkg at 126e8592, ssa/patch.go).
const fieldOwner = client.FieldOwner("spawnery-worlds")

// conflictBackoff has many steps, because each write of the group's status causes a conflict too.
var conflictBackoff = wait.Backoff{Steps: 20, Duration: 10 * time.Millisecond, Factor: 1.2, Jitter: 1}

// edit applies a change to the newest version of a group, and reports whether anything changed. It
// starts again after a concurrent write, so that neither is lost. It updates group.
func edit(ctx context.Context, c client.Client, group *v1alpha1.ServerGroup, change func() error) (bool, error) {
	changed := false
	err := retry.RetryOnConflict(conflictBackoff, func() error {
		before := &v1alpha1.ServerGroup{}
		if err := c.Get(ctx, client.ObjectKeyFromObject(group), before); err != nil {
			return fmt.Errorf("reading group %s: %w", group.Name, err)
		}
		before.DeepCopyInto(group)
		if err := change(); err != nil {
			return err
		}
		if changed = !equality.Semantic.DeepEqual(before, group); !changed {
			return nil
		}
		stored := group.DeepCopy()
		if err := c.Patch(ctx, stored, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}), fieldOwner); err != nil {
			return fmt.Errorf("changing group %s: %w", group.Name, cluster.NameRole(err, "spawnery-admin"))
		}
		stored.DeepCopyInto(group)
		return nil
	})
	return changed && err == nil, err
}

// IsObserved reports whether a group's status describes its current spec.
func IsObserved(group *v1alpha1.ServerGroup) bool {
	return group.Status.ObservedGeneration != nil && *group.Status.ObservedGeneration >= group.Generation
}
