// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// BuildServerService builds the Service for the additional ports of a group, or returns nil if the
// group has none. It refers to the pods' ports by name, because old and new pods can have different
// port numbers during a rollout.
func BuildServerService(group *v1alpha1.ServerGroup) *corev1.Service {
	if len(group.Spec.Service.Ports) == 0 {
		return nil
	}
	return buildService(group, naming.ServerServiceName(group.Name), group.Spec.Service)
}

func buildService(group *v1alpha1.ServerGroup, name string, configured v1alpha1.ServerService) *corev1.Service {
	meta := ownedMeta(KindServerGroup, group, name)
	meta.Labels = groupLabels(naming.RoleServer, group.Spec.NetworkRef.Name, group.Name)
	meta.Annotations = copiedAnnotations(configured.Annotations)
	service := &corev1.Service{ObjectMeta: meta, Spec: corev1.ServiceSpec{
		Type:     corev1.ServiceType(cmp.Or(configured.Type, v1alpha1.ServiceClusterIP)),
		Selector: naming.GroupPods(naming.RoleServer, group.Name),
	}}
	if service.Spec.Type != corev1.ServiceTypeClusterIP {
		policy := cmp.Or(configured.ExternalTrafficPolicy, v1alpha1.TrafficLocal)
		service.Spec.ExternalTrafficPolicy = corev1.ServiceExternalTrafficPolicy(policy)
	}
	if service.Spec.Type == corev1.ServiceTypeLoadBalancer && configured.LoadBalancerClass != "" {
		service.Spec.LoadBalancerClass = &configured.LoadBalancerClass
	}
	for _, port := range resolvePorts(group.Spec.Ports) {
		at := slices.IndexFunc(configured.Ports, func(p v1alpha1.ServicePort) bool { return p.Name == port.Name })
		if at < 0 {
			continue
		}
		service.Spec.Ports = append(service.Spec.Ports, corev1.ServicePort{
			Name: port.Name, Protocol: corev1.Protocol(port.Protocol), TargetPort: intstr.FromString(port.Name),
			Port: cmp.Or(configured.Ports[at].Port, port.Port), NodePort: configured.Ports[at].NodePort,
		})
	}
	return service
}
