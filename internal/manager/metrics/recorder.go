// SPDX-License-Identifier: Apache-2.0

package metrics

import (
	"context"
	"fmt"
	"maps"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/phase"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/scaling"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// Recorder holds the last plan and the counters of each group. It is safe for concurrent use. The
// zero value is ready to use, and a nil Recorder records nothing.
type Recorder struct {
	mu     sync.Mutex
	groups map[groupKey]*record
}

// groupKey identifies a ServerGroup or a ProxyGroup.
type groupKey struct {
	role naming.Role
	name types.NamespacedName
}

type record struct {
	// planned is false until the group's first reconcile.
	planned          bool
	plan             Plan
	drains, failures map[string]int
	starts           startTimes
	wakes            wakes
}

// startBounds are the upper bounds of the buckets for the time to Ready, in seconds.
var startBounds = [...]float64{2, 5, 10, 15, 20, 30, 45, 60, 90, 120, 180, 300, 600}

// startTimes is a histogram with the buckets of startBounds.
type startTimes struct {
	atMost [len(startBounds)]uint64
	count  uint64
	sum    float64
}

func (s *startTimes) add(seconds float64) {
	s.count, s.sum = s.count+1, s.sum+seconds
	for i, bound := range startBounds {
		if seconds <= bound {
			s.atMost[i]++
		}
	}
}

// Plan holds the numbers of a ServerGroup's last reconcile that are not in its status.
type Plan struct {
	// Floor is the number of Ready servers that the group needs.
	Floor int
	// Limit is the zero value for a Persistent group.
	Limit scaling.Limit
	// Waiting is the number of players who wait for a seat in the group.
	Waiting int
}

// RecordPlan stores the last plan of a ServerGroup.
func (r *Recorder) RecordPlan(group types.NamespacedName, plan Plan) {
	r.update(groupKey{naming.RoleServer, group}, func(past *record) { past.plan, past.planned = plan, true })
}

// RecordPhase counts a Server's change of phase. Call it after the new phase has been written, so that
// a retried reconcile does not count it again.
func (r *Recorder) RecordPhase(server *v1alpha1.Server, in phase.Input, decision phase.Decision) {
	if decision.Next == in.Phase {
		return
	}
	group := types.NamespacedName{Namespace: server.Namespace, Name: server.Spec.GroupRef.Name}
	r.update(groupKey{naming.RoleServer, group}, func(past *record) {
		switch {
		case in.Phase == v1alpha1.ServerDraining:
			past.drains[string(phase.OutcomeOfDrain(in))]++
		case decision.Next == v1alpha1.ServerFailed, decision.Outcome != "" && in.Phase != v1alpha1.ServerFailed:
			past.failures[decision.Reason]++
		case decision.Next == v1alpha1.ServerReady && in.ReadySince.IsZero():
			// The creation time comes from the API server, whose clock may be ahead.
			past.starts.add(max(0, in.Now.Sub(server.CreationTimestamp.Time).Seconds()))
		}
	})
}

// RecordProxyDrain counts the end of a proxy's drain.
func (r *Recorder) RecordProxyDrain(group types.NamespacedName, outcome phase.DrainOutcome) {
	r.update(groupKey{naming.RoleProxy, group}, func(past *record) { past.drains[string(outcome)]++ })
}

func (r *Recorder) update(key groupKey, change func(*record)) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.groups == nil {
		r.groups = map[groupKey]*record{}
	}
	if r.groups[key] == nil {
		r.groups[key] = &record{drains: map[string]int{}, failures: map[string]int{}}
	}
	change(r.groups[key])
}

// snapshot returns a copy of a group's record.
func (r *Recorder) snapshot(key groupKey) record {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.groups[key] == nil {
		return record{}
	}
	past := *r.groups[key]
	past.drains, past.failures = maps.Clone(past.drains), maps.Clone(past.failures)
	return past
}

// Prune frees the records of deleted groups. The reader must be a cache, because the lock is held
// while it is read. Without the lock, a group that is created meanwhile could lose its record.
func (r *Recorder) Prune(ctx context.Context, cache client.Reader) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	for key := range r.groups {
		var group client.Object = &v1alpha1.ServerGroup{}
		if key.role == naming.RoleProxy {
			group = &v1alpha1.ProxyGroup{}
		}
		switch err := cache.Get(ctx, key.name, group, client.UnsafeDisableDeepCopy); {
		case apierrors.IsNotFound(err):
			delete(r.groups, key)
		case err != nil:
			return fmt.Errorf("reading group %s: %w", key.name, err)
		}
	}
	return nil
}
