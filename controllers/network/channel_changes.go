// SPDX-License-Identifier: Apache-2.0

package network

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// ChannelChanges signals that the result of Reconciler.Channel has changed.
type ChannelChanges chan event.TypedGenericEvent[struct{}]

// NewChannelChanges returns a signal that merges the changes that were not handled yet.
func NewChannelChanges() ChannelChanges { return make(ChannelChanges, 1) }

// Notify triggers a reconcile of all Networks. It never blocks.
func (c ChannelChanges) Notify() {
	select {
	case c <- event.TypedGenericEvent[struct{}]{}:
	default:
	}
}

// channelSource enqueues all Networks after a change, so that each namespace gets the new CA bundle.
func (r *Reconciler) channelSource() source.Source {
	return source.Channel(r.ChannelChanges, handler.TypedEnqueueRequestsFromMapFunc(func(ctx context.Context, _ struct{}) []reconcile.Request {
		// An empty namespace selects all namespaces.
		return r.networksInNamespace(ctx, &v1alpha1.Network{})
	}))
}
