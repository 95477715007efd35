// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"path"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// prepared reads the Server's pod, because the group may have changed since. It returns nil without such a pod.
func (f Files) prepared() *files.Prepared {
	if f.Server == nil {
		return nil
	}
	// This reverses escapeEnvValue.
	spec, err := serverspec.Decode([]byte(strings.ReplaceAll(documentIn(f.Server).Value, "$$", "$")))
	if err != nil {
		return nil
	}
	spec.StopToken = ""
	spec.Overlay = slices.DeleteFunc(spec.Overlay, func(file serverspec.OverlayFile) bool { return file.Path != datadir.PropertiesFile })
	prepared := &files.Prepared{Spec: spec}
	for i, file := range spec.Overlay {
		prepared.Overlays = append(prepared.Overlays, path.Join(serverspec.OverlayDir, strconv.Itoa(i), file.Key))
	}
	return prepared
}

// mountOverlays lets a pod that writes see which properties the overlays set.
func (f Files) mountOverlays(pod *corev1.Pod) {
	prepared, container := f.prepared(), &pod.Spec.Containers[0]
	if prepared == nil || !f.Writes {
		return
	}
	for i, file := range prepared.Spec.Overlay {
		pod.Spec.Volumes = append(pod.Spec.Volumes, optionalConfigVolume(overlayVolume(i), file.ConfigMap))
		container.VolumeMounts = append(container.VolumeMounts, readOnly(overlayVolume(i), path.Dir(prepared.Overlays[i])))
	}
}
