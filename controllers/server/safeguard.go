// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/joinable"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/losses"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/starts"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// The manager cannot ask the prepare container what it does. Only a copy takes longer than copyAfter.
const (
	copyAfter   = 5 * time.Second
	maxCopyTime = 24 * time.Hour
)

// safeguard returns what the manager knows about the world of a Server that gets its pod.
func (rs *reconcileState) safeguard(proxies joinable.Proxies) serverspec.Safeguard {
	group, ordinal := rs.observed.group, rs.server.Spec.Ordinal
	if ordinal == nil {
		return serverspec.Safeguard{}
	}
	record := losses.RecordOf(group, *ordinal)
	return serverspec.Safeguard{
		Serial: rs.server.CreationTimestamp.Unix(), LastReady: record.LastReady, WatchedSince: record.WatchedSince,
		ModsEdited: record.Mods != "" && record.Mods != serverspec.ModsOf(podspec.EnvOf(&group.Spec)).Digest(),
		Guardians:  serverspec.Digest(string(group.UID), string(rs.observed.Network.UID)), Confirmed: starts.Confirmations(group),
		BackedUp: rs.observed.backedUp, Unadmitted: joinable.IsUnadmitted(rs.observed.inEffect, proxies), ClaimBytes: podspec.ClaimBytes(group),
	}
}

// checkOtherWorlds keeps an empty or an older world from taking the place of the ordinal's own. claim is nil if it does not exist.
func (r *Reconciler) checkOtherWorlds(
	ctx context.Context, server *v1alpha1.Server, observed *observation, claim *corev1.PersistentVolumeClaim,
) (claims.Problem, error) {
	group, ordinal := observed.group, *server.Spec.Ordinal
	record := losses.RecordOf(group, ordinal)
	if record.Afresh || record.Claim != "" && claim != nil {
		return claims.Problem{}, nil
	}
	var list corev1.PersistentVolumeClaimList
	options := []client.ListOption{client.InNamespace(group.Namespace), client.UnsafeDisableDeepCopy}
	if record.Claim == "" {
		// Only a claim that the ordinal has had counts without this label.
		options = append(options, client.MatchingLabels{v1alpha1.LabelWorldOf: group.Name})
	}
	if err := r.Client.List(ctx, &list, options...); err != nil {
		return claims.Problem{}, fmt.Errorf("list the claims of group %s: %w", group.Name, err)
	}
	world := claims.World{Ordinal: ordinal, Next: observed.mount, NextClaim: claim}
	survey := claims.NewSurvey(group, nil, list.Items)
	if problem := survey.CheckOthers(&world, observed.privateWorld.GetTitle()); problem.Found() || survey.Earlier(&world, record) != losses.Unlisted {
		return problem, nil
	}
	restores, err := kube.ListRestores(ctx, r.Client, group.Namespace, kube.RunsOfGroup(group.Name))
	return claims.AwaitSearch(group, server.Name, restores), err
}

// preparingFor returns how long a container that may copy the world has been running, and whether one is.
func (o observation) preparingFor() (time.Duration, bool) {
	if o.pod == nil || !restartsInPlace(o.pod) {
		return 0, false
	}
	for _, name := range []string{naming.ContainerPrepare, naming.ContainerImage} {
		if status := podstatus.Container(o.pod.Status.InitContainerStatuses, name); status != nil && status.State.Running != nil {
			return o.now.Sub(status.State.Running.StartedAt.Time), true
		}
	}
	return 0, false
}

// copiesWorld reports whether the startup deadline waits for the copy of a world.
func (o observation) copiesWorld() bool {
	prepared, _ := o.preparingFor()
	return prepared >= copyAfter && prepared < maxCopyTime
}
