// SPDX-License-Identifier: Apache-2.0

package owned

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"

	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// restored returns a shallow copy of existing in which the operator's fields have the values of desired. Those
// are the operator's labels, the whole spec of a budget or a policy, and the fields of restoreService. The result
// shares memory with both objects.
func restored[T Kind, P Object[T]](existing, desired P) P {
	updated, wanted := P(new(*existing)), any(desired)
	updated.SetLabels(naming.ReplaceKeys(existing.GetLabels(), desired.GetLabels()))
	switch object := any(updated).(type) {
	case *corev1.Service:
		restoreService(object, wanted.(*corev1.Service))
	case *policyv1.PodDisruptionBudget:
		object.Spec = wanted.(*policyv1.PodDisruptionBudget).Spec
	case *networkingv1.NetworkPolicy:
		object.Spec = wanted.(*networkingv1.NetworkPolicy).Spec
	}
	return updated
}

// restoreService keeps what the cluster has assigned, and the settings for which a group has no field, such
// as loadBalancerSourceRanges. It owns publishNotReadyAddresses, because readiness keeps players away from
// a cordoned proxy and from a game that is not verified yet.
func restoreService(service, desired *corev1.Service) {
	service.Annotations = naming.ReplaceKeys(service.Annotations, desired.Annotations, podspec.StaleAnnotations(service, desired)...)
	spec, wanted := &service.Spec, &desired.Spec
	spec.Ports = restoredPorts(spec.Ports, wanted)
	spec.Type, spec.Selector = wanted.Type, wanted.Selector
	spec.ExternalName, spec.PublishNotReadyAddresses = wanted.ExternalName, wanted.PublishNotReadyAddresses
	spec.IPFamilyPolicy = cmp.Or(wanted.IPFamilyPolicy, spec.IPFamilyPolicy)
	// A webhook may have set the class of a load balancer that names none.
	spec.LoadBalancerClass = cmp.Or(wanted.LoadBalancerClass, spec.LoadBalancerClass)
	// kube-apiserver 1.37 refuses these two fields with another type.
	if spec.Type != corev1.ServiceTypeLoadBalancer {
		spec.LoadBalancerClass, spec.LoadBalancerSourceRanges = nil, nil
	}
	// It also gives a policy to a ClusterIP Service that has external IPs.
	if wanted.ExternalTrafficPolicy != "" || len(spec.ExternalIPs) == 0 {
		spec.ExternalTrafficPolicy = wanted.ExternalTrafficPolicy
	}
}

// restoredPorts returns the desired ports, with the node ports and application protocols that they have now.
func restoredPorts(existing []corev1.ServicePort, desired *corev1.ServiceSpec) []corev1.ServicePort {
	ports := slices.Clone(desired.Ports)
	for i := range ports {
		port, old := &ports[i], findPort(existing, ports[i])
		port.AppProtocol = old.AppProtocol
		taken := slices.ContainsFunc(ports, func(other corev1.ServicePort) bool {
			return other.NodePort == old.NodePort && other.Protocol == port.Protocol
		})
		if port.NodePort == 0 && !taken && desired.Type != corev1.ServiceTypeClusterIP {
			port.NodePort = old.NodePort
		}
	}
	return ports
}

// findPort finds a port by its name, or by its number if it was renamed. It returns the zero value for a new port.
func findPort(ports []corev1.ServicePort, wanted corev1.ServicePort) corev1.ServicePort {
	var found corev1.ServicePort
	for _, port := range ports {
		if port.Name == wanted.Name {
			return port
		}
		if port.Port == wanted.Port && port.Protocol == wanted.Protocol {
			found = port
		}
	}
	return found
}
