// SPDX-License-Identifier: Apache-2.0

package server

import (
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// reportSettings sets the conditions SettingsRestored and FoldersWritable. After a success, the container
// prepare has a termination message only if one of them is False. pod may be nil.
func reportSettings(conditions *status.Conditions, pod *corev1.Pod) {
	settings, folders, _ := strings.Cut(noteOf(pod, naming.ContainerPrepare), serverspec.FoldersOfRoot)
	if settings != "" {
		conditions.False(v1alpha1.ConditionSettingsRestored, v1alpha1.ReasonSettingKept, settings)
	}
	if folders != "" {
		conditions.False(v1alpha1.ConditionFoldersWritable, v1alpha1.ReasonFolderOwnedByRoot, fmt.Sprintf(
			"the game cannot write to these folders, because they belong to root: %s. To replace a folder, %s", folders, serverspec.ReplaceFolderAdvice))
	}
}
