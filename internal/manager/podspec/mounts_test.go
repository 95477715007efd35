// SPDX-License-Identifier: Apache-2.0

package podspec_test

import (
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

func TestValidateMountsProtectsOperatorPaths(t *testing.T) {
	tests := map[string]struct {
		dataDir string
		mounts  []string
		want    string
	}{
		"a plugin's settings":              {"", []string{"/data/plugins/Greeter/config.yml"}, ""},
		"a sibling of dataDir":             {"", []string{"/data2", "/database"}, ""},
		"an unmanaged Paper file":          {"", []string{"/data/config/paper-world-defaults.yml"}, ""},
		"a sibling of the token directory": {"", []string{"/var/run/secrets/database"}, ""},
		"a path in /tmp":                   {"", []string{"/tmp/seed"}, ""},
		"/data with a custom dataDir":      {"/srv/world", []string{"/data/server.properties"}, ""},
		"dataDir":                          {"", []string{"/data"}, "mount /data: the mount would hide /data, which the game writes to"},
		"dataDir with a trailing slash":    {"", []string{"/data/"}, "mount /data: the mount would hide /data, which the game writes to"},
		"a parent of dataDir":              {"/srv/world", []string{"/srv"}, "mount /srv: the mount would hide /srv/world, which the game writes to"},
		"the root directory":               {"", []string{"/"}, "mount /: /spawnery belongs to the operator"},
		"the /tmp volume":                  {"", []string{"/tmp"}, "mount /tmp: the mount would hide /tmp, which the game writes to"},
		"a prepared file":                  {"", []string{"/data/server.properties"}, "mount /data/server.properties: the mount would hide /data/server.properties, which the operator prepares"},
		"a parent of a prepared file":      {"/srv/w", []string{"/srv/w/config"}, "mount /srv/w/config: the mount would hide /srv/w/config/paper-global.yml, which the operator prepares"},
		"a Fabric file with flavor Paper":  {"", []string{"/data/config/FabricProxy-Lite.toml"}, ""},
		"the operator's directory":         {"", []string{"/spawnery/x"}, "mount /spawnery/x: /spawnery belongs to the operator"},
		"the token":                        {"", []string{"/var/run/secrets/spawnery"}, "mount /var/run/secrets/spawnery: /var/run/secrets/spawnery belongs to the operator"},
		"a parent of the secrets":          {"", []string{"/etc"}, "mount /etc: /etc/spawnery belongs to the operator"},
		"a duplicate path":                 {"", []string{"/a", "/a/"}, "mount /a: another mount already uses this path"},
		"a relative path":                  {"", []string{"data/x"}, "mount data/x: the path must be absolute"},
		"dataDir at the agent binary":      {"/agent", nil, "server.dataDir /agent: /agent belongs to the operator"},
		"dataDir in the run directory":     {"/run/spawnery/x", nil, "server.dataDir /run/spawnery/x: /run/spawnery belongs to the operator"},
		"dataDir at /tmp":                  {"/tmp", nil, "server.dataDir /tmp: /tmp is a separate volume"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			group := load[v1alpha1.ServerGroup](t, "lobby")
			group.Spec.Server.DataDir = test.dataDir
			for _, path := range test.mounts {
				group.Spec.Mounts = append(group.Spec.Mounts, v1alpha1.Mount{MountPath: path})
			}
			got := ""
			if err := podspec.ValidateMounts(group); err != nil {
				got = err.Error()
			}
			compare(t, test.want, got)
		})
	}
}

func TestValidateMountsReportsEveryInvalidMount(t *testing.T) {
	group := load[v1alpha1.ServerGroup](t, "lobby")
	group.Spec.Mounts = []v1alpha1.Mount{{MountPath: "/tmp"}, {MountPath: "/fine"}, {MountPath: "/data"}}
	err := podspec.ValidateMounts(group)
	if err == nil || !strings.Contains(err.Error(), "mount /tmp") || !strings.Contains(err.Error(), "mount /data") {
		t.Errorf("ValidateMounts() = %v, want errors for /tmp and /data", err)
	}
}

func TestOnlyOptionalFilesOfTheAgentCanBeMountedOver(t *testing.T) {
	spec := serverspec.Spec{Flavor: serverspec.FlavorPaper, Forwarding: serverspec.ForwardingVelocity, AcceptEULA: true}
	secrets := gameconfig.Secrets{Management: strings.Repeat("x", gameconfig.ManagementSecretLength), Forwarding: "x"}
	for _, spec.Flavor = range []serverspec.Flavor{serverspec.FlavorPaper, serverspec.FlavorVanilla, serverspec.FlavorFabric, serverspec.FlavorCustom} {
		files, err := gameconfig.Files(spec, secrets, gameconfig.Overlays{})
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range files {
			group := load[v1alpha1.ServerGroup](t, "lobby")
			group.Spec.Server.Flavor = v1alpha1.Flavor(spec.Flavor)
			group.Spec.Mounts = []v1alpha1.Mount{{MountPath: "/data/" + file.Path}}
			if err := podspec.ValidateMounts(group); (err == nil) != file.Optional {
				t.Errorf("mount over %s: error = %v, want success = %t", file.Path, err, file.Optional)
			}
		}
	}
}

func TestValidateMountsProtectsOverlayFiles(t *testing.T) {
	for mount, want := range map[string]string{
		"/data/plugins/Shop/lang":       "",
		"/data/plugins/Shop":            "mount /data/plugins/Shop: the mount would hide /data/plugins/Shop/config.yml, which the operator prepares",
		"/data/plugins/Shop/config.yml": "mount /data/plugins/Shop/config.yml: the mount would hide /data/plugins/Shop/config.yml, which the operator prepares",
	} {
		group := load[v1alpha1.ServerGroup](t, "overlaid")
		group.Spec.Mounts = []v1alpha1.Mount{{MountPath: mount}}
		got := ""
		if err := podspec.ValidateMounts(group); err != nil {
			got = err.Error()
		}
		compare(t, want, got)
	}
}
