// SPDX-License-Identifier: Apache-2.0

package podspec_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

func TestProxyMountsLuckPermsSecret(t *testing.T) {
	network, group := load[v1alpha1.Network](t, "network"), &v1alpha1.ProxyGroup{}
	before := podspec.ProxyDigest(podspec.ResolveProxy(network, group))
	network.Spec.LuckPerms.SecretRef.Name = "permissions"
	pod := podspec.BuildProxyPod(podspec.ResolveProxy(network, group), podspec.ProxyRuntime{Group: group})
	if pod.Annotations[naming.AnnotationPodHash] == before {
		t.Error("the digest is unchanged, so no proxy would get the Secret")
	}
	compare(t, &corev1.SecretVolumeSource{
		SecretName: "permissions", Optional: new(true), DefaultMode: new(int32(0o444)),
		Items: []corev1.KeyToPath{{Key: "url", Path: "url"}, {Key: "key", Path: "key"}},
	}, pod.Spec.Volumes[len(pod.Spec.Volumes)-1].Secret)
	mounts := pod.Spec.Containers[0].VolumeMounts
	compare(t, corev1.VolumeMount{Name: "spawnery-luckperms", MountPath: "/etc/spawnery/config/luckperms", ReadOnly: true}, mounts[len(mounts)-1])
}
