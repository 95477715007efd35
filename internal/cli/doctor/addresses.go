// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

func checkAddresses(_ *Facts, namespace *Namespace, found *findings) {
	if len(namespace.ProxyGroups) == 0 {
		found.warn(named("Namespace", "", namespace.Name), "It has no ProxyGroup, so players cannot connect.", "Create a ProxyGroup.")
		return
	}
	if found.skip(namespace.Services.Gap) {
		return
	}
	services := namespace.Services.Items
	for i := range namespace.ProxyGroups {
		group := &namespace.ProxyGroups[i]
		name := podspec.ProxyServiceName(group.Name)
		object := named("Service", group.Namespace, name)
		conditions := fmt.Sprintf("The group's conditions name the cause: kubectl describe proxygroup %s -n %s", group.Name, group.Namespace)
		switch at := slices.IndexFunc(services, func(service corev1.Service) bool { return service.Name == name }); {
		case at < 0:
			found.fail(object, "The manager has not created it, so players cannot connect.", conditions)
		case services[at].Spec.Type == corev1.ServiceTypeLoadBalancer && len(services[at].Status.LoadBalancer.Ingress) == 0:
			found.fail(object, "Its load balancer has no address, so players cannot connect.",
				"A cloud needs a few minutes for that. If the cluster has no load balancers, install one or use expose.type NodePort.")
		case group.Status.Address == "":
			found.warn(describe("ProxyGroup", group), "It has no address, which it gets when a proxy is ready.", conditions)
		}
	}
}
