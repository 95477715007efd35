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
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/syncmap"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// LowerDelay is how long after the last change to a label or a budget its minAvailable may be
// lowered. Until then, the caches of the manager and of the disruption controller may still show
// old labels. A minAvailable that is too high is harmless, because the budget selects only
// protected pods.
const LowerDelay = 5 * time.Second

// Clients holds the clients that read and write budgets.
type Clients struct {
	// Client reads through a cache.
	Client client.Client
	// Live reads directly from the API server.
	Live client.Reader
	// Owner is the field owner of the writes.
	Owner client.FieldOwner
}

// Pod is a pod of a group, together with the occupancy that its label and annotations should show.
type Pod struct {
	*corev1.Pod
	Occupancy naming.Occupancy
}

// Group is a group whose pods are protected.
type Group struct {
	UID types.UID
	// Pods are all pods that the budget's selector can match.
	Pods []Pod
	// Budget renders the group's budget for a number of occupied pods.
	Budget func(occupied int32) *policyv1.PodDisruptionBudget
}

// Reconciler maintains budgets. It remembers its writes, because the cache may not show them yet. The
// zero value is ready to use, and it is safe for concurrent use by different groups.
type Reconciler struct {
	groups syncmap.Map[types.UID, *groupState]
}

// groupState records this process's last writes for one group.
type groupState struct {
	// written is the last minAvailable that was written, or nil before the first write.
	written *int32
	// changed is the time at which a label or the budget was last written.
	changed time.Time
}

// Forget drops the state of a deleted group.
func (r *Reconciler) Forget(group types.UID) {
	r.groups.Delete(group)
}

func (r *Reconciler) stateOf(group types.UID) *groupState {
	state, ok := r.groups.Get(group)
	if !ok {
		state = &groupState{}
		r.groups.Set(group, state)
	}
	return state
}

// Reconcile updates a group's budget and the labels and annotations of its pods. It returns the
// delay after which it must be called again, or 0. The budget is raised before a pod is labelled,
// and is lowered some time after a label is removed, so it never covers too few pods. The pods are
// updated even if the error is kube.ErrNameTaken. Calls for the same group must not overlap.
func (r *Reconciler) Reconcile(ctx context.Context, clients Clients, group Group, now time.Time) (time.Duration, error) {
	p := &groupSync{Clients: clients, Group: group, groupState: r.stateOf(group.UID), now: now, required: countProtected(group.Pods)}
	if err := p.read(ctx); err != nil {
		return 0, err
	}
	raiseErr := p.raise(ctx)
	if raiseErr != nil && !errors.Is(raiseErr, kube.ErrNameTaken) {
		// Labelling more pods than the budget covers would allow evictions of occupied pods.
		return 0, raiseErr
	}
	if err := errors.Join(raiseErr, p.markPods(ctx)); err != nil {
		return 0, err
	}
	return p.lower(ctx)
}

// groupSync is the state of one reconcile of a group's budget.
type groupSync struct {
	Clients
	Group
	*groupState

	now      time.Time
	required int32
	// cached is the budget in the cache, or nil.
	cached *policyv1.PodDisruptionBudget
}

// countProtected counts the pods that have the label or are about to get it. Terminating pods do
// not count towards a budget.
func countProtected(pods []Pod) int32 {
	var count int32
	for _, pod := range pods {
		if pod.DeletionTimestamp == nil && (pod.Occupancy == naming.Occupied || naming.OccupancyOf(pod.Pod) == naming.Occupied) {
			count++
		}
	}
	return count
}

func (p *groupSync) read(ctx context.Context) error {
	var found policyv1.PodDisruptionBudget
	key := client.ObjectKeyFromObject(p.Budget(0))
	err := p.Client.Get(ctx, key, &found, client.UnsafeDisableDeepCopy)
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("read budget %s: %w", key.Name, err)
	}
	if !apierrors.IsNotFound(err) && kube.OwnedBy(&found, p.UID) {
		p.cached = &found
	}
	return nil
}

// raise creates the budget, or raises its minAvailable to p.required. The cache may be stale, so it
// compares with the lower of the cached value and the last written value. Only a value that is too
// low is unsafe.
func (p *groupSync) raise(ctx context.Context) error {
	if p.cached == nil {
		return p.create(ctx)
	}
	lowest := minAvailable(p.cached)
	if p.written != nil {
		lowest = min(lowest, *p.written)
	}
	if lowest >= p.required && equality.Semantic.DeepEqual(p.cached.Spec.Selector, p.Budget(0).Spec.Selector) {
		return nil
	}
	return p.write(ctx, p.cached)
}

func (p *groupSync) create(ctx context.Context) error {
	wanted := p.Budget(p.required)
	outcome, err := kube.CreateChild(ctx, p.Client, p.Live, wanted)
	switch {
	case err != nil:
		return err
	case outcome == kube.NameTaken:
		return fmt.Errorf("poddisruptionbudget %s exists and does not belong to this group; delete that budget, because otherwise a node drain may disconnect players: %w", wanted.Name, kube.ErrNameTaken)
	case outcome == kube.AlreadyOwned && minAvailable(wanted) < p.required:
		// The cache does not show the budget yet. CreateChild has read it into wanted.
		return p.write(ctx, wanted)
	}
	p.recordWrite(minAvailable(wanted))
	return nil
}

// lower reduces the budget's minAvailable to p.required once LowerDelay has passed. Until then, it
// returns the remaining delay.
func (p *groupSync) lower(ctx context.Context) (time.Duration, error) {
	if p.cached == nil || minAvailable(p.cached) <= p.required {
		return 0, nil
	}
	if wait := LowerDelay - p.now.Sub(p.changed); wait > 0 {
		return wait, nil
	}
	return 0, p.write(ctx, p.cached)
}

func (p *groupSync) write(ctx context.Context, existing *policyv1.PodDisruptionBudget) error {
	if err := kube.ApplyChild(ctx, p.Client, p.Owner, existing, p.Budget(p.required)); err != nil {
		return err
	}
	p.recordWrite(p.required)
	return nil
}

func (p *groupSync) recordWrite(number int32) {
	p.written, p.changed = &number, p.now
}

func minAvailable(budget *policyv1.PodDisruptionBudget) int32 {
	if budget.Spec.MinAvailable == nil {
		return 0
	}
	return budget.Spec.MinAvailable.IntVal
}

// markPods updates the label and annotations of every pod to match its occupancy.
func (p *groupSync) markPods(ctx context.Context) error {
	var errs []error
	for _, pod := range p.Pods {
		if pod.DeletionTimestamp != nil || naming.HasOccupancy(pod.Pod, pod.Occupancy) {
			continue
		}
		marked := pod.DeepCopy()
		naming.SetOccupancy(marked, pod.Occupancy)
		p.changed = p.now
		// Clear the UID in the base, so that the patch contains the UID. The patch then cannot
		// change a newer pod with the same name.
		base := pod.DeepCopy()
		base.UID = ""
		if err := p.Client.Patch(ctx, marked, client.MergeFrom(base), p.Owner); kube.IgnoreStale(err) != nil {
			errs = append(errs, fmt.Errorf("mark pod %s: %w", pod.Name, err))
		}
	}
	return errors.Join(errs...)
}
