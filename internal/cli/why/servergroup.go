// SPDX-License-Identifier: Apache-2.0

package why

import (
	"fmt"
	"slices"

	"github.com/dustin/go-humanize/english"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/cli/overview"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/objects/authentication"
)

// groupExplainer explains a ServerGroup.
type groupExplainer struct {
	*explainer
	object *v1alpha1.ServerGroup
	group  *overview.ServerGroup
}

func (e *explainer) explainServerGroup(object *v1alpha1.ServerGroup) {
	g := groupExplainer{e, object, e.serverGroup(object.Name)}
	e.Summary = g.group.Describe()
	e.addProblemsOf(overview.KindNetwork, object.Spec.NetworkRef.Name)
	e.addProblemsOf(overview.KindServerGroup, object.Name)
	g.explainDecision()
	g.explainSeats()
	g.explainStrategy()
	g.explainSchedules()
	g.explainProgress()
	g.nameOutdated()
	g.explainSoftware()
	if authentication.InEffect(object).GameAuthenticates() {
		e.reason("The server authenticates players itself, so players cannot be moved to or from this server (spec.server.authentication).")
	}
	if e.held(g.group.State, object.Status.Conditions) || g.channelDegraded() {
		return
	}
	g.suggestRetry()
	switch {
	case !object.IsEphemeral():
		g.suggestOrdinals()
	case e.Decision != nil:
		g.suggestSizes()
	}
	g.suggestRollout()
	g.explainRolloutWait()
	if apimeta.IsStatusConditionTrue(object.Status.Conditions, v1alpha1.ConditionNodeDraining) {
		e.change("If a node is uncordoned and loses its drain taints, the servers that still run on it can stay.")
	}
	g.suggestServer()
	e.suggestWhitelist(object)
}

// maxOutdatedNames limits the servers that nameOutdated lists.
const maxOutdatedNames = 10

func (g groupExplainer) nameOutdated() {
	var names []string
	for i := range g.group.Servers {
		if g.group.Servers[i].Outdated {
			names = append(names, g.group.Servers[i].Name)
		}
	}
	if len(names) > 0 {
		g.reason("Outdated servers: %s.", shorten.Join(names, maxOutdatedNames))
	}
}

func (g groupExplainer) explainDecision() {
	last := g.object.Status.LastDecision
	summary, hasNumbers := decisionOf(&g.object.Status)
	switch {
	case last == "":
		g.reason("The manager has not made a scaling decision yet.")
	case hasNumbers:
		g.Decision = &summary
		g.reason("Last decision: %s", sentence(summary.Outcome))
		g.explainBounds()
		g.explainDemand()
		g.explainKept()
	case g.object.IsEphemeral():
		g.reason("Last decision: %s", sentence(last))
	default:
		g.explainOrdinals()
	}
}

// explainSeats says what players meet, because a decision that changes nothing can hide it.
func (g groupExplainer) explainSeats() {
	if g.hasOnlyFutureSeats() {
		g.reason("No server is Ready, so no player can take those seats yet. The scaling decision says how many servers are needed, not whether they are Ready.")
	}
	list := g.hints.Command(g.Namespace, "spawnery players servergroup/"+g.Name)
	full := ptr.Equal(g.group.FreeSeats, new(int32(0))) && ptr.Deref(g.group.Players, 0) > 0
	switch {
	case g.group.QueuedPlayers > 0:
		g.reason("%s in its queue. To list them, run: %s", english.Plural(int(g.group.QueuedPlayers), "player waits", "players wait"), list)
	case full && !g.object.IsEphemeral() && !authentication.InEffect(g.object).GameAuthenticates():
		g.reason("No seat is free, so players may be waiting. To list them, run: %s", list)
	}
}

func (g groupExplainer) explainStrategy() {
	if strategy := g.object.Spec.RoutingStrategy; strategy != "" {
		g.reason("Proxies choose its servers with the %s strategy (spec.routingStrategy). "+
			"Only proxies of 0.7.0 use their ProxyGroup's strategy instead.", strategy)
	}
}

func (g groupExplainer) hasOnlyFutureSeats() bool {
	return g.Decision != nil && g.Decision.Provisional > 0 && ptr.Equal(g.group.ReadyReplicas, new(int32(0)))
}

func (g groupExplainer) explainOrdinals() {
	replicas := ptr.Deref(g.object.Spec.Replicas, 0)
	g.reason("Last decision: %s", sentence(g.object.Status.LastDecision))
	switch {
	case replicas == 0:
		g.reason("The group needs no server, because spec.replicas is 0.")
	case len(g.group.Worlds) > 0:
		g.reason("The group has %s (spec.replicas).", english.Plural(int(replicas), "world", ""))
	case replicas == 1:
		g.reason("The group needs one server, with ordinal 0, because spec.replicas is 1.")
	default:
		g.reason("The group needs one server for each ordinal from 0 to %d, because spec.replicas is %d.", replicas-1, replicas)
	}
	g.explainWorlds()
	available, status := conditionOf(g.object.Status.Conditions, v1alpha1.ConditionAvailable), &g.object.Status
	if available.Message != "" && (available.Status == metav1.ConditionFalse || ptr.Deref(status.ReadyReplicas, 0) < ptr.Deref(status.Replicas, 0)) {
		g.reason("Not every server is ready (%s).", available.Message)
	}
	if len(g.group.Boosts) > 0 {
		g.reason("Players, boosts and pins do not change the size of a Persistent group.")
	}
}

func (g groupExplainer) explainProgress() {
	switch status := &g.object.Status; {
	case !g.group.RollingOut:
	case status.UpdatedReplicas == nil || status.Replicas == nil:
		g.reason("A rollout is in progress.")
	default:
		g.reason("A rollout is in progress: %d of %d servers are up to date.", *status.UpdatedReplicas, *status.Replicas)
	}
	switch g.object.Status.PreferredServers {
	case v1alpha1.PreferCurrent:
		g.reason("New players are sent to the up-to-date servers first.")
	case v1alpha1.PreferOutdated:
		g.reason("New players are sent to the old servers first, because a new server has crashed.")
	}
	if failures := ptr.Deref(g.object.Status.ConsecutiveFailures, 0); failures > 0 && g.object.Status.LastFailureAt != nil {
		g.reason("%s failed in a row, the last at %s.",
			english.Plural(int(failures), "attempt to start a server has", "attempts to start a server have"), g.at(g.object.Status.LastFailureAt.Time))
	}
}

func (g groupExplainer) channelDegraded() bool {
	network := named(g.objects.Networks.Items, g.object.Spec.NetworkRef.Name)
	if network == nil || !apimeta.IsStatusConditionTrue(network.Status.Conditions, v1alpha1.ConditionChannelDegraded) {
		return false
	}
	g.suggest("No server is created or removed until the agents reach the manager again.", "spawnery doctor")
	return true
}

// mayCreate reports whether no backoff keeps the group from creating servers.
func (g groupExplainer) mayCreate() bool {
	backingOff := conditionOf(g.object.Status.Conditions, v1alpha1.ConditionBackingOff)
	return backingOff.Status != metav1.ConditionTrue && backingOff.Reason != v1alpha1.ReasonGaveUp
}

func (g groupExplainer) suggestForBlockedStart() {
	switch blocked := apimeta.FindStatusCondition(g.object.Status.Conditions, v1alpha1.ConditionStartBlocked); {
	case blocked == nil, blocked.Status != metav1.ConditionTrue:
	case blocked.Reason == v1alpha1.ReasonGameExited, blocked.Reason == v1alpha1.ReasonServerFailed && g.hasDeadGame():
		g.suggestUndo()
		if crashed := g.object.Status.RecentCrashes; len(crashed) > 0 && !g.object.IsEphemeral() {
			g.suggest("If a file caused the crash, read the crash report with the files cat command, and remove the faulty file with the files rm command.", "spawnery files ls "+crashed[0].Server)
		}
	case blocked.Reason == v1alpha1.ReasonServerNotAccepted && !g.object.IsEphemeral():
		g.change("The message of the cause above names its remedy.")
	case blocked.Reason == v1alpha1.ReasonOutdatedStart:
		g.change("A server is still starting with the old spec. The new spec is applied after the current start has finished. Delete the Server only if its log shows that the game is stuck.")
	case blocked.Reason == v1alpha1.ReasonServerFailed:
		g.change("Read the log of the failed server. If its game only needs more time, as a modpack does, raise spec.startupDeadlineSeconds.")
	default:
		g.suggest("Its servers cannot start until the cause above is fixed. Check the images, quotas and storage classes.", "spawnery doctor")
	}
}

func (g groupExplainer) hasDeadGame() bool {
	return slices.ContainsFunc(g.objects.Servers.Items, func(server v1alpha1.Server) bool {
		return server.Spec.GroupRef.Name == g.object.Name && observe.GameIsDead(&server.Status)
	})
}

func (g groupExplainer) suggestRetry() {
	retry := fmt.Sprintf(`annotate servergroup/%s --overwrite %s="$(date +%%s)"`, g.object.Name, v1alpha1.AnnotationRetry)
	if conditionOf(g.object.Status.Conditions, v1alpha1.ConditionBackingOff).Reason == v1alpha1.ReasonDownloadOutage {
		g.suggest("The group tries again until the download service is back. If the wait lasts, check the address and the network policies. "+
			"This command ends the current pause.", retry)
		return
	}
	g.suggestForBlockedStart()
	switch {
	case !g.mayCreate() && conditionOf(g.object.Status.Conditions, v1alpha1.ConditionBackingOff).Reason != v1alpha1.ReasonRepeatedCrashes:
		g.suggest("Failed starts delay new servers. Fix the cause. To end the delay, change the spec or run this command.", retry)
	case g.object.IsEphemeral() && apimeta.IsStatusConditionTrue(g.object.Status.Conditions, v1alpha1.ConditionCrashing):
		g.suggest("Repeated crashes delay new servers and pause a rollout. Fix the cause, or roll back the last change. "+
			"This command ends the delay without a change to the spec.", retry)
	}
}

func (g groupExplainer) suggestOrdinals() {
	g.suggestWorlds()
	hasWorld := ptr.Deref(g.object.Spec.Replicas, 0) > 0
	// A group whose game logs players in has at most one world.
	if !hasWorld || !authentication.InEffect(g.object).GameAuthenticates() {
		g.change("Raise spec.replicas to add ordinals.")
	}
	if hasWorld {
		g.change("Lower spec.replicas to drain and delete the highest ordinals, one at a time. Their claims are kept.")
	}
}

func (g groupExplainer) suggestRollout() {
	update := g.object.Spec.Update
	switch {
	case !g.group.RollingOut:
	case !g.object.IsEphemeral() && g.object.Spec.DeferUpdate.Until != "":
		g.change("The rollout recreates one server at a time, when spec.deferUpdate allows it.")
	case !g.object.IsEphemeral():
		g.change("The rollout recreates one server at a time, from the highest ordinal down.")
	case update.Strategy == v1alpha1.UpdateWhenEmpty:
		g.change("The rollout replaces only empty servers. To also retire servers with players, set spec.update.strategy to RollingUpdate.")
	case ptr.Deref(update.MaxStaleSeconds, 0) == 0:
		g.change("Players may stay on a retired server indefinitely. To move them after a time limit, set spec.update.maxStaleSeconds.")
		fallthrough
	default:
		g.change("The rollout retires up to %s at a time. Raise spec.update.maxUnavailable to retire more.", servers(int(max(1, update.MaxUnavailable))))
	}
}

// explainRolloutWait adds to the last decision, which says what the rollout waits for.
func (g groupExplainer) explainRolloutWait() {
	switch g.group.RolloutWait {
	case v1alpha1.ReasonUpdateDeferred:
		if since := g.object.Status.UpdateDeferredSince; since != nil {
			g.reason("The update has been deferred since %s.", g.at(since.Time))
		}
		g.change("Restart a server to apply the change to it now. Remove spec.deferUpdate to apply it to all servers now.")
	case v1alpha1.ReasonRolloutQueued:
		g.change("The rollout continues when another group's rollout has finished. Raise spec.maxConcurrentRollouts of Network %s to continue now.", g.object.Spec.NetworkRef.Name)
	}
}

// suggestServer points to the first server with a problem.
func (g groupExplainer) suggestServer() {
	if i := slices.IndexFunc(g.group.Servers, func(server overview.Server) bool { return server.Problem != "" }); i >= 0 {
		server := g.group.Servers[i]
		g.suggest("Server "+server.Name+" has a problem ("+server.Problem+").", "spawnery why server/"+server.Name)
	}
}

func servers(count int) string { return english.Plural(count, "server", "") }
