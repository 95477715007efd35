// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"errors"
	"fmt"

	"github.com/dustin/go-humanize/english"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/fallback"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/phase"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/objects/authentication"
)

// reportDrain sets the DrainProgressing condition while players are being moved.
func (r *Reconciler) reportDrain(ctx context.Context, conditions *status.Conditions, rs *reconcileState) {
	if !rs.decision.Effects.Has(phase.MovePlayers) {
		return
	}
	move, reported := r.Sessions.MoveProgress(client.ObjectKeyFromObject(rs.server))
	switch {
	case authenticationOf(rs) == v1alpha1.AuthenticationGame:
		conditions.True(v1alpha1.ConditionDrainProgressing, v1alpha1.ReasonPlayersWarned,
			"the server authenticates players itself, so they cannot be moved; they are "+
				authentication.DrainEffect(v1alpha1.AuthenticationGame)+" within drain.timeoutSeconds")
	case reported && move.WithoutSeat > 0:
		conditions.False(v1alpha1.ConditionDrainProgressing, v1alpha1.ReasonNoFallbackSeat, fmt.Sprintf(
			"%d of %d players are waiting for a free seat in the fallback groups: %s",
			move.WithoutSeat, move.Remaining, r.explainFallback(ctx, rs.server)))
	case reported:
		conditions.True(v1alpha1.ConditionDrainProgressing, v1alpha1.ReasonPlayersMoving,
			english.Plural(move.Remaining, "player is", "players are")+" still to be moved")
	default:
		conditions.True(v1alpha1.ConditionDrainProgressing, v1alpha1.ReasonPlayersMoving, "waiting for the proxies to move the players")
	}
}

// explainFallback says what limits each fallback group. It reads no Servers, because the proxies have
// counted the seats.
func (r *Reconciler) explainFallback(ctx context.Context, server *v1alpha1.Server) string {
	namespace, network := server.Namespace, server.Spec.NetworkRef.Name
	var objects fallback.Objects
	var errs [4]error
	objects.Proxies, errs[0] = kube.ListProxyGroups(ctx, r.Client, namespace, network)
	objects.Groups, errs[1] = kube.ListServerGroups(ctx, r.Client, namespace, network)
	objects.Externals, errs[2] = r.Externals.List(ctx, r.Client, namespace, network)
	objects.Rules, errs[3] = kube.ListJoinRules(ctx, r.Client, namespace, network)
	if err := errors.Join(errs[:]...); err != nil {
		return "the cause is unknown: " + err.Error()
	}
	return fallback.Explain(fallback.New(objects, r.Clock).Leaving(server)...)
}
