// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"path"

	corev1 "k8s.io/api/core/v1"
)

const volumeLuckPerms = "spawnery-luckperms"

// mountLuckPerms mounts the Secret for LuckPerms into a proxy, unless its name is empty. The proxy
// uses LuckPerms if the directory exists. The volume is optional, so that a missing Secret does not
// keep a proxy from starting. It omits other keys, such as the password of the database.
func mountLuckPerms(pod *corev1.PodSpec, secret string) {
	if secret == "" {
		return
	}
	volume := secretVolume(volumeLuckPerms, secret)
	volume.Secret.Optional = new(true)
	volume.Secret.Items = []corev1.KeyToPath{{Key: "url", Path: "url"}, {Key: "key", Path: "key"}}
	mountInProxy(pod, volume, path.Join(proxyConfigDir, "luckperms"))
}
