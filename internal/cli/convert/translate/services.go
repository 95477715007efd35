// SPDX-License-Identifier: Apache-2.0

package translate

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// The Services of a cluster stay, and get the new pods as their target. That keeps their addresses, their
// limits on clients, and all routes that name them.

// RouterScaling lists the only annotations of a Service that the manifest changes.
var RouterScaling = []string{setup.RouterPrefix + "autoScaleUp", setup.RouterPrefix + "autoScaleDown"}

// leadsTo reports whether a port of a Service has one of these TCP ports as its target.
func leadsTo(port corev1.ServicePort, targets ...int32) bool {
	return port.Protocol != corev1.ProtocolUDP && slices.Contains(targets, port.TargetPort.IntVal)
}

// sharedService returns the name of a Service that has the game's port and another one, or "".
func (g *group) sharedService() string {
	for _, service := range g.old.Services {
		others := slices.DeleteFunc(slices.Clone(service.Spec.Ports), func(port corev1.ServicePort) bool { return leadsTo(port, g.gamePort()) })
		if g.Compose == nil && len(others) > 0 && len(others) < len(service.Spec.Ports) {
			return service.Name
		}
	}
	return ""
}

// keepsGamePort is false for a public Service that --expose replaces.
func (t *translation) keepsGamePort(service *corev1.Service) bool {
	return t.Compose == nil && (reach(service) == 0 || t.keepsAddress(service))
}

func (g *group) keepForProxy(from setup.Workload, target int32, proxy string) {
	for _, service := range from.Services {
		var ports []corev1.ServicePort
		for _, port := range service.Spec.Ports {
			if leadsTo(port, target) && g.keepsGamePort(&service) {
				port.TargetPort = intstr.FromInt32(podspec.ProxyPort)
				ports = append(ports, port)
			}
		}
		g.keepService(service, ports, naming.GroupPods(naming.RoleProxy, proxy))
	}
}

// keepForGame gives all Services one selector, because a load balancer may demand that of a shared address.
func (g *group) keepForGame(service corev1.Service) {
	selector, isExposed := naming.GroupPods(naming.RoleServer, g.name), g.spec.Expose.Type != ""
	if isExposed {
		// Only a game that logs its players in has this label, so a later change of mode opens nothing.
		selector[naming.LabelGameLogin] = string(podspec.LoginIn(g.newNetwork()))
	}
	var ports []corev1.ServicePort
	for _, old := range service.Spec.Ports {
		if leadsTo(old, g.gamePort()) && isExposed && g.keepsGamePort(&service) {
			ports = append(ports, old)
		} else if port := g.addPort(old.Name, old.TargetPort.IntVal, old.Protocol); port != nil {
			if reach(&service) > 0 {
				port.From = v1alpha1.FromAnywhere
				g.checkPublished(old, service.Name)
			}
			old.TargetPort.IntVal = port.Port
			ports = append(ports, old)
		}
	}
	g.keepService(service, ports, selector)
}

// dropLabelsOfOldServices keeps a Service that is left behind from finding the new pod. The pod keeps its
// other labels, for the policies, monitors and jobs that select it.
func (g *group) dropLabelsOfOldServices() {
	for _, service := range g.old.Services {
		keys := setup.FieldsOf(service.Spec.Selector)
		if g.keepsService(service.Name) || g.spec.PodMetadata == nil || len(keys) == 0 {
			continue
		}
		for _, key := range keys {
			delete(g.spec.PodMetadata.Labels, key)
		}
		if len(setup.FieldsOf(g.spec.PodMetadata)) == 0 {
			g.spec.PodMetadata = nil
		}
		g.losesLabels = true
		remedy := "select " + naming.LabelGroup + "=" + g.name
		g.notef("the Service %s no longer routes to the game. To prevent that Service from selecting the new pod, "+
			"the pod loses the labels %s. Policies and monitors must now %s.", service.Name, strings.Join(keys, ", "), remedy)
		for _, job := range g.Followers {
			g.Losef(setup.EndsBackups, "the CronJob %s may look for a label that the new pod does not have; change the CronJob's podAffinity to %s", job, remedy)
		}
	}
}

func (t *translation) keepsService(name string) bool {
	return slices.ContainsFunc(t.services, func(kept *corev1.Service) bool { return kept.Name == name })
}

func (g *group) keepService(old corev1.Service, ports []corev1.ServicePort, selector map[string]string) {
	if len(ports) == 0 || g.keepsService(old.Name) {
		return
	}
	service := &corev1.Service{TypeMeta: coreMeta("Service"), ObjectMeta: g.objectMeta(old.Name), Spec: old.Spec}
	service.Labels, service.Annotations = setup.OwnKeys(old.Labels), g.ownAnnotations(old.Annotations)
	service.Spec.Selector, service.Spec.Ports = selector, ports
	if old.UID != "" && old.Spec.ClusterIP != corev1.ClusterIPNone {
		// The cluster has chosen these. The Service keeps them, and another cluster would refuse them.
		service.Spec.ClusterIP, service.Spec.ClusterIPs, service.Spec.HealthCheckNodePort = "", nil, 0
	}
	if g.old.MayBeScaledBy(old) {
		for _, key := range RouterScaling {
			service.Annotations[key] = "false"
		}
		g.notef("mc-router still routes players to the server, but no longer starts or stops the server. To stop the server while it has no players, use spec.sleep.")
	}
	g.services = append(g.services, service)
	address := []string{"its address"}
	for _, ingress := range old.Status.LoadBalancer.Ingress {
		address = append(address, cmp.Or(ingress.IP, ingress.Hostname))
	}
	g.Routine.Addf("The Service %s keeps %s, and routes to the %s group %s.", old.Name, strings.Join(address, " "), selector[naming.LabelRole], selector[naming.LabelGroup])
}
