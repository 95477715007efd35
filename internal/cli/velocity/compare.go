// SPDX-License-Identifier: Apache-2.0

package velocity

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// Problem is a difference between velocity.toml and a ProxyGroup.
type Problem struct {
	// Severe is set if players cannot join or get disconnected.
	Severe          bool
	Message, Remedy string
}

// comparison compares one file with one ProxyGroup.
type comparison struct {
	Target
	config *Config
	// copyTables is the usual remedy.
	copyTables string
	problems   []Problem
}

// Names reports whether a server in the file has an address that is known to be the target's Service.
func (c *Config) Names(target Target) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(c.servers)), func(a address) bool { return target.isServiceHost(a.host) })
}

// Compare returns what is wrong in the file for a Velocity in front of the target.
func (c *Config) Compare(target Target) []Problem {
	k := &comparison{Target: target, config: c}
	k.copyTables = fmt.Sprintf("Copy the lines from kubectl spawnery velocity %s -n %s", target.Group.Name, target.Group.Namespace)
	// With an empty try, Velocity admits only the forced hosts (PaperMC/Velocity 69ee655d7, ConnectedPlayer).
	onlyForcedHosts := len(c.try) == 0 && len(c.forcedHosts) > 0
	if onlyForcedHosts {
		k.copyTables += ", and keep the try list empty"
	}
	k.checkSettings()
	k.checkEntries()
	k.checkAddresses()
	if !onlyForcedHosts {
		k.checkList("the try setting", c.try)
	}
	for _, host := range slices.Sorted(maps.Keys(c.forcedHosts)) {
		k.checkList("the forced host "+host, c.forcedHosts[host])
	}
	k.checkForcedHosts()
	return k.problems
}

func (k *comparison) fail(message, remedy string) {
	k.problems = append(k.problems, Problem{Severe: true, Message: message, Remedy: remedy})
}

func (k *comparison) warn(message, remedy string) {
	k.problems = append(k.problems, Problem{Message: message, Remedy: remedy})
}

func (k *comparison) checkSettings() {
	c := k.config
	if !strings.EqualFold(c.forwardingMode, "modern") {
		k.fail("Velocity does not use modern forwarding, so the proxies refuse the players that Velocity sends.", `Set player-info-forwarding-mode = "modern".`)
	}
	if k.OnlineMode != nil && *k.OnlineMode != c.onlineMode {
		k.fail(fmt.Sprintf("Velocity has online-mode = %t, but the Network has onlineMode: %t.", c.onlineMode, *k.OnlineMode), "Set both to the same value.")
	}
	if !c.obeysConnect && len(k.entries()) > 0 {
		k.fail("Velocity ignores the proxies' requests to move a player to another server of spec.upstream.entries.", "Set bungee-plugin-message-channel = true in [advanced].")
	}
	if !c.failsOver {
		k.warn("Velocity disconnects the players on a Spawnery proxy if that proxy crashes.", "Set failover-on-unexpected-server-disconnect = true in [advanced].")
	}
	if c.forcedHosts == nil {
		k.fail("Without the [forced-hosts] table, Velocity uses its built-in example hosts. Velocity does not start if [servers] lacks the servers of those examples.", "Add a [forced-hosts] table. It may be empty.")
	}
}

func (k *comparison) checkEntries() {
	for _, entry := range k.entries() {
		switch a, found := k.config.server(entry.Name); {
		case !found:
			k.fail(fmt.Sprintf("[servers] lacks the entry %s, so players cannot move to the group %s.", entry.Name, entry.Group), k.copyTables)
		case a.port < 0:
			k.warn(fmt.Sprintf("The port of the server %s is not a number, so the port was not checked.", entry.Name), "Replace any placeholders in the file with their values, and check the file again.")
		case !k.reaches(a, entry.Port):
			k.fail(fmt.Sprintf("The server %s has the address %s, but its entry in spec.upstream.entries has the port %d.", entry.Name, a.text, entry.Port), k.copyTables)
		}
	}
}

// checkAddresses finds ports that the Service lacks, and hosts that may be something else.
func (k *comparison) checkAddresses() {
	var unknown []string
	for _, name := range slices.Sorted(maps.Keys(k.config.servers)) {
		a := k.config.servers[name]
		_, ours := k.leadsTo(name)
		switch known := k.isServiceHost(a.host); {
		case ours && !known && !slices.Contains(unknown, a.host):
			unknown = append(unknown, a.host)
			k.warn(fmt.Sprintf("The server %s has the host %s, which is not a name or address of the Service.", name, a.host),
				"Check that the host routes to the Service. The host can be a node's address or your own DNS name. If Velocity runs in the cluster, use "+k.serviceHost()+".")
		case known && !ours && a.port >= 0 && !k.isEntry(name):
			k.fail(fmt.Sprintf("The server %s has the address %s, but no entry in spec.upstream.entries has that port.", name, a.text), "Add an entry with that port to spec.upstream.entries, or remove the server from velocity.toml.")
		}
	}
}

func (k *comparison) isEntry(name string) bool {
	return slices.ContainsFunc(k.entries(), func(entry v1alpha1.UpstreamEntry) bool { return strings.EqualFold(entry.Name, name) })
}

// leadsTo reports whether a server of Velocity is one of the proxies' ports, and returns the port's group.
// That is empty for the main port. If the host is unknown, the server's name decides.
func (k *comparison) leadsTo(name string) (string, bool) {
	a := k.config.servers[name]
	known := k.isServiceHost(a.host)
	for _, entry := range k.entries() {
		named := strings.EqualFold(entry.Name, name)
		if k.reaches(a, entry.Port) && (known || named) || a.port < 0 && named {
			return entry.Group, true
		}
	}
	return "", (a.port < 0 || k.reaches(a, podspec.ProxyPort)) && (known || strings.HasPrefix(name, "network-"))
}

// checkList checks the servers that Velocity tries after a disconnect. It takes the first one that the
// player was not on, so the first two decide where a rollout of the proxies leads. A player who waits
// without a server uses up one more each time.
func (k *comparison) checkList(list string, names []string) {
	for _, name := range names {
		if _, found := k.config.servers[name]; !found {
			k.fail(fmt.Sprintf("The server list of %s names %s, which is not in [servers], so Velocity does not start.", list, name), k.copyTables)
			return
		}
	}
	distinct := slices.Compact(slices.Clone(names))
	for _, name := range distinct[:min(2, len(distinct))] {
		if _, ours := k.leadsTo(name); !ours {
			k.warn(fmt.Sprintf("The server list of %s has %s among its first two servers, and that server is not a Spawnery proxy. Velocity can send players there when a proxy is replaced.", list, name),
				"Start the list with two servers that point to the proxies.")
			return
		}
	}
	if len(distinct) < 2 {
		k.fail(fmt.Sprintf("The server list of %s has no second server, so players are disconnected when a proxy is replaced.", list), k.copyTables)
	} else if found := k.countFailovers(distinct); found < failoverServers {
		k.warn(fmt.Sprintf("The server list of %s starts with only %d of the %d network-* servers. When the proxies are replaced, Velocity can run out of servers to try, and then disconnects a player who is waiting for a seat.",
			list, found, failoverServers), k.copyTables)
	}
}

// countFailovers counts the servers that lead to the main port, up to the first that does not lead to the proxies.
func (k *comparison) countFailovers(names []string) int {
	found := map[string]bool{}
	for _, name := range names {
		group, ours := k.leadsTo(name)
		if !ours {
			break
		}
		if group == "" {
			found[name] = true
		}
	}
	return len(found)
}

// checkForcedHosts finds the group's forced hosts whose logins arrive at the port of another group.
func (k *comparison) checkForcedHosts() {
	for _, forced := range k.Group.Spec.Routing.ForcedHosts {
		names, listed := k.config.forcedHosts[forced.Host]
		if !listed {
			names = k.config.try
		}
		if !listed && len(names) == 0 {
			k.warn(fmt.Sprintf("Velocity refuses the players who connect to %s, because the try list is empty and [forced-hosts] lacks that host name.", forced.Host),
				"Add each host name to [forced-hosts], with the network-* servers.")
		}
		groups := k.Group.Spec.Routing.Allowed(forced.Groups)
		if len(names) == 0 || len(groups) == 0 {
			continue
		}
		if group, _ := k.leadsTo(names[0]); group != "" && group != groups[0] {
			k.warn(fmt.Sprintf("Velocity sends the players who use the host name %s to %s, so spec.routing.forcedHosts does not apply to them.", forced.Host, names[0]), k.copyTables)
		}
	}
}
