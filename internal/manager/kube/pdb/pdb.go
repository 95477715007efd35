// SPDX-License-Identifier: Apache-2.0

// Package pdb protects pods that have players from node drains and node autoscalers. It marks only
// those pods with a label and annotations. The group's PodDisruptionBudget requires all labelled
// pods to stay available.
package pdb

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/owned"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// LowerDelay is how long after the last change to a label or a budget its minAvailable may be
// lowered. Until then, the caches of the manager and of the disruption controller may still show
// old labels. A minAvailable that is too high is harmless, because the budget selects only
// protected pods.
const LowerDelay = 5 * time.Second

// Pod is a pod of a group, together with the occupancy that its label and annotations should show.
type Pod struct {
	*corev1.Pod
	Occupancy naming.Occupancy
}

// Group is a group whose pods are protected.
type Group struct {
	// Pods are all pods that the budget's selector can match.
	Pods []Pod
	// Budget renders the group's budget for a number of occupied pods.
	Budget func(occupied int32) *policyv1.PodDisruptionBudget
}

// Reconciler maintains the budget of one group. It remembers its writes, because the cache may not show
// them yet. The zero value is ready to use.
type Reconciler struct {
	// written is the last minAvailable that was written. confirmed is false before the first write and
	// after a failed one, which may still have been applied.
	written   int32
	confirmed bool
	// changed is the time at which a label or minAvailable was last changed.
	changed time.Time
}

// Reconcile updates a group's budget and the labels and annotations of its pods. It returns the
// delay after which it must be called again, or 0. The budget is raised before a pod is labelled,
// and is lowered some time after a label is removed, so it never covers too few pods. The pods are
// updated even if the error is kube.ErrNameTaken.
func (r *Reconciler) Reconcile(ctx context.Context, clients owned.Clients, group Group, now time.Time) (time.Duration, error) {
	occupied, required := count(group.Pods)
	minAvailable := required
	if now.Before(r.changed.Add(LowerDelay)) {
		minAvailable = max(required, r.written)
	}
	err := r.write(ctx, clients, group.Budget(minAvailable), now)
	if errors.Is(err, kube.ErrNameTaken) {
		err = fmt.Errorf("%w. Until then, a node drain may disconnect players", err)
	} else if err != nil && required > r.written {
		// Labelling more pods than the budget covers would allow evictions of occupied pods.
		return 0, err
	}
	if err := errors.Join(err, r.markPods(ctx, clients, group.Pods, now)); err != nil || minAvailable == occupied {
		return 0, err
	}
	// No event follows the removal of a label, so the budget would otherwise stay raised.
	return r.changed.Add(LowerDelay).Sub(now), nil
}

// count returns the number of pods that should have the label, and the number of those that should have it or
// still have it. Terminating pods do not count towards a budget.
func count(pods []Pod) (int32, int32) {
	var occupied, required int32
	for _, pod := range pods {
		switch {
		case pod.DeletionTimestamp != nil:
		case pod.Occupancy == naming.Occupied:
			occupied++
			required++
		case naming.OccupancyOf(pod.Pod) == naming.Occupied:
			required++
		}
	}
	return occupied, required
}

// write does not trust the cache with a new minAvailable, because the cache may still show the same
// number from an earlier write.
func (r *Reconciler) write(ctx context.Context, clients owned.Clients, budget *policyv1.PodDisruptionBudget, now time.Time) error {
	minAvailable, sync := budget.Spec.MinAvailable.IntVal, owned.SyncLive[policyv1.PodDisruptionBudget]
	if r.confirmed && r.written == minAvailable {
		sync = owned.Sync[policyv1.PodDisruptionBudget]
	}
	err := sync(ctx, clients, budget)
	if r.confirmed = err == nil; r.confirmed && r.written != minAvailable {
		r.written, r.changed = minAvailable, now
	}
	return err
}

// markPods updates the label and annotations of every pod to match its occupancy.
func (r *Reconciler) markPods(ctx context.Context, clients owned.Clients, pods []Pod, now time.Time) error {
	var errs []error
	for _, pod := range pods {
		if pod.DeletionTimestamp != nil || naming.HasOccupancy(pod.Pod, pod.Occupancy) {
			continue
		}
		marked := pod.DeepCopy()
		naming.SetOccupancy(marked, pod.Occupancy)
		r.changed = now
		// Clear the UID in the base, so that the patch contains the UID. The patch then cannot
		// change a newer pod with the same name.
		base := pod.DeepCopy()
		base.UID = ""
		if err := clients.Client.Patch(ctx, marked, client.MergeFrom(base), clients.Owner); kube.IgnoreStale(err) != nil {
			errs = append(errs, fmt.Errorf("mark pod %s: %w", pod.Name, err))
		}
	}
	return errors.Join(errs...)
}
