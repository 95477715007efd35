// SPDX-License-Identifier: Apache-2.0

package translate

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
)

// webMapPorts are the defaults of BlueMap (BlueMap-Minecraft/BlueMapWiki c011f68, wiki/FAQ.md) and of
// Dynmap (webbukkit/dynmap 87b57d5, configuration.txt).
var webMapPorts = []int32{8100, 8123}

var digits = regexp.MustCompile(`\d+`)

// isForPlayers reports whether a port other than the game's is known not to administer the server. RCON, JMX,
// debuggers and the image's consoles all use TCP, and can listen on any port. Bedrock and voice chat use UDP.
func (g *group) isForPlayers(port corev1.ServicePort) bool {
	if port.Protocol == corev1.ProtocolUDP {
		return true
	}
	number := port.TargetPort.IntVal
	return slices.Contains(webMapPorts, number) && !g.mayReassign(number)
}

// mayReassign reports whether the game's settings could give a port to something other than its default user.
func (g *group) mayReassign(port int32) bool {
	texts := slices.Concat(g.old.Game().Command, g.old.Game().Args)
	for name, value := range g.settings {
		if value.hidden && strings.HasSuffix(name, "_PORT") {
			return true
		}
		texts = append(texts, value.text)
	}
	for _, value := range g.properties {
		texts = append(texts, value)
	}
	return slices.Contains(digits.FindAllString(strings.Join(texts, " "), -1), strconv.Itoa(int(port)))
}

// publishes reports whether a port of Compose gets a public address.
func (g *group) publishes(old entrance) bool {
	return reach(old.service) > 0 && (g.isForPlayers(old.port) || g.options.Accepted[setup.Opens])
}

// checkPublished reports a loss if a public Service leads to a port that may administer the server. A Service
// that an unfinished move has already pointed at the group does not stop that move.
func (g *group) checkPublished(port corev1.ServicePort, service string) {
	if g.isForPlayers(port) || g.options.EndsMove || slices.Contains(g.Repointed, setup.Ref{Kind: setup.Service, Name: service}) {
		return
	}
	remedy := "remove the port from the input"
	if g.Compose == nil {
		remedy = "move the port from the Service " + service + " to one of the type ClusterIP"
	}
	g.Losef(setup.Opens, "port %d of %s is public, and may administer the server, as RCON, JMX or a console does; %s", port.Port, g.old.Name, remedy)
}
