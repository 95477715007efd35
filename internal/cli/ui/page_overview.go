// SPDX-License-Identifier: Apache-2.0

package ui

import (
	"net/url"

	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/internal/cli/overview"
)

const (
	// maxTiles is the number of servers that the overview shows of each group.
	maxTiles = 8
	// maxProblems is the number of problems that it shows.
	maxProblems = 20
)

type overviewData struct {
	Problems     []problem
	MoreProblems int
	Networks     []networkData
	Namespace    string
}

type networkData struct {
	*overview.Network
	FreeSeats, Ready, Servers int
	Actions                   toolbar
	Proxies, Externals        []tile
	Groups                    []groupCard
	Exposed                   []*overview.ServerGroup
}

type groupCard struct {
	tile
	Group   *overview.ServerGroup
	Members []tile
	More    int
}

// problem is a problem with the link to its object's page, if that has one.
type problem struct {
	overview.FoldedProblem
	Link string
}

// problemsOf leaves out a silent manager, which the frame of every page shows.
func problemsOf(all []overview.Problem) []problem {
	paths := map[string]string{overview.KindServerGroup: "group", overview.KindProxyGroup: "proxies", overview.KindServer: "server", overview.KindExternalServer: "external"}
	var problems []problem
	for _, folded := range overview.Fold(all) {
		if folded.Reason == overview.ReasonManagerSilent {
			continue
		}
		p := problem{FoldedProblem: folded}
		if path := paths[p.Kind]; path != "" {
			p.Link = link(path, p.Name)
		}
		problems = append(problems, p)
	}
	return problems
}

func (c *console) overviewPage(s *snapshot, _ url.Values) page {
	problems := problemsOf(s.view.Problems)
	shown := min(len(problems), maxProblems)
	data := overviewData{Problems: problems[:shown], MoreProblems: len(problems) - shown, Namespace: c.api.Namespace}
	for _, network := range s.view.Networks {
		data.Networks = append(data.Networks, c.networkData(s, network))
	}
	return page{Title: "Overview", Template: "overview", Link: "./", Data: data}
}

func (c *console) networkData(s *snapshot, network *overview.Network) networkData {
	data, do := networkData{Network: network, Exposed: exposedGroups(network)}, "close-network"
	if network.Maintenance {
		do = "open"
	}
	if network.State != overview.Missing {
		data.Actions = toolbar{c.button(do, target{kindNetwork, network.Name}, s.networkFlag(network.Name)...)}
	}
	for _, group := range network.ProxyGroups {
		data.Proxies = append(data.Proxies, s.proxiesTile(group, named(s.objects.ProxyGroups.Items, group.Name)))
	}
	for _, external := range network.ExternalServers {
		data.Externals = append(data.Externals, externalTile(*external))
	}
	for _, group := range network.ServerGroups {
		members := membersOf(group)
		shown := min(len(members), maxTiles)
		data.Groups = append(data.Groups, groupCard{s.groupTile(group), group, members[:shown], len(members) - shown})
		data.FreeSeats += int(ptr.Deref(group.FreeSeats, 0))
		data.Ready += int(ptr.Deref(group.ReadyReplicas, 0))
		data.Servers += int(ptr.Deref(group.Replicas, 0))
	}
	return data
}

// networkFlag returns the value of a form that selects a Network. Commands need it only if there are several.
func (s *snapshot) networkFlag(name string) []string {
	if len(s.objects.Networks.Items) < 2 {
		return nil
	}
	return []string{ofNetwork.Name, name}
}

// acceptedNetwork returns the name of the Network that players are on. A namespace accepts only one.
func (s *snapshot) acceptedNetwork() string {
	for _, network := range s.view.Networks {
		if network.Accepted {
			return network.Name
		}
	}
	return ""
}
