// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"

	networkingv1 "k8s.io/api/networking/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// ReplacePolicySpec replaces all fields of a NetworkPolicy's spec with a merge patch. It does not use
// server-side apply, because that would not remove fields that others have set.
func ReplacePolicySpec(
	ctx context.Context, c client.Writer, existing *networkingv1.NetworkPolicy, spec *networkingv1.NetworkPolicySpec, owner client.FieldOwner,
) error {
	changed := existing.DeepCopy()
	spec.DeepCopyInto(&changed.Spec)
	patch := client.MergeFromWithOptions(existing, client.MergeFromWithOptimisticLock{})
	return Wrap(c.Patch(ctx, changed, patch, owner), "patch network policy %s", existing.Name)
}
