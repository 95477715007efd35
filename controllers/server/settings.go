// SPDX-License-Identifier: Apache-2.0

package server

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// reportSettings sets the condition SettingsRestored. After a success, the container prepare has a
// termination message only if it could not restore a setting. pod may be nil.
func reportSettings(conditions *status.Conditions, pod *corev1.Pod) {
	if note := noteOf(pod, naming.ContainerPrepare); note != "" {
		conditions.False(v1alpha1.ConditionSettingsRestored, v1alpha1.ReasonSettingKept, note)
	}
}
