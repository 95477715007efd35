// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/joinable"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/objects/authentication"
)

func specIsNew(group *v1alpha1.ServerGroup) bool {
	return ptr.Deref(group.Status.ObservedGeneration, 0) != group.Generation
}

// reportJoinable sets the condition Joinable, and returns status.game.
func reportJoinable(conditions *status.Conditions, group *v1alpha1.ServerGroup, observed observation) v1alpha1.GameVersion {
	game := reportGames(conditions, group, observed)
	if authentication.IsExposed(group) {
		for i := range observed.objects {
			if server := &observed.objects[i].Status; server.Phase == v1alpha1.ServerReady {
				joinable.ReportSidecars(conditions, observed.pods[types.UID(server.PodUID)])
			}
		}
	}
	if observed.holds.group.GameAuthenticates() {
		// This problem is the most serious, so it replaces any other.
		joinable.ReportRoutes(conditions, group, observed.proxyGroups)
	}
	return game
}

// reportGames judges a group without a Ready server by its last servers, if they had the current spec.
func reportGames(conditions *status.Conditions, group *v1alpha1.ServerGroup, observed observation) v1alpha1.GameVersion {
	servers := make([]joinable.Server, 0, len(observed.servers))
	for i := range observed.servers {
		if server := &observed.servers[i]; server.Phase == v1alpha1.ServerReady {
			servers = append(servers, joinable.Server{
				Name: server.Name, Game: observed.objects[i].Status.Game, Reporting: server.Counts.State() == model.CountsFresh,
				GameAuthenticates: observed.objects[i].GameAuthenticates(),
			})
		}
	}
	if previous := &group.Status; len(servers) == 0 {
		if observed.holds.changed(group) || !ptr.Equal(previous.UpdatedReplicas, previous.Replicas) {
			return v1alpha1.GameVersion{}
		}
		servers = append(servers, joinable.Server{Name: group.Name, Game: previous.Game, GameAuthenticates: observed.holds.group.GameAuthenticates()})
	}
	joinable.Report(conditions, observed.proxies, servers)
	return joinable.Summarize(servers)
}

// changed reports whether the next game may differ from the one that the status describes.
func (h holds) changed(group *v1alpha1.ServerGroup) bool {
	return specIsNew(group) || h.allowed.Value != group.Status.AllowedVersion.Value
}

// recordProtocols sets the protocol of each world whose next game is sure to accept no other. With LATEST or
// with ViaVersion, the next start can download a game or a plugin that accepts more. A game that logs its
// players in may accept clients about which the agent does not ask.
func recordProtocols(worlds []v1alpha1.WorldStatus, group *v1alpha1.ServerGroup, observed *observation) {
	if len(worlds) == 0 || !joinable.IsLiteral(podspec.VersionOf(group)) || observed.holds.group.GameAuthenticates() {
		return
	}
	if !observed.holds.changed(group) {
		for i := range min(len(worlds), len(group.Status.Worlds)) {
			worlds[i].Protocol = group.Status.Worlds[i].Protocol
		}
	}
	for i := range observed.servers {
		server, protocols := &observed.servers[i], observed.objects[i].Status.Game.Protocols
		if server.Phase != v1alpha1.ServerReady || server.Ordinal < 0 || server.Ordinal >= len(worlds) {
			continue
		}
		worlds[server.Ordinal].Protocol = 0
		if server.Spec == model.SpecCurrent && len(protocols) == 1 {
			worlds[server.Ordinal].Protocol = protocols[0]
		}
	}
}
