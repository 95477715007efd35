// SPDX-License-Identifier: Apache-2.0

package overview

import (
	"cmp"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/manager/health"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/boosts"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/authentication"
	"github.com/spawnery/spawnery-operator/internal/objects/joinrules"
)

type key struct{ namespace, name string }

type builder struct {
	hints             cluster.Hints
	networks          map[key]*Network
	groups            map[key]*ServerGroup
	groupObjects      map[key]*v1alpha1.ServerGroup
	health            health.Report
	problems, repeats []Problem
}

// Build returns the overview of the objects. Its order does not depend on theirs.
func Build(objects *Objects, now time.Time, hints cluster.Hints) Overview {
	b := &builder{
		hints: hints, networks: map[key]*Network{}, groups: map[key]*ServerGroup{}, groupObjects: map[key]*v1alpha1.ServerGroup{},
		problems: []Problem{}, health: objects.assess(now),
	}
	for i := range objects.Networks.Items {
		b.addNetwork(&objects.Networks.Items[i], objects.ServerGroups.Items)
	}
	for i := range objects.ServerGroups.Items {
		b.addServerGroup(&objects.ServerGroups.Items[i])
		b.checkHeap(&objects.ServerGroups.Items[i], objects.Networks.Items)
	}
	for i := range objects.Externals.Items {
		b.addExternal(&objects.Externals.Items[i])
	}
	for i := range objects.ProxyGroups.Items {
		b.addProxyGroup(&objects.ProxyGroups.Items[i], objects.Proxies.Items)
	}
	b.addBoosts(objects.Boosts.Items, now)
	// Servers come after the groups, because they add the groups that no longer exist.
	for i := range objects.Servers.Items {
		b.addServer(&objects.Servers.Items[i], now)
	}
	for i := range objects.JoinRules.Items {
		b.addJoinRule(&objects.JoinRules.Items[i], now)
	}
	b.reportSilence(objects.Networks.Items, now)
	networks := slices.AppendSeq([]*Network{}, maps.Values(b.networks))
	slices.SortFunc(networks, func(a, b *Network) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
	for _, network := range networks {
		network.finish()
	}
	slices.SortStableFunc(b.problems, compareProblems)
	return Overview{Problems: b.problems, Repeats: b.repeats, Networks: networks}
}

func stateOf(object metav1.Object, observedGeneration *int64) State {
	switch {
	case object.GetDeletionTimestamp() != nil:
		return Deleting
	case observedGeneration == nil:
		return NoStatus
	case *observedGeneration < object.GetGeneration():
		return Outdated
	}
	return Current
}

func rollingOut(conditions []metav1.Condition) bool {
	progressing := apimeta.FindStatusCondition(conditions, v1alpha1.ConditionProgressing)
	return progressing != nil && progressing.Reason == v1alpha1.ReasonRollingOut
}

// rolloutWaits describes the reasons of a rollout that waits on purpose.
var rolloutWaits = map[string]string{
	v1alpha1.ReasonUpdateDeferred: "update deferred", v1alpha1.ReasonRolloutQueued: "rollout queued", v1alpha1.ReasonVersionHeld: "rollout held",
	v1alpha1.ReasonAuthenticationHeld: "rollout held",
}

func rolloutWait(conditions []metav1.Condition) string {
	if progressing := apimeta.FindStatusCondition(conditions, v1alpha1.ConditionProgressing); progressing != nil && rolloutWaits[progressing.Reason] != "" {
		return progressing.Reason
	}
	return ""
}

// network returns the entry of a Network. It adds a Missing one if there is none.
func (b *builder) network(namespace, name string) *Network {
	id := key{namespace, name}
	if b.networks[id] == nil {
		b.networks[id] = &Network{Namespace: namespace, Name: name, State: Missing, ProxyGroups: []*ProxyGroup{}, ServerGroups: []*ServerGroup{}}
	}
	return b.networks[id]
}

// serverGroup returns the entry of a group. It adds a Missing one to the Network if there is none.
func (b *builder) serverGroup(id key, networkName string) *ServerGroup {
	if b.groups[id] == nil {
		b.groups[id] = &ServerGroup{Name: id.name, State: Missing, Boosts: []Boost{}, Servers: []Server{}}
		network := b.network(id.namespace, networkName)
		network.ServerGroups = append(network.ServerGroups, b.groups[id])
	}
	return b.groups[id]
}

func (b *builder) addNetwork(object *v1alpha1.Network, groups []v1alpha1.ServerGroup) {
	network := b.network(object.Namespace, object.Name)
	network.State = stateOf(object, object.Status.ObservedGeneration)
	network.Accepted = apimeta.IsStatusConditionTrue(object.Status.Conditions, v1alpha1.ConditionAccepted)
	if apimeta.FindStatusCondition(object.Status.Conditions, v1alpha1.ConditionJoinRulesEnforced) != nil {
		network.Bypassed = joinrules.ReachOf(object, groups, nil).Confirmed()
	}
	b.report(KindNetwork, object, "", append(ofState(network.State), b.assessed(object)...))
}

func (b *builder) addProxyGroup(object *v1alpha1.ProxyGroup, pods []corev1.Pod) {
	status := &object.Status
	group := &ProxyGroup{
		Name: object.Name, State: stateOf(object, status.ObservedGeneration), Phase: status.Phase, RollingOut: rollingOut(status.Conditions),
		Replicas: object.DesiredReplicas(), ReadyReplicas: status.ReadyReplicas, Players: status.ConnectedPlayers, Address: status.Address,
		Scaling: scalingOf(object), Proxies: proxiesOf(object, pods),
	}
	network := b.network(object.Namespace, object.Spec.NetworkRef.Name)
	network.ProxyGroups = append(network.ProxyGroups, group)
	b.report(KindProxyGroup, object, object.Name, append(ofState(group.State), b.assessed(object)...))
}

func (b *builder) addServerGroup(object *v1alpha1.ServerGroup) {
	status := &object.Status
	group := b.serverGroup(key{object.Namespace, object.Name}, object.Spec.NetworkRef.Name)
	b.groupObjects[key{object.Namespace, object.Name}] = object
	group.State, group.Type = stateOf(object, status.ObservedGeneration), object.Spec.Type
	group.Phase, group.RollingOut, group.RolloutWait = status.Phase, rollingOut(status.Conditions), rolloutWait(status.Conditions)
	group.Replicas, group.ReadyReplicas = status.Replicas, status.ReadyReplicas
	group.Players, group.FreeSeats, group.QueuedPlayers = status.OnlinePlayers, status.FreeSlots, status.QueuedPlayers
	// A game that admits newer clients may at first be taken for their version.
	group.GameVersion = cmp.Or(status.Software.Version, status.Game.Version)
	group.Unjoinable = apimeta.IsStatusConditionFalse(status.Conditions, v1alpha1.ConditionJoinable)
	group.Worlds, group.Exposed, group.Address = worldsOf(object), authentication.IsExposed(object), status.Address
	group.Schedules, group.Software = schedulesOf(object), softwareOf(&status.Software)
	if object.Spec.Backup.Repository.SecretRef.Name != "" && group.State != NoStatus {
		group.Backups = &Backups{LastSuccessfulTime: status.Backup.LastSuccessfulTime, NextScheduleTime: status.Backup.NextScheduleTime}
		group.Backups.skipsWorlds = slices.ContainsFunc(group.Worlds, func(world World) bool { return world.IsAtRest() })
		group.Drills = drillsOf(object)
	}
	b.report(KindServerGroup, object, object.Name, append(ofState(group.State), b.assessed(object)...))
}

func (b *builder) addBoosts(objects []v1alpha1.ScaleBoost, now time.Time) {
	live := map[key][]boosts.Boost{}
	for i := range objects {
		id := key{objects[i].Namespace, objects[i].Spec.GroupRef.Name}
		switch boost := observe.BoostsOf(objects[i : i+1]); {
		case len(boost) == 0 || !boost[0].Live(now):
		case b.groups[id] == nil:
			b.report(KindScaleBoost, &objects[i], id.name, warning(v1alpha1.ReasonGroupNotFound,
				"The boost has no effect, because ServerGroup "+id.name+" does not exist. Create the group, or delete the boost."))
		default:
			live[id] = append(live[id], boost[0])
		}
	}
	for id, all := range live {
		group := b.groups[id]
		pin := boosts.EffectAt(now, group.Type, all).Pin
		for _, boost := range all {
			group.Boosts = append(group.Boosts, Boost{
				Name: boost.Name, Mode: boost.Mode, Replicas: boost.Replicas, ExpiresAt: model.ToAPITime(boost.ExpiresAt),
				InEffect: group.Type == v1alpha1.GroupEphemeral && (!pin.Active() || pin.Name == boost.Name),
			})
		}
	}
}

func (b *builder) addServer(object *v1alpha1.Server, now time.Time) {
	status := &object.Status
	server := Server{
		Name: object.Name, Ordinal: object.Spec.Ordinal, Phase: cmp.Or(status.Phase, v1alpha1.ServerPending),
		Players: status.Players, Slots: status.Slots, Uncounted: status.Players == nil && mayHavePlayers(status),
		JoinsOpen: status.JoinsOpen, Labels: status.Labels, RetireReason: object.Spec.RetireReason, Disk: status.Disk,
		Outdated: isOutdated(object, b.groupObjects[key{object.Namespace, object.Spec.GroupRef.Name}]),
	}
	if copied := apimeta.FindStatusCondition(status.Conditions, v1alpha1.ConditionTemplateCopied); copied != nil {
		server.Template = b.hints.Complete(copied.Message)
	}
	problems := append(ofDeletion(object, now), b.assessed(object)...)
	if len(problems) > 0 {
		server.Problem = problems[0].Reason
	}
	group := b.serverGroup(key{object.Namespace, object.Spec.GroupRef.Name}, object.Spec.NetworkRef.Name)
	group.Servers = append(group.Servers, server)
	b.report(KindServer, object, group.Name, problems)
}

// isOutdated says what the server's plugins are told. The group is nil if it does not exist.
func isOutdated(server *v1alpha1.Server, group *v1alpha1.ServerGroup) bool {
	return group != nil && observe.StandingOf(server, group, podspec.ServerDigest(group.Status.ObservedPodHash, group, server)).Outdated
}

func mayHavePlayers(status *v1alpha1.ServerStatus) bool {
	switch status.Phase {
	case v1alpha1.ServerReady, v1alpha1.ServerRetiring, v1alpha1.ServerDraining:
		return true
	case v1alpha1.ServerStarting:
		return ptr.Deref(status.WasRegistered, false)
	case v1alpha1.ServerPending, v1alpha1.ServerTerminating, v1alpha1.ServerFailed:
	}
	return false
}

// finish sorts the Network's groups and adds up their players. The Network's own status is not used,
// because it is written at other times and would not match the groups.
func (n *Network) finish() {
	slices.SortFunc(n.ProxyGroups, func(a, b *ProxyGroup) int { return cmp.Compare(a.Name, b.Name) })
	slices.SortFunc(n.ServerGroups, func(a, b *ServerGroup) int { return cmp.Compare(a.Name, b.Name) })
	slices.SortFunc(n.ExternalServers, func(a, b *ExternalServer) int { return cmp.Compare(a.Name, b.Name) })
	var players int32
	complete := n.State == Current || len(n.ServerGroups) > 0
	for _, group := range n.ServerGroups {
		group.finish()
		n.UncountedServers += group.UncountedServers
		players += ptr.Deref(group.Players, 0)
		complete = complete && group.Players != nil
	}
	for _, external := range n.ExternalServers {
		players += ptr.Deref(external.Players, 0)
	}
	if complete || players > 0 {
		n.Players = &players
	}
}

// finish sorts the group's members. The manager writes 0 for a sum whose parts are unknown, so finish
// turns such a sum into nil.
func (g *ServerGroup) finish() {
	slices.SortFunc(g.Boosts, func(a, b Boost) int { return cmp.Compare(a.Name, b.Name) })
	slices.SortFunc(g.Servers, func(a, b Server) int {
		return cmp.Or(cmp.Compare(ptr.Deref(a.Ordinal, 0), ptr.Deref(b.Ordinal, 0)), cmp.Compare(a.Name, b.Name))
	})
	for i := range g.Servers {
		if g.Servers[i].Uncounted {
			g.UncountedServers++
		}
	}
	if g.UncountedServers > 0 && ptr.Deref(g.Players, 0) == 0 {
		g.Players = nil
	}
	if g.UncountedServers > 0 && ptr.Deref(g.FreeSeats, 0) == 0 {
		g.FreeSeats = nil
	}
}
