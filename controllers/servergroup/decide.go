// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"context"
	"slices"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan"
	"github.com/spawnery/spawnery-operator/internal/manager/stopcheck"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// inputOf returns the input of the plan that both modes have.
func (r *Reconciler) inputOf(group *v1alpha1.ServerGroup, observed observation) plan.Input {
	return plan.Input{
		Now: observed.now, Group: group, Servers: observed.servers, Pending: observed.pending.Creates,
		PodHash: observed.podHash, Channel: observed.channel, LeaderSince: r.LeaderSince(), InvalidSpec: observed.invalidSpec.Message,
	}
}

// decideChecked returns a plan that stops no world whose next pod the API server refuses.
func decideChecked(ctx context.Context, observed *observation) plan.Plan {
	in := observed.input
	decided := decide(in, observed)
	if in.NextPodProblem, in.NextPodPassed = observed.mode.tryNextPod(ctx, decided); in.NextPodProblem == "" {
		return decided
	}
	return decide(in, observed)
}

// decide computes the plan, and changes nothing. It drops the actions that are impossible because the
// Network is missing or the spec is invalid, so that the status describes only actions that are carried out.
func decide(in plan.Input, observed *observation) plan.Plan {
	decided := plan.Decide(in)
	recordProtocols(decided.Worlds.Status, in.Group, observed)
	switch {
	case observed.Network == nil:
		decided.Create, decided.Remove, decided.Retire, decided.Unretire, decided.Closed = nil, nil, nil, nil, nil
		decided.Overrule("no servers are created or deleted while " + stopcheck.NetworkProblem(in.Group, observed.GroupNetwork).Note)
	case observed.holds.group.Refusal != "" && !in.Group.IsEphemeral():
		// The conflicting field may be the one that would stop a world, such as replicas or privateWorlds.
		decided.Create, decided.Retire = nil, nil
		decided.Remove = slices.DeleteFunc(decided.Remove, func(removal model.Action) bool { return !isStopped(in.Group, removal.Name) })
		decided.Overrule("no servers are created or replaced: " + observed.invalidSpec.Note)
	case observed.invalidSpec.Found() && len(decided.Create) > 0:
		decided.Create = nil
		decided.Overrule("no servers are created: " + observed.invalidSpec.Note)
	}
	return decided
}

// isStopped reports whether spec.stoppedOrdinals lists the world with a name.
func isStopped(group *v1alpha1.ServerGroup, name string) bool {
	return slices.ContainsFunc(group.Spec.StoppedOrdinals, func(ordinal int32) bool { return naming.PersistentServerName(group.Name, ordinal) == name })
}
