// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

func TestAgentsThatLackAFeatureAreListed(t *testing.T) {
	const (
		world  = "type: Persistent"
		backup = "type: Persistent, backup: {repository: {secretRef: {name: s3}}}"
		gates  = "type: Ephemeral, server: {readinessGates: [map]}"
		game   = "type: Persistent, server: {authentication: Game}"
		login  = "spec.server.authentication needs 0.4"
	)
	for name, row := range map[string]struct {
		manager, spec string
		agents        []string
		want          string
	}{
		"no new feature":         {"0.4.0", "type: Ephemeral", []string{"0.2.0"}, ""},
		"current agents":         {"0.4.1", backup, []string{"0.4.1", "0.4.0", "1.0.0"}, ""},
		"a feature that it has":  {"0.4.0", backup, []string{"0.3.0"}, ""},
		"two features":           {"0.4.0", backup + ", server: {authentication: Game}", []string{"0.3.0", "0.2.0"}, "a-0 (0.3), a-1 (0.2): spec.backup needs 0.3, " + login},
		"private worlds":         {"0.3.0", world + ", privateWorlds: {maxAwake: 1}", []string{"0.2.0"}, "a-0 (0.2): spec.privateWorlds needs 0.3"},
		"readiness gates":        {"0.4.0", gates, []string{"0.3.0", "v0.2.1"}, "a-1 (0.2): spec.server.readinessGates needs 0.3"},
		"ConfigMaps":             {"0.4.0", "type: Ephemeral, rolloutOnConfigMapChange: true", []string{"0.2.0"}, "a-0 (0.2): spec.rolloutOnConfigMapChange needs 0.3"},
		"ConfigMaps, turned off": {"0.4.0", "type: Ephemeral, rolloutOnConfigMapChange: false", []string{"0.2.0"}, ""},
		"logins by the game":     {"0.4.0", game, []string{"0.4.0", "0.3.9"}, "a-1 (0.3): " + login},
		"sleep has a fallback":   {"0.3.0", world + ", sleep: {afterSeconds: 60}", []string{"0.2.0"}, ""},
		"a prerelease":           {"0.4.0", game, []string{"0.4.0-rc.1"}, ""},
		"unknown agent versions": {"0.4.0", backup, []string{"", "dev"}, ""},
		"an unknown own version": {"dev", backup, []string{"0.2.0"}, ""},
		"an equally old manager": {"0.3.1", game, []string{"0.3.0"}, ""},
		"many agents":            {"0.4.0", game, slices.Repeat([]string{"0.3.0"}, 7), "a-0 (0.3), a-1 (0.3), a-2 (0.3), a-3 (0.3), a-4 (0.3), and 2 more: " + login},
	} {
		t.Run(name, func(t *testing.T) {
			var group v1alpha1.ServerGroup
			if err := yaml.UnmarshalStrict([]byte("spec: {"+row.spec+"}"), &group); err != nil {
				t.Fatal(err)
			}
			var agents []Peer
			for i, version := range row.agents {
				agents = append(agents, Peer{Pod: fmt.Sprint("a-", i), Version: version})
			}
			got := OutdatedAgents(row.manager, &group, agents)
			if strings.TrimPrefix(got, lackingPrefix) != row.want {
				t.Errorf("got %q, want %q after the prefix", got, row.want)
			}
		})
	}
}

func TestUnsupportedAgentsComeBeforeMissingFeatures(t *testing.T) {
	group := &v1alpha1.ServerGroup{Spec: v1alpha1.ServerGroupSpec{Server: v1alpha1.GameServer{Authentication: v1alpha1.AuthenticationGame}}}
	got := OutdatedAgents("0.4.0", group, []Peer{{"a-0", "0.3.0"}, {"a-1", "0.1.0"}})
	if !strings.HasSuffix(got, "older versions run in a-1 (0.1)") {
		t.Errorf("got %q, want only the unsupported agent", got)
	}
}

func TestUpgradePageListsTheFieldsThatNeedAnAgent(t *testing.T) {
	page, err := os.ReadFile("../../../docs/operations/upgrade.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, feature := range agentFeatures {
		field, isField := strings.CutPrefix(feature.name, "spec.")
		if isField && !regexp.MustCompile(`\| an agent of `+feature.since.String()+".*`"+field).Match(page) {
			t.Errorf("add %s to the row for agents of %s in docs/operations/upgrade.md", field, feature.since)
		}
	}
}
