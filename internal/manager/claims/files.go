// SPDX-License-Identifier: Apache-2.0

package claims

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// IsHeldBy reports whether a files pod keeps servers and backups off the mount's claim. Each pod does
// that began while no game ran, because even a reader ties the volume to its node. A terminating
// reader does not, so a dead node cannot block the world.
func (m Mount) IsHeldBy(pod *corev1.Pod) bool {
	return podspec.FilesClaim(pod) == m.Claim && pod.Annotations[podspec.AnnotationServerPod] == "" &&
		!podstatus.Finished(pod) && (pod.DeletionTimestamp == nil || podspec.WritesFiles(pod))
}

// IsEdited reports whether one of the pods is a files pod that can write to a claim.
func IsEdited(claim string, pods []corev1.Pod) bool {
	return slices.ContainsFunc(pods, func(pod corev1.Pod) bool { return podspec.WritesFiles(&pod) && Mounts(&pod, claim) })
}

// Rescue says how to save a world whose claim is being deleted. No new pod can mount such a claim.
func Rescue(namespace, world string) string {
	return fmt.Sprintf("Keep the server running, and save the world now: kubectl spawnery files export %s -n %s", world, namespace)
}
