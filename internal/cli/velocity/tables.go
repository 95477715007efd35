// SPDX-License-Identifier: Apache-2.0

package velocity

import (
	"cmp"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// failoverServers is the number of servers that lead to the main port. A player who waits without a
// server uses one each time their proxy is replaced.
const failoverServers = 10

// tables returns [servers] and [forced-hosts]. With a Service, it uses the node ports.
func (t Target) tables(host string) (string, error) {
	servers, failover := slices.Clone(t.entries()), make([]string, failoverServers)
	for i := range failover {
		failover[i] = fmt.Sprint("network-", i+1)
		servers = append(servers, v1alpha1.UpstreamEntry{Name: failover[i], Port: podspec.ProxyPort})
	}
	var text strings.Builder
	text.WriteString("[servers]\n")
	for _, server := range servers {
		port := server.Port
		if t.Service != nil {
			if port = t.nodePort(port); port == 0 {
				return "", fmt.Errorf("the Service %s has no node port for %s yet; try again, or run kubectl spawnery why %s", t.Service.Name, server.Name, t.Group.Name)
			}
		}
		fmt.Fprintf(&text, "%s = %q\n", server.Name, net.JoinHostPort(cmp.Or(host, t.serviceHost()), strconv.Itoa(int(port))))
	}
	routing := &t.Group.Spec.Routing
	// Only a login on the main port follows the forced hosts that Velocity cannot match.
	first := routing.Allowed(routing.FallbackGroups)
	if slices.ContainsFunc(routing.ForcedHosts, needsMainPort) {
		first = nil
	}
	fmt.Fprintf(&text, "try = %s\n\n[forced-hosts]\n", t.list(first[:min(1, len(first))], failover))
	for _, forced := range routing.ForcedHosts {
		if len(t.entries()) > 0 && !needsMainPort(forced) {
			fmt.Fprintf(&text, "%q = %s\n", forced.Host, t.list(routing.Allowed(forced.Groups), failover))
		}
	}
	return text.String(), nil
}

// needsMainPort reports whether a host has a wildcard or several spellings. Velocity only compares strings.
func needsMainPort(forced v1alpha1.ForcedHost) bool {
	return strings.ContainsFunc(forced.Host, func(r rune) bool { return r == '*' || r > unicode.MaxASCII })
}

// list returns the servers that Velocity tries for a login to the groups. A port stands for one group
// only, so the proxies choose among several.
func (t Target) list(groups, failover []string) string {
	names := failover
	if i := slices.IndexFunc(t.entries(), func(e v1alpha1.UpstreamEntry) bool { return slices.Equal(groups, []string{e.Group}) }); i >= 0 {
		names = append([]string{t.entries()[i].Name}, failover...)
	}
	return `["` + strings.Join(names, `", "`) + `"]`
}
