// SPDX-License-Identifier: Apache-2.0

package gameconfig_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/itzg"
)

func specWithEnvFrom(flavor serverspec.Flavor) serverspec.Spec {
	return serverspec.Spec{Flavor: flavor, Forwarding: serverspec.ForwardingVelocity, EnvFrom: serverspec.EnvFromCheck{
		Sources: []string{"ConfigMap settings", "Secret tokens"}, Shadowed: []string{"MEMORY"},
	}}
}

func TestEnvFromCannotSetAnyReservedVariable(t *testing.T) {
	for _, reserved := range gameconfig.ReservedVariables() {
		name := strings.Replace(reserved.Name, "*", "ANY", 1)
		err := gameconfig.CheckEnvFrom(specWithEnvFrom(serverspec.FlavorPaper), []string{"SPAWNERY_FROM_1_" + name + "=hidden=value"})
		want := "spec.envFrom[1]: remove " + name + " from the Secret tokens: " + reserved.Hint
		if got := fmt.Sprint(err); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestCheckEnvFrom(t *testing.T) {
	for name, tt := range map[string]struct {
		flavor      serverspec.Flavor
		environment []string
		want        string
	}{
		"ordinary variables pass":                       {environment: []string{"SPAWNERY_FROM_0_MOTD=EULA", "SPAWNERY_FROM_1_DB_SERVER_PORT=1"}, want: "<nil>"},
		"the container's own variables are not checked": {environment: []string{"SPAWNERY_SERVER_SPEC={}", "EULA=TRUE"}, want: "<nil>"},
		"Fabric's secret is free on Paper":              {environment: []string{"SPAWNERY_FROM_0_FABRIC_PROXY_SECRET_FILE=x"}, want: "<nil>"},
		"Fabric's secret is reserved on Fabric": {
			flavor: serverspec.FlavorFabric, environment: []string{"SPAWNERY_FROM_0_FABRIC_PROXY_SECRET_FILE=x"},
			want: "spec.envFrom[0]: remove FABRIC_PROXY_SECRET_FILE from the ConfigMap settings: use the Network's forwardingSecretRef",
		},
		"all problems are listed": {
			environment: []string{"SPAWNERY_FROM_0_MEMORY=6G", "SPAWNERY_FROM_0_EULA="},
			want: "spec.envFrom[0]: remove EULA from the ConfigMap settings: use spec.server.acceptEula; " +
				"spec.envFrom[0]: remove MEMORY from the ConfigMap settings: set it in spec.env; otherwise the operator overrides your value",
		},
	} {
		t.Run(name, func(t *testing.T) {
			if got := fmt.Sprint(gameconfig.CheckEnvFrom(specWithEnvFrom(tt.flavor), tt.environment)); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

func TestShadowedVariablesAreThoseThatTheOperatorDerives(t *testing.T) {
	limited := func(name string) itzg.Container {
		return itzg.Container{MemoryLimit: 1 << 30, Env: itzg.Env{name: {Text: "1"}}}
	}
	for name, tt := range map[string]struct {
		properties map[string]string
		container  itzg.Container
		want       string
	}{
		"no memory limit":     {},
		"a memory limit":      {container: limited("OTHER"), want: "INIT_MEMORY MAX_MEMORY MEMORY"},
		"a heap in spec.env":  {container: limited("MEMORY")},
		"an RCON property":    {properties: map[string]string{"rcon.port": "1"}, want: "RCON_PORT"},
		"a heap in megabytes": {container: limited("USE_AIKAR_FLAGS"), want: "INIT_MEMORY JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS JVM_OPTS JVM_XX_OPTS MAX_MEMORY MEMORY"},
	} {
		t.Run(name, func(t *testing.T) {
			got := gameconfig.ShadowedVariables(serverspec.Spec{Properties: tt.properties}, tt.container)
			if diff := cmp.Diff(tt.want, strings.Join(got, " ")); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}
