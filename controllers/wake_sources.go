// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
)

// wakeEvent enqueues one object for a reconcile, after an agent or a proxy has reported a change.
type wakeEvent = event.TypedGenericEvent[types.NamespacedName]

// wakeSources triggers a reconcile when an agent or a proxy reports a change that affects an object.
type wakeSources struct {
	store *sessions.Store
	kinds map[sessions.TriggerKind]chan wakeEvent
}

func newWakeSources(store *sessions.Store) *wakeSources {
	return &wakeSources{store: store, kinds: map[sessions.TriggerKind]chan wakeEvent{
		sessions.Server:      make(chan wakeEvent),
		sessions.ServerGroup: make(chan wakeEvent),
		sessions.GroupSeats:  make(chan wakeEvent),
		sessions.ProxyGroup:  make(chan wakeEvent),
		sessions.Network:     make(chan wakeEvent),

		sessions.ExternalServer: make(chan wakeEvent),
	}}
}

// sourceFor returns the event source for the controller of one kind.
func (w *wakeSources) sourceFor(kind sessions.TriggerKind) source.Source {
	return source.Channel(w.kinds[kind], handler.TypedFuncs[types.NamespacedName, reconcile.Request]{
		GenericFunc: func(_ context.Context, e wakeEvent, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) {
			queue.Add(reconcile.Request{NamespacedName: e.Object})
		},
	})
}

// NeedLeaderElection returns true, because only the leader has sessions.
func (*wakeSources) NeedLeaderElection() bool { return true }

// Start forwards events to the controllers until ctx ends.
func (w *wakeSources) Start(ctx context.Context) error {
	w.store.DeliverTriggers(ctx, func(wakeup sessions.Trigger) {
		select {
		case w.kinds[wakeup.Kind] <- wakeEvent{Object: wakeup.NamespacedName}:
		case <-ctx.Done():
		}
	})
	return nil
}
