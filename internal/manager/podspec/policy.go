// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// ManagerAddress identifies the manager as the destination of an egress rule.
type ManagerAddress struct {
	// Namespace is the namespace of the manager's pods. It is empty if agents dial a custom
	// endpoint, in which case only the ports are known.
	Namespace string
	// Ports are TCP ports. The Service's port can differ from the pods' port.
	Ports []int32
}

// BuildServerPolicy builds the NetworkPolicy for the servers of a group, or returns nil if the
// Network disables policies. Probes and the preStop hook need no rule, because a kubelet can always
// reach its pods. pods are the group's existing pods, which may have the ports of an older spec.
func BuildServerPolicy(network *v1alpha1.Network, group *v1alpha1.ServerGroup, manager ManagerAddress, pods ...*corev1.Pod) *networkingv1.NetworkPolicy {
	meta := ownedMeta(KindServerGroup, group, naming.PolicyName(group.Name))
	meta.Labels = groupLabels(naming.RoleServer, network.Name, group.Name)
	policy := &networkingv1.NetworkPolicy{ObjectMeta: meta, Spec: networkingv1.NetworkPolicySpec{
		PodSelector: metav1.LabelSelector{MatchLabels: naming.GroupPods(naming.RoleServer, group.Name)},
		PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeIngress},
		Ingress:     ingressRules(network.Name, group, openPortsOf(group, pods)),
	}}
	switch cmp.Or(network.Spec.NetworkPolicy, v1alpha1.PolicyIngress) {
	case v1alpha1.PolicyDisabled:
		return nil
	case v1alpha1.PolicyStrict:
		policy.Spec.PolicyTypes = append(policy.Spec.PolicyTypes, networkingv1.PolicyTypeEgress)
		policy.Spec.Egress = egressRules(network, manager)
	case v1alpha1.PolicyIngress:
	}
	return policy
}

// proxyIngress returns the rule that admits a Network's proxies to the game's ports and to the agent.
func proxyIngress(network string, game ...networkingv1.NetworkPolicyPort) networkingv1.NetworkPolicyIngressRule {
	proxies := naming.ManagedLabels()
	proxies[naming.LabelNetwork], proxies[naming.LabelRole] = network, string(naming.RoleProxy)
	return networkingv1.NetworkPolicyIngressRule{
		From:  []networkingv1.NetworkPolicyPeer{{PodSelector: &metav1.LabelSelector{MatchLabels: proxies}}},
		Ports: append(game, policyPort(corev1.ProtocolTCP, serverspec.Port)),
	}
}

func ingressRules(network string, group *v1alpha1.ServerGroup, open openPorts) []networkingv1.NetworkPolicyIngressRule {
	rules := []networkingv1.NetworkPolicyIngressRule{proxyIngress(network, open.to(onlyProxies)...)}
	if ports := open.to(allPods); len(ports) > 0 {
		rules = append(rules, networkingv1.NetworkPolicyIngressRule{
			From: []networkingv1.NetworkPolicyPeer{{NamespaceSelector: &metav1.LabelSelector{}}}, Ports: ports,
		})
	}
	if ports := open.to(anyClient); len(ports) > 0 {
		rules = append(rules, networkingv1.NetworkPolicyIngressRule{Ports: ports})
	}
	if group.IsEphemeral() {
		return rules
	}
	// A backup or an export asks the agent to turn autosave off.
	return append(rules, networkingv1.NetworkPolicyIngressRule{
		From: []networkingv1.NetworkPolicyPeer{
			{PodSelector: &metav1.LabelSelector{MatchLabels: runLabels(naming.RunRoleBackup, group.Name)}},
			{PodSelector: &metav1.LabelSelector{MatchLabels: runLabels(naming.RoleFiles, group.Name)}},
		},
		Ports: []networkingv1.NetworkPolicyPort{policyPort(corev1.ProtocolTCP, serverspec.Port)},
	})
}

// dnsPorts are the ports for DNS queries. Servers may reach them on any destination, because a
// node-local DNS cache has no pod address. OpenShift's DNS pods listen on 5353.
var dnsPorts = []int32{53, 5353}

func egressRules(network *v1alpha1.Network, manager ManagerAddress) []networkingv1.NetworkPolicyEgressRule {
	var dns networkingv1.NetworkPolicyEgressRule
	for _, port := range dnsPorts {
		for _, protocol := range []corev1.Protocol{corev1.ProtocolUDP, corev1.ProtocolTCP} {
			dns.Ports = append(dns.Ports, policyPort(protocol, port))
		}
	}
	var channel networkingv1.NetworkPolicyEgressRule
	for _, port := range manager.Ports {
		channel.Ports = append(channel.Ports, policyPort(corev1.ProtocolTCP, port))
	}
	if manager.Namespace != "" {
		channel.To = []networkingv1.NetworkPolicyPeer{{NamespaceSelector: &metav1.LabelSelector{
			MatchLabels: map[string]string{corev1.LabelMetadataName: manager.Namespace},
		}}}
	}
	rules := []networkingv1.NetworkPolicyEgressRule{dns, channel}
	for _, configured := range network.Spec.NetworkPolicyEgress {
		rule := networkingv1.NetworkPolicyEgressRule{
			To: []networkingv1.NetworkPolicyPeer{{IPBlock: &networkingv1.IPBlock{CIDR: configured.CIDR}}},
		}
		for _, port := range configured.Ports {
			protocol := corev1.Protocol(cmp.Or(port.Protocol, v1alpha1.ProtocolTCP))
			rule.Ports = append(rule.Ports, policyPort(protocol, port.Port))
		}
		rules = append(rules, rule)
	}
	return rules
}
