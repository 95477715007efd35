// SPDX-License-Identifier: Apache-2.0

package commands

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
)

// These tests name the step that is missing after a subcommand was added to the table in cloud.go.

const guide = "docs/guides/commands.md"

func TestEverySubcommandHasItsHelpMessage(t *testing.T) {
	for _, sub := range newTestConsole(t).cloud.subcommands {
		if want := "/cloud " + sub.name + " "; !strings.HasPrefix(messages.Text(sub.help).String(), want) {
			t.Errorf("/cloud %s has no help of its own: add a key to messages/messages.go, give it a fallback that starts with %q "+
				"in messages/messages.json, and use it in the table in cloud.go", sub.name, want)
		}
	}
}

func TestEverySubcommandNeedsItsPermission(t *testing.T) {
	for _, sub := range newTestConsole(t).cloud.subcommands {
		if !strings.HasPrefix(sub.node, "spawnery.cloud.") {
			t.Errorf("/cloud %s has the permission %q: use or add a constant spawnery.cloud.<name> in access/permissions/checker.go", sub.name, sub.node)
		}
	}
}

func TestEverySubcommandHasARowInTheGuide(t *testing.T) {
	page, err := os.ReadFile(filepath.Join("..", "..", "..", guide))
	if err != nil {
		t.Fatal(err)
	}
	for _, sub := range newTestConsole(t).cloud.subcommands {
		row := regexp.MustCompile("(?m)^\\|[^|\n]*`/cloud " + regexp.QuoteMeta(sub.name) + "[ `].*\\| `" + regexp.QuoteMeta(sub.node) + "`")
		if !row.Match(page) {
			t.Errorf("/cloud %s is not documented: add a row with `/cloud %[1]s` and the permission `%s` to the table in %s", sub.name, sub.node, guide)
		}
	}
}

// recordingGrants records the permissions that are checked, and decides none.
type recordingGrants struct {
	fakeGrants

	checked map[string]bool
}

func (g recordingGrants) Check(_ permissions.Player, node string) permissions.Decision {
	g.checked[node] = true
	return permissions.Unknown
}

// A permission that is not in Nodes is not prefetched, so LuckPerms could answer too late.
func TestNodesAreThePermissionsOfAllCommands(t *testing.T) {
	c, checked := newTestConsole(t), map[string]bool{}
	c.Grants = recordingGrants{checked: checked}
	c.Literals(permissions.Player{})
	if diff := cmp.Diff(slices.Sorted(maps.Keys(checked)), c.Nodes()); diff != "" {
		t.Errorf("set the field nodes of each command to the permissions that it checks (-checked +Nodes):\n%s", diff)
	}
}
