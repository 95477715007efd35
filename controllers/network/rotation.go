// SPDX-License-Identifier: Apache-2.0

package network

import (
	"fmt"

	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
)

// reportRotation sets ForwardingSecretRotating. It summarizes the conditions of the Servers, so a
// restart of the manager does not change it.
func reportRotation(conditions *status.Conditions, network *v1alpha1.Network, observed observation) {
	const condition = v1alpha1.ConditionForwardingSecretRotating
	unreachable := serversWith(observed, v1alpha1.ConditionForwardingActive, v1alpha1.ReasonSecretMismatch)
	waiting := serversWith(observed, v1alpha1.ConditionForwardingSecretCurrent, v1alpha1.ReasonWaitingForProxies)
	outdated := serversWith(observed, v1alpha1.ConditionForwardingSecretCurrent, v1alpha1.ReasonSecretOutdated)
	switch {
	case len(waiting.names) > 0:
		conditions.True(condition, v1alpha1.ReasonWaitingForProxies, waiting.String())
	case len(unreachable.names) > 0:
		conditions.True(condition, v1alpha1.ReasonSecretMismatch, unreachable.String())
	case len(outdated.names) > 0:
		conditions.True(condition, v1alpha1.ReasonSecretOutdated, fmt.Sprintf(
			"Secret %s has changed. The servers with an earlier value (%s) are being replaced; see the Progressing condition of their groups",
			secretName(network), summarizeNames(outdated.names)))
	default:
		conditions.False(condition, v1alpha1.ReasonSecretInUse, "no server reports that it uses an earlier value of Secret "+secretName(network))
	}
}

// affectedServers are the Servers that have a condition with a certain reason.
type affectedServers struct {
	names []string
	// message is the condition's message on the first Server by name.
	message string
}

func (a affectedServers) String() string { return summarizeNames(a.names) + ": " + a.message }

// serversWith finds the Servers whose condition has the reason. It leaves out failed Servers,
// which are only kept for inspection.
func serversWith(observed observation, conditionType, reason string) affectedServers {
	var affected affectedServers
	var first string
	for i := range observed.servers {
		server := &observed.servers[i]
		found := apimeta.FindStatusCondition(server.Status.Conditions, conditionType)
		if found == nil || found.Reason != reason || server.Status.Phase == v1alpha1.ServerFailed {
			continue
		}
		affected.names = append(affected.names, server.Name)
		if first == "" || server.Name < first {
			first, affected.message = server.Name, found.Message
		}
	}
	return affected
}
