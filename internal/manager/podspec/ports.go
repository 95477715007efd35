// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

const (
	// ProxyPort is the port on which proxies accept players.
	ProxyPort int32 = 25565
	// ProxyHTTPPort is the port on which proxies serve probes and metrics.
	ProxyHTTPPort int32 = 8080

	gamePortName = "minecraft"
)

// gamePorts returns the game port and the group's additional ports.
func (p serverPod) gamePorts() []corev1.ContainerPort {
	ports := []corev1.ContainerPort{tcpPort(gamePortName, p.port)}
	for _, port := range p.ports {
		ports = append(ports, corev1.ContainerPort{
			Name: port.Name, ContainerPort: port.Port, Protocol: corev1.Protocol(port.Protocol),
		})
	}
	return ports
}

// GamePort returns the game port in an existing server pod's spec.
func GamePort(pod *corev1.Pod) int32 {
	for _, port := range containerNamed(pod.Spec.Containers, naming.ContainerServer).Ports {
		if port.Name == gamePortName {
			return port.ContainerPort
		}
	}
	return defaultGamePort
}
