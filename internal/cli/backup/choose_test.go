// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"strings"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

// groupOfVariables returns a group with variables such as VERSION=1.21.4.
func groupOfVariables(variables string) *v1alpha1.ServerGroup {
	group := &v1alpha1.ServerGroup{Name: "survival", Spec: v1alpha1.ServerGroupSpec{
		Type: v1alpha1.GroupPersistent, Replicas: new(int32(1)), Image: "docker.io/itzg/minecraft-server:java25",
	}}
	for variable := range strings.FieldsSeq(variables) {
		name, value, _ := strings.Cut(variable, "=")
		group.Spec.Env = append(group.Spec.Env, v1alpha1.EnvVar{Name: name, Value: &value})
	}
	return group
}

// stateOf returns a snapshot of a day, or a copy if the name is a folder.
func stateOf(name string, day int, variables string) preflight.State {
	group := groupOfVariables(variables)
	run := preflight.Asked(podspec.NextSpec(group, &v1alpha1.Server{Spec: v1alpha1.ServerSpec{Ordinal: new(int32(0))}}))
	run.Game = run.Version
	state := preflight.State{Time: onDay(day), Run: run, BeforeUpdate: strings.Contains(name, "update")}
	if strings.Contains(name, "/") {
		state.Folder = name
	} else {
		state.Snapshot, state.KeptAs = name, name
	}
	return state
}

func onDay(day int) time.Time { return time.Date(2026, 3, day, 0, 0, 0, 0, time.UTC) }

func restoreOf(variables string) inPlace {
	o := &restoreOptions{}
	o.Cmd, o.Client = NewRestoreCommand(nil), &cluster.Client{Namespace: "games"}
	return inPlace{restoreOptions: o, world: cluster.World{Group: groupOfVariables(variables)}}
}

func TestChoice(t *testing.T) {
	const old, mid, now, last, first = "VERSION=1.21.4", "VERSION=1.21.8", "VERSION=1.21.10", serverspec.CopyDir, serverspec.CopyDir + "-1"
	type states = []preflight.State
	update, installed := wish{beforeUpdate: true}, stateOf(first, 1, now)
	installed.IsInstalled = true
	for name, test := range map[string]struct {
		wish   wish
		spec   string
		states states
		want   string
	}{
		"the newest snapshot, although a copy is newer": {wish{}, now, states{stateOf(last, 3, now), stateOf("b", 2, now), stateOf("a", 1, now)}, "b"},
		"the copy, without a snapshot":                  {wish{}, now, states{stateOf(last, 3, mid)}, last},
		"nothing":                                       {wish{}, now, states{stateOf("replaced-worlds/2026", 1, now)}, "no snapshot and no copy"},
		"a copy that is nearer to the time": {wish{before: onDay(4)}, now, states{stateOf("b", 5, now), stateOf(last, 3, now), stateOf("a", 1,
			now)}, last},
		"a snapshot that is nearer to the time": {wish{before: onDay(4)}, now, states{stateOf(last, 5, now), stateOf("a", 2, now), stateOf(first, 1,
			now)}, "a"},
		"nothing that is old enough":         {wish{before: onDay(1)}, now, states{stateOf(last, 2, now)}, "no snapshot and no copy"},
		"a kept backup":                      {wish{keptAs: "a"}, now, states{stateOf("b", 2, now), stateOf("a", 1, now)}, "a"},
		"a mistyped name":                    {wish{keptAs: "c"}, now, states{stateOf("a", 1, now)}, "no kept backup"},
		"the backup of the last update":      {update, now, states{stateOf("b", 3, now), stateOf("update", 2, mid), stateOf(first, 1, old)}, "update"},
		"the copy of the last update":        {update, now, states{stateOf(last, 3, now), stateOf("update", 2, mid)}, last},
		"the version that the owner has set": {update, old, states{stateOf(last, 3, mid), stateOf(first, 2, old)}, first},
		"not the edit that has undone a mod's update": {
			update, "MODS=a1", states{stateOf("update3", 3, "MODS=a2"), stateOf("update2", 2, "MODS=a2"), stateOf("update1", 1, "MODS=a1")}, "update1",
		},
		"not the upload that has undone a mod's update": {update, now, states{stateOf(last, 2, now), installed}, first},
		"the last of two updates of a build":            {update, now, states{stateOf("update2", 2, now), stateOf("update1", 1, now)}, "update2"},
		"no older copy if the command is repeated":      {update, now, states{stateOf(first, 1, now)}, "--before 2026-03-01"},
		"no older backup if the command is repeated": {
			update, now,
			states{stateOf("replaced-worlds/2026", 3, now), stateOf("update", 1, mid)},
			"already gone back",
		},
		"an update after a restore":                    {update, now, states{stateOf("update", 3, mid), stateOf("replaced-worlds/2026", 1, now)}, "update"},
		"an older version without a backup of its own": {update, mid, states{stateOf("c", 3, now), stateOf("b", 2, mid), stateOf("a", 1, mid)}, "b"},
		"no update": {update, now, states{stateOf("b", 2, now), stateOf("a", 1, old)}, "from before an update"},
	} {
		t.Run(name, func(t *testing.T) {
			r := restoreOf(test.spec)
			c := choice{version: podspec.VersionOf(r.world.Group), fits: func(s preflight.State) bool { return r.neededEdit(s) == "" }}
			for _, state := range test.states {
				if state.Folder != "" {
					c.copies = append(c.copies, state)
					continue
				}
				c.listing.States = append(c.listing.States, state)
				if c.listing.Chosen.Snapshot == "" && (test.wish.before.IsZero() || !state.Time.After(test.wish.before)) {
					c.listing.Chosen = state
				}
			}
			got, err := c.choose(test.wish)
			if err != nil && (!strings.Contains(test.want, " ") || !strings.Contains(err.Error(), test.want)) || err == nil && got.Snapshot+got.Folder != test.want {
				t.Errorf("got %s%s and the error %v, want %s", got.Snapshot, got.Folder, err, test.want)
			}
		})
	}
}

func TestNeededEdit(t *testing.T) {
	for name, test := range map[string]struct{ state, spec, want string }{
		"the same software":             {"VERSION=1.21.4 MODS=a", "VERSION=1.21.4 MODS=a", ""},
		"an added mod":                  {"VERSION=1.21.4 MODS=a", "VERSION=1.21.4 MODS=a,b", ""},
		"another setting":               {"VERSION=1.21.4", "VERSION=1.21.4 MOTD=hi", ""},
		"a version that stays pinned":   {"VERSION=1.21.4", "", ""},
		"a newer version":               {"VERSION=1.21.4", "VERSION=1.21.8", `{name: VERSION, value: "1.21.4"}`},
		"the newest version":            {"VERSION=1.21.4", "VERSION=LATEST", `{name: VERSION, value: "1.21.4"}`},
		"an older version":              {"VERSION=1.21.8", "VERSION=1.21.4", `{name: VERSION, value: "1.21.8"}`},
		"another type":                  {"TYPE=FABRIC", "TYPE=PAPER", `{name: TYPE, value: "FABRIC"}`},
		"a replaced mod":                {"MODS=a1", "MODS=a2", "lists of mods"},
		"a newer version with its mods": {"VERSION=1.21.4 MODS=a1", "VERSION=1.21.8 MODS=a2", "lists of mods"},
	} {
		if got := restoreOf(test.spec).neededEdit(stateOf("a", 1, test.state)); !strings.Contains(got, test.want) || test.want == "" && got != "" {
			t.Errorf("%s needs the edit %q, want %q", name, got, test.want)
		}
	}
}

func TestHeldDowngradeGoesBackAfterAnotherRestore(t *testing.T) {
	copies := []preflight.State{stateOf("replaced-worlds/2026", 2, "VERSION=1.21.8"), stateOf(serverspec.CopyDir, 1, "VERSION=1.21.4")}
	c := choice{copies: copies, version: "1.21.4", installed: "1.21.8", fits: func(preflight.State) bool { return true }}
	if got, err := c.choose(wish{beforeUpdate: true}); got.Folder != serverspec.CopyDir {
		t.Errorf("got %q and the error %v, want the copy", got.Folder, err)
	}
}
