// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/manager/throttle"
)

// wakeSources triggers a reconcile when an agent or a proxy reports a change that affects an object.
type wakeSources struct {
	store *sessions.Store
	// kinds is complete before the manager starts.
	kinds map[sessions.TriggerKind]*wakeTarget
}

// wakeTarget is the queue of one controller.
type wakeTarget struct {
	// started is closed when queue is set.
	started chan struct{}
	queue   throttle.Queue
}

func newWakeSources(store *sessions.Store) *wakeSources {
	return &wakeSources{store: store, kinds: map[sessions.TriggerKind]*wakeTarget{}}
}

// sourceFor returns the event source for the controller of one kind. It must be called once for each kind.
// It adds to the queue directly, because source.Channel passes each event through two more goroutines.
func (w *wakeSources) sourceFor(kind sessions.TriggerKind) source.Source {
	target := &wakeTarget{started: make(chan struct{})}
	w.kinds[kind] = target
	return source.Func(func(_ context.Context, queue throttle.Queue) error {
		target.queue = queue
		close(target.started)
		return nil
	})
}

// NeedLeaderElection returns true, because only the leader has sessions.
func (*wakeSources) NeedLeaderElection() bool { return true }

// Start forwards events to the controllers until ctx ends.
func (w *wakeSources) Start(ctx context.Context) error {
	w.store.DeliverTriggers(ctx, func(wakeup sessions.Trigger) {
		target := w.kinds[wakeup.Kind]
		select {
		case <-target.started:
			target.queue.Add(reconcile.Request{NamespacedName: wakeup.NamespacedName})
		case <-ctx.Done():
		}
	})
	return nil
}
