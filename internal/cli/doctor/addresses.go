// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/status/catalogue"
	"github.com/spawnery/spawnery-operator/internal/objects/authentication"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

func checkAddresses(_ *Facts, namespace *Namespace, found *findings) {
	checkExternals(namespace, found)
	exposed := slices.DeleteFunc(slices.Clone(namespace.ServerGroups), func(group v1alpha1.ServerGroup) bool { return !authentication.IsExposed(&group) })
	if len(namespace.ProxyGroups)+len(exposed) == 0 {
		found.warn(named("Namespace", "", namespace.Name), "The Network has no ProxyGroup, so players cannot connect.", "Create a ProxyGroup.")
		return
	}
	if found.skip(namespace.Services.Gap) {
		return
	}
	for i := range namespace.ProxyGroups {
		group := &namespace.ProxyGroups[i]
		remedy := seeConditions("proxygroup", group)
		if refused := apimeta.FindStatusCondition(group.Status.Conditions, v1alpha1.ConditionProxyProtocolAccepted); refused != nil {
			found.warn(describe("ProxyGroup", group), "The manager reports that "+sentence(refused.Message), `See "PROXY protocol" in the manual.`)
		}
		if checkService(namespace, naming.ProxyServiceName(group.Name), remedy, found) && group.Status.Address == "" {
			found.warn(describe("ProxyGroup", group), "The group has no address until a proxy is ready.", remedy)
		}
	}
	for i := range exposed {
		checkService(namespace, naming.ExposedName(exposed[i].Name), seeConditions("servergroup", &exposed[i]), found)
	}
}

func seeConditions(resource string, group metav1.Object) string {
	return fmt.Sprintf("To see the cause in the group's conditions, run: kubectl describe %s %s -n %s", resource, group.GetName(), group.GetNamespace())
}

// checkService reports whether players can reach a Service.
func checkService(namespace *Namespace, name, remedy string, found *findings) bool {
	services, object := namespace.Services.Items, named("Service", namespace.Name, name)
	switch at := slices.IndexFunc(services, func(service corev1.Service) bool { return service.Name == name }); {
	case at < 0:
		found.fail(object, "The manager has not created the Service, so players cannot connect.", remedy)
	case services[at].Spec.Selector[naming.LabelGameLogin] == string(naming.NoLogin):
		found.fail(object, "The manager has disconnected the Service from the game's pod, so players cannot connect.", remedy)
	case services[at].Spec.Type == corev1.ServiceTypeLoadBalancer && len(services[at].Status.LoadBalancer.Ingress) == 0:
		found.fail(object, "The Service's load balancer has no address, so players cannot connect.",
			"A cloud provider needs a few minutes to assign an address. If the cluster has no load balancers, install one or use expose.type NodePort.")
	default:
		return true
	}
	return false
}

func checkExternals(namespace *Namespace, found *findings) {
	for i := range namespace.Externals {
		external := &namespace.Externals[i]
		object, conditions := describe("ExternalServer", external), external.Status.Conditions
		if len(conditions) == 0 {
			found.warn(object, "No manager has processed it.", `See the results of the "manager" and "roles" checks.`)
		}
		for _, kind := range []string{v1alpha1.ConditionAccepted, v1alpha1.ConditionReachable, v1alpha1.ConditionForwardingActive, v1alpha1.ConditionReady} {
			if problem := apimeta.FindStatusCondition(conditions, kind); problem != nil && problem.Status == metav1.ConditionFalse {
				found.reporterFor(catalogue.Lookup(*problem).Severity)(object, "The manager reports that "+sentence(problem.Message),
					fmt.Sprintf("For details, run: kubectl spawnery why externalserver/%s -n %s", external.Name, external.Namespace))
				break
			}
		}
	}
}
