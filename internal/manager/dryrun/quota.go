// SPDX-License-Identifier: Apache-2.0

package dryrun

import (
	"regexp"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	resourcehelper "k8s.io/component-helpers/resource"

	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// exceeded matches the amounts in the refusal of a full quota. The manager may not read quotas, and the
// API server lists only the exceeded resources (k8s.io/apiserver v0.37.2, pkg/admission/plugin/resourcequota).
var exceeded = regexp.MustCompile(`exceeded quota: \S+, requested: (\S*), used: (\S*), limited: (\S*)`)

// fitsQuotaWithout reports whether err is about a full quota that has enough room once old is gone.
func fitsQuotaWithout(err error, old *corev1.Pod) bool {
	if !apierrors.IsForbidden(err) {
		return false
	}
	match := exceeded.FindStringSubmatch(err.Error())
	if match == nil {
		return false
	}
	used, limited := parseAmounts(match[2]), parseAmounts(match[3])
	for name, needed := range parseAmounts(match[1]) {
		needed.Add(used[name])
		// A quota that has counted less than the old pod uses does not count that pod.
		if freed := usageOf(old, name); freed.Cmp(used[name]) <= 0 {
			needed.Sub(freed)
		}
		if needed.Cmp(limited[name]) > 0 {
			return false
		}
	}
	return true
}

// inScopesOf returns next with the priority class and the affinity of old, and whether that changes it.
// A quota's scopes can select pods by both (kubernetes/kubernetes, pkg/quota/v1/evaluator/core/pods.go).
func inScopesOf(old, next *corev1.Pod) (*corev1.Pod, bool) {
	probe := next.DeepCopy()
	probe.Spec.PriorityClassName, probe.Spec.Affinity = old.Spec.PriorityClassName, old.Spec.Affinity.DeepCopy()
	return probe, !equality.Semantic.DeepEqual(probe.Spec, next.Spec)
}

func parseAmounts(list string) map[string]resource.Quantity {
	amounts := map[string]resource.Quantity{}
	for pair := range strings.SplitSeq(list, ",") {
		name, value, _ := strings.Cut(pair, "=")
		if amount, err := resource.ParseQuantity(value); err == nil {
			amounts[name] = amount
		}
	}
	return amounts
}

// usageOf returns how much of a quota's resource the stop of a server frees. The names are those of
// kubernetes/kubernetes v1.37.2, pkg/quota/v1/evaluator/core/pods.go.
func usageOf(pod *corev1.Pod, name string) resource.Quantity {
	one := *resource.NewQuantity(1, resource.DecimalSI)
	switch {
	case strings.HasPrefix(name, "count/"):
		return one
	case pod == nil, podstatus.Finished(pod):
		return resource.Quantity{}
	case name == string(corev1.ResourcePods):
		return one
	}
	if limit, ok := strings.CutPrefix(name, "limits."); ok {
		return resourcehelper.PodLimits(pod, resourcehelper.PodResourcesOptions{})[corev1.ResourceName(limit)]
	}
	return resourcehelper.PodRequests(pod, resourcehelper.PodResourcesOptions{})[corev1.ResourceName(strings.TrimPrefix(name, "requests."))]
}
