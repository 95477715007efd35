// SPDX-License-Identifier: Apache-2.0

package podspec_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

func TestProxyBehindUpstreamNeedsItsSecretAndFlag(t *testing.T) {
	network, group := load[v1alpha1.Network](t, "network"), &v1alpha1.ProxyGroup{}
	group.Spec.Upstream.SecretRef.Name = "velocity"
	before := podspec.ProxyDigest(podspec.ResolveProxy(network, group))
	group.Spec.Upstream.TrustedCIDRs = []string{"10.0.0.0/8"}
	group.Spec.Upstream.Entries = []v1alpha1.UpstreamEntry{{Name: "lobby", Group: "hub", Port: 25601}}
	pod := podspec.BuildProxyPod(podspec.ResolveProxy(network, group), podspec.ProxyRuntime{Group: group})
	compare(t, before, pod.Annotations[naming.AnnotationPodHash])
	compare(t, &corev1.SecretVolumeSource{SecretName: "velocity", DefaultMode: new(int32(0o444))}, pod.Spec.Volumes[len(pod.Spec.Volumes)-1].Secret)
	proxy := pod.Spec.Containers[0]
	compare(t, corev1.VolumeMount{Name: "spawnery-upstream", MountPath: "/etc/spawnery/upstream", ReadOnly: true}, proxy.VolumeMounts[len(proxy.VolumeMounts)-1])
	compare(t, "--upstream-secret-file=/etc/spawnery/upstream/secret", proxy.Args[len(proxy.Args)-1])
}
