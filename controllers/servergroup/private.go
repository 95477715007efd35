// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/shorten"
)

// +kubebuilder:rbac:groups=spawnery.cloud,resources=worldassignments,verbs=get;list;watch

// maxListedAssignments limits the invalid assignments in a condition, because each has a remedy.
const maxListedAssignments = 3

// observePool reads the group's WorldAssignments. A group without private worlds reports them as invalid.
// An Ephemeral group, which is reconciled far more often, has no world that one could name.
func (r *Reconciler) observePool(ctx context.Context, group *v1alpha1.ServerGroup, observed *observation) error {
	if group.IsEphemeral() {
		return nil
	}
	assignments, all, err := r.Assignments.ListWithClaims(ctx, r.Client, group)
	if len(assignments) > 0 || group.HasPrivateWorlds() {
		observed.pool = claims.NewPool(group, assignments, all)
		observed.sleep.Titles = observed.pool.Titles()
	}
	return err
}

// reportPool sets the condition AssignmentsEnforced.
func (r *Reconciler) reportPool(conditions *status.Conditions, group *v1alpha1.ServerGroup, observed *observation) {
	const kind = v1alpha1.ConditionAssignmentsEnforced
	switch pool := &observed.pool; {
	case len(pool.Invalid) > 0:
		messages := make([]string, len(pool.Invalid))
		for i, problem := range pool.Invalid {
			messages[i] = problem.Message
		}
		conditions.False(kind, pool.Invalid[0].Reason, strings.Join(shorten.List(messages, maxListedAssignments), "; "))
	case !group.HasPrivateWorlds(), !r.Assignments.Available():
	case len(observed.sleep.OutdatedProxies) > 0:
		conditions.False(kind, v1alpha1.ReasonProxiesOutdated, fmt.Sprintf(
			"the players of these proxies cannot reach their worlds, because the proxies are too old: %s. To replace them, change the annotation %s of their ProxyGroup",
			shorten.Join(observed.sleep.OutdatedProxies, maxListedServers), v1alpha1.AnnotationRestartedAt))
	default:
		conditions.True(kind, v1alpha1.ReasonAssignmentsValid, fmt.Sprintf(
			"assigned worlds: %d, free: %d, with a claim and no assignment: %d", len(pool.Valid), len(pool.Free), pool.Kept))
	}
}

// poolOfClaim enqueues the group of a claim if it has private worlds, because the claim's title decides
// whether an assignment is valid.
func (r *Reconciler) poolOfClaim(ctx context.Context, claim client.Object) []reconcile.Request {
	name, _, _ := podspec.OrdinalOfDataClaim(claim.GetName())
	key := client.ObjectKey{Namespace: claim.GetNamespace(), Name: cmp.Or(claim.GetLabels()[v1alpha1.LabelWorldOf], name)}
	var group v1alpha1.ServerGroup
	if err := r.Client.Get(ctx, key, &group, client.UnsafeDisableDeepCopy); err != nil || !group.HasPrivateWorlds() {
		return nil
	}
	return []reconcile.Request{{NamespacedName: key}}
}
