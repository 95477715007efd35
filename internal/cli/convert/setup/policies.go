// SPDX-License-Identifier: Apache-2.0

package setup

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
)

// policy has the fields of a NetworkPolicy that matter here. A policy of another kind is read as far as
// it has the same form, and otherwise counts as one that limits every pod.
type policy struct {
	Spec struct {
		PodSelector, EndpointSelector *metav1.LabelSelector
		PolicyTypes                   []string
	}
}

// addPolicy records a policy with the servers whose pods it selects.
func (r *objectReader) addPolicy(object *unstructured.Unstructured) {
	r.PolicyNames = append(r.PolicyNames, strings.ToLower(object.GroupVersionKind().GroupKind().String())+"/"+object.GetName())
	name, p := object.GetKind()+" "+object.GetName(), policyOf(object)
	for _, workload := range r.workloads {
		if !r.replaces(workload.Kind, workload.Name) || !p.selects(workload.Spec.Template.Labels) {
			continue
		}
		r.Before.Addf("Extend the %s, or the new server may never become Ready. If the policy limits outgoing traffic, allow the namespace of Spawnery's manager. "+
			"If the policy limits incoming traffic, allow the pods with the label spawnery.cloud/managed-by.", name)
		for _, server := range r.Servers {
			// A policy for the old proxy protects all servers behind it.
			if p.limitsIngress() && (server.Name == workload.Name || r.Front != nil && r.Front.Name == workload.Name) {
				server.Policies = append(server.Policies, name)
			}
		}
	}
}

func policyOf(object *unstructured.Unstructured) policy {
	var p policy
	if decode(object, &p) != nil {
		return policy{}
	}
	return p
}

func (p policy) selects(pod labels.Set) bool {
	for _, given := range []*metav1.LabelSelector{p.Spec.PodSelector, p.Spec.EndpointSelector} {
		if selector, err := metav1.LabelSelectorAsSelector(given); given != nil && err == nil {
			return selector.Matches(pod)
		}
	}
	return true
}

func (p policy) limitsIngress() bool {
	return len(p.Spec.PolicyTypes) == 0 || slices.Contains(p.Spec.PolicyTypes, "Ingress")
}

func isPolicy(object *unstructured.Unstructured) bool {
	return strings.HasSuffix(object.GetKind(), "NetworkPolicy")
}
