// SPDX-License-Identifier: Apache-2.0

package joinable

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/starthold"
)

// Confirmations returns the values with which the owner of a group has ended holds of the prepare container.
func Confirmations(group *v1alpha1.ServerGroup) []string {
	given := []string{group.Annotations[v1alpha1.AnnotationConfirmNoCopy], group.Annotations[v1alpha1.AnnotationConfirmAuthentication]}
	return slices.DeleteFunc(given, func(value string) bool { return value == "" })
}

// PredictHold explains why the prepare container would hold the next pod of a world that runs, or returns "".
// The old game then keeps running. group has the VERSION that is in effect, and pod may be nil.
func PredictHold(group *v1alpha1.ServerGroup, server *v1alpha1.Server, pod *corev1.Pod) string {
	if pod == nil || server.Status.ReadySince == nil || podspec.CurrentClaim(server, pod) != podspec.NextClaim(group, server) {
		return ""
	}
	if downgrade := PredictDowngrade(group, server, pod); downgrade != "" {
		return downgrade
	}
	return predictUpgradeHold(group, server, pod)
}

func predictUpgradeHold(group *v1alpha1.ServerGroup, server *v1alpha1.Server, pod *corev1.Pod) string {
	// A larger file system may need the restart.
	lacksRoom := ptr.Deref(server.Status.Disk.LacksRoomForCopy, false) && !ptr.Deref(server.Status.StorageResizePending, false)
	if !lacksRoom && podspec.StartOf(pod).Version == podspec.VersionOf(group) {
		return ""
	}
	next, world := podspec.NextSpec(group, server)
	past := pastOf(server, pod)
	if mount := next.BlockingMount(world, serverspec.VersionChange{From: past.Version, To: next.Software.Version}); mount != "" {
		return starthold.Describe(server, serverspec.Hold{Cause: serverspec.HoldMountInWorld, Subject: mount}).Message
	}
	hold := serverspec.Hold{Cause: serverspec.HoldNoRoomForCopy, Subject: next.Change(past), Confirmation: next.CopyConfirmation(nil)}
	if !lacksRoom || hold.Subject == "" || group.Spec.Backup.GuardsChanges() && IsEdited(group, server, pod) ||
		slices.Contains(Confirmations(group), hold.Confirmation) {
		return ""
	}
	return starthold.Describe(server, hold).Message
}

// IsEdited reports whether a group's spec has other software or mods than a world's pod. It is false if
// the pod does not say.
func IsEdited(group *v1alpha1.ServerGroup, server *v1alpha1.Server, pod *corev1.Pod) bool {
	next, _ := podspec.NextSpec(group, server)
	past := pastOf(server, pod)
	return past.Software.Image != "" && !past.Software.SameSettings(next.Software) || past.Mods != nil && !slices.Equal(past.Mods, next.Safeguard.Mods)
}

func pastOf(server *v1alpha1.Server, pod *corev1.Pod) serverspec.Past {
	spec := podspec.SpecOf(pod)
	past := serverspec.Past{Software: spec.Software, Version: spec.Software.Version, Restart: spec.Safeguard.Restart}
	if past.Version == "" {
		past.Version = server.Status.Game.Version
	}
	if past.Restart != "" {
		past.Mods = append(serverspec.Mods{}, spec.Safeguard.Mods...)
	}
	return past
}
