// SPDX-License-Identifier: Apache-2.0

package gameconfig_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/itzg"
)

func lobby() serverspec.Spec {
	return serverspec.Spec{
		Server: "lobby-ab2c", Group: "lobby", Flavor: serverspec.FlavorPaper,
		DataDir: "/data", Port: 25565, MaxPlayers: 50,
		Forwarding: serverspec.ForwardingVelocity, OnlineMode: true,
		GraceSeconds: 60, StopToken: "s",
	}
}

// limitedContainer returns a container with a limit of 8 GiB and these user variables.
func limitedContainer(env map[string]string) itzg.Container {
	container := itzg.Container{MemoryLimit: 8 << 30, Env: itzg.Env{}}
	for name, value := range env {
		container.Env[name] = itzg.Value{Text: value}
	}
	return container
}

func TestEveryGameContainerGetsTheSettingsAsVariables(t *testing.T) {
	spec := lobby()
	spec.AcceptEULA = true
	got := gameconfig.Variables(spec, limitedContainer(nil))
	want := []gameconfig.Variable{
		{"SERVER_PORT", "25565"},
		{"ONLINE_MODE", "FALSE"},
		{"MAX_PLAYERS", "50"},
		{"ENABLE_STATUS", "TRUE"},
		{"MANAGEMENT_SERVER_ENABLED", "TRUE"},
		{"MANAGEMENT_SERVER_HOST", "127.0.0.1"},
		{"MANAGEMENT_SERVER_PORT", "25585"},
		{"MANAGEMENT_SERVER_TLS_ENABLED", "FALSE"},
		{"STOP_DURATION", "50"},
		{"EULA", "TRUE"},
		{"INIT_MEMORY", "50%"},
		{"MAX_MEMORY", "75%"},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("variables (-want +got):\n%s", diff)
	}
}

func TestVariablesFollowTheSpec(t *testing.T) {
	tests := map[string]struct {
		change     func(*serverspec.Spec)
		container  itzg.Container
		name, want string
	}{
		"no EULA unless the user accepts it":  {func(*serverspec.Spec) {}, itzg.Container{}, "EULA", ""},
		"no heap size without a memory limit": {func(*serverspec.Spec) {}, itzg.Container{}, "MAX_MEMORY", ""},
		"the user's heap size is kept": {
			func(*serverspec.Spec) {},
			limitedContainer(map[string]string{"TYPE": "PAPER", "MEMORY": "2G"}),
			"MAX_MEMORY", "",
		},
		"a short grace leaves a second": {func(s *serverspec.Spec) { s.GraceSeconds = 5 }, itzg.Container{}, "STOP_DURATION", "1"},
		"the management port avoids the game's port": {
			func(s *serverspec.Spec) { s.Port = 25585 },
			itzg.Container{},
			"MANAGEMENT_SERVER_PORT", "25586",
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			spec := lobby()
			test.change(&spec)
			got := ""
			for _, variable := range gameconfig.Variables(spec, test.container) {
				if variable.Name == test.name {
					got = variable.Value
				}
			}
			if got != test.want {
				t.Errorf("%s = %q, want %q", test.name, got, test.want)
			}
		})
	}
}

func TestPassedVariablesAreReserved(t *testing.T) {
	spec := lobby()
	spec.AcceptEULA = true
	for _, variable := range gameconfig.Variables(spec, itzg.Container{}) {
		refused := false
		for _, reserved := range gameconfig.ReservedVariables() {
			prefix, wildcard := strings.CutSuffix(reserved.Name, "*")
			refused = refused || variable.Name == reserved.Name || wildcard && strings.HasPrefix(variable.Name, prefix)
		}
		if !refused {
			t.Errorf("%s is passed to the game but not refused in env", variable.Name)
		}
	}
}

func TestTheManagementServerCanBeTurnedOff(t *testing.T) {
	spec := lobby()
	spec.ManagementDisabled = true
	if got := gameEnv(spec, itzg.Container{})["MANAGEMENT_SERVER_ENABLED"]; got != "FALSE" {
		t.Errorf("MANAGEMENT_SERVER_ENABLED = %q, want FALSE", got)
	}
	if file := render(t, spec, t.TempDir())["server.properties"]; !strings.Contains(file, "management-server-enabled=false\n") {
		t.Errorf("server.properties leaves the management server on:\n%s", file)
	}
}
