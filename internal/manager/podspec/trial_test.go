// SPDX-License-Identifier: Apache-2.0

package podspec_test

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

type groupSpec = v1alpha1.ServerGroupSpec

func withVariable(name, value string) func(*groupSpec) {
	return func(spec *groupSpec) {
		spec.Env = append(slices.DeleteFunc(spec.Env, func(v v1alpha1.EnvVar) bool { return v.Name == name }), v1alpha1.EnvVar{Name: name, Value: &value})
	}
}

// trialOf returns the trial of edits to a running world of Paper with two plugins.
func trialOf(t *testing.T, edits ...func(*groupSpec)) *corev1.Pod {
	t.Helper()
	network, group := &v1alpha1.Network{}, &v1alpha1.ServerGroup{Name: "survival", Spec: groupSpec{
		Type: v1alpha1.GroupPersistent, Image: "docker.io/itzg/minecraft-server:2026.12.2-java25", MaxPlayers: 10,
	}}
	withVariable("TYPE", "PAPER")(&group.Spec)
	withVariable("MODRINTH_PROJECTS", "luckperms,chunky")(&group.Spec)
	server, old := serverOf(group), serverPod(t, network, group.DeepCopy())
	server.Status.Software.Version = "1.21.4"
	for _, edit := range edits {
		edit(&group.Spec)
	}
	pod, err := podspec.Trial{Inputs: podspec.ResolveServer(network, group), Group: group, Server: server, Old: old, OperatorImage: "operator:new"}.Build()
	if err != nil {
		t.Fatal(err)
	}
	return pod
}

func TestOnlyAnEditOfAnImageAReferenceOrTheSoftwareIsTried(t *testing.T) {
	const none, idle = "no trial", ""
	newVersion := withVariable("VERSION", "26.3")
	for name, test := range map[string]struct {
		edits []func(*groupSpec)
		want  string
	}{
		"a new operator":       {nil, none},
		"another setting":      {[]func(*groupSpec){withVariable("MOTD", "hello")}, none},
		"a removed plugin":     {[]func(*groupSpec){withVariable("MODRINTH_PROJECTS", "chunky")}, none},
		"a new tag":            {[]func(*groupSpec){func(s *groupSpec) { s.Image += "-jdk" }}, idle},
		"a new sidecar":        {[]func(*groupSpec){func(s *groupSpec) { s.Sidecars = []v1alpha1.Container{{Name: "map", Image: "map:1"}} }}, idle},
		"a new template image": {[]func(*groupSpec){func(s *groupSpec) { s.Server.Template = []v1alpha1.TemplateLayer{{Image: "files:1"}} }}, idle},
		"a new mount":          {[]func(*groupSpec){mountSecret}, idle},
		"a new plugin":         {[]func(*groupSpec){withVariable("MODRINTH_PROJECTS", "luckperms,chunky,spark")}, naming.TrialOfLists},
		"a plugin's address":   {[]func(*groupSpec){withVariable("PLUGINS", "https://files.test/a.jar")}, naming.TrialOfLists},
		"a pinned build":       {[]func(*groupSpec){withVariable("PAPER_BUILD", "7")}, naming.TrialOfServer},
		"a new version":        {[]func(*groupSpec){newVersion}, naming.TrialOfServer},
		"a pack on the claim":  {[]func(*groupSpec){withVariable("MODRINTH_MODPACK", "/data/pack.mrpack")}, none},
		"a command of its own": {[]func(*groupSpec){newVersion, func(s *groupSpec) { s.Command = []string{"/own.sh"} }}, none},
		"an image with a game": {[]func(*groupSpec){newVersion, func(s *groupSpec) { s.Image = "games.test/paper:1" }}, idle},
	} {
		got := none
		if pod := trialOf(t, test.edits...); pod != nil {
			got = pod.Annotations[naming.AnnotationInstalls]
		}
		if got != test.want {
			t.Errorf("%s: the trial installs %q, want %q", name, got, test.want)
		}
	}
}

func mountSecret(spec *groupSpec) {
	spec.Mounts = []v1alpha1.Mount{{MountPath: "/data/keys"}}
	spec.Mounts[0].Secret.Name = "keys"
}

func TestTrialRunsNoProgramOfTheOwnerAndMountsNoClaim(t *testing.T) {
	pod := trialOf(t, mountSecret, func(spec *groupSpec) {
		spec.Image, spec.Sidecars = "games.test/paper:2", []v1alpha1.Container{{Name: "map", Image: "map:1"}}
		spec.InitContainers = []v1alpha1.Container{{Name: "migrate", Image: "tools:1", Command: []string{"migrate-the-database"}}}
		spec.Volumes = []v1alpha1.Volume{{Name: "shared", PersistentVolumeClaim: v1alpha1.ClaimVolume{ClaimName: "shared"}}}
		spec.VolumeMounts = []v1alpha1.VolumeMount{{Name: "shared", MountPath: "/shared"}}
	})
	var images []string
	for _, container := range pod.Spec.Containers {
		images = append(images, container.Image)
		compare(t, []string{serverspec.IdleCommand}, container.Args)
	}
	compare(t, []string{"games.test/paper:2", "operator:new", "tools:1", "map:1"}, images)
	if encoded := encode(t, pod.Spec.Volumes); strings.Contains(encoded, "persistentVolumeClaim") || strings.Contains(encoded, "serviceAccountToken") {
		t.Errorf("the volumes are %s", encoded)
	}
	if encoded := encode(t, pod.Spec.Containers[1].EnvFrom); !strings.Contains(encoded, `"keys"`) {
		t.Errorf("the kubelet resolves only %s, want the mounted Secret too", encoded)
	}
}

func TestTrialInstallsPluginsForTheVersionOfTheWorld(t *testing.T) {
	pod := trialOf(t, withVariable("MODRINTH_PROJECTS", "spark"), withVariable("SETUP_ONLY", "false"), withVariable("WORLD", "https://maps.test/a.zip"))
	if spec := podspec.SpecOf(pod); spec.Install.Version != "1.21.4" || spec.Ordinal != nil {
		t.Errorf("the trial prepares %+v, want version 1.21.4 without a world", spec)
	}
	compare(t, []string{"true", ""}, []string{variable(t, pod.Spec.Containers[0], "SETUP_ONLY"), variable(t, pod.Spec.Containers[0], "WORLD")})
}
