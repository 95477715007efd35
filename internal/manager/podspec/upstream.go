// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"path"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

const (
	volumeUpstream = "spawnery-upstream"
	upstreamDir    = "/etc/spawnery/upstream"
)

// addUpstream mounts the upstream proxy's Secret in a proxy pod, if there is one. The mode is a flag
// and not only a setting, so that a proxy image that does not know the mode fails to start.
func addUpstream(pod *corev1.PodSpec, secret string) {
	if secret == "" {
		return
	}
	mountInProxy(pod, secretVolume(volumeUpstream, secret), upstreamDir)
	proxy := &pod.Containers[0]
	proxy.Args = append(proxy.Args, "--upstream-secret-file="+path.Join(upstreamDir, naming.ForwardingSecretKey))
}
