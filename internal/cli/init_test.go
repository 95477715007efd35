// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

func TestInitWritesWhatTheFlagsSelect(t *testing.T) {
	for name, row := range map[string]struct {
		flags string
		want  []string
	}{
		"the defaults": {
			"", []string{"namespace: minecraft", "onlineMode: true", "port: 30565", "value: PAPER", `value: "26.3"`, "2026.12.2-java25"},
		},
		"an older version needs Java 21":  {"--version 1.21", []string{`value: "1.21"`, "2026.12.2-java21"}},
		"Fabric needs two mods":           {"--type Fabric", []string{"flavor: Fabric", `"fabric-api,fabricproxy-lite"`}},
		"Folia has no management server":  {"--type folia", []string{"value: FOLIA", "managementServer: Disabled"}},
		"vanilla has no forwarding":       {"--type vanilla --authentication proxy", []string{"kind: ProxyGroup", "forwarding: None", "warning: vanilla has no forwarding"}},
		"Pufferfish":                      {"--type pufferfish", []string{`{name: PUFFERFISH_CONFIG_REPO, value: ""}`}},
		"LATEST runs behind the proxy":    {"--version latest", []string{"kind: ProxyGroup", `value: "LATEST"`, "-java25"}},
		"a load balancer":                 {"--load-balancer", []string{"type: LoadBalancer"}},
		"an unusual node port":            {"--node-port 25565", []string{"port: 25565", "warning: most clusters allow only"}},
		"offline mode":                    {"--offline", []string{"onlineMode: false"}},
		"names that YAML would misread":   {"--name no -n 2026", []string{`name: "no"`, `namespace: "2026"`}},
		"an image and sizes of one's own": {"--image example.com/paper:1 --memory 2Gi --world-size 1Ti", []string{"image: example.com/paper:1", "memory: 2Gi", "size: 1Ti"}},
	} {
		t.Run(name, func(t *testing.T) {
			printed, err := runCommand(t, "init --accept-eula "+row.flags, "")
			if err != nil {
				t.Fatal(err)
			}
			for _, want := range row.want {
				if !strings.Contains(printed, want) {
					t.Errorf("the output does not contain %q:\n%s", want, printed)
				}
			}
		})
	}
}

func TestInitWritesOneServer(t *testing.T) {
	for flags, wanted := range map[string][]string{
		"--type vanilla":                     {"note: the manifest has one server", "flavor: Vanilla", "forwarding: None", "nodePort: 30565"},
		"--type forge --version 1.12.2":      {"value: FORGE", "flavor: Custom", "-java8"},
		"--type modrinth --version 1.20.1":   {"-java17", "add MODRINTH_MODPACK to spec.env", "a modpack may turn the whitelist on"},
		"--type gtnh":                        {"-java25", `"1.7.10"`, "memory: 8Gi", "size: 20Gi"},
		"--type gtnh --memory 12Gi":          {"memory: 12Gi"},
		"--version snapshot --load-balancer": {"because SNAPSHOT can move to a version", `value: "SNAPSHOT"`, "-java25", "type: LoadBalancer"},
		"--version latest --image own/paper": {"because LATEST can move to a version"},
		"--version 26.4.9": {
			`value: "26.4.9"`, "only for the Minecraft releases from 1.20.5", "warning: Paper has no stable build for Minecraft 26.4.9",
		},
		"--type fabric --authentication Game": {"flavor: Fabric"},
		"--authentication game --offline":     {"confirmBypass: true", "warning: everyone who reaches the server"},
	} {
		t.Run(flags, func(t *testing.T) {
			printed, err := runCommand(t, "init --accept-eula "+flags, "")
			if err != nil || strings.Count(printed, "\nkind: ") != 2 || strings.Contains(printed, "fabricproxy-lite") {
				t.Fatalf("error = %v, want a Network and one ServerGroup without forwarding:\n%s", err, printed)
			}
			for _, want := range append(wanted, "authentication: Game", "expose:") {
				if !strings.Contains(printed, want) {
					t.Errorf("the output does not contain %q:\n%s", want, printed)
				}
			}
		})
	}
}

func TestInitSaysHowAPlayerIsAdmitted(t *testing.T) {
	t.Chdir(t.TempDir())
	for flags, want := range map[string][2]bool{
		"--authentication game": {true, false}, "--version snapshot -f new.yaml": {true, false},
		"--version 1.20.1 -f old.yaml": {true, true}, "-f network.yaml": {false, false},
	} {
		printed, err := runCommand(t, "init --accept-eula "+flags, "")
		got := [2]bool{strings.Contains(printed, "spawnery allowlist add NAME -n minecraft"), strings.Contains(printed, "spawnery allowlist on -n minecraft")}
		if err != nil || got != want {
			t.Errorf("%s: prints allowlist add and allowlist on: %v, want %v; error = %v\n%s", flags, got, want, err, printed)
		}
	}
}

func TestInitSaysWhichClientCanJoin(t *testing.T) {
	const selectOld = "note: players must select Minecraft %s in their launcher"
	const both = "note: Paper has no stable build for Minecraft 26.4.1, so this runs 26.3 with ViaVersion; players must select 26.4.1 (Latest release) or 26.3\n"
	for flags, want := range map[string]struct {
		version, note string
		plugins       int
	}{
		"":                                 {"26.3", both, 2},
		"--authentication game":            {"26.3", both, 1},
		"--version 26.4.1":                 {version: "26.4.1"},
		"--type vanilla":                   {version: "26.4.1"},
		"--version latest":                 {version: "LATEST"},
		"--type modrinth --version 1.20.1": {version: "1.20.1"},
		"--version 26.4":                   {version: "26.4", note: fmt.Sprintf(selectOld, "26.4")},
		"--type fabric":                    {version: "26.3", note: fmt.Sprintf(selectOld, "26.3")},
	} {
		printed, err := runCommand(t, "init --accept-eula "+flags, "")
		if err != nil || !strings.Contains(printed, `value: "`+want.version+`"`) || strings.Count(printed, `"viaversion?"`) != want.plugins ||
			!strings.Contains(printed, want.note) || strings.Contains(printed, "players must select") != (want.note != "") {
			t.Errorf("init %s: error = %v, want %+v:\n%s", flags, err, want, printed)
		}
	}
}

func TestInitRefusesInvalidFlags(t *testing.T) {
	for name, row := range map[string]struct{ flags, want string }{
		"no EULA":                 {"--accept-eula=false", "read https://aka.ms/MinecraftEULA, then add --accept-eula"},
		"an unknown type":         {"--type spgiot", `--type "spgiot" is unknown; use one of arclight, `},
		"an old version":          {"--version 1.6.4", `--version "1.6.4" is not supported; use version 1.7 or later`},
		"no version":              {"--version newest", `--version "newest" is not supported`},
		"a proxy for an old one":  {"--version 1.20.4 --authentication proxy", "only for the Minecraft releases from 1.20.5 to "},
		"a proxy for Forge":       {"--type forge --authentication proxy", "cannot configure forwarding for the type forge; use --authentication game"},
		"an unknown mode":         {"--authentication mojang", "use proxy or game"},
		"a modpack's version":     {"--type modrinth", "--type modrinth needs --version"},
		"another version of GTNH": {"--type gtnh --version 1.20.1", "runs only Minecraft 1.7.10"},
		"a moving version":        {"--version snapshot --authentication proxy", "--authentication proxy does not work"},
		"a name in upper case":    {"--name MyNet", `--name "MyNet" is not a valid name`},
		"a name that is long":     {"--name " + strings.Repeat("a", 60), "the flags produce an invalid Network: the name must be"},
		"an invalid namespace":    {"-n my_net", `--namespace "my_net" is not a valid name`},
		"memory without a unit":   {"--memory 4096", `--memory is "4096"; specify at least 256Mi, with a unit such as 4Gi`},
		"an unknown unit":         {"--world-size 10GB", `--world-size is "10GB"`},
		"no port":                 {"--node-port 0", "--node-port is 0"},
		"two ways to expose":      {"--node-port 30001 --load-balancer", "none of the others can be"},
	} {
		t.Run(name, func(t *testing.T) {
			printed, err := runCommand(t, "init --accept-eula "+row.flags, "")
			if err == nil || !strings.Contains(err.Error(), row.want) || printed != "" {
				t.Errorf("output = %q, error = %v\nwant no output and %s", printed, err, row.want)
			}
		})
	}
}

func TestInitNeverOverwrites(t *testing.T) {
	t.Chdir(t.TempDir())
	const line = "init --accept-eula -f network.yaml"
	if printed, err := runCommand(t, line, ""); err != nil || !strings.Contains(printed, "kubectl apply -f network.yaml") {
		t.Fatalf("output = %q, %v, want the next steps", printed, err)
	}
	if _, err := runCommand(t, line+" --type folia", ""); err == nil || !strings.Contains(err.Error(), "network.yaml already exists") {
		t.Errorf("error = %v, want a refusal", err)
	}
	if content, err := os.ReadFile("network.yaml"); err != nil || !strings.Contains(string(content), "value: PAPER") {
		t.Errorf("network.yaml = %q, %v, want the first manifest", content, err)
	}
}

func TestSimulateReadsWhatInitWrites(t *testing.T) {
	manifest, err := runCommand(t, "init --accept-eula", "")
	if err != nil {
		t.Fatal(err)
	}
	printed, err := runCommand(t, "simulate -f - --group hub --shape event --peak 20", manifest)
	if err != nil || !strings.Contains(printed, "group hub") {
		t.Errorf("error = %v, want a report; output:\n%s", err, printed)
	}
}
