// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/util/version"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// agentFeature is a feature of a ServerGroup that older agents lack.
type agentFeature struct {
	name string
	// since is the first version whose agent has the feature. Released agents announce no capability for it.
	since  *version.Version
	usedBy func(*v1alpha1.ServerGroup) bool
}

// agentFeatures has the fields that an owner sets, and that the oldest supported agent lacks. The manager has
// a fallback for spec.sleep (see mayFallAsleep). docs/operations/upgrade.md has the same table.
var agentFeatures = []agentFeature{
	{"spec.backup", version.MajorMinor(0, 3), func(g *v1alpha1.ServerGroup) bool { return g.Spec.Backup.Repository.SecretRef.Name != "" }},
	{"spec.privateWorlds", version.MajorMinor(0, 3), (*v1alpha1.ServerGroup).HasPrivateWorlds},
	{"spec.server.readinessGates", version.MajorMinor(0, 3), func(g *v1alpha1.ServerGroup) bool { return len(g.Spec.Server.ReadinessGates) > 0 }},
	{"spec.rolloutOnConfigMapChange", version.MajorMinor(0, 3), func(g *v1alpha1.ServerGroup) bool { return ptr.Deref(g.Spec.RolloutOnConfigMapChange, false) }},
	{"spec.server.authentication", version.MajorMinor(0, 4), (*v1alpha1.ServerGroup).GameAuthenticates},
}

// lackingPrefix begins the message about agents that are supported, but lack a feature.
const lackingPrefix = "the agent is too old for a feature in "

// OutdatedAgents returns a condition message that lists the unsupported agents of a group, as OutdatedPeers
// does. If there are none, it lists the agents that lack a feature that the group uses, or returns "".
func OutdatedAgents(manager string, group *v1alpha1.ServerGroup, agents []Peer) string {
	if unsupported := OutdatedPeers(manager, agents); unsupported != "" {
		return unsupported
	}
	managerVersion, err := version.ParseGeneric(manager)
	if err != nil {
		return ""
	}
	var used []agentFeature
	needed := version.MajorMinor(0, 0)
	for _, feature := range agentFeatures {
		// A new pod gets the manager's version, so replacing a pod gains nothing newer.
		if managerVersion.AtLeast(feature.since) && feature.usedBy(group) {
			used = append(used, feature)
			if needed.LessThan(feature.since) {
				needed = feature.since
			}
		}
	}
	if len(used) == 0 {
		return ""
	}
	pods, oldest := peersBefore(needed, manager, agents)
	if pods == "" {
		return ""
	}
	var needs []string
	for _, feature := range used {
		if oldest.LessThan(feature.since) {
			needs = append(needs, fmt.Sprintf("%s needs %s", feature.name, feature.since))
		}
	}
	return lackingPrefix + pods + ": " + strings.Join(needs, ", ")
}
