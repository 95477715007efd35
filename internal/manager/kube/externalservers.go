// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/waiting"
)

const (
	// kindPollInterval is the time between two looks for a missing kind.
	kindPollInterval = 5 * time.Second
	// kindCheckTimeout limits one look.
	kindCheckTimeout = 30 * time.Second
)

// ExternalServers gives access to a kind that may be missing when the manager starts, because an
// upgrade does not always apply new CRDs and roles first. Until the kind can be listed, no cache
// waits for it, and it counts as having no objects. The zero value is for a kind that is available.
type ExternalServers struct {
	// found is closed when a missing kind has become available.
	found chan struct{}
}

// FindExternalServers checks whether the kind is available in the namespaces, or in all if there are
// none. If it is not, the manager keeps looking.
func FindExternalServers(ctx context.Context, mgr ctrl.Manager, namespaces []string, clk clock.WithTicker) (ExternalServers, error) {
	search := &kindSearch{live: mgr.GetAPIReader(), namespaces: namespaces, clock: clk, found: make(chan struct{})}
	err := search.list(ctx)
	if !apimeta.IsNoMatchError(err) && !apierrors.IsNotFound(err) && !apierrors.IsForbidden(err) {
		return ExternalServers{}, err
	}
	mgr.GetLogger().Info("ExternalServers are ignored until their CRD and the manager's role of this version are applied", "cause", err.Error())
	return ExternalServers{found: search.found}, Wrap(mgr.Add(search), "add the search for the kind ExternalServer")
}

// Available reports whether the kind can be read.
func (e ExternalServers) Available() bool {
	select {
	case <-e.found:
		return true
	default:
		return e.found == nil
	}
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
	watch := source.Kind[client.Object](informers, &v1alpha1.ExternalServer{}, enqueue, predicates...)
	if e.found == nil {
		return watch
	}
	return source.Func(func(ctx context.Context, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
		go func() {
			select {
			case <-ctx.Done():
			case <-e.found:
				if err := watch.Start(ctx, queue); err != nil {
					ctrl.LoggerFrom(ctx).Error(err, "Cannot watch ExternalServers")
				}
			}
		}()
		return nil
	})
}

// kindSearch waits until ExternalServers can be listed.
type kindSearch struct {
	live       client.Reader
	namespaces []string
	clock      clock.WithTicker
	found      chan struct{}
}

// NeedLeaderElection returns false, so that a standby knows the kind before it builds its first directory.
func (*kindSearch) NeedLeaderElection() bool { return false }

// Start returns when the kind is available or ctx ends.
func (s *kindSearch) Start(ctx context.Context) error {
	for range waiting.Ticks(ctx.Done(), s.clock, kindPollInterval) {
		if s.list(ctx) == nil {
			ctrl.LoggerFrom(ctx).Info("ExternalServers are available")
			close(s.found)
			break
		}
	}
	return nil
}

func (s *kindSearch) list(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, kindCheckTimeout)
	defer cancel()
	namespaces := s.namespaces
	if len(namespaces) == 0 {
		namespaces = []string{""}
	}
	for _, namespace := range namespaces {
		if err := s.live.List(ctx, &v1alpha1.ExternalServerList{}, client.InNamespace(namespace), client.Limit(1)); err != nil {
			return Wrap(err, "list external servers")
		}
	}
	return nil
}
