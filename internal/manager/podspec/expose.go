// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/objects/authentication"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

var logins = map[bool]naming.Login{true: "online", false: "offline"}

// LoginIn returns the value of the pods that direct players may reach in a Network.
func LoginIn(network *v1alpha1.Network) naming.Login { return logins[authentication.IsOnline(network)] }

// forwardingOf returns the forwarding that the agent is told. With server.authentication: Game, a change of
// server.forwarding therefore replaces no pod.
func forwardingOf(group *v1alpha1.ServerGroup) v1alpha1.Forwarding {
	if group.GameAuthenticates() {
		return v1alpha1.Forwarding(serverspec.ForwardingGame)
	}
	return cmp.Or(group.Spec.Server.Forwarding, v1alpha1.ForwardingVelocity)
}

// markIfGameAuthenticates labels the pod of a game that logs its players in. In online mode, a startup probe keeps
// each new container out of the Service until the agent has verified it. That probe never ends the game.
func (p serverPod) markIfGameAuthenticates(pod *corev1.Pod) {
	if p.spec.Forwarding != serverspec.ForwardingGame {
		return
	}
	pod.Labels[naming.LabelGameLogin] = string(logins[p.onlineMode])
	if p.spec.GameIsOnline() {
		probe := readinessProbe(serverspec.StartedPath, serverspec.Port, math.MaxInt32)
		// Unlike a readiness probe, this one is not run early for a new container (kubernetes/kubernetes v1.37.2,
		// UpdatePodStatus in pkg/kubelet/prober). The agent holds each request, so a short period adds few.
		probe.PeriodSeconds = 1
		pod.Spec.Containers[0].StartupProbe = probe
	}
}

// AuthenticationOf returns status.authentication for the Server of a pod.
func AuthenticationOf(pod *corev1.Pod) v1alpha1.Authentication {
	if pod.Labels[naming.LabelGameLogin] == "" {
		return ""
	}
	return v1alpha1.AuthenticationGame
}

// exposedPods selects by a label of the running pod, so that neither object reaches a pod of another mode,
// however late it is updated.
func exposedPods(group string, login naming.Login) map[string]string {
	labels := naming.GroupPods(naming.RoleServer, group)
	labels[naming.LabelGameLogin] = string(login)
	return labels
}

// BuildExposedService builds the Service of spec.expose, or returns nil if the group has none.
func BuildExposedService(group *v1alpha1.ServerGroup, login naming.Login) *corev1.Service {
	if !authentication.IsExposed(group) {
		return nil
	}
	expose := group.Spec.Expose
	service := buildService(group, naming.ExposedName(group.Name), v1alpha1.ServerService{
		Type: expose.Type, Ports: expose.Ports, Annotations: expose.Annotations, ExternalTrafficPolicy: expose.ExternalTrafficPolicy,
		LoadBalancerClass: expose.LoadBalancerClass,
	})
	service.Spec.Selector = exposedPods(group.Name, login)
	service.Spec.Ports = slices.Insert(service.Spec.Ports, 0, corev1.ServicePort{
		Name: gamePortName, Protocol: corev1.ProtocolTCP, TargetPort: intstr.FromString(gamePortName),
		Port: cmp.Or(expose.Port, defaultGamePort), NodePort: expose.NodePort,
	})
	return service
}

// ValidateExposedPorts returns an error for an entry of expose.ports that no player could use.
func ValidateExposedPorts(group *v1alpha1.ServerGroup) error {
	for _, exposed := range group.Spec.Expose.Ports {
		if !slices.ContainsFunc(group.Spec.Ports, func(p v1alpha1.ServerPort) bool { return p.Name == exposed.Name && p.From == v1alpha1.FromAnywhere }) {
			return fmt.Errorf("spec.expose.ports names %q, but spec.ports has no such entry with from: Anywhere. Add that entry to spec.ports", exposed.Name)
		}
	}
	return nil
}

// BuildExposedPolicy builds the NetworkPolicy that opens the game's port to every client. It returns nil
// unless one of the pods has the login, and has passed the startup probe of its running game.
func BuildExposedPolicy(network *v1alpha1.Network, group *v1alpha1.ServerGroup, login naming.Login, pods ...*corev1.Pod) *networkingv1.NetworkPolicy {
	at := slices.IndexFunc(pods, func(pod *corev1.Pod) bool {
		return pod.Labels[naming.LabelGameLogin] == string(login) && slices.ContainsFunc(pod.Status.ContainerStatuses, func(status corev1.ContainerStatus) bool {
			return status.Name == naming.ContainerServer && ptr.Deref(status.Started, false)
		})
	})
	if at < 0 || !authentication.IsExposed(group) || network.Spec.NetworkPolicy == v1alpha1.PolicyDisabled {
		return nil
	}
	meta := ownedMeta(KindServerGroup, group, naming.ExposedName(group.Name))
	meta.Labels = groupLabels(naming.RoleServer, network.Name, group.Name)
	return &networkingv1.NetworkPolicy{ObjectMeta: meta, Spec: networkingv1.NetworkPolicySpec{
		PodSelector: metav1.LabelSelector{MatchLabels: exposedPods(group.Name, login)},
		PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeIngress},
		Ingress:     []networkingv1.NetworkPolicyIngressRule{{Ports: []networkingv1.NetworkPolicyPort{policyPort(corev1.ProtocolTCP, GamePort(pods[at]))}}},
	}}
}
