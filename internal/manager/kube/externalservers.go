// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"slices"
	"strings"

	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// ExternalServers reads that kind, which may be missing at first. The zero value is for a kind that is available.
type ExternalServers struct{ lateKind }

// FindExternalServers checks whether the kind is available in the namespaces, or in all if there are
// none. If it is not, the manager keeps looking.
func FindExternalServers(ctx context.Context, mgr ctrl.Manager, namespaces []string, clk clock.WithTicker) (ExternalServers, error) {
	kind, err := findKind(ctx, mgr, &kindSearch{plural: "ExternalServers", empty: &v1alpha1.ExternalServerList{}, namespaces: namespaces, clock: clk})
	return ExternalServers{kind}, err
}

// List returns the ExternalServers of one Network, sorted by name. They must not be modified.
func (e ExternalServers) List(ctx context.Context, reader client.Reader, namespace, network string) ([]v1alpha1.ExternalServer, error) {
	if !e.Available() {
		return nil, nil
	}
	var list v1alpha1.ExternalServerList
	err := reader.List(ctx, &list, client.InNamespace(namespace), client.UnsafeDisableDeepCopy)
	items := slices.DeleteFunc(list.Items, func(item v1alpha1.ExternalServer) bool { return item.Spec.NetworkRef.Name != network })
	slices.SortFunc(items, func(a, b v1alpha1.ExternalServer) int { return strings.Compare(a.Name, b.Name) })
	return items, Wrap(err, "list external servers of network %s", network)
}

// Source returns a watch of the kind, which starts as soon as the kind is available.
func (e ExternalServers) Source(informers cache.Cache, enqueue handler.EventHandler, predicates ...predicate.Predicate) source.Source {
	return e.delay(source.Kind[client.Object](informers, &v1alpha1.ExternalServer{}, enqueue, predicates...))
}
