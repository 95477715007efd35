// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// BuildService builds the Service of a ProxyGroup.
func BuildService(group *v1alpha1.ProxyGroup) *corev1.Service {
	meta := ownedMeta(KindProxyGroup, group, naming.ProxyServiceName(group.Name))
	meta.Labels = groupLabels(naming.RoleProxy, group.Spec.NetworkRef.Name, group.Name)
	service := &corev1.Service{
		ObjectMeta: meta,
		Spec: corev1.ServiceSpec{
			Type:     corev1.ServiceTypeClusterIP,
			Selector: naming.GroupPods(naming.RoleProxy, group.Name),
			Ports: []corev1.ServicePort{{
				Name:       gamePortName,
				Protocol:   corev1.ProtocolTCP,
				Port:       ProxyPort,
				TargetPort: intstr.FromInt32(ProxyPort),
			}},
		},
	}
	// The target is a number, because the pods declare no such port. A new entry would replace them.
	for _, entry := range group.Spec.Upstream.Entries {
		service.Spec.Ports = append(service.Spec.Ports, corev1.ServicePort{
			Name: fmt.Sprint("entry-", entry.Port), Protocol: corev1.ProtocolTCP, Port: entry.Port, TargetPort: intstr.FromInt32(entry.Port),
		})
	}
	applyExpose(&service.Spec, group.Spec.Expose)
	if policy := group.Spec.Expose.IPFamilyPolicy; policy != "" {
		service.Spec.IPFamilyPolicy = new(corev1.IPFamilyPolicy(policy))
	}
	service.Annotations = copiedAnnotations(group.Spec.Expose.LoadBalancer.Annotations)
	return service
}

// GamePortOf returns the port of a Service that players connect to, or the zero value.
func GamePortOf(service *corev1.Service) corev1.ServicePort {
	if at := slices.IndexFunc(service.Spec.Ports, func(port corev1.ServicePort) bool { return port.Name == gamePortName }); at >= 0 {
		return service.Spec.Ports[at]
	}
	return corev1.ServicePort{}
}

// copiedAnnotations returns the annotations of a Service: the configured ones, and a list of their keys.
func copiedAnnotations(configured map[string]string) map[string]string {
	if len(configured) == 0 {
		return nil
	}
	annotations := maps.Clone(configured)
	annotations[naming.AnnotationCopiedKeys] = strings.Join(slices.Sorted(maps.Keys(configured)), ",")
	return annotations
}

// StaleAnnotations returns the annotation keys to remove from service because the group no longer sets
// them. It never returns annotations that other controllers added.
func StaleAnnotations(service, desired *corev1.Service) []string {
	list, ok := service.Annotations[naming.AnnotationCopiedKeys]
	if !ok {
		return nil
	}
	return slices.DeleteFunc(append(strings.Split(list, ","), naming.AnnotationCopiedKeys), func(key string) bool {
		_, configured := desired.Annotations[key]
		return configured
	})
}

// applyExpose changes a ClusterIP Service to match spec.expose. externalTrafficPolicy defaults to
// Local, so that bans and rate limits apply to player addresses instead of node addresses.
func applyExpose(spec *corev1.ServiceSpec, expose v1alpha1.Expose) {
	switch expose.Type {
	case v1alpha1.ExposeClusterIP, v1alpha1.ExposeHostPort:
		// A host port bypasses the Service, which then only serves clients in the cluster.
	case v1alpha1.ExposeLoadBalancer:
		spec.Type = corev1.ServiceTypeLoadBalancer
		policy := cmp.Or(expose.LoadBalancer.ExternalTrafficPolicy, v1alpha1.TrafficLocal)
		spec.ExternalTrafficPolicy = corev1.ServiceExternalTrafficPolicy(policy)
		if class := expose.LoadBalancer.LoadBalancerClass; class != "" {
			spec.LoadBalancerClass = new(class)
		}
	case v1alpha1.ExposeNodePort:
		spec.Type = corev1.ServiceTypeNodePort
		spec.Ports[0].NodePort = expose.NodePort.Port
		policy := cmp.Or(expose.NodePort.ExternalTrafficPolicy, v1alpha1.TrafficLocal)
		spec.ExternalTrafficPolicy = corev1.ServiceExternalTrafficPolicy(policy)
	}
}

// BuildServerBudget builds the PodDisruptionBudget that prevents the eviction of servers with
// players. occupied is the number of pods that have LabelOccupied or are about to get it.
func BuildServerBudget(group *v1alpha1.ServerGroup, occupied int32) *policyv1.PodDisruptionBudget {
	meta := ownedMeta(KindServerGroup, group, naming.BudgetName(naming.RoleServer, group.Name))
	meta.Labels = groupLabels(naming.RoleServer, group.Spec.NetworkRef.Name, group.Name)
	return buildBudget(meta, naming.GroupPods(naming.RoleServer, group.Name), occupied)
}

// BuildProxyBudget is like BuildServerBudget, but for proxies. Cordoned proxies do not have
// LabelOccupied and are not counted in occupied.
func BuildProxyBudget(group *v1alpha1.ProxyGroup, occupied int32) *policyv1.PodDisruptionBudget {
	meta := ownedMeta(KindProxyGroup, group, naming.BudgetName(naming.RoleProxy, group.Name))
	meta.Labels = groupLabels(naming.RoleProxy, group.Spec.NetworkRef.Name, group.Name)
	return buildBudget(meta, naming.GroupPods(naming.RoleProxy, group.Name), occupied)
}

// buildBudget builds a PodDisruptionBudget. It uses an absolute minAvailable, because a percentage
// requires an owner with a scale subresource. It keeps the default eviction policy for unhealthy
// pods, because a pod that is not ready can still have players.
func buildBudget(meta metav1.ObjectMeta, pods map[string]string, occupied int32) *policyv1.PodDisruptionBudget {
	pods[naming.LabelOccupied] = naming.OccupiedTrue
	return &policyv1.PodDisruptionBudget{
		ObjectMeta: meta,
		Spec: policyv1.PodDisruptionBudgetSpec{
			MinAvailable: new(intstr.FromInt32(occupied)),
			Selector:     &metav1.LabelSelector{MatchLabels: pods},
		},
	}
}

// groupLabels returns the labels for a group's pods and group-wide objects.
func groupLabels(role naming.Role, network, group string) map[string]string {
	labels := naming.GroupPods(role, group)
	labels[naming.LabelNetwork] = network
	return labels
}
