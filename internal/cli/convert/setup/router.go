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

// addFront takes a workload that is no server. It reports whether that is the mc-router in front
// of the servers. With --only, other servers may still need the router or the proxy.
func (s *Setup) addFront(in Input, workload Workload, image string) bool {
	isRouter, isProxy := routerImage.MatchString(image), proxyImage.MatchString(image)
	s.HasProxy = s.HasProxy || isProxy
	switch {
	case !isRouter && !isProxy || s.Front != nil || len(in.Only) > 0:
		s.notef("The %s %s is not converted, and keeps running where it is.", workload.Kind, workload.Name)
		return isRouter
	case isProxy:
		s.notef("A ProxyGroup replaces the proxy %s, whose plugins and settings are not converted. To keep it, see docs/guides/velocity.md.", workload.Name)
	}
	s.notef("The steps stop %s. If it also serves other servers, name those to move with --only.", workload.Name)
	s.Front = &workload
	return isRouter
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

func (r router) report(found *Setup) {
	for _, host := range slices.Sorted(maps.Keys(r.routes)) {
		found.notef("mc-router's route for %s is left out, because %s is not a converted server. Add an ExternalServer for it.", cmp.Or(host, "other hosts"), r.routes[host])
	}
	converted := []string{"MAPPING", "DEFAULT", "IN_DOCKER", "IN_KUBE_CLUSTER", "AUTO_SCALE_UP", "AUTO_SCALE_DOWN", "AUTO_SCALE_DOWN_AFTER"}
	if left := FieldsOf(r.settings, converted...); len(left) > 0 {
		found.notef("These settings of mc-router are left out: %s.", strings.Join(left, ", "))
	}
}
