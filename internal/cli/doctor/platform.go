// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

const platformsPage = ` See "Platforms" in the manual.`

// checkPlatform checks what it can see of that page.
func checkPlatform(facts *Facts, namespace *Namespace, found *findings) {
	found.skip(namespace.Pods.Gap)
	checkMesh(namespace, found)
	checkSELinux(facts, namespace, found)
	if namespace.isOnOpenShift() {
		checkOpenShift(facts, namespace, found)
	}
	for i := range namespace.ProxyGroups {
		group := &namespace.ProxyGroups[i]
		at := slices.IndexFunc(namespace.Services.Items, func(service corev1.Service) bool { return service.Name == naming.ProxyServiceName(group.Name) })
		if at >= 0 && group.Spec.Expose.Type == v1alpha1.ExposeLoadBalancer {
			checkAWSLoadBalancer(group, &namespace.Services.Items[at], namespace.Pods.Items, found)
		}
	}
}

// isOnOpenShift looks for the constraint that has admitted a pod (openshift/api 69525ea, security/v1/consts.go).
func (n *Namespace) isOnOpenShift() bool {
	return slices.ContainsFunc(n.Pods.Items, func(pod corev1.Pod) bool { return pod.Annotations["openshift.io/scc"] != "" })
}

// meshSidecars are the containers that Istio and Linkerd inject (istio/istio.io 00526ae, linkerd/website 02bdb33).
var meshSidecars = []string{"istio-proxy", "linkerd-proxy"}

func checkMesh(namespace *Namespace, found *findings) {
	for i := range namespace.Pods.Items {
		spec := &namespace.Pods.Items[i].Spec
		for _, container := range slices.Concat(spec.InitContainers, spec.Containers) {
			if slices.Contains(meshSidecars, container.Name) {
				found.warn(named("Namespace", "", namespace.Name),
					"Pods in this namespace have the sidecar "+container.Name+". Proxies and backups connect to pod addresses, which a service mesh may refuse.",
					"Disable sidecar injection for this namespace, and restart its groups."+platformsPage)
			}
		}
	}
}

func (n *Namespace) hasSELinuxLevel() bool {
	return slices.ContainsFunc(n.Networks, func(network v1alpha1.Network) bool {
		return network.Spec.Defaults != nil && network.Spec.Defaults.SELinuxLevel != ""
	})
}

// checkSELinux knows only Bottlerocket, because no other Node shows that it enforces SELinux.
func checkSELinux(facts *Facts, namespace *Namespace, found *findings) {
	enforces := func(node corev1.Node) bool { return strings.HasPrefix(node.Status.NodeInfo.OSImage, "Bottlerocket") }
	for i := range namespace.ServerGroups {
		group := &namespace.ServerGroups[i]
		if group.Spec.Backup.Repository.SecretRef.Name != "" && !namespace.hasSELinuxLevel() && !found.skip(facts.Nodes.Gap) && slices.ContainsFunc(facts.Nodes.Items, enforces) {
			found.warn(describe("ServerGroup", group), "On the cluster's Bottlerocket nodes, SELinux prevents a backup from reading the group's world.",
				"Set defaults.seLinuxLevel in the Network."+platformsPage)
		}
	}
}

// openShiftLeaseSeconds is the Lease of a manager that survives 60 seconds without the API server, which
// OpenShift expects (openshift/library-go da7c185, pkg/config/leaderelection).
const openShiftLeaseSeconds = 72

func checkOpenShift(facts *Facts, namespace *Namespace, found *findings) {
	if namespace.hasSELinuxLevel() {
		found.warn(named("Namespace", "", namespace.Name), "The Network sets an SELinux level, although OpenShift assigns one.", "Remove defaults.seLinuxLevel."+platformsPage)
	}
	for _, manager := range facts.Selected {
		if lease := manager.Lease.Object; lease != nil && ptr.Deref(lease.Spec.LeaseDurationSeconds, 0) < openShiftLeaseSeconds {
			found.warn(describe("Deployment", manager), "The manager's leader election timeout is short, so the manager restarts if an upgrade of OpenShift interrupts the API server.",
				"Set the manager's LEADER_ELECT_RENEW_DEADLINE variable to 107s."+platformsPage)
		}
	}
}

// These follow kubernetes-sigs/aws-load-balancer-controller 225f445 (docs/guide/service) and
// awsdocs/amazon-eks-user-guide 4d52b4d (automode).
const (
	awsPrefix          = "service.beta.kubernetes.io/aws-load-balancer-"
	awsControllerClass = "service.k8s.aws/nlb"
	awsAutoModeClass   = "eks.amazonaws.com/nlb"
)

func checkAWSLoadBalancer(group *v1alpha1.ProxyGroup, service *corev1.Service, pods []corev1.Pod, found *findings) {
	const example = ` See "AWS Network Load Balancer" in the manual.`
	setting := func(name string) string { return service.Annotations[awsPrefix+name] }
	class, attributes, target := ptr.Deref(service.Spec.LoadBalancerClass, ""), setting("target-group-attributes"), setting("nlb-target-type")
	isNLB := slices.Contains([]string{awsControllerClass, awsAutoModeClass}, class) || setting("type") == "external"
	ipTargets := target == "ip" || target == "" && class == awsAutoModeClass
	waits := ptr.Deref(group.Spec.Update.MinReadySeconds, 0) > 0 || slices.ContainsFunc(pods, hasReadinessGate(group))
	keepsAddresses := strings.Contains(attributes, "preserve_client_ip.enabled=true") || len(group.Spec.Config.ProxyProtocol.TrustedCIDRs) > 0
	for _, row := range []struct {
		applies, fine   bool
		message, remedy string
	}{
		{attributes != "", isNLB, "The group's Service is not managed by the AWS Load Balancer Controller, so the Service's annotations may be ignored.", "Create a group with loadBalancerClass."},
		{isNLB, setting("scheme") != "", "The group's load balancer has no scheme annotation, and is private by default.", "Set the load balancer's scheme annotation."},
		{isNLB, strings.Contains(attributes, "connection_termination.enabled=false"), "The group's load balancer disconnects the players on a proxy when that proxy is replaced.", "Turn connection termination off."},
		{ipTargets, keepsAddresses, "The load balancer uses IP targets, which hide the players' addresses.", "Preserve client addresses."},
		{ipTargets, waits, "A rollout can transfer players before the load balancer has added the new proxy.", "Set update.minReadySeconds."},
	} {
		if row.applies && !row.fine {
			found.warn(describe("ProxyGroup", group), row.message, row.remedy+example)
		}
	}
}

func hasReadinessGate(group *v1alpha1.ProxyGroup) func(corev1.Pod) bool {
	return func(pod corev1.Pod) bool {
		return pod.Labels[naming.LabelGroup] == group.Name && len(pod.Spec.ReadinessGates) > 0
	}
}
