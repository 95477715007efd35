// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/spawnery/spawnery-operator/internal/base/waiting"
)

const (
	// kindPollInterval is the time between two looks for a missing kind.
	kindPollInterval = 5 * time.Second
	// kindCheckTimeout limits one look.
	kindCheckTimeout = 30 * time.Second
)

// lateKind gives access to a kind that may be missing when the manager starts, because an
// upgrade does not always apply new CRDs and roles first. Until the kind can be listed, no cache
// waits for it, and it counts as having no objects. The zero value is for a kind that is available.
type lateKind struct {
	// found is closed when a missing kind has become available.
	found chan struct{}
}

// findKind checks whether a kind is available in the namespaces, or in all if there are none.
// If it is not, the manager keeps looking.
func findKind(ctx context.Context, mgr ctrl.Manager, search *kindSearch) (lateKind, error) {
	search.live, search.found = mgr.GetAPIReader(), make(chan struct{})
	err := search.list(ctx)
	if !apimeta.IsNoMatchError(err) && !apierrors.IsNotFound(err) && !apierrors.IsForbidden(err) {
		return lateKind{}, err
	}
	mgr.GetLogger().Info(search.plural+" are ignored until their CRD and the manager's role of this version are applied", "cause", err.Error())
	return lateKind{found: search.found}, Wrap(mgr.Add(search), "add the search for %s", search.plural)
}

// Available reports whether the kind can be read.
func (k lateKind) Available() bool {
	select {
	case <-k.found:
		return true
	default:
		return k.found == nil
	}
}

// delay starts a watch of the kind as soon as the kind is available.
func (k lateKind) delay(watch source.Source) source.Source {
	if k.found == nil {
		return watch
	}
	return source.Func(func(ctx context.Context, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
		go func() {
			select {
			case <-ctx.Done():
			case <-k.found:
				if err := watch.Start(ctx, queue); err != nil {
					ctrl.LoggerFrom(ctx).Error(err, "Cannot watch a kind that has become available")
				}
			}
		}()
		return nil
	})
}

// kindSearch waits until a kind can be listed.
type kindSearch struct {
	plural     string
	empty      client.ObjectList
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
			ctrl.LoggerFrom(ctx).Info(s.plural + " are available")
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
		if err := s.live.List(ctx, s.empty, client.InNamespace(namespace), client.Limit(1)); err != nil {
			return Wrap(err, "list %s", s.plural)
		}
	}
	return nil
}
