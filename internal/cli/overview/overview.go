// SPDX-License-Identifier: Apache-2.0

// Package overview arranges Spawnery's objects into networks, groups and servers, and finds their
// problems. The commands status and why print it.
package overview

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// Overview is the output of status -o json, which docs/guides/cli-status.md documents. A count is nil
// while it is unknown.
type Overview struct {
	Problems []Problem  `json:"problems"`
	Networks []*Network `json:"networks"`
	// Repeats holds the problems of Servers that Problems already lists for their groups.
	Repeats []Problem `json:"-"`
}

// State says how far the status of a Network or a group can be trusted.
type State string

// The states of an object.
const (
	// Current means that the status describes the current spec.
	Current State = "Current"
	// Outdated means that the status describes an earlier spec.
	Outdated State = "Outdated"
	// NoStatus means that no manager has written a status.
	NoStatus State = "NoStatus"
	// Deleting means that the object is being deleted.
	Deleting State = "Deleting"
	// Missing means that the object does not exist, although another object refers to it.
	Missing State = "Missing"
)

// Network is a Network with its groups.
type Network struct {
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	State     State  `json:"state"`
	Accepted  bool   `json:"accepted"`
	// SilentSince is the last heartbeat of a manager that is silent. All statuses are then stale.
	SilentSince *metav1.Time `json:"silentSince,omitempty"`
	// Maintenance and AllowlistOnly are true while a JoinRule of that type closes the whole network.
	Maintenance   bool `json:"maintenance,omitempty"`
	AllowlistOnly bool `json:"allowlistOnly,omitempty"`
	// Bypassed names the groups with a confirmed bypass, while the Network has JoinRules.
	Bypassed []string `json:"bypassed,omitempty"`
	Count
	ProxyGroups  []*ProxyGroup  `json:"proxyGroups"`
	ServerGroups []*ServerGroup `json:"serverGroups"`
	// ExternalServers are the servers outside the cluster.
	ExternalServers []*ExternalServer `json:"externalServers,omitempty"`
}

// Count is the number of players on several servers.
type Count struct {
	Players *int32 `json:"players"`
	// UncountedServers is the number of servers that may have players, but have no current count.
	UncountedServers int `json:"uncountedServers"`
}

// ProxyGroup is the state of a ProxyGroup.
type ProxyGroup struct {
	Name          string              `json:"name"`
	State         State               `json:"state"`
	Phase         v1alpha1.GroupPhase `json:"phase,omitempty"`
	RollingOut    bool                `json:"rollingOut"`
	Replicas      int32               `json:"replicas"`
	ReadyReplicas *int32              `json:"readyReplicas"`
	Players       *int32              `json:"players"`
	Address       string              `json:"address,omitempty"`
	// Scaling is nil unless the group scales with its players.
	Scaling *ProxyScaling `json:"scaling,omitempty"`
	// Proxies is empty if the pods were not read.
	Proxies []Proxy `json:"proxies,omitempty"`
}

// ServerGroup is a ServerGroup with its boosts and servers.
type ServerGroup struct {
	Name       string              `json:"name"`
	State      State               `json:"state"`
	Type       v1alpha1.GroupType  `json:"type,omitempty"`
	Phase      v1alpha1.GroupPhase `json:"phase,omitempty"`
	RollingOut bool                `json:"rollingOut"`
	// RolloutWait is UpdateDeferred, RolloutQueued or VersionHeld while a rollout waits on purpose. RollingOut is then false.
	RolloutWait   string `json:"rolloutWait,omitempty"`
	Replicas      *int32 `json:"replicas"`
	ReadyReplicas *int32 `json:"readyReplicas"`
	Count
	FreeSeats *int32   `json:"freeSeats"`
	Boosts    []Boost  `json:"boosts"`
	Servers   []Server `json:"servers"`
	// QueuedPlayers is the length of the group's queue.
	QueuedPlayers int32 `json:"queuedPlayers,omitempty"`
	// Worlds is empty unless the group has spec.sleep or spec.stoppedOrdinals.
	Worlds []World `json:"worlds,omitempty"`
	// Schedules has the entries of spec.scaling.schedules.
	Schedules []Schedule `json:"schedules,omitempty"`
	// Backups is nil unless the group has a repository.
	Backups *Backups `json:"backups,omitempty"`
	// Drills is nil unless the group has a schedule of drills, or the result of one.
	Drills *Drills `json:"drills,omitempty"`
	// GameVersion is the Minecraft version that the group's servers report.
	GameVersion string `json:"gameVersion,omitempty"`
	// Software is nil unless the image reports its name.
	Software *Software `json:"software,omitempty"`
	// Exposed is true if the group has spec.expose, even while that has no address.
	Exposed bool `json:"-"`
	// Address is where players reach spec.expose.
	Address string `json:"address,omitempty"`
	// Unjoinable is true while players cannot join a server that is Ready.
	Unjoinable bool `json:"unjoinable,omitempty"`
	// Maintenance is true while a JoinRule closes this group.
	Maintenance bool `json:"maintenance,omitempty"`
}

// Backups is the state of a group's backups.
type Backups struct {
	// LastSuccessfulTime is that of the world that has gone longest without a backup. It is nil
	// while a world has none.
	LastSuccessfulTime *metav1.Time `json:"lastSuccessfulTime"`
	NextScheduleTime   *metav1.Time `json:"nextScheduleTime"`
	// skipsWorlds is true if a world sleeps or is stopped, so that an old backup may be no problem.
	skipsWorlds bool
}

// Boost is a ScaleBoost that has not expired.
type Boost struct {
	Name      string             `json:"name"`
	Mode      v1alpha1.BoostMode `json:"mode"`
	Replicas  int                `json:"replicas"`
	ExpiresAt *metav1.Time       `json:"expiresAt"`
	// InEffect is false if a pin overrides the boost, or if the group is Persistent.
	InEffect bool `json:"inEffect"`
}

// Server is the state of a Server.
type Server struct {
	Name    string               `json:"name"`
	Ordinal *int32               `json:"ordinal,omitempty"`
	Phase   v1alpha1.ServerPhase `json:"phase"`
	Players *int32               `json:"players"`
	Slots   *int32               `json:"slots"`
	// Uncounted is true if the server may have players, but has no current count.
	Uncounted    bool                  `json:"uncounted"`
	JoinsOpen    *bool                 `json:"joinsOpen"`
	Labels       map[string]string     `json:"labels,omitempty"`
	RetireReason v1alpha1.RetireReason `json:"retireReason,omitempty"`
	Disk         v1alpha1.DiskUsage    `json:"disk,omitzero"`
	// Outdated is true if the server runs with an earlier spec of its group, or with earlier ConfigMaps or secrets.
	Outdated bool `json:"outdated,omitempty"`
	// Problem is the reason of the server's first problem.
	Problem string `json:"problem,omitempty"`
	// Template names the worlds of server.template that were left out.
	Template string `json:"template,omitempty"`
}

// GroupOf returns the group of the server or the proxy that has a name. It returns the name itself if a group
// has it, or if nothing has.
func (o Overview) GroupOf(name string) string {
	if len(o.OnlyGroup(name).Networks) > 0 {
		return name
	}
	for _, network := range o.Networks {
		for _, group := range network.ProxyGroups {
			if slices.ContainsFunc(group.Proxies, func(p Proxy) bool { return p.Name == name }) {
				return group.Name
			}
		}
		for _, group := range network.ServerGroups {
			if slices.ContainsFunc(group.Servers, func(s Server) bool { return s.Name == name }) ||
				slices.ContainsFunc(group.Worlds, func(w World) bool { return w.Name == name }) {
				return group.Name
			}
		}
	}
	return name
}

// OnlyGroup returns the groups of the given name, with their Networks and the problems of both.
func (o Overview) OnlyGroup(name string) Overview {
	only := Overview{Problems: []Problem{}, Networks: []*Network{}}
	kept := map[key]bool{}
	for _, original := range o.Networks {
		network := *original
		network.ProxyGroups = slices.DeleteFunc(slices.Clone(network.ProxyGroups), func(g *ProxyGroup) bool { return g.Name != name })
		network.ServerGroups = slices.DeleteFunc(slices.Clone(network.ServerGroups), func(g *ServerGroup) bool { return g.Name != name })
		network.ExternalServers = slices.DeleteFunc(slices.Clone(network.ExternalServers), func(e *ExternalServer) bool { return e.Name != name })
		if len(network.ProxyGroups)+len(network.ServerGroups)+len(network.ExternalServers) > 0 {
			only.Networks = append(only.Networks, &network)
			kept[key{network.Namespace, network.Name}] = true
		}
	}
	for _, problem := range o.Problems {
		if problem.Group == name || (problem.Kind == KindNetwork && kept[key{problem.Namespace, problem.Name}]) {
			only.Problems = append(only.Problems, problem)
		}
	}
	return only
}
