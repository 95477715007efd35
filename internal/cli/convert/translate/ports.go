// SPDX-License-Identifier: Apache-2.0

package translate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/itzg"
)

const (
	defaultRCONPort = 25575
	maxPorts        = 16
)

// addPorts converts the ports other than the game's.
func (g *group) addPorts(gameService *corev1.Service) {
	for _, container := range slices.Concat(g.old.Pod.Containers, g.old.Pod.InitContainers) {
		// Monitors name the ports of the pod, so these names go before those of a Service.
		for _, old := range container.Ports {
			g.addPort(old.Name, old.ContainerPort, old.Protocol)
			if old.HostPort != 0 {
				g.notef("the hostPort %d is left out. To make the port reachable, use --expose or create a Service.", old.HostPort)
			}
		}
	}
	var public, private []entrance
	for i, service := range g.old.Services {
		if g.Compose == nil {
			g.keepForGame(service)
			continue
		}
		for _, port := range service.Spec.Ports {
			if old := (entrance{&g.old.Services[i], port}); g.publishes(old) {
				public = append(public, old)
			} else {
				private = append(private, old)
			}
		}
	}
	for _, old := range append(public, private...) {
		known := len(g.spec.Ports)
		if port := g.addPort(old.port.Name, old.port.TargetPort.IntVal, old.port.Protocol); len(g.spec.Ports) > known {
			g.offer(port, old, gameService)
		}
	}
}

// addPort returns the entry of spec.ports, or nil if the port needs none or cannot have one.
func (g *group) addPort(name string, number int32, protocol corev1.Protocol) *v1alpha1.ServerPort {
	number = g.freePort(number, protocol)
	port := v1alpha1.ServerPort{Name: name, Port: number, Protocol: unless(v1alpha1.Protocol(protocol), v1alpha1.ProtocolTCP)}
	if at := slices.IndexFunc(g.spec.Ports, func(other v1alpha1.ServerPort) bool { return other.Port == number && other.Protocol == port.Protocol }); at >= 0 {
		return &g.spec.Ports[at]
	}
	if port.Protocol == "" && !g.allowsTCP(number) {
		return nil
	}
	if len(g.spec.Ports) == maxPorts {
		g.notef("only the first %d ports are converted, and the others are left out.", maxPorts)
		return nil
	}
	if len(validation.IsValidPortName(name)) > 0 || name == "minecraft" || name == "agent" ||
		slices.ContainsFunc(g.spec.Ports, func(other v1alpha1.ServerPort) bool { return other.Name == name }) {
		port.Name = fmt.Sprintf("%s-%d", strings.ToLower(string(cmp.Or(port.Protocol, v1alpha1.ProtocolTCP))), number)
	}
	g.spec.Ports = append(g.spec.Ports, port)
	return &g.spec.Ports[len(g.spec.Ports)-1]
}

// freePort moves a port that the operator reserves in each pod.
func (g *group) freePort(number int32, protocol corev1.Protocol) int32 {
	if protocol == corev1.ProtocolUDP || !slices.Contains([]int32{9357, 9358, 25585, 25586}, number) {
		return number
	}
	moved := number + 100
	g.Before.Addf("%s: the operator uses port %d in the game's pod. Reconfigure your program that uses this port to listen on %d, which is the port in the manifest. "+
		"For FabricExporter, set server-port in config/exporter.properties.",
		g.old.Name, number, moved)
	return moved
}

func (g *group) allowsTCP(port int32) bool {
	switch port {
	case g.gamePort():
	case cmp.Or(setup.Number(g.settings.text("RCON_PORT")), defaultRCONPort):
		// Other programs may use it, as for backups. If RCON was off, its port must not open now.
		if entranceOf(g.old.Services, port).service != nil && !itzg.IsFalse(g.settings.text("ENABLE_RCON")) {
			return true
		}
		g.notef("the RCON port is left out. Use kubectl spawnery console, or add the port to spec.ports.")
	default:
		return true
	}
	return false
}

// offer puts a port of Compose into one of the group's two Services. It takes the public ports first.
func (g *group) offer(port *v1alpha1.ServerPort, old entrance, gameService *corev1.Service) {
	kind := v1alpha1.ServiceClusterIP
	if g.publishes(old) {
		kind = cmp.Or(g.options.Expose, typeOf(old.service))
	} else if reach(old.service) > 0 {
		g.notef("port %d is not published, because it may administer the server, as RCON, JMX or a console does. Reach it with kubectl port-forward. "+
			"To publish all such ports, add --%s.", old.port.Port, setup.Opens)
	}
	offered := v1alpha1.ServicePort{Name: port.Name, Port: unless(old.port.Port, port.Port)}
	isPublic, service := kind != v1alpha1.ServiceClusterIP, &g.spec.Service
	switch {
	case isPublic && old.service == gameService && g.spec.Expose.Type != "":
		g.spec.Expose.Ports = append(g.spec.Expose.Ports, offered)
	case len(service.Ports) == 0:
		*service = v1alpha1.ServerService{Type: unless(kind, v1alpha1.ServiceClusterIP), Ports: []v1alpha1.ServicePort{offered}}
		g.noteService()
	case !isPublic && service.Type != "":
		g.notef("port %d has no Service, because the Service %s-server would make it public.", port.Port, g.name)
	default:
		service.Ports = append(service.Ports, offered)
	}
	if isPublic {
		port.From = v1alpha1.FromAnywhere
		g.notef("port %d is published, so everyone who reaches the new Service can use it. If a firewall or your router has blocked this port "+
			"so far, remove the port from the input.", old.port.Port)
		g.checkPublished(old.port, old.service.Name)
	}
}

func (g *group) noteService() {
	g.notef("additional ports are in the Service %s-server, which has its own address.", g.name)
	if g.spec.Sleep.AfterSeconds > 0 {
		g.notef("traffic to these ports does not wake the world. For example, a Bedrock player cannot wake the world.")
	}
}
