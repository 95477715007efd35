// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// policyPort takes no name, because OVN-Kubernetes drops names, and opens every port of a protocol
// that is left without a number (ovn-kubernetes/ovn-kubernetes 8871cd9, gress_policy.go and acl.go).
func policyPort(protocol corev1.Protocol, number int32) networkingv1.NetworkPolicyPort {
	return networkingv1.NetworkPolicyPort{Protocol: &protocol, Port: new(intstr.FromInt32(number))}
}

// audience says who may connect to a port. Each value includes the ones before it.
type audience int

const (
	onlyProxies audience = iota
	allPods
	anyClient
)

type numberedPort struct {
	protocol corev1.Protocol
	number   int32
}

// openPorts holds the audience of each port of a group's servers.
type openPorts map[numberedPort]audience

// openPortsOf returns the ports of a group's spec, and the numbers that these ports have in its pods.
func openPortsOf(group *v1alpha1.ServerGroup, pods []*corev1.Pod) openPorts {
	open := openPorts{{corev1.ProtocolTCP, cmp.Or(group.Spec.Server.Port, defaultGamePort)}: onlyProxies}
	byName := map[string]audience{gamePortName: onlyProxies}
	for _, port := range group.Spec.Ports {
		byName[port.Name] = allPods
		if port.From == v1alpha1.FromAnywhere {
			byName[port.Name] = anyClient
		}
		open.add(numberedPort{corev1.Protocol(cmp.Or(port.Protocol, v1alpha1.ProtocolTCP)), port.Port}, byName[port.Name])
	}
	for _, pod := range pods {
		for _, port := range containerNamed(pod.Spec.Containers, naming.ContainerServer).Ports {
			if wanted, declared := byName[port.Name]; declared {
				open.add(numberedPort{port.Protocol, port.ContainerPort}, wanted)
			}
		}
	}
	return open
}

// add keeps the smaller audience of a number with two uses. A rule applies to old and new pods alike,
// so a public port of the one could otherwise open the game of the other.
func (o openPorts) add(port numberedPort, wanted audience) {
	if other, used := o[port]; !used || wanted < other {
		o[port] = wanted
	}
}

// to returns the ports of one audience in a stable order.
func (o openPorts) to(wanted audience) []networkingv1.NetworkPolicyPort {
	var ports []networkingv1.NetworkPolicyPort
	for port, allowed := range o {
		if allowed == wanted {
			ports = append(ports, policyPort(port.protocol, port.number))
		}
	}
	slices.SortFunc(ports, func(a, b networkingv1.NetworkPolicyPort) int {
		return cmp.Or(cmp.Compare(a.Port.IntVal, b.Port.IntVal), cmp.Compare(*a.Protocol, *b.Protocol))
	})
	return ports
}
