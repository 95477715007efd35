// SPDX-License-Identifier: Apache-2.0

package exposure

import (
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// Policy reconciles the NetworkPolicy that restricts access to the group's servers. A policy that
// cannot be created is reported and does not block servers. Without an accepted Network, the
// existing policy is kept.
func (r Reconciler) Policy(ctx context.Context, group *v1alpha1.ServerGroup, network *v1alpha1.Network, pods map[types.UID]*corev1.Pod) result.Outcome {
	if network == nil {
		return result.Continue()
	}
	desired := podspec.BuildServerPolicy(network, group, r.Manager, slices.Collect(maps.Values(pods))...)
	return kube.OutcomeOfWrite(r.syncPolicy(ctx, group, naming.PolicyName(group.Name), desired), v1alpha1.ReasonPolicyRefused)
}

// syncPolicy creates, updates or deletes the policy. A nil policy means that none should exist.
func (r Reconciler) syncPolicy(ctx context.Context, group *v1alpha1.ServerGroup, name string, desired *networkingv1.NetworkPolicy) error {
	key := client.ObjectKey{Namespace: group.Namespace, Name: name}
	existing, err := observe.Get[networkingv1.NetworkPolicy](ctx, r.Client, "network policy", key, client.UnsafeDisableDeepCopy)
	owned := existing != nil && kube.OwnedBy(existing, group.UID)
	switch {
	case err != nil:
		return err
	case desired == nil && owned && existing.DeletionTimestamp == nil:
		return kube.DeleteChild(ctx, r.Client, existing)
	case desired == nil:
		return nil
	case existing == nil:
		return r.createPolicy(ctx, desired)
	case !owned:
		return policyConflict(existing.Name)
	case equality.Semantic.DeepEqual(desired.Spec, existing.Spec):
		return nil
	}
	return kube.ReplacePolicySpec(ctx, r.Client, existing, &desired.Spec, r.Owner)
}

func (r Reconciler) createPolicy(ctx context.Context, desired *networkingv1.NetworkPolicy) error {
	createResult, err := kube.CreateChild(ctx, r.Client, r.Live, desired)
	if err == nil && createResult == kube.NameTaken {
		return policyConflict(desired.Name)
	}
	return err
}

func policyConflict(name string) error {
	return fmt.Errorf("networkpolicy %s exists and does not belong to this group; delete the NetworkPolicy: %w", name, kube.ErrNameTaken)
}
