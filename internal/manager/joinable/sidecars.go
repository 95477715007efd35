// SPDX-License-Identifier: Apache-2.0

package joinable

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// ReportSidecars reports a pod of an exposed group that the Service skips only because of a sidecar. The
// Service must follow the pod's readiness, which also proves that the game authenticates its players.
func ReportSidecars(conditions *status.Conditions, pod *corev1.Pod) {
	if pod == nil || !podstatus.OnlySidecarsUnready(pod) {
		return
	}
	down := slices.DeleteFunc(naming.Sidecars(pod), func(name string) bool {
		sidecar := podstatus.Container(pod.Status.InitContainerStatuses, name)
		return sidecar != nil && sidecar.Ready
	})
	conditions.False(v1alpha1.ConditionJoinable, v1alpha1.ReasonSidecarNotRunning, fmt.Sprintf(
		"no player can connect through spec.expose, because the Service skips pod %s while these sidecars are down: %s. "+
			"Connected players stay. Repair the sidecar, or remove it from spec.sidecars. Read the sidecar's log: kubectl logs %s -c %s -n %s",
		pod.Name, strings.Join(down, ", "), pod.Name, down[0], pod.Namespace))
}
