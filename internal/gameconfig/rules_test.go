// SPDX-License-Identifier: Apache-2.0

package gameconfig_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

const paperGlobal = "config/paper-global.yml"

// standalone is an excerpt of the server.properties that a server without a proxy writes. It
// includes the reserved keys.
const standalone = `#Minecraft server properties
#Sat Nov 28 10:00:00 UTC 2026
accepts-transfers=false
difficulty=hard
enable-status=true
level-type=minecraft\:normal
management-server-allowed-origins=
management-server-enabled=false
management-server-host=localhost
management-server-port=0
management-server-secret=0123456789abcdefghijABCDEFGHIJ9876543210
management-server-tls-enabled=true
management-server-tls-keystore=
management-server-tls-keystore-password=
max-players=20
network-compression-threshold=256
online-mode=true
prevent-proxy-connections=false
server-ip=
server-port=25565
`

// mergeFile returns the merged content of one of the server's files, and the warnings.
func mergeFile(t *testing.T, spec serverspec.Spec, path string, existing []byte, over ...gameconfig.Overlay) (string, []string) {
	t.Helper()
	var warnings []string
	files, err := gameconfig.Files(spec, secrets, gameconfig.Overlays{Files: over, Warn: func(message string) { warnings = append(warnings, message) }})
	if err != nil {
		t.Fatal(err)
	}
	at := slices.IndexFunc(files, func(file gameconfig.File) bool { return file.Path == path })
	if at < 0 {
		return string(existing), nil
	}
	merged, err := files[at].Merge(existing)
	if err != nil {
		t.Fatal(err)
	}
	return string(merged), warnings
}

func unforwarded() serverspec.Spec {
	spec := lobby()
	spec.Forwarding = serverspec.ForwardingNone
	return spec
}

func TestThePropertiesOfAStandaloneServerWorkAsAnOverlay(t *testing.T) {
	spec := lobby()
	spec.Port = 25570
	prepared, _ := mergeFile(t, spec, "server.properties", nil)
	got, warnings := mergeFile(t, spec, "server.properties", nil, overlay("server.properties", standalone))
	want := prepared + "difficulty=hard\nlevel-type=minecraft:normal\nmanagement-server-allowed-origins=\n" +
		"management-server-tls-keystore=\nmanagement-server-tls-keystore-password=\n"
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("server.properties (-want +got):\n%s", diff)
	}
	wantWarnings := []string{"server.properties (key file of the ConfigMap tuning): the operator overrides the values of these keys: " +
		"management-server-enabled, management-server-host, management-server-port, management-server-secret, " +
		"management-server-tls-enabled, max-players, online-mode, server-port"}
	if diff := cmp.Diff(wantWarnings, warnings); diff != "" {
		t.Errorf("warnings (-want +got):\n%s", diff)
	}
}

func TestOperatorOverridesValuesCopiedFromAnotherServer(t *testing.T) {
	const (
		velocity             = "proxies:\n  velocity:\n    enabled: true\n    online-mode: true\n    secret: \"for\\\"war:ding #secret\"\n"
		bungeeCord, throttle = "  bungee-cord:\n    enabled: false\n", "misc:\n  connection-throttle: -1\n"
		operatorSettings     = velocity + bungeeCord + throttle
	)
	fabric := lobby()
	fabric.Flavor = serverspec.FlavorFabric
	tests := map[string]struct {
		spec             serverspec.Spec
		path, over, want string
	}{
		"Paper's defaults": {
			lobby(), paperGlobal, "proxies:\n  proxy-protocol: false\n  velocity:\n    enabled: false\n    online-mode: false\n    secret: ''\n",
			velocity + bungeeCord + "  proxy-protocol: false\n" + throttle,
		},
		"Paper behind another Velocity": {lobby(), paperGlobal, "proxies: {velocity: {enabled: yes, secret: old}}", operatorSettings},
		"a section without keys":        {lobby(), paperGlobal, "proxies:\n  velocity:\n", operatorSettings},
		"a map for the secret":          {lobby(), paperGlobal, "proxies: {velocity: {secret: {}}}", operatorSettings},
		"Paper without forwarding":      {unforwarded(), paperGlobal, "spark: {}\n", "proxies:\n" + bungeeCord + throttle + "spark: {}\n"},
		"BungeeCord":                    {lobby(), "spigot.yml", "settings:\n  bungeecord: true\n", "settings:\n  bungeecord: false\n"},
		"BungeeCord in a dotted key":    {lobby(), "spigot.yml", "settings.bungeecord: true\n", "settings.bungeecord: false\n"},
		"the throttle":                  {unforwarded(), "bukkit.yml", "settings: {connection-throttle: 4000}", "settings:\n  connection-throttle: -1\n"},
		"the throttle with forwarding":  {lobby(), "bukkit.yml", "settings:\n  connection-throttle: 4000\n", "settings:\n  connection-throttle: 4000\n"},
		"Fabric's secret":               {fabric, "config/FabricProxy-Lite.toml", "secret = 'old'\n", "secret = 'for\"war:ding #secret'\n"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			got, err := applyTwice(t, test.spec, []gameconfig.Overlay{overlay(test.path, test.over)}, nil)
			if err != nil || got != test.want {
				t.Errorf("got %q, %v, want %q", got, err, test.want)
			}
		})
	}
}

func TestExistingSettingsThatKeepPlayersOutAreChanged(t *testing.T) {
	old := unforwarded()
	old.Software.Version = "26.3"
	tests := map[string]struct {
		spec                 serverspec.Spec
		path, existing, want string
	}{
		"BungeeCord":                       {lobby(), "spigot.yml", "settings:\n  bungeecord: on # old\n", "settings:\n  bungeecord: false # old\n"},
		"BungeeCord that is off":           {lobby(), "spigot.yml", "settings:\n    bungeecord:   false\n", "settings:\n    bungeecord:   false\n"},
		"the PROXY protocol":               {old, paperGlobal, "proxies:\n  proxy-protocol: true\n", "proxies:\n  proxy-protocol: false\n"},
		"the throttle":                     {unforwarded(), "bukkit.yml", "settings:\n  connection-throttle: 4000\n", "settings:\n  connection-throttle: -1\n"},
		"the throttle with forwarding":     {lobby(), "bukkit.yml", "settings:\n  connection-throttle: 4000\n", "settings:\n  connection-throttle: 4000\n"},
		"a new key despite an old VERSION": {old, paperGlobal, "misc:\n  connection-throttle: 4000\n", "misc:\n  connection-throttle: -1\n"},
		"no file for an old VERSION":       {old, paperGlobal, "", ""},
		"forwarding in a repeated section": {
			old, paperGlobal, "proxies: {}\nproxies: {velocity: {enabled: true}}\n", "proxies: {velocity: {enabled: false}}\n",
		},
		"forwarding with an anchor": {
			old, paperGlobal, "proxies: {velocity: {enabled: &t true}}\nspark: {enabled: *t}\n",
			"proxies: {velocity: {enabled: false}}\nspark: {enabled: true}\n",
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			if got, _ := mergeFile(t, test.spec, test.path, []byte(test.existing)); got != test.want {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

func TestErrorListsAllConflicts(t *testing.T) {
	tests := map[string]struct {
		overlays []gameconfig.Overlay
		want     string
	}{
		"among defaults": {
			[]gameconfig.Overlay{overlay("server.properties", standalone+"max-players=100\nserver-port=25566\nwhitelist=true\n")},
			"server.properties (key file of the ConfigMap tuning): max-players cannot be set by spec.configOverlay: use spec.maxPlayers; " +
				"server-port cannot be set by spec.configOverlay: use spec.server.port; whitelist looks like a typo for white-list: " +
				"correct it, or set unknownKeys: Allow on its spec.configOverlay item if the key is valid",
		},
		"in two overlays": {
			[]gameconfig.Overlay{overlay(paperGlobal, "proxies: {velocity: {enabled: true, secret: old}}"), overlay(paperGlobal, "proxies: {proxy-protocol: true}")},
			"config/paper-global.yml (key file of the ConfigMap tuning): proxies.velocity.enabled cannot be set by spec.configOverlay: use spec.server.forwarding; " +
				"config/paper-global.yml (key file of the ConfigMap tuning): proxies.proxy-protocol cannot be set by spec.configOverlay: the proxies do not send the PROXY protocol to servers",
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			if _, err := applyTwice(t, unforwarded(), test.overlays, nil); err == nil || err.Error() != test.want {
				t.Errorf("got %v\nwant %s", err, test.want)
			}
		})
	}
	err := gameconfig.CheckProperties(map[string]string{"max-players": "1", "server-port": "1"})
	if err == nil || strings.Count(err.Error(), "cannot be set") != 2 {
		t.Errorf("CheckProperties() = %v, want both keys", err)
	}
}

func TestUnknownKeyIsWrittenWithWarning(t *testing.T) {
	tests := map[string]struct{ path, over, key string }{
		"a property":               {"server.properties", "allow-time-travel=true\n", "allow-time-travel"},
		"beside a similar key":     {"server.properties", "resource-pack-sha1=a\nresource-pack-sha2=b\n", "resource-pack-sha2"},
		"a key of Paper's section": {paperGlobal, "time:\n  allow-time-travel: true\n", "time.allow-time-travel"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			file := overlay(test.path, test.over)
			got, warnings := mergeFile(t, lobby(), test.path, nil, file)
			want := []string{test.path + " (key file of the ConfigMap tuning): these keys are written, " +
				"but this release of Spawnery does not recognize them, so check their spelling: " + test.key}
			if !strings.HasSuffix(got, test.over) || !slices.Equal(warnings, want) {
				t.Errorf("got %q with the warnings %q, want %q", got, warnings, want)
			}
			file.UnknownKeys = serverspec.UnknownKeysAllow
			if _, warnings := mergeFile(t, lobby(), test.path, nil, file); warnings != nil {
				t.Errorf("with unknownKeys: Allow the warnings are %q", warnings)
			}
		})
	}
}

func TestTheKeysOfCurrentGamesAreKnown(t *testing.T) {
	folia, err := os.ReadFile("testdata/folia/existing/config/paper-global.yml")
	if err != nil {
		t.Fatal(err)
	}
	prepared, _ := mergeFile(t, lobby(), "server.properties", nil)
	for _, file := range []gameconfig.Overlay{
		overlay("server.properties", prepared),
		overlay("server.properties", "chat-spam-threshold-seconds=5\ncommand-spam-threshold-seconds=5\nrcon.ip=127.0.0.1\n"),
		overlay(paperGlobal, "time: {affects-all-worlds: true}\nmisc: {catchup-ticks: 5, max-tracking-combat-entries: 10}\n"),
		overlay(paperGlobal, string(folia)),
	} {
		_, warnings := mergeFile(t, lobby(), file.Path, nil, file)
		if all := strings.Join(warnings, "\n"); strings.Contains(all, "does not recognize") {
			t.Error(all)
		}
	}
}
