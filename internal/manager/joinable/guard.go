// SPDX-License-Identifier: Apache-2.0

package joinable

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/authentication"
	"github.com/spawnery/spawnery-operator/internal/objects/versionhold"
)

// GuardOf returns the guard for a group's next pod. group is the result of InEffect.
func GuardOf(group authentication.Group, proxies Proxies) serverspec.VersionGuard {
	version, guard := podspec.VersionOf(group.ServerGroup), downgradeGuard(group.ServerGroup)
	guard.Unadmitted = IsLiteral(version) && !group.RunsAnyVersion() && !proxies.releases().Has(version) &&
		!isVouchedFor(group, group.Status.AllowedVersion, version)
	return guard
}

func downgradeGuard(group *v1alpha1.ServerGroup) serverspec.VersionGuard {
	if confirmed := serverspec.ParseVersionChange(group.Annotations[v1alpha1.AnnotationConfirmDowngrade]); confirmed.IsDowngrade() {
		return serverspec.VersionGuard{ConfirmedDowngrade: confirmed.String()}
	}
	return serverspec.VersionGuard{}
}

// PredictDowngrade explains why the next pod of a world would be held, or returns "". A game that has been
// Ready writes to its world, at the latest when it stops. For any other game, only the claim can tell.
// group has the VERSION that is in effect, and pod may be nil.
func PredictDowngrade(group *v1alpha1.ServerGroup, server *v1alpha1.Server, pod *corev1.Pod) string {
	if pod == nil || server.Status.ReadySince == nil || podspec.CurrentClaim(server, pod) != podspec.NextClaim(group, server) {
		return ""
	}
	change := serverspec.VersionChange{From: podspec.StartOf(pod).Version, To: podspec.VersionOf(group)}
	if change.From == change.To || !IsLiteral(change.To) {
		return ""
	}
	if !IsLiteral(change.From) {
		change.From = server.Status.Game.Version
	}
	if !downgradeGuard(group).Holds(change) {
		return ""
	}
	return versionhold.Describe(server, change)
}
