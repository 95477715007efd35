// SPDX-License-Identifier: Apache-2.0

package why

import (
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/overview"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

func (e *explainer) explainProxyGroup(object *v1alpha1.ProxyGroup) {
	network := e.view.Networks[slices.IndexFunc(e.view.Networks, func(n *overview.Network) bool { return n.Name == object.Spec.NetworkRef.Name })]
	group := network.ProxyGroups[slices.IndexFunc(network.ProxyGroups, func(g *overview.ProxyGroup) bool { return g.Name == object.Name })]
	e.Summary = group.Describe()
	e.addProblemsOf(overview.KindNetwork, network.Name)
	e.addProblemsOf(overview.KindProxyGroup, object.Name)

	progressing := conditionOf(object.Status.Conditions, v1alpha1.ConditionProgressing)
	if progressing.Message == "" {
		e.reason("The manager has not made a decision yet.")
	} else {
		e.reason("Last decision: %s", sentence(progressing.Message))
	}
	e.reason("The group needs %s (spec.replicas). Players do not change that number.", english.Plural(int(object.Spec.Replicas), "proxy", ""))
	e.reason("It is exposed as %s (spec.expose.type).", object.Spec.Expose.Type)
	e.reason("A player joins the first of these groups that has a seat: %s (spec.routing.fallbackGroups).%s",
		strings.Join(object.Spec.Routing.FallbackGroups, ", "), describeForcedHosts(object.Spec.Routing.ForcedHosts))
	if e.held(group.State, object.Status.Conditions) {
		return
	}
	e.change("Change spec.replicas to run more or fewer proxies.")
	e.change("A proxy that must go is cordoned first. It is deleted when it is empty, or after %d s (spec.drain.timeoutSeconds).",
		podspec.ProxyDrainSeconds(object))
	if group.RollingOut && podspec.ProxyTransfer(object) == v1alpha1.TransferDisabled {
		e.change("The rollout waits for players to leave. With spec.update.transfer Enabled, they are transferred to another proxy.")
	}
}

func describeForcedHosts(hosts []v1alpha1.ForcedHost) string {
	if len(hosts) == 0 {
		return ""
	}
	return " The groups of a matching entry in forcedHosts come first."
}
