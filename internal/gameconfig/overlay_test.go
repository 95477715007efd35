// SPDX-License-Identifier: Apache-2.0

package gameconfig_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

// overlay returns a file from the ConfigMap named tuning.
func overlay(path, content string) gameconfig.Overlay {
	return gameconfig.Overlay{
		ConfigMap: "tuning", Key: "file", Path: path, Content: []byte(content),
	}
}

// applyTwice merges overlays into an existing file, and checks that a second merge changes nothing.
// If existing is nil, the file does not exist yet.
func applyTwice(t *testing.T, spec serverspec.Spec, files []gameconfig.Overlay, existing []byte) (string, error) {
	t.Helper()
	values, err := gameconfig.PlaceholderValues(spec, lookupVariable)
	if err != nil {
		t.Fatal(err)
	}
	merged, err := gameconfig.Files(spec, secrets, gameconfig.Overlays{Files: files, Values: values})
	if err != nil {
		return "", err
	}
	at := slices.IndexFunc(merged, func(file gameconfig.File) bool { return file.Path == files[0].Path })
	first, err := merged[at].Merge(existing)
	if err != nil {
		return "", err
	}
	second, err := merged[at].Merge(first)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(first), string(second)); diff != "" {
		t.Errorf("%s changes when it is merged again (-first +second):\n%s", files[0].Path, diff)
	}
	if !merged[at].Overlaid {
		t.Error("Overlaid = false, want true")
	}
	return string(first), nil
}

func lookupVariable(name string) (string, bool) {
	values := map[string]string{"PASSWORD": "it's: a \"#${SPAWNERY_GROUP}\n[x]", "PORT": "3306", "EMPTY": ""}
	value, found := values[name]
	return value, found
}

// survival returns the spec of a server in a Persistent group. Its OverlayEnv lists the variables
// of lookupVariable.
func survival() serverspec.Spec {
	spec := lobby()
	spec.Server, spec.Group, spec.Ordinal = "survival-2", "survival", new(int32(2))
	spec.OverlayEnv = []string{"PASSWORD", "PORT", "EMPTY"}
	return spec
}

func TestOverlayIsMergedByFileFormat(t *testing.T) {
	tests := map[string]struct{ path, existing, over, want string }{
		"YAML: maps merge, lists replace, comments stay": {
			"spigot.yml",
			"# mine\nsettings:\n  debug: false # quiet\n  bungeecord: false\nplayers: [a, b]\nempty: {}\n",
			"settings:\n  debug: true\n  timeout-time: 90 # slow disks\nplayers:\n- c\nempty: {a: 1}\n",
			"# mine\nsettings:\n  debug: true # quiet\n  bungeecord: false\n  timeout-time: 90 # slow disks\nplayers:\n  - c\nempty:\n  a: 1\n",
		},
		"YAML: equal values change no byte": {
			"spigot.yml", "a:   {b: 'x', c: [1,  2]}\n", "a: {c: [1, 2], b: \"x\"}\n", "a:   {b: 'x', c: [1,  2]}\n",
		},
		"YAML: a section in the place of a value": {
			"a.yaml", "a: 1\nb: 2\n", "a:\n  c: 1\n", "a:\n  c: 1\nb: 2\n",
		},
		"YAML: a list is replaced whole": {"list.yml", "- a\n- b\n", "- c\n", "- c\n"},
		"TOML: tables merge, arrays replace, comments stay": {
			"config/voicechat.toml",
			"# mine\nport = 24454 # UDP\nhosts = [\n  \"a\", # first\n]\n[codec]\nkind = \"VOIP\"\n\n[limits]\nmtu = 1024\n",
			"port = 24455\nhosts = [\"b\"]\n[codec]\nrate = 48000\n[new.table]\nx = true\n",
			"# mine\nport = 24455 # UDP\nhosts = ['b']\n[codec]\nkind = \"VOIP\"\nrate = 48000\n\n[limits]\nmtu = 1024\n\n[new.table]\nx = true\n",
		},
		"TOML: equal values change no byte": {"a.toml", "a='x' # y\n", "a = \"x\"\n", "a='x' # y\n"},
		"TOML: an inline table is rewritten": {
			"a.toml", "# mine\na = {b = 1}\n", "[a]\nc = 2\n", "[a]\nb = 1\nc = 2\n",
		},
		"TOML: a quoted key": {"a.toml", "\"a b\" = 1 # one\n", "\"a b\" = 2\n\"c.d\" = 3\n", "\"a b\" = 2 # one\n'c.d' = 3\n"},
		"JSON: objects merge, arrays replace": {
			"config/mod.json", `{"a": {"b": 1, "c": [1, 2]}, "big": 12345678901234567890}`, `{"a": {"c": [3], "d": "<x>"}}`,
			`{"a": {"b": 1, "c": [3], "d": "<x>"}, "big": 12345678901234567890}`,
		},
		"JSON: equal values change no byte": {"a.json", `{"a":1, "b": [ ]}`, `{"b": []}`, `{"a":1, "b": [ ]}`},
		"JSON: a list is replaced whole":    {"ops.json", `[{"name": "a"}]`, `[]`, `[]`},
		"properties: key by key": {
			"config/x.properties", "# mine\na=1\nb=2\n", "b = 3\nc=${SPAWNERY_SERVER}\n", "# mine\na=1\nb=3\nc=survival-2\n",
		},
		"anything else is replaced whole": {"motd.txt", "old\n", "Welcome to ${SPAWNERY_GROUP} $${x}!", "Welcome to survival ${x}!"},
		"a binary file is unchanged":      {"server-icon.png", "", "\x89PNG\x00${FOO}", "\x89PNG\x00${FOO}"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			got, err := applyTwice(t, survival(), []gameconfig.Overlay{overlay(test.path, test.over)}, []byte(test.existing))
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("%s (-want +got):\n%s", test.path, diff)
			}
		})
	}
}

// Placeholders are replaced after parsing, so special characters in a value cannot change the
// file's structure.
func TestPlaceholderValuesAreEscaped(t *testing.T) {
	tests := map[string]struct{ path, over, want string }{
		"YAML": {
			"plugins/LuckPerms/config.yml",
			"# kept: $${x}\nserver: ${SPAWNERY_SERVER}\n\"${SPAWNERY_GROUP}\": ${SPAWNERY_ORDINAL}\n" +
				"data:\n  password: ${env:PASSWORD}\n  port: ${env:PORT}\n  text: \"${env:PORT}\"\n  none: ${env:EMPTY}\n  raw: $${a} $1\n",
			"# kept: $${x}\nserver: survival-2\n\"survival\": 2\ndata:\n  password: |-\n    it's: a \"#${SPAWNERY_GROUP}\n    [x]\n" +
				"  port: 3306\n  text: \"3306\"\n  none: \"\"\n  raw: ${a} $1\n",
		},
		"TOML": {
			"a.toml", "# mine\nname = \"${SPAWNERY_SERVER}\" # who\npass = \"${env:PASSWORD}\"\n",
			"# mine\nname = 'survival-2' # who\npass = \"it's: a \\\"#${SPAWNERY_GROUP}\\n[x]\"\n",
		},
		"a key of TOML": {"a.toml", "\"${SPAWNERY_GROUP}\" = 1\n", "survival = 1\n"},
		"a key of JSON": {"a.json", `{"${SPAWNERY_GROUP}": 1}`, "{\n  \"survival\": 1\n}\n"},
		"JSON": {
			"a.json", `{"p": ["${env:PASSWORD}"], "n": 1}`,
			"{\n  \"n\": 1,\n  \"p\": [\n    \"it's: a \\\"#${SPAWNERY_GROUP}\\n[x]\"\n  ]\n}\n",
		},
		"properties": {"a.properties", "p=${env:PASSWORD}\n", "p=it's: a \"#${SPAWNERY_GROUP}\\n[x]\n"},
		"text":       {"a.txt", "$$${env:PORT}", "$${env:PORT}"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			got, err := applyTwice(t, survival(), []gameconfig.Overlay{overlay(test.path, test.over)}, nil)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("%s (-want +got):\n%s", test.path, diff)
			}
		})
	}
}

func TestLaterOverlayWins(t *testing.T) {
	got, err := applyTwice(t, lobby(), []gameconfig.Overlay{
		overlay("bukkit.yml", "a: 1\nb: 1\n"), overlay("bukkit.yml", "b: 2\nc: 2\n"),
	}, []byte("b: 0\nz: 0\n"))
	if want := "b: 2\nz: 0\na: 1\nc: 2\n"; err != nil || got != want {
		t.Errorf("got %q (%v), want %q", got, err, want)
	}
}

func TestPrecedenceOfPropertiesOverlayAndOperator(t *testing.T) {
	spec := lobby()
	spec.Properties = map[string]string{"difficulty": "easy", "view-distance": "6"}
	got, err := applyTwice(t, spec, []gameconfig.Overlay{overlay("server.properties", "difficulty=hard\nmotd=Lobby ${SPAWNERY_SERVER}\n")}, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"difficulty=hard\n", "view-distance=6\n", "motd=Lobby lobby-ab2c\n", "online-mode=false\n"} {
		if !strings.Contains(got, want) {
			t.Errorf("server.properties lacks %q:\n%s", want, got)
		}
	}
}

func TestOverlayKeepsPreparedSettings(t *testing.T) {
	fabric := lobby()
	fabric.Flavor = serverspec.FlavorFabric
	tests := map[string]struct {
		spec             serverspec.Spec
		path, over, want string
	}{
		"Paper": {
			lobby(), "config/paper-global.yml", "proxies:\n  bungee-cord: {online-mode: false}\nwatchdog: {early-warning-every: 1}\n",
			"proxies:\n  velocity:\n    enabled: true\n    online-mode: true\n    secret: \"for\\\"war:ding #secret\"\n" +
				"  bungee-cord:\n    enabled: false\n    online-mode: false\nmisc:\n  connection-throttle: -1\nwatchdog: {early-warning-every: 1}\n",
		},
		"Fabric": {
			fabric, "config/FabricProxy-Lite.toml", "hackEarlySend = true\n",
			"secret = 'for\"war:ding #secret'\nhackEarlySend = true\n",
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			got, err := applyTwice(t, test.spec, []gameconfig.Overlay{overlay(test.path, test.over)}, nil)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("%s (-want +got):\n%s", test.path, diff)
			}
		})
	}
}

func TestOverlayErrorNamesFileKeyAndLine(t *testing.T) {
	tests := map[string]struct{ path, existing, over, want string }{
		"an unknown placeholder": {
			"spigot.yml", "", "a: 1\nb: ${SERVER}\n",
			"spigot.yml (key file of the ConfigMap tuning): line 2: unknown placeholder ${SERVER}; the " +
				"placeholders are ${SPAWNERY_GROUP}, ${SPAWNERY_SERVER}; write $${ for a literal ${",
		},
		"a placeholder in a comment": {"a.toml", "", "a = 1\n\n# ${x}\n", "a.toml (key file of the ConfigMap tuning): line 3: unknown placeholder ${x}"},
		"a variable that is not listed": {
			"a.json", "", "{\n\"a\": \"${env:HOME}\"}",
			"a.json (key file of the ConfigMap tuning): line 2: ${env:HOME}: list HOME in spec.server.overlayEnv",
		},
		"an ordinal in an ephemeral group": {
			"a.txt", "", "${SPAWNERY_ORDINAL}", "a.txt (key file of the ConfigMap tuning): line 1: ${SPAWNERY_ORDINAL} has a value in Persistent groups only",
		},
		"an unclosed placeholder": {
			"a.properties", "", "a=1\nb=${SPAWNERY_SERVER\nc=}", "a.properties (key file of the ConfigMap tuning): line 2: a placeholder has no closing }",
		},
		"a placeholder behind an escape": {
			"a.json", "", `{"a": "\u0024{FOO}"}`, "a.json (key file of the ConfigMap tuning): a: unknown placeholder ${FOO}",
		},
		"invalid YAML": {"a.yml", "", "a: [\n", "a.yml (key file of the ConfigMap tuning): invalid YAML: "},
		"invalid TOML": {"a.toml", "", "a = 1\nb\n", "a.toml (key file of the ConfigMap tuning): invalid TOML in line 2: "},
		"invalid JSON": {"a.json", "", "{\n\"a\": 1\n\"b\": 2}\n", "a.json (key file of the ConfigMap tuning): invalid JSON in line 3: "},
		"JSON with trailing text": {
			"a.json", "", "{} {}", "a.json (key file of the ConfigMap tuning): invalid JSON in line 1: unexpected text after the value",
		},
		"an existing file that cannot be read": {
			"a.json", "{ /* no end", "{}", "a.json (key file of the ConfigMap tuning): existing file: invalid JSON",
		},
		"several documents": {
			"a.yml", "a: 1\n---\nb: 1\n", "a: 2\n", "a.yml (key file of the ConfigMap tuning): existing file: a file with several documents cannot be merged",
		},
		"a list as a key":      {"a.yml", "", "? [a]\n: 1\n", "a.yml (key file of the ConfigMap tuning): line 1: a key must not be a list or a map"},
		"the EULA":             {"eula.txt", "", "eula=true", "configOverlay: eula.txt is managed by the operator: use spec.server.acceptEula"},
		"a path with ..":       {"../x", "", "", "configOverlay: ../x must be a path within the data directory"},
		"a path with ./":       {"./server.properties", "", "", "configOverlay: ./server.properties must be a path within"},
		"an absolute path":     {"/etc/passwd", "", "", "configOverlay: /etc/passwd must be a path within"},
		"the directory itself": {".", "", "", "configOverlay: . must be a path within"},
		"a reserved file name": {".spawnery-write-test", "", "", "configOverlay: .spawnery-write-test: names that contain .spawnery- are reserved for the operator"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			var existing []byte
			if test.existing != "" {
				existing = []byte(test.existing)
			}
			got, err := applyTwice(t, lobby(), []gameconfig.Overlay{overlay(test.path, test.over)}, existing)
			if err == nil || !strings.HasPrefix(err.Error(), test.want) {
				t.Errorf("got %q, %v, want %q", got, err, test.want)
			}
		})
	}
}

func TestMissingOverlayVariableIsReported(t *testing.T) {
	spec := lobby()
	spec.OverlayEnv = []string{"MISSING"}
	_, err := gameconfig.PlaceholderValues(spec, lookupVariable)
	if err == nil || err.Error() != "spec.server.overlayEnv lists MISSING, but the container has no such variable: set it in spec.env" {
		t.Errorf("got %v", err)
	}
}

func TestOverlayCannotSetReservedKeys(t *testing.T) {
	type row struct {
		flavor           serverspec.Flavor
		path, over, want string
	}
	tests := map[string]row{
		"the PROXY protocol":          {serverspec.FlavorPaper, "config/paper-global.yml", "proxies: {proxy-protocol: yes}", "proxies.proxy-protocol cannot be set by spec.configOverlay: the proxies do not send the PROXY protocol"},
		"a list for a parent section": {serverspec.FlavorPaper, "config/paper-global.yml", "proxies: []", "proxies cannot be set by spec.configOverlay"},
		"a child of a reserved key":   {serverspec.FlavorPaper, "config/paper-global.yml", "proxies: {velocity: {secret: {a: 1}}}", "proxies.velocity.secret.a cannot be set by spec.configOverlay"},
		"a section for the value":     {serverspec.FlavorPaper, "config/paper-global.yml", "proxies: {velocity: {enabled: {}}}", "proxies.velocity.enabled cannot be set by spec.configOverlay"},
		"a key that is repeated":      {serverspec.FlavorPaper, "config/paper-global.yml", "proxies: {proxy-protocol: false, proxy-protocol: true}", "proxies.proxy-protocol cannot be set"},
		"the whole file":              {serverspec.FlavorPaper, "config/paper-global.yml", "- a\n", "the file must be a map of settings, but line 1 has a list or a single value"},
		"a merge key":                 {serverspec.FlavorPaper, "config/paper-global.yml", "<<: {proxies: {proxy-protocol: true}}", "proxies.proxy-protocol cannot be set"},
		"below Fabric's secret":       {serverspec.FlavorFabric, "config/FabricProxy-Lite.toml", "secret.a = 'a'", "secret.a cannot be set by spec.configOverlay: use the Network's forwardingSecretRef"},
		"an escaped property":         {serverspec.FlavorPaper, "server.properties", "max\\-players=7", "max-players cannot be set by spec.configOverlay"},
	}
	for _, reserved := range gameconfig.ReservedProperties() {
		key := strings.ReplaceAll(reserved.Name, "*", "port")
		tests["the property "+key] = row{serverspec.FlavorVanilla, "server.properties", key + "=1", key + " cannot be set by spec.configOverlay: " + reserved.Hint}
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			spec := lobby()
			spec.Flavor = test.flavor
			got, err := applyTwice(t, spec, []gameconfig.Overlay{overlay(test.path, test.over)}, nil)
			want := test.path + " (key file of the ConfigMap tuning): " + test.want
			if err == nil || !strings.HasPrefix(err.Error(), want) {
				t.Errorf("got %q, %v, want %q", got, err, want)
			}
		})
	}
}

func TestUnpreparedFilesHaveNoReservedKeys(t *testing.T) {
	unforwarded := lobby()
	unforwarded.Flavor, unforwarded.Forwarding = serverspec.FlavorFabric, serverspec.ForwardingNone
	custom := lobby()
	custom.Flavor = serverspec.FlavorCustom
	for name, test := range map[string]struct {
		spec       serverspec.Spec
		path, over string
	}{
		"a custom image's forwarding settings": {custom, "config/paper-global.yml", "proxies:\n  velocity:\n    secret: mine\nsomething: new\n"},
		"Fabric's mod for other proxies":       {unforwarded, "config/FabricProxy-Lite.toml", "secret = 'mine'\n"},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := applyTwice(t, test.spec, []gameconfig.Overlay{overlay(test.path, test.over)}, nil)
			if err != nil || got != test.over {
				t.Errorf("got %q, %v, want %q", got, err, test.over)
			}
		})
	}
}

func TestTypingErrorIsRejectedUnlessAllowedOrExisting(t *testing.T) {
	fabric := lobby()
	fabric.Flavor = serverspec.FlavorFabric
	tests := map[string]struct {
		spec                       serverspec.Spec
		path, over, existing, want string
	}{
		"server.properties": {lobby(), "server.properties", "view-distnace=8\n", "view-distnace=6\n", "view-distnace looks like a typo for view-distance"},
		"Paper": {
			lobby(), "config/paper-global.yml", "spark: {enable: true}\n", "spark: {enable: false}\n", "spark.enable looks like a typo for spark.enabled",
		},
		"Fabric": {fabric, "config/FabricProxy-Lite.toml", "hackonlinemode = true\n", "hackonlinemode = false\n", "hackonlinemode looks like a typo for hackOnlineMode"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			file := overlay(test.path, test.over)
			_, err := applyTwice(t, test.spec, []gameconfig.Overlay{file}, nil)
			want := test.path + " (key file of the ConfigMap tuning): " + test.want + ": " +
				"correct it, or set unknownKeys: Allow on its spec.configOverlay item if the key is valid"
			if err == nil || err.Error() != want {
				t.Errorf("got %v, want %q", err, want)
			}
			if _, err := applyTwice(t, test.spec, []gameconfig.Overlay{file}, []byte(test.existing)); err != nil {
				t.Errorf("the existing file has the key: got %v, want no error", err)
			}
			file.UnknownKeys = serverspec.UnknownKeysAllow
			if _, err := applyTwice(t, test.spec, []gameconfig.Overlay{file}, nil); err != nil {
				t.Errorf("with unknownKeys: Allow: got %v, want no error", err)
			}
		})
	}
}

func TestKnownKeyListsHaveSourceAndNoAdjacentDuplicates(t *testing.T) {
	files, err := filepath.Glob("known/*.txt")
	if err != nil || len(files) != 3 {
		t.Fatalf("%v, %v", files, err)
	}
	for _, file := range files {
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		var keys []string
		for line := range strings.Lines(string(content)) {
			if key, _, _ := strings.Cut(strings.TrimSpace(line), " "); key != "#" {
				keys = append(keys, key)
			}
		}
		if len(keys) != len(slices.Compact(slices.Clone(keys))) || !strings.Contains(string(content), "https://") {
			t.Errorf("%s has a key twice or no source", file)
		}
	}
}
