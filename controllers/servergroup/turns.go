// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/plan"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/rollout"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// requestLifetime is how long a request for a turn counts unless its group repeats it. A group whose
// reconciles fail therefore holds up no other. It is longer than expectations.TTL.
const requestLifetime = time.Minute

// rolloutTurns enforces a Network's maxConcurrentRollouts. The Servers show which groups hold a turn.
// This type adds what they cannot show: the steps that are not in the cache yet, and the order of the
// waiting groups. A new leader loses only that order. The zero value is ready to use.
type rolloutTurns struct {
	// mu is also held while the Servers are read. Otherwise a step could reach the cache, and its request
	// be dropped, between that read and the decision.
	mu       sync.Mutex
	requests map[types.UID]turnRequest
	// issued is the last number that a request got.
	issued int
}

// turnRequest is a group's request for the next step of its rollout.
type turnRequest struct {
	// number orders the requests.
	number    int
	renewedAt time.Time
	// granted is true from the decision to take a step until the cache shows that step.
	granted bool
}

// rolloutsAhead returns the groups that keep a rollout from its turn. A group asks for a turn only if a
// plan without that limit has a step that needs one.
func (r *Reconciler) rolloutsAhead(ctx context.Context, in plan.Input, observed observation) ([]string, error) {
	if observed.Network == nil || observed.Network.Spec.MaxConcurrentRollouts == 0 {
		return nil, nil
	}
	var unlimited plan.Plan
	if slices.ContainsFunc(in.Servers, func(s model.Server) bool { return !s.Current() }) {
		unlimited = plan.Decide(in)
	}
	return r.updateTurn(ctx, in.Group, observed, unlimited)
}

// updateTurn makes, renews or withdraws the group's request, and returns the groups that it must wait for.
func (r *Reconciler) updateTurn(ctx context.Context, group *v1alpha1.ServerGroup, observed observation, decided plan.Plan) ([]string, error) {
	t := &r.turns
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.DeleteFunc(t.requests, func(_ types.UID, request turnRequest) bool {
		return observed.now.Sub(request.renewedAt) >= requestLifetime
	})
	request := t.requests[group.UID]
	stepPending := request.granted && len(observed.pending.Creates)+len(observed.pending.Retires) > 0
	stillWaits := !request.granted && decided.Rollout.NeedsTurn
	if !stepPending && !stillWaits {
		// A group whose step has failed asks again behind the others.
		delete(t.requests, group.UID)
	}
	if !decided.Rollout.NeedsTurn {
		return nil, nil
	}
	request = t.renew(group.UID, observed.now)
	holders, waiting, err := r.observeTurns(ctx, observed)
	if err != nil {
		return nil, err
	}
	ahead := rollout.Ahead(group.Name, holders, waiting, int(observed.Network.Spec.MaxConcurrentRollouts))
	request.granted = request.granted || len(ahead) == 0
	t.requests[group.UID] = request
	return ahead, nil
}

// renew returns the group's request, or a new one behind all others. The caller holds the lock.
func (t *rolloutTurns) renew(group types.UID, now time.Time) turnRequest {
	if t.requests == nil {
		t.requests = map[types.UID]turnRequest{}
	}
	request, ok := t.requests[group]
	if !ok {
		t.issued++
		request.number = t.issued
	}
	request.renewedAt = now
	t.requests[group] = request
	return request
}

// observeTurns returns the Network's groups that hold a turn, and those that wait for one, in order. The
// caller holds the lock.
func (r *Reconciler) observeTurns(ctx context.Context, observed observation) ([]string, []string, error) {
	groups, err := kube.ListServerGroups(ctx, r.Client, observed.Network.Namespace, observed.Network.Name)
	if err != nil {
		return nil, nil, err
	}
	var holders []string
	waiting := map[int]string{}
	for i := range groups {
		group := &groups[i]
		if !group.IsEphemeral() || group.DeletionTimestamp != nil {
			continue
		}
		holds, err := r.holdsTurn(ctx, group, observed)
		switch request, asked := r.turns.requests[group.UID]; {
		case err != nil:
			return nil, nil, err
		case holds || request.granted:
			holders = append(holders, group.Name)
		case asked:
			waiting[request.number] = group.Name
		}
	}
	var inOrder []string
	for _, number := range slices.Sorted(maps.Keys(waiting)) {
		inOrder = append(inOrder, waiting[number])
	}
	return holders, inOrder, nil
}

// holdsTurn reports whether the cached Servers of any group of the observed Network show a turn.
func (r *Reconciler) holdsTurn(ctx context.Context, group *v1alpha1.ServerGroup, observed observation) (bool, error) {
	if plan.CrashesOf(group).Repeated() {
		// Such a group starts new servers without end, which is no progress.
		return false, nil
	}
	objects, err := kube.ListGroupServers(ctx, r.Client, group.Namespace, group.Name)
	if err != nil {
		return false, err
	}
	settings := observe.Group{PodHash: r.digests.Of(observed.Network, group)}
	servers := make([]model.Server, 0, len(objects))
	var surge []string
	for i := range objects {
		object := &objects[i]
		if !kube.OwnedBy(object, group.UID) {
			continue
		}
		servers = append(servers, observe.ServerOf(object, settings, observed.podView(object), model.Presence{}))
		if object.Annotations[naming.AnnotationSurge] != "" {
			surge = append(surge, object.Name)
		}
	}
	return rollout.HoldsTurn(servers, surge, observed.now), nil
}
