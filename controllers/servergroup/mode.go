// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"context"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/plan"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
)

// mode holds what differs between an Ephemeral and a Persistent group, for one reconcile.
type mode interface {
	// observe reads what only this mode needs, and returns the input of the plan.
	observe(ctx context.Context) (plan.Input, error)
	// tryNextPod returns why the plan must not stop a server for its next pod, or "", and the servers
	// that may stop nevertheless. It changes no object.
	tryNextPod(ctx context.Context, decided plan.Plan) (problem string, passed []string)
	// act carries out the plan for the Servers, and what else the plan has for this mode.
	act(ctx context.Context, decided *plan.Plan) result.Outcome
	// report adds this mode's conditions and fields to a status.
	report(conditions *status.Conditions, built *v1alpha1.ServerGroupStatus, decided plan.Plan, outcome result.Outcome)
}

// scope is what both modes work with.
type scope struct {
	r        *Reconciler
	group    *v1alpha1.ServerGroup
	observed *observation
}

func modeOf(s scope) mode {
	if s.group.IsEphemeral() {
		return &ephemeral{scope: s}
	}
	return &persistent{scope: s}
}
