// SPDX-License-Identifier: Apache-2.0

package podspec_test

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// podFollowing builds a pod of the group "lobby" with rolloutOnConfigMapChange and more fields.
func podFollowing(t *testing.T, fields string) *corev1.Pod {
	t.Helper()
	group := load[v1alpha1.ServerGroup](t, "lobby")
	if err := yaml.UnmarshalStrict([]byte("{rolloutOnConfigMapChange: true, "+fields+"}"), &group.Spec); err != nil {
		t.Fatal(err)
	}
	return serverPod(t, load[v1alpha1.Network](t, "network"), group)
}

// describeFollowed describes each ConfigMap that a container of the operator sees.
func describeFollowed(t *testing.T, pod *corev1.Pod, name string) string {
	t.Helper()
	container := pod.Spec.InitContainers[slices.IndexFunc(pod.Spec.InitContainers, func(c corev1.Container) bool { return c.Name == name })]
	spec, err := serverspec.Decode([]byte(container.Env[0].Value))
	if err != nil {
		t.Fatal(err)
	}
	var all []string
	for _, configMap := range spec.ConfigMaps {
		mount := container.VolumeMounts[slices.IndexFunc(container.VolumeMounts, func(m corev1.VolumeMount) bool {
			return m.MountPath == path.Join(serverspec.ConfigMapsDir, configMap.Name) && m.SubPath == ""
		})]
		source := pod.Spec.Volumes[slices.IndexFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == mount.Name })].ConfigMap
		compare(t, new(true), source.Optional)
		var keys []string
		for _, item := range source.Items {
			keys = append(keys, item.Key)
		}
		text := fmt.Sprint(source.Name, keys)
		if configMap.Required {
			text += fmt.Sprint(" requires ", configMap.RequiredKeys)
		}
		all = append(all, text)
	}
	return strings.Join(all, ", ")
}

func TestAgentFollowsTheKeysThatThePodUses(t *testing.T) {
	const (
		volume   = "volumes: [{name: v, configMap: {name: a}}], "
		variable = "env: [{name: A, valueFrom: {configMapKeyRef: {name: a, key: k}}}]"
	)
	for name, tt := range map[string]struct{ fields, want string }{
		"an overlay":           {"configOverlay: [{configMap: {name: a}, items: [{key: k, path: p}, {key: j, path: q}]}]", "a[j k] requires [j k]"},
		"a mount":              {"mounts: [{mountPath: /a, configMap: {name: a}}, {mountPath: /s, secret: {name: s}}]", "a[] requires []"},
		"a mount of one key":   {"mounts: [{mountPath: /a, subPath: k, configMap: {name: a}}]", "a[k] requires [k]"},
		"a volume":             {volume + "volumeMounts: [{name: v, mountPath: /a}]", "a[] requires []"},
		"an optional volume":   {"volumes: [{name: v, configMap: {name: a, optional: true}}], volumeMounts: [{name: v, mountPath: /a, subPath: k}]", "a[k]"},
		"a key for each group": {volume + "volumeMounts: [{name: v, mountPath: /a, subPathExpr: '$(SPAWNERY_GROUP).yml'}]", "a[lobby.yml] requires [lobby.yml]"},
		"an unknown key":       {volume + "volumeMounts: [{name: v, mountPath: /a, subPathExpr: '$(MODE).yml'}]", "a[] requires []"},
		"a variable":           {variable, "a[k] requires [k]"},
		"an optional variable": {"env: [{name: A, valueFrom: {configMapKeyRef: {name: a, key: k, optional: true}}}]", "a[k]"},
		"envFrom":              {"envFrom: [{configMapRef: {name: b}}, {secretRef: {name: s}}, {configMapRef: {name: a, optional: true}}]", "a[], b[] requires []"},
		"one key and all keys": {variable + ", envFrom: [{configMapRef: {name: a, optional: true}}]", "a[] requires [k]"},
		"an init container":    {"initContainers: [{name: i, image: i, " + variable + ", envFrom: [{configMapRef: {name: b}}]}]", "a[k] requires [k], b[] requires []"},
		"a sidecar":            {volume + "sidecars: [{name: s, image: s, volumeMounts: [{name: v, mountPath: /a, subPath: k}]}]", "a[k] requires [k]"},
	} {
		t.Run(name, func(t *testing.T) {
			pod := podFollowing(t, tt.fields)
			compare(t, tt.want, describeFollowed(t, pod, naming.ContainerAgent))
			compare(t, tt.want, describeFollowed(t, pod, naming.ContainerConfigMaps))
			compare(t, naming.ContainerConfigMaps, pod.Spec.InitContainers[0].Name)
			compare(t, "a", podspec.FollowedConfigMaps(pod)[0])
		})
	}
}

func TestUnmountedVolumeIsNotFollowed(t *testing.T) {
	pod := podFollowing(t, "volumes: [{name: v, configMap: {name: a}}]")
	compare(t, nil, podspec.FollowedConfigMaps(pod))
	compare(t, naming.ContainerPrepare, pod.Spec.InitContainers[0].Name)
}
