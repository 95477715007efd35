// SPDX-License-Identifier: Apache-2.0

package server

import (
	"container/list"
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/observe/podstatus"
)

// urgency orders the Servers in the queue. A lower value is reconciled first.
type urgency int

const (
	// needsPod is a Server whose pod has not been created. Players may be waiting for it.
	needsPod urgency = iota
	// changing is a Server that starts, fails, leaves, or opens or closes its door.
	changing
	// serving is a Ready server that stays Ready. Usually only its player count has changed.
	serving
	urgencies
)

// maxOvertakes is how often the first Server of an urgency is overtaken before it gets its turn.
const maxOvertakes = 8

// newQueue returns the controller's queue, which orders Servers by their state.
//
// The default queue orders by the kind of event instead, and serves a low priority only when nothing
// else waits (sigs.k8s.io/controller-runtime v0.25.2, pkg/controller/priorityqueue). The objects that
// exist at startup get that priority. Their agents' reports raise it, but a Server without a pod has
// no agent, so it would wait for as long as players move.
func (r *Reconciler) newQueue(
	ctx context.Context, name string, limiter workqueue.TypedRateLimiter[reconcile.Request],
) workqueue.TypedRateLimitingInterface[reconcile.Request] {
	storage := &urgencyQueue{
		urgencyOf: func(request reconcile.Request) urgency { return r.urgencyOf(ctx, request.NamespacedName) },
		positions: map[reconcile.Request]position{},
	}
	return workqueue.NewTypedRateLimitingQueueWithConfig(limiter, workqueue.TypedRateLimitingQueueConfig[reconcile.Request]{
		DelayingQueue: workqueue.NewTypedDelayingQueueWithConfig(workqueue.TypedDelayingQueueConfig[reconcile.Request]{
			Name:  name,
			Queue: workqueue.NewTypedWithConfig(workqueue.TypedQueueConfig[reconcile.Request]{Name: name, Queue: storage}),
		}),
	})
}

// urgencyOf reads a Server's urgency from the cache and the agent's latest report.
func (r *Reconciler) urgencyOf(ctx context.Context, key types.NamespacedName) urgency {
	var server v1alpha1.Server
	switch err := r.Client.Get(ctx, key, &server, client.UnsafeDisableDeepCopy); {
	case err != nil:
		// The Server is gone, or the key is the name of a proxy pod.
		return serving
	case server.DeletionTimestamp != nil || server.Spec.RetireReason != v1alpha1.RetireNone:
		return changing
	case server.Status.PodUID == "":
		return needsPod
	case server.Status.Phase == v1alpha1.ServerReady && r.keepsServing(ctx, &server):
		return serving
	}
	return changing
}

// keepsServing reports whether neither the pod nor the agent shows that the game has stopped serving,
// or that its door has moved.
func (r *Reconciler) keepsServing(ctx context.Context, server *v1alpha1.Server) bool {
	var pod corev1.Pod
	if err := r.Client.Get(ctx, client.ObjectKeyFromObject(server), &pod, client.UnsafeDisableDeepCopy); err != nil || !podstatus.Available(&pod) {
		return false
	}
	report := r.Sessions.Server(pod.UID).Report
	return report == nil ||
		(report.GetGameState() == agentv1alpha1.GameState_GAME_STATE_READY && report.GetJoinsOpen() == ptr.Deref(server.Status.JoinsOpen, true))
}

// urgencyQueue implements workqueue.Queue. It keeps the requests of each urgency in arrival order.
// The work queue calls it under its own lock.
type urgencyQueue struct {
	urgencyOf func(reconcile.Request) urgency
	waiting   [urgencies]list.List
	overtaken [urgencies]int
	positions map[reconcile.Request]position
}

// position locates a request in urgencyQueue.waiting.
type position struct {
	urgency urgency
	element *list.Element
}

// Push adds a request that is not in the queue.
func (q *urgencyQueue) Push(request reconcile.Request) { q.pushAs(request, q.urgencyOf(request)) }

func (q *urgencyQueue) pushAs(request reconcile.Request, u urgency) {
	q.positions[request] = position{u, q.waiting[u].PushBack(request)}
}

// Touch moves a waiting request forward if its Server has become more urgent.
func (q *urgencyQueue) Touch(request reconcile.Request) {
	if u, old := q.urgencyOf(request), q.positions[request]; u < old.urgency {
		q.waiting[old.urgency].Remove(old.element)
		q.pushAs(request, u)
	}
}

// Len returns the number of waiting requests.
func (q *urgencyQueue) Len() int { return len(q.positions) }

// Pop returns the most urgent request, unless a less urgent one has been overtaken maxOvertakes
// times. The queue must not be empty.
func (q *urgencyQueue) Pop() reconcile.Request {
	next := urgencies
	for u := range urgencies {
		if q.waiting[u].Len() == 0 {
			q.overtaken[u] = 0
			continue
		}
		if next == urgencies || q.overtaken[u] >= maxOvertakes {
			next = u
		}
		q.overtaken[u]++
	}
	q.overtaken[next] = 0
	request, _ := q.waiting[next].Remove(q.waiting[next].Front()).(reconcile.Request)
	delete(q.positions, request)
	return request
}
