// SPDX-License-Identifier: Apache-2.0

package exposure

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// +kubebuilder:rbac:groups="",resources=services,verbs=get;list;watch;create;patch;delete

// Service reconciles the Service for the group's additional ports. A Service that cannot be
// written is reported and does not block servers. Without an accepted Network, the existing Service
// is kept.
func (r Reconciler) Service(ctx context.Context, group *v1alpha1.ServerGroup, network *v1alpha1.Network) result.Outcome {
	if network == nil {
		return result.Continue()
	}
	return kube.OutcomeOfWrite(r.syncService(ctx, group, naming.ServerServiceName(group.Name), podspec.BuildServerService(group)), v1alpha1.ReasonServiceRefused)
}

// syncService creates, updates or deletes the Service. A nil Service means that none should exist.
func (r Reconciler) syncService(ctx context.Context, group *v1alpha1.ServerGroup, name string, desired *corev1.Service) error {
	key := client.ObjectKey{Namespace: group.Namespace, Name: name}
	existing, err := observe.Get[corev1.Service](ctx, r.Client, "service", key, client.UnsafeDisableDeepCopy)
	owned := existing != nil && kube.OwnedBy(existing, group.UID)
	switch {
	case err != nil:
		return err
	case owned && existing.DeletionTimestamp != nil, !owned && desired == nil:
		return nil
	case desired == nil:
		return kube.DeleteChild(ctx, r.Client, existing)
	case owned:
		return r.updateService(ctx, existing, desired)
	}
	return r.createService(ctx, desired)
}

func (r Reconciler) createService(ctx context.Context, desired *corev1.Service) error {
	// The API server allocates node ports before it checks the name. If the cache lags, a second
	// create would therefore be refused because of the Service's own node port.
	live, err := observe.Get[corev1.Service](ctx, r.Live, "service", client.ObjectKeyFromObject(desired))
	switch {
	case err != nil:
		return err
	case live == nil:
		_, err = kube.CreateChild(ctx, r.Client, r.Live, desired)
		return err
	case !kube.OwnedBy(live, desired.OwnerReferences[0].UID):
		return fmt.Errorf("service %s exists and does not belong to this group; delete the Service: %w", desired.Name, kube.ErrNameTaken)
	}
	return nil
}

// updateService uses a merge patch, because server-side apply would not remove ports that were set
// when the Service was created. After a conflict, the Service's watch triggers another reconcile.
func (r Reconciler) updateService(ctx context.Context, existing, desired *corev1.Service) error {
	updated := podspec.UpdatedServerService(existing, desired)
	if equality.Semantic.DeepEqual(existing, updated) {
		return nil
	}
	err := r.Client.Patch(ctx, updated, client.MergeFromWithOptions(existing, client.MergeFromWithOptimisticLock{}), r.Owner)
	if apierrors.IsInvalid(err) && existing.Spec.Type == updated.Spec.Type && !ptr.Equal(existing.Spec.LoadBalancerClass, updated.Spec.LoadBalancerClass) {
		return fmt.Errorf("%w. To create a new load balancer, which will have a different address, run: kubectl "+
			"delete service %s -n %s", err, existing.Name, existing.Namespace)
	}
	return kube.Wrap(kube.IgnoreStale(err), "patch service %s", existing.Name)
}
