// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"

	networkingv1 "k8s.io/api/networking/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// ReplacePolicySpec replaces all fields of a NetworkPolicy's spec with a merge patch. It does not use
// server-side apply, because that would not remove fields that were set when the policy was created.
func ReplacePolicySpec(
	ctx context.Context, c client.Writer, existing *networkingv1.NetworkPolicy, spec *networkingv1.NetworkPolicySpec, owner client.FieldOwner,
) error {
	patch := MergePatch{
		"metadata": map[string]any{"uid": existing.UID, "resourceVersion": existing.ResourceVersion},
		"spec": map[string]any{
			"podSelector": spec.PodSelector, "policyTypes": spec.PolicyTypes, "ingress": spec.Ingress, "egress": spec.Egress,
		},
	}
	return Wrap(c.Patch(ctx, existing.DeepCopy(), patch, owner), "patch network policy %s", existing.Name)
}
