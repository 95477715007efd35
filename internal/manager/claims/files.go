// SPDX-License-Identifier: Apache-2.0

package claims

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// IsHeldBy reports whether a files pod keeps servers and backups off the mount's claim. Each pod does
// that began while no game ran, because even a reader ties the volume to its node. A terminating
// reader does not, so a dead node cannot block the world.
func (m Mount) IsHeldBy(pod *corev1.Pod) bool {
	return podspec.FilesClaim(pod) == m.Claim && pod.Annotations[podspec.AnnotationServerPod] == "" &&
		!podstatus.Finished(pod) && (pod.DeletionTimestamp == nil || podspec.WritesFiles(pod))
}

// FilesChangedAt returns the last time at which a files pod could write to a claim, or zero.
func FilesChangedAt(claim *corev1.PersistentVolumeClaim, now time.Time) time.Time {
	value := claim.Annotations[naming.AnnotationFilesChanged]
	if value == naming.FilesOpen {
		return now
	}
	at, _ := time.Parse(time.RFC3339, value)
	return at
}
