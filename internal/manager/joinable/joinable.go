// SPDX-License-Identifier: Apache-2.0

// Package joinable decides whether players can join a server that is Ready: whether the proxies admit
// its game's version, and whether they reach it. It also holds a change of a world to such a version.
package joinable

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/objects/authentication"
)

// maxListed limits the names in a message.
const maxListed = 3

// Server is a server that counts as ready for players.
type Server struct {
	Name string
	Game v1alpha1.GameVersion
	// Reporting is true if its agent reaches the manager. Otherwise its node may be down.
	Reporting bool
	// GameAuthenticates is true if the game logs its players in, so that the proxies admit every version.
	GameAuthenticates bool
}

// GameOf returns the version in an agent's report, within the limits of the API.
func GameOf(report *agentv1alpha1.ServerReport) v1alpha1.GameVersion {
	return v1alpha1.GameVersion{Version: protocol.FindVersion(report.GetGame().GetVersion()), Protocols: normalize(slices.Clone(report.GetGame().GetProtocols()))}
}

func normalize(protocols []int32) []int32 {
	slices.Sort(protocols)
	protocols = slices.Compact(protocols)
	if len(protocols) == 0 || len(protocols) > v1alpha1.MaxGameProtocols || protocols[0] < 1 {
		return nil
	}
	return protocols
}

// Summarize returns the version of the first server, and the protocols of all. The protocols are unknown
// if those of one server are.
func Summarize(servers []Server) v1alpha1.GameVersion {
	summary := v1alpha1.GameVersion{Version: servers[0].Game.Version}
	var all []int32
	for _, server := range servers {
		if len(server.Game.Protocols) == 0 {
			return summary
		}
		all = append(all, server.Game.Protocols...)
	}
	summary.Protocols = normalize(all)
	return summary
}

// Proxies are the proxies that may send players to one group.
type Proxies []sessions.ProxyAccess

// builtInProtocols are those that a proxy of the manager's version admits.
var builtInProtocols = sync.OnceValue(func() []int32 {
	table, err := protocol.DefaultTable()
	if err != nil {
		// This cannot happen, because the table is part of the program.
		panic("joinable: " + err.Error())
	}
	return table.Numbers()
})

// unreported reports whether builtInProtocols must stand in for a proxy: one that has not reported its versions, or
// one that has not connected yet.
func (p Proxies) unreported() bool {
	return len(p) == 0 || slices.ContainsFunc(p, func(proxy sessions.ProxyAccess) bool { return len(proxy.Protocols) == 0 })
}

// releases returns the releases that at least one proxy admits. A proxy admits by protocol number, and its row
// may not name every release with that number.
func (p Proxies) releases() protocol.Releases {
	var named protocol.Releases
	var numbers []int32
	if p.unreported() {
		numbers = slices.Clone(builtInProtocols())
	}
	for _, proxy := range p {
		named, numbers = append(named, proxy.Releases...), append(numbers, proxy.Protocols...)
	}
	slices.Sort(named)
	slices.Sort(numbers)
	return protocol.BuiltInReleases(slices.Compact(numbers)).With(slices.Compact(named))
}

// admits is false only if no client can pass both a proxy and the game.
func (p Proxies) admits(game v1alpha1.GameVersion) bool {
	passes := func(proxy sessions.ProxyAccess) bool {
		return slices.ContainsFunc(game.Protocols, func(number int32) bool { return slices.Contains(proxy.Protocols, number) })
	}
	return len(game.Protocols) == 0 || slices.ContainsFunc(p, passes) || p.unreported() && passes(sessions.ProxyAccess{Protocols: builtInProtocols()})
}

// Report sets the condition Joinable if players cannot join one of the servers.
func Report(conditions *status.Conditions, proxies Proxies, servers []Server) {
	if message := proxies.describeUnsupported(servers); message != "" {
		conditions.False(v1alpha1.ConditionJoinable, v1alpha1.ReasonVersionUnsupported, message)
	} else if message := proxies.describeUnreachable(servers); message != "" {
		conditions.False(v1alpha1.ConditionJoinable, v1alpha1.ReasonUnreachable, message)
	}
}

// ReportRoutes sets the condition Joinable if the players of a game that logs them in have no way to it.
func ReportRoutes(conditions *status.Conditions, group *v1alpha1.ServerGroup, proxyGroups []v1alpha1.ProxyGroup) {
	routed := slices.ContainsFunc(proxyGroups, func(proxies v1alpha1.ProxyGroup) bool { return authentication.PassesTo(&proxies, group.Name) })
	if !routed && !authentication.IsExposed(group) {
		conditions.False(v1alpha1.ConditionJoinable, v1alpha1.ReasonNoRoute, fmt.Sprintf(
			"no player can join, because a server that authenticates players itself needs its own address. Make %s the first group of a forced host "+
				"or the first fallback group of a ProxyGroup without spec.upstream, or set spec.expose. "+
				"With routing.refuseUnknownHosts, only a forced host can route players to this server", group.Name))
	}
}

func (p Proxies) describeUnsupported(servers []Server) string {
	var games []string
	for _, server := range servers {
		if game := server.Game; !server.GameAuthenticates && !p.admits(game) {
			games = append(games, strings.TrimSpace(server.Name+" runs Minecraft "+game.Version)+fmt.Sprintf(" with protocol %d", game.Protocols[0]))
		}
	}
	if len(games) == 0 {
		return ""
	}
	return fmt.Sprintf("no player can join, because the proxies admit only the versions %s, and %s. "+
		"For an older game, update the game or add ViaVersion. For a newer game, add ViaBackwards, or upgrade Spawnery and restart the proxies, "+
		"or add the version to the proxies with kubectl spawnery add-version. "+
		"A single world can run any version with server.authentication: Game. "+
		"Do not start an older version on a world that a newer version has opened", p.releases(), shorten.Join(games, maxListed))
}

func (p Proxies) describeUnreachable(servers []Server) string {
	var failures []string
	for _, proxy := range p {
		ports := map[string]int32{}
		for _, unreachable := range proxy.Unreachable {
			ports[unreachable.GetServer()] = unreachable.GetPort()
		}
		for _, server := range servers {
			if port, failed := ports[server.Name]; failed && server.Reporting {
				failures = append(failures, fmt.Sprintf("%s to port %d of %s", proxy.Name, port, server.Name))
			}
		}
	}
	if len(failures) == 0 {
		return ""
	}
	return "proxies keep failing to connect to Ready servers: " + shorten.Join(failures, maxListed) +
		". Check for a NetworkPolicy that blocks the proxies' egress or the servers' ingress, a service mesh with strict mTLS, " +
		"a firewall between the nodes, or a game that listens only on localhost"
}
