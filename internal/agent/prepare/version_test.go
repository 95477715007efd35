// SPDX-License-Identifier: Apache-2.0

package prepare_test

import (
	"errors"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/agent/prepare"
	"github.com/spawnery/spawnery-operator/internal/agent/upgrademark"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

func TestStartOnANewerVersionIsMarkedAsAnUpgrade(t *testing.T) {
	const record = `{"started":{"image":"game","version":"1.8.9"},"earlier":{"image":"game","version":"1.8.9"}}`
	old := filetree.Tree{"world/level.dat": filetree.Level("1.21.4")}
	for name, test := range map[string]struct {
		files   filetree.Tree
		version string
		want    bool
	}{
		"a newer version":                       {old, "26.3", true},
		"a newer patch":                         {old, "1.21.11", true},
		"the same version":                      {old, "1.21.4", false},
		"an unknown version":                    {old, "", false},
		"a new world":                           {nil, "26.3", false},
		"a level.dat without a version":         {filetree.Tree{"world/level.dat": "", serverspec.SoftwareFile: record}, "26.3", true},
		"a world that is newer than its record": {filetree.Tree{"world/level.dat": filetree.Level("26.3"), serverspec.SoftwareFile: record}, "26.3", false},
		"another level-name":                    {filetree.Tree{"server.properties": "level-name=castle\n", "castle/level.dat": filetree.Level("26.1")}, "26.3", true},
	} {
		cfg := newConfig(t)
		cfg.Spec.Software = serverspec.Software{Image: "game", Version: test.version}
		test.files.Write(t, cfg.Spec.DataDir)
		if err := prepare.Run(t.Context(), cfg); err != nil {
			t.Fatal(err)
		}
		if got := upgrademark.IsSet(cfg.RunDir); got != test.want {
			t.Errorf("%s: marked = %t, want %t", name, got, test.want)
		}
	}
}

func TestDowngradeIsHeldByTheWorldThatTheStartOpens(t *testing.T) {
	const record = `{"started":{"image":"game","version":"26.1.2"},"earlier":{"image":"game","version":"26.1.2"}}`
	newer := filetree.Level("26.2")
	two := filetree.Tree{"world/level.dat": filetree.Level("26.1.2"), "castle/level.dat": newer, serverspec.SoftwareFile: record}
	for name, test := range map[string]struct {
		files filetree.Tree
		edit  func(*prepare.Config)
		held  bool
	}{
		"no record":                      {files: filetree.Tree{"world/level.dat": newer}, held: true},
		"the record of a replaced world": {files: filetree.Tree{"world/level.dat": newer, serverspec.SoftwareFile: record}, held: true},
		"an uploaded level-name":         {files: filetree.Tree{"server.properties": "level-name=castle", "castle/level.dat": newer}, held: true},
		"a new level-name":               {two, func(c *prepare.Config) { c.Spec.Properties = map[string]string{"level-name": "castle"} }, true},
		"the variable LEVEL":             {two, func(c *prepare.Config) { c.Spec.Level = "castle" }, true},
		"LEVEL in envFrom": {two, func(c *prepare.Config) {
			c.Spec.EnvFrom.Sources, c.Environment = []string{"Secret a"}, []string{serverspec.EnvFromPrefix(0) + "LEVEL=castle"}
		}, true},
		"a world that is not opened": {files: two},
		"an older world":             {files: filetree.Tree{"world/level.dat": filetree.Level("1.21.4")}},
		"an unknown version":         {files: filetree.Tree{"world/level.dat": "damaged"}},
	} {
		cfg := newConfig(t)
		cfg.Spec.Software = serverspec.Software{Image: "game", Version: "26.1.2"}
		test.files.Write(t, cfg.Spec.DataDir)
		if test.edit != nil {
			test.edit(&cfg)
		}
		if test.held {
			held, _ := errors.AsType[preflight.Hold](prepare.Run(t.Context(), cfg))
			if cfg.Spec.Safeguard.Confirmed = []string{held.Confirmation}; held.Confirmation != "26.2-to-26.1.2" {
				t.Errorf("%s: the hold is %+v", name, held)
			}
			test.files.Expect(t, cfg.Spec.DataDir)
		}
		if err := prepare.Run(t.Context(), cfg); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}
