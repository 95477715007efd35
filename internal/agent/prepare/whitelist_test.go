// SPDX-License-Identifier: Apache-2.0

package prepare_test

import (
	"path/filepath"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/agent/prepare"
	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

func TestANewWorldThatAuthenticatesKeepsTheGamesWhitelist(t *testing.T) {
	on, off := keys{"white-list": "true"}, keys{"white-list": "false"}
	for name, test := range map[string]struct {
		forwarding    serverspec.Forwarding
		version, file string
		// specs holds the properties of each start.
		specs  []keys
		wantOn bool
	}{
		"a new world":                     {serverspec.ForwardingGame, "26.3", "", []keys{nil}, true},
		"a new world of an older version": {serverspec.ForwardingGame, "1.21.4", "", []keys{nil}, false},
		"a template without the key":      {serverspec.ForwardingGame, "26.3", "pvp=false\n", []keys{nil}, true},
		"true leaves the spec":            {serverspec.ForwardingGame, "26.3", "", []keys{on, nil}, true},
		"false leaves the spec":           {serverspec.ForwardingGame, "26.3", "", []keys{off, nil}, true},
		"the spec turns it off":           {serverspec.ForwardingGame, "26.3", "", []keys{off}, false},
		"an existing open world":          {serverspec.ForwardingGame, "26.3", "white-list=false\n", []keys{nil}, false},
		"an existing private world":       {serverspec.ForwardingGame, "1.21.4", "white-list=true\n", []keys{nil}, true},
		"behind the proxy":                {serverspec.ForwardingVelocity, "26.3", "", []keys{nil}, false},
		"behind the proxy, not forwarded": {serverspec.ForwardingNone, "26.3", "", []keys{nil}, false},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := newConfig(t)
			cfg.Spec.Ordinal, cfg.Spec.Forwarding, cfg.Spec.AcceptEULA = new(int32(0)), test.forwarding, true
			if test.file != "" {
				write(t, filepath.Join(cfg.Spec.DataDir, "server.properties"), test.file, 0o664)
			}
			var game mctest.Settings
			for _, cfg.Spec.Properties = range test.specs {
				err := prepare.Run(t.Context(), cfg)
				if err == nil {
					game, err = mctest.ReadSettings(cfg.Spec.DataDir, func(name string) string { return keys{"VERSION": test.version}[name] })
				}
				if err != nil {
					t.Fatal(err)
				}
			}
			if isOn := game.Admission.Whitelist != ""; isOn != test.wantOn {
				t.Errorf("the whitelist is on: %t, want %t", isOn, test.wantOn)
			}
		})
	}
}

func TestAnUploadWithoutTheKeyDoesNotOpenAWorld(t *testing.T) {
	spec := newConfig(t).Spec
	spec.Forwarding = serverspec.ForwardingGame
	merged, _, err := gameconfig.ReapplyProperties(spec, nil, []byte("white-list=true\n"), []byte("pvp=false\n"))
	if value := gameconfig.ReadProperties(merged)["white-list"]; err != nil || value == "false" {
		t.Errorf("white-list = %q, %v; want the game's default", value, err)
	}
}
