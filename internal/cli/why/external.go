// SPDX-License-Identifier: Apache-2.0

package why

import (
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/overview"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

func (e *explainer) explainExternal() {
	object := named(e.objects.Externals.Items, e.Name)
	if object == nil {
		return
	}
	for _, network := range e.view.Networks {
		if external := network.External(e.Name); external != nil {
			e.Summary = external.Describe()
		}
	}
	e.addProblemsOf(overview.KindNetwork, object.Spec.NetworkRef.Name)
	e.addProblemsOf(overview.KindExternalServer, e.Name)

	pod := naming.ExternalName(e.Name)
	e.reason("The server runs outside the cluster. Pod %s manages the server's %d seats (spec.maxPlayers) and relays player connections to the server.",
		pod, object.Spec.MaxPlayers)
	for _, kind := range []string{v1alpha1.ConditionReachable, v1alpha1.ConditionForwardingActive} {
		if condition := conditionOf(object.Status.Conditions, kind); condition.Message != "" {
			e.reason("%s: %s", kind, sentence(condition.Message))
		}
	}
	if object.Spec.Forwarding == v1alpha1.ForwardingNone {
		e.reason("Anyone who can reach the server directly can join under any player name (spec.forwarding).")
	}
	e.change("The operator never starts or stops the server. Players can join whenever it responds and its forwarding is configured correctly.")
	e.suggest("The agent logs each change of the server's state, and each failed login.", "logs "+pod)
	e.change("Deleting the ExternalServer moves its players to the fallback groups within %d s.", podspec.ExternalDrainSeconds)
}
