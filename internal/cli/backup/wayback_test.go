// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// groupWith returns a group with one world, from an image and variables such as "VERSION=1.21.4".
func groupWith(settings string) *v1alpha1.ServerGroup {
	words := strings.Fields(settings)
	group := &v1alpha1.ServerGroup{Spec: v1alpha1.ServerGroupSpec{Image: words[0], Replicas: new(int32(1))}}
	group.Name, group.Status.Game.Version = "smp", "26.1.2"
	for _, word := range words[1:] {
		name, value, _ := strings.Cut(word, "=")
		group.Spec.Env = append(group.Spec.Env, v1alpha1.EnvVar{Name: name, Value: &value})
	}
	return group
}

func adviceFor(group *v1alpha1.ServerGroup, then, version string) string {
	var last v1alpha1.WorldSoftware
	if then != "" {
		last = v1alpha1.WorldSoftware(podspec.SoftwareOfGroup(groupWith(then)))
	}
	last.Version = version
	return nextStep{name: "smp", group: group, ordinal: new(int32(0)), claim: "new", software: last, command: func(a string) string { return "kubectl " + a }}.text()
}

func TestWayBack(t *testing.T) {
	const image, pack, differs, pinned = "itzg/minecraft-server ", "itzg/minecraft-server TYPE=AUTO_CURSEFORGE CF_SLUG=a", "different software", `{"name":"VERSION","value":"1.21.4"}`
	for name, test := range map[string]struct{ now, then, version, want, unwanted string }{
		"the same software":                {"a VERSION=1.21.4 MOTD=new", "a VERSION=1.21.4", "1.21.4", "--type merge", differs},
		"an older snapshot":                {"a VERSION=26.1.2", "", "", "--type merge", differs},
		"an older snapshot with a version": {"a VERSION=26.1.2", "", "1.21.4", pinned, "/spec/image"},
		"LATEST has moved":                 {image + "VERSION=LATEST", image + "VERSION=LATEST", "1.21.4", pinned, "--type merge"},
		"the default has moved":            {image, image, "1.21.4", pinned, "--type merge"},
		"LATEST has not moved":             {image, image, "26.1.2", "--type merge", differs},
		"LATEST has been pinned since":     {image + "VERSION=1.21.4", image + "VERSION=LATEST", "1.21.4", "--type merge", differs},
		"an own image ignores VERSION":     {"own:2", "own:1", "1.21.4", `"value":"own:1"`, "VERSION"},
		"a pinned pack":                    {pack + " CF_FILE_ID=2", pack + " CF_FILE_ID=1", "1.21.4", `"CF_FILE_ID","value":"1"`, "VERSION"},
		"a pack has moved":                 {pack, pack, "1.21.4", "does not record: CF_FILE_ID", "kubectl patch"},
		"a hidden value has changed":       {"a MODPACK=https://a.test/2", "a MODPACK=https://a.test/1", "", "does not record: MODPACK", "kubectl patch"},
		"a hidden value has stayed":        {"b MODPACK=https://a.test/1", "a MODPACK=https://a.test/1", "", "--type json", "a.test"},
	} {
		if got := adviceFor(groupWith(test.now), test.then, test.version); !strings.Contains(got, test.want) || strings.Contains(got, test.unwanted) {
			t.Errorf("%s: want %q and not %q in:\n%s", name, test.want, test.unwanted, got)
		}
	}
}

func TestNoCommandDowngradesOtherWorlds(t *testing.T) {
	group := groupWith("own:2")
	*group.Spec.Replicas = 2
	if got := adviceFor(group, "own:1", ""); !strings.Contains(got, otherWorldsWarning) || !strings.Contains(got, `image: "own:1"`) || strings.Contains(got, "/spec/image") {
		t.Errorf("want a warning, and the image only in the manifest:\n%s", got)
	}
}
