// SPDX-License-Identifier: Apache-2.0

package podspec_test

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

func TestParentsOfMountsAreCreatedBeforeAContainerNeedsThem(t *testing.T) {
	const inData = `volumeMounts: [{name: data, mountPath: /srv, subPath: plugins}, {name: kept, mountPath: /srv/Map/tiles}]`
	// wantEarly has the arguments of the folders container, and the name of the container after it.
	tests := map[string]struct{ fields, wantPoints, wantEarly string }{
		"a plugin's file": {
			fields: `mounts: [{mountPath: /data/plugins/Store/config.yml, subPath: config.yml, secret: {name: store}}]`, wantPoints: "plugins/Store/config.yml",
		},
		"outside the data directory": {fields: `volumeMounts: [{name: kept, mountPath: /data2/a/b}]`},
		"inside another volume":      {fields: `volumeMounts: [{name: kept, mountPath: /data/a}, {name: kept, mountPath: /data/a/b/c}]`, wantPoints: "a"},
		"a subPath with a variable": {
			fields: `volumeMounts: [{name: data, mountPath: /srv, subPathExpr: maps/of-$(SPAWNERY_SERVER)/a}]`, wantPoints: "maps/of-*",
		},
		"a sidecar":       {fields: `sidecars: [{name: map, image: a, ` + inData + `}]`, wantPoints: "plugins plugins/Map/tiles"},
		"the logs folder": {fields: `volumeMounts: [{name: kept, mountPath: /data/logs}]`, wantPoints: "logs"},
		"the log alone":   {`volumeMounts: [{name: kept, mountPath: /data/logs/latest.log, subPath: log}]`, "logs/latest.log", "folders -- logs/latest.log prepare"},
		"an init container": {
			`initContainers: [{name: first, image: a}, {name: second, image: a, ` + inData + `}]`, "plugins plugins/Map/tiles", "folders -- plugins/Map/tiles second",
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			group := load[v1alpha1.ServerGroup](t, "lobby")
			group.Spec.Mounts = nil
			if err := yaml.UnmarshalStrict([]byte("{volumes: [{name: kept, emptyDir: {}}], "+test.fields+"}"), &group.Spec); err != nil {
				t.Fatal(err)
			}
			containers := serverPod(t, load[v1alpha1.Network](t, "network"), group).Spec.InitContainers
			indexOf := func(name string) int {
				return slices.IndexFunc(containers, func(c corev1.Container) bool { return c.Name == name })
			}
			spec, err := serverspec.Decode([]byte(containers[indexOf(naming.ContainerPrepare)].Env[0].Value))
			if err != nil {
				t.Fatal(err)
			}
			compare(t, test.wantPoints, strings.Join(spec.MountPoints, " "))
			early := ""
			if at := indexOf(naming.ContainerFolders); at >= 0 {
				early = strings.Join(containers[at].Args, " ") + " " + containers[at+1].Name
				compare(t, []corev1.VolumeMount{{Name: v1alpha1.DataVolume, MountPath: serverspec.LayersDataDir}}, containers[at].VolumeMounts)
			}
			compare(t, test.wantEarly, early)
		})
	}
}

func TestPrepareLearnsThatTheImageSuppliesPapersFile(t *testing.T) {
	for fields, want := range map[string]bool{
		`env: [{name: PATCH_DEFINITIONS, value: /patches}]`:         true,
		`env: [{name: PAPER_CONFIG_REPO, value: "https://a.test"}]`: true,
		`env: [{name: PATCH_DEFINITIONS, value: ""}]`:               false,
		`mounts: [{mountPath: /config, configMap: {name: a}}]`:      true,
		`mounts: [{mountPath: /config/a, configMap: {name: a}}]`:    false,
	} {
		group := load[v1alpha1.ServerGroup](t, "lobby")
		group.Spec.Mounts, group.Spec.Env = nil, nil
		if err := yaml.UnmarshalStrict([]byte(fields), &group.Spec); err != nil {
			t.Fatal(err)
		}
		containers := serverPod(t, load[v1alpha1.Network](t, "network"), group).Spec.InitContainers
		at := slices.IndexFunc(containers, func(c corev1.Container) bool { return c.Name == naming.ContainerPrepare })
		if spec, err := serverspec.Decode([]byte(containers[at].Env[0].Value)); err != nil || spec.PaperFileFromImage != want {
			t.Errorf("%s: got %t, %v, want %t", fields, spec.PaperFileFromImage, err, want)
		}
	}
}
