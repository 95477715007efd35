// SPDX-License-Identifier: Apache-2.0

package files

import "github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"

// Prepared describes how a server's pod has written its server.properties. The kubelet restarts
// a game without running the prepare container again, so an upload must keep those keys.
type Prepared struct {
	Spec serverspec.Spec `json:"spec"`
	// Overlays are the paths of that file's overlays in the files pod.
	Overlays []string `json:"overlays,omitempty"`
}
