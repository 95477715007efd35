// SPDX-License-Identifier: Apache-2.0

package podspec_test

import (
	"fmt"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

func extendedPod(t *testing.T) *corev1.Pod {
	t.Helper()
	return serverPod(t, load[v1alpha1.Network](t, "network"), load[v1alpha1.ServerGroup](t, "extended"))
}

func TestExtendedGroupIsGolden(t *testing.T) {
	golden(t, "pod-extended", extendedPod(t), podspec.BuildServerService(load[v1alpha1.ServerGroup](t, "extended")))
}

func TestUserContainersStartAroundPrepareAndTheAgent(t *testing.T) {
	pod := extendedPod(t)
	var got []string
	for _, container := range pod.Spec.InitContainers {
		got = append(got, fmt.Sprint(container.Name, " keeps running: ", container.RestartPolicy != nil))
	}
	compare(t, []string{
		"template keeps running: false", "fetch keeps running: false", "prepare keeps running: false",
		"agent keeps running: true", "upload keeps running: true",
	}, got)
	compare(t, 1, len(pod.Spec.Containers))
	compare(t, []string{"fetch"}, naming.UserInitContainers(pod))
	compare(t, []string{"upload"}, naming.Sidecars(pod))
	compare(t, []string{"maps"}, podspec.LayerClaims(pod))
}

func TestUserContainersMountOnlyWhatTheyName(t *testing.T) {
	pod := extendedPod(t)
	got := map[string][]string{}
	for _, container := range pod.Spec.InitContainers {
		if container.Name != "fetch" && container.Name != "upload" {
			continue
		}
		for _, mount := range container.VolumeMounts {
			got[container.Name] = append(got[container.Name], mount.Name)
		}
	}
	compare(t, map[string][]string{"fetch": {"data", "scripts"}, "upload": {"keys", "data", "scratch"}}, got)
	if !isFalse(pod.Spec.AutomountServiceAccountToken) || pod.Spec.ShareProcessNamespace != nil {
		t.Error("the pod mounts a token in every container, or shares its processes")
	}
}

func TestPodMetadataCannotReplaceTheOperators(t *testing.T) {
	network, group := load[v1alpha1.Network](t, "network"), load[v1alpha1.ProxyGroup](t, "front")
	group.Spec.PodMetadata = &v1alpha1.PodMetadata{
		Labels:      map[string]v1alpha1.LabelValue{"team": "edge", naming.LabelRole: "server"},
		Annotations: map[string]string{"note": "text", naming.AnnotationPodHash: "other"},
	}
	inputs := podspec.ResolveProxy(network, group)
	pod := podspec.BuildProxyPod(inputs, podspec.ProxyRuntime{Group: group, Name: "front-proxy-aaaa"})
	compare(t, []string{"edge", "proxy", "text", podspec.ProxyDigest(inputs)},
		[]string{pod.Labels["team"], pod.Labels[naming.LabelRole], pod.Annotations["note"], pod.Annotations[naming.AnnotationPodHash]})
}

// If this digest changes, an upgrade replaces the servers of every group that extends its pods.
func TestExtendedDigestIsStable(t *testing.T) {
	compare(t, "5721195dac835012", podspec.Digest(podspec.ResolveServer(load[v1alpha1.Network](t, "network"), load[v1alpha1.ServerGroup](t, "extended"))))
}

func TestDigestOfAnExtendedPodIgnoresOnlySpelling(t *testing.T) {
	for name, change := range map[string]fieldChange{
		"order of volumes": runtimeChange(func(s *v1alpha1.ServerGroupSpec) { slices.Reverse(s.Volumes) }),
		"order of mounts":  runtimeChange(func(s *v1alpha1.ServerGroupSpec) { slices.Reverse(s.Sidecars[0].VolumeMounts) }),
		"explicit false": runtimeChange(func(s *v1alpha1.ServerGroupSpec) {
			s.VolumeMounts[0].ReadOnly, s.EnvFrom[0].ConfigMapRef.Optional, s.Volumes[3].ConfigMap.Optional = new(false), new(false), new(false)
		}),
		"empty values": runtimeChange(func(s *v1alpha1.ServerGroupSpec) {
			s.InitContainers[0].Args, s.InitContainers[0].Resources = []string{}, &corev1.ResourceRequirements{}
		}),
		"unit of a limit": runtimeChange(func(s *v1alpha1.ServerGroupSpec) {
			s.Sidecars[0].Resources.Limits["memory"] = resource.MustParse("67108864")
		}),
		"size of a limit": podChange(func(s *v1alpha1.ServerGroupSpec) {
			s.Sidecars[0].Resources.Limits["memory"] = resource.MustParse("1Gi")
		}),
		"size of a volume":  podChange(func(s *v1alpha1.ServerGroupSpec) { s.Volumes[2].EmptyDir.SizeLimit = nil }),
		"order of sources":  podChange(func(s *v1alpha1.ServerGroupSpec) { slices.Reverse(s.EnvFrom) }),
		"sidecar arguments": podChange(func(s *v1alpha1.ServerGroupSpec) { s.Sidecars[0].Args = nil }),
		"init command":      podChange(func(s *v1alpha1.ServerGroupSpec) { s.InitContainers[0].Command = nil }),
		"label":             podChange(func(s *v1alpha1.ServerGroupSpec) { s.PodMetadata.Labels = nil }),
	} {
		t.Run(name, func(t *testing.T) { checkFieldChange(t, change, "extended") })
	}
	checkFieldChange(t, runtimeChange(func(s *v1alpha1.ServerGroupSpec) { s.PodMetadata = &v1alpha1.PodMetadata{} }), "lobby")
}

func TestVolumeMountsOfTheGameCannotHideTheOperatorsFiles(t *testing.T) {
	for target, want := range map[string]string{
		"/data/plugins":   "<nil>",
		"/data":           "volumeMounts /data: the mount would hide /data, which the game writes to",
		"/data/config":    "volumeMounts /data/config: the mount would hide /data/config/paper-global.yml, which the operator prepares",
		"/var/run":        "volumeMounts /var/run: /var/run/secrets/spawnery belongs to the operator",
		"/etc/also-there": "volumeMounts /etc/also-there: another mount already uses this path",
	} {
		group := load[v1alpha1.ServerGroup](t, "extended")
		group.Spec.Mounts = []v1alpha1.Mount{{MountPath: "/etc/also-there", Secret: v1alpha1.LocalReference{Name: "keys"}}}
		group.Spec.VolumeMounts[0].MountPath = target
		compare(t, want, fmt.Sprint(podspec.ValidateMounts(group)))
	}
}
