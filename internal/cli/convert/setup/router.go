// SPDX-License-Identifier: Apache-2.0

package setup

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/itzg"
)

// RouterPrefix starts the annotations with which a Service asks mc-router for a route.
const RouterPrefix = "mc-router.itzg.me/"

// MayBeScaledBy reports whether a Service lets mc-router start and stop the workload.
func (w Workload) MayBeScaledBy(service corev1.Service) bool {
	return w.Kind == "statefulset" && service.Annotations[RouterPrefix+"externalServerName"]+service.Annotations[RouterPrefix+"defaultServer"] != ""
}

// addFront takes a router or a proxy, and reports whether a ProxyGroup replaces it. With --only, other
// servers may still need it.
func (s *Setup) addFront(in Input, workload Workload) bool {
	if s.Front != nil || len(in.Only) > 0 {
		return false
	}
	s.Notef("The migration stops %s. To keep it running for other servers, select the servers to migrate with --only.", workload.Name)
	s.Front = &workload
	return true
}

// router holds the settings of itzg/mc-router 442cdae (README.md). Each flag has a variable.
type router struct {
	settings map[string]string
	// routes maps the hosts that no server has taken yet to their backends. "" is the default route.
	routes map[string]string
}

// routerOf returns a router without settings for nil.
func routerOf(container *corev1.Container) router {
	r := router{settings: map[string]string{}, routes: map[string]string{}}
	if container == nil {
		return r
	}
	for _, variable := range container.Env {
		r.settings[variable.Name] = variable.Value
	}
	for i, arg := range container.Args {
		if !strings.HasPrefix(arg, "-") {
			continue
		}
		name, value, hasValue := strings.Cut(strings.TrimLeft(arg, "-"), "=")
		if !hasValue {
			if value = "true"; i+1 < len(container.Args) && !strings.HasPrefix(container.Args[i+1], "-") {
				value = container.Args[i+1]
			}
		}
		if name = strings.ToUpper(strings.ReplaceAll(name, "-", "_")); name == "MAPPING" {
			value += "," + r.settings[name]
		}
		r.settings[name] = value
	}
	for _, mapping := range splitList(r.settings["MAPPING"]) {
		host, backend, _ := strings.Cut(mapping, "=")
		r.routes[host] = backend
	}
	if backend := r.settings["DEFAULT"]; backend != "" {
		r.routes[""] = backend
	}
	return r
}

func splitList(text string) []string {
	return strings.Fields(strings.ReplaceAll(text, ",", " "))
}

// assign gives a server the routes that lead to one of its addresses.
func (r router) assign(server *Server, addresses []string) {
	for _, host := range slices.Sorted(maps.Keys(r.routes)) {
		backend, _, _ := strings.Cut(r.routes[host], ":")
		service, _, _ := strings.Cut(backend, ".")
		if backend == "" || !slices.Contains(addresses, backend) && !slices.Contains(addresses, service) {
			continue
		}
		delete(r.routes, host)
		if server.Default = server.Default || host == ""; host != "" {
			server.Hosts = append(server.Hosts, host)
		}
	}
}

// sleepSeconds takes a server's own setting for scaling down, which may be empty.
func (r router) sleepSeconds(own string) int32 {
	if !itzg.IsTrue(cmp.Or(own, r.settings["AUTO_SCALE_DOWN"])) {
		return 0
	}
	after, err := time.ParseDuration(r.settings["AUTO_SCALE_DOWN_AFTER"])
	if err != nil {
		after = 10 * time.Minute
	}
	return int32(max(1, after.Seconds()))
}

// noProxyProtocol ends the tasks for a game that expects a header before each connection.
const noProxyProtocol = "The agent and the proxy do not use the PROXY protocol, so turn that protocol off in the game. Otherwise the server never becomes Ready."

func (r router) noteProxyProtocol(found *Setup) {
	if itzg.IsTrue(r.settings["USE_PROXY_PROTOCOL"]) {
		found.Before.Addf("mc-router and the servers behind it use the PROXY protocol. %s", noProxyProtocol)
	}
}

func (r router) report(found *Setup) {
	for _, host := range slices.Sorted(maps.Keys(r.routes)) {
		found.Notef("mc-router's route for %s is left out, because %s is not a converted server. Add an ExternalServer for that server.", cmp.Or(host, "other hosts"), r.routes[host])
	}
	for _, filter := range []string{"CLIENTS_TO_ALLOW", "CLIENTS_TO_DENY"} {
		if r.settings[filter] != "" {
			found.Losef(Opens, "mc-router filters clients with %s, and the new proxy would admit the blocked clients; block those clients in your firewall", filter)
		}
	}
	r.noteProxyProtocol(found)
	converted := []string{"MAPPING", "DEFAULT", "IN_DOCKER", "IN_DOCKER_SWARM", "IN_KUBE_CLUSTER", "AUTO_SCALE_UP", "AUTO_SCALE_DOWN", "AUTO_SCALE_DOWN_AFTER"}
	if left := FieldsOf(r.settings, converted...); len(left) > 0 {
		found.Notef("These mc-router settings are left out: %s.", strings.Join(left, ", "))
	}
}
