// SPDX-License-Identifier: Apache-2.0

package permissions_test

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
)

const aliceUUID = "069a79f4-44e9-4726-a5be-fca90e38aaf5"

var (
	alice   = permissions.Player{Name: "Alice", UUID: aliceUUID, Authentication: permissions.Authenticated}
	bob     = permissions.Player{Name: "Bob", UUID: "61699b2e-d327-4a01-9f1e-0ea8c3f06bc6", Authentication: permissions.Authenticated}
	offline = permissions.Player{Name: "Alice", UUID: "2b6c2b6c-0000-3000-8000-000000000000"}
)

// grants returns one entry that gives Alice these permissions.
func grants(nodes ...string) []*agentv1alpha1.PermissionGroup {
	return []*agentv1alpha1.PermissionGroup{{Name: "staff", Players: []string{"Alice"}, Permissions: nodes}}
}

type query struct {
	player permissions.Player
	node   string
}

func check(t *testing.T, entries []*agentv1alpha1.PermissionGroup, want map[query]permissions.Decision) {
	t.Helper()
	rules := permissions.New(entries)
	for q, decision := range want {
		if got := rules.Check(q.player, q.node); got != decision {
			t.Errorf("Check(%s, %q) = %d, want %d", q.player.Name, q.node, got, decision)
		}
	}
}

func TestNodes(t *testing.T) {
	const read = "spawnery.cloud.read"
	tests := map[string]struct {
		nodes []string
		node  string
		want  permissions.Decision
	}{
		"no permissions":                         {nil, read, permissions.Unknown},
		"another node":                           {[]string{"spawnery.cloud.scale"}, read, permissions.Unknown},
		"the node itself":                        {[]string{read}, read, permissions.Granted},
		"the node denied":                        {[]string{"-" + read}, read, permissions.Denied},
		"a wildcard":                             {[]string{"spawnery.*"}, read, permissions.Granted},
		"a wildcard denied":                      {[]string{"-spawnery.*"}, read, permissions.Denied},
		"everything":                             {[]string{"*"}, read, permissions.Granted},
		"everything denied":                      {[]string{"-*"}, read, permissions.Denied},
		"a wildcard covers no shorter node":      {[]string{"spawnery.cloud.*"}, "spawnery.cloud", permissions.Unknown},
		"a node covers no longer node":           {[]string{"spawnery.cloud"}, read, permissions.Unknown},
		"the longer match grants":                {[]string{"-spawnery.*", "spawnery.cloud.*"}, read, permissions.Granted},
		"the longer match denies":                {[]string{"spawnery.*", "-spawnery.cloud.*"}, read, permissions.Denied},
		"the order does not matter":              {[]string{"-spawnery.cloud.*", "spawnery.*"}, read, permissions.Denied},
		"the node outweighs every wildcard":      {[]string{"-spawnery.cloud.read*", read}, read, permissions.Granted},
		"a denial wins a tie of nodes":           {[]string{read, "-" + read}, read, permissions.Denied},
		"a denial wins a tie of wildcards":       {[]string{"-spawnery.*", "spawnery.*"}, read, permissions.Denied},
		"one exception to everything":            {[]string{"*", "-spawnery.cloud.scale"}, "spawnery.cloud.scale", permissions.Denied},
		"an exception affects no other node":     {[]string{"*", "-spawnery.cloud.scale"}, read, permissions.Granted},
		"case does not matter in a grant":        {[]string{"Spawnery.Cloud.READ"}, read, permissions.Granted},
		"case does not matter in a check":        {[]string{read}, "SPAWNERY.cloud.Read", permissions.Granted},
		"a node for one group's full rounds":     {[]string{"spawnery.join.full.bedwars"}, "spawnery.join.full.bedwars", permissions.Granted},
		"a node for another group's full rounds": {[]string{"spawnery.join.full.bedwars"}, "spawnery.join.full.lobby", permissions.Unknown},
		"a star inside is an ordinary letter":    {[]string{"spawnery.*.read"}, read, permissions.Unknown},
		"a second minus belongs to the node":     {[]string{"--odd"}, "-odd", permissions.Denied},
		"blanks around a node do not matter":     {[]string{" " + read + " "}, read, permissions.Granted},
		"an empty node matches nothing":          {[]string{""}, read, permissions.Unknown},
		"scale does not imply retire":            {[]string{"spawnery.cloud.scale"}, "spawnery.cloud.retire", permissions.Unknown},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			check(t, grants(tt.nodes...), map[query]permissions.Decision{
				{alice, tt.node}: tt.want,
				{bob, tt.node}:   permissions.Unknown,
			})
		})
	}
}

func TestMembersMatchByNameOrUUID(t *testing.T) {
	tests := map[string]struct {
		member string
		player permissions.Player
		want   permissions.Decision
	}{
		"a name":                     {"Alice", alice, permissions.Granted},
		"a name in another case":     {"aLICE", alice, permissions.Granted},
		"another name":               {"Alicia", alice, permissions.Unknown},
		"a UUID":                     {aliceUUID, alice, permissions.Granted},
		"a UUID in capitals":         {strings.ToUpper(aliceUUID), alice, permissions.Granted},
		"a UUID without its hyphens": {strings.ReplaceAll(aliceUUID, "-", ""), alice, permissions.Granted},
		"another UUID":               {bob.UUID, alice, permissions.Unknown},
		"an empty member":            {"", permissions.Player{Name: "Eve", Authentication: permissions.Authenticated}, permissions.Unknown},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			entries := []*agentv1alpha1.PermissionGroup{{Name: "e", Players: []string{tt.member}, Permissions: []string{"a.b"}}}
			check(t, entries, map[query]permissions.Decision{{tt.player, "a.b"}: tt.want})
		})
	}
}

func TestAllEntriesOfPlayerApply(t *testing.T) {
	check(t, []*agentv1alpha1.PermissionGroup{
		{Name: "byName", Players: []string{"alice"}, Permissions: []string{"a.*", "c"}},
		{Name: "byUUID", Players: []string{aliceUUID}, Permissions: []string{"-a.b", "-c", "d"}},
		{Name: "others", Players: []string{"Bob"}, Permissions: []string{"-d"}},
	}, map[query]permissions.Decision{
		{alice, "a.a"}: permissions.Granted,
		{alice, "a.b"}: permissions.Denied,
		{alice, "c"}:   permissions.Denied,
		{alice, "d"}:   permissions.Granted,
		{bob, "d"}:     permissions.Denied,
	})
}

func TestInheritance(t *testing.T) {
	check(t, []*agentv1alpha1.PermissionGroup{
		{Name: "owner", Players: []string{"Alice"}, Permissions: []string{"-mod.kick"}, Inherits: []string{"mod", "gone"}},
		{Name: "mod", Players: []string{"Bob"}, Permissions: []string{"mod.*"}, Inherits: []string{"all"}},
		{Name: "all", Permissions: []string{"hello"}, Inherits: []string{"owner"}}, // closes the cycle owner, mod, all
	}, map[query]permissions.Decision{
		{alice, "mod.ban"}:  permissions.Granted,
		{alice, "hello"}:    permissions.Granted,
		{alice, "mod.kick"}: permissions.Denied,
		{bob, "hello"}:      permissions.Granted,
		{bob, "mod.kick"}:   permissions.Denied, // inherited from owner through the cycle
		{bob, "other"}:      permissions.Unknown,
	})
}

func TestSelfInheritanceTerminates(t *testing.T) {
	check(t, []*agentv1alpha1.PermissionGroup{{Name: "a", Players: []string{"Alice"}, Permissions: []string{"x"}, Inherits: []string{"a"}}},
		map[query]permissions.Decision{{alice, "x"}: permissions.Granted})
}

func TestUnauthenticatedPlayers(t *testing.T) {
	const trusted, distrusted = true, false
	chain := func(child, parent bool, nodes ...string) []*agentv1alpha1.PermissionGroup {
		return []*agentv1alpha1.PermissionGroup{
			{Name: "child", TrustOfflineNames: child, Players: []string{"Alice"}, Permissions: []string{"own"}, Inherits: []string{"parent"}},
			{Name: "parent", TrustOfflineNames: parent, Permissions: append(nodes, "inherited")},
		}
	}
	tests := map[string]struct {
		entries        []*agentv1alpha1.PermissionGroup
		own, inherited permissions.Decision
	}{
		"no grants by default":                   {chain(distrusted, distrusted), permissions.Unknown, permissions.Unknown},
		"grants of a trusting entry":             {chain(trusted, distrusted), permissions.Granted, permissions.Unknown},
		"inherited grants if both entries trust": {chain(trusted, trusted), permissions.Granted, permissions.Granted},
		"trust is not inherited":                 {chain(distrusted, trusted), permissions.Unknown, permissions.Unknown},
		"denials always apply":                   {chain(distrusted, distrusted, "-own", "-inherited"), permissions.Denied, permissions.Denied},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			check(t, tt.entries, map[query]permissions.Decision{
				{offline, "own"}:       tt.own,
				{offline, "inherited"}: tt.inherited,
			})
		})
	}
}

func TestTrustedPathAppliesBesideUntrustedPath(t *testing.T) {
	check(t, []*agentv1alpha1.PermissionGroup{
		{Name: "start", TrustOfflineNames: true, Players: []string{"Alice"}, Inherits: []string{"detour", "goal"}},
		{Name: "detour", Inherits: []string{"goal"}},
		{Name: "goal", TrustOfflineNames: true, Permissions: []string{"x"}},
	}, map[query]permissions.Decision{{offline, "x"}: permissions.Granted})
}

func TestWarnings(t *testing.T) {
	rules := permissions.New([]*agentv1alpha1.PermissionGroup{
		{Name: "a", Inherits: []string{"b", "gone"}},
		{Name: "b"},
		{Name: "b", Players: []string{"Alice"}, Permissions: []string{"x"}},
	})
	want := []string{
		`permissions: "b" is defined more than once; entries that inherit from this name use only its first definition`,
		`permissions: "a" inherits from "gone", which does not exist`,
	}
	if diff := cmp.Diff(want, rules.Warnings()); diff != "" {
		t.Errorf("warnings (-want +got):\n%s", diff)
	}
	if rules.Check(alice, "x") != permissions.Granted {
		t.Error("the members of a duplicate entry lost their grants")
	}
	if got := permissions.New(nil); len(got.Warnings()) != 0 || got.Check(alice, "x") != permissions.Unknown {
		t.Error("empty rules returned a warning or a decision")
	}
}

func anyEntries(t *rapid.T) []*agentv1alpha1.PermissionGroup {
	names := []string{"a", "b", "c", "d"}
	nodes := rapid.SampledFrom([]string{"x", "x.y", "x.y.z", "x.*", "x.y.*", "*", "-x", "-x.y", "-x.*", "-x.y.z", "-*"})
	var entries []*agentv1alpha1.PermissionGroup
	for _, name := range names {
		entries = append(entries, &agentv1alpha1.PermissionGroup{
			Name: name, TrustOfflineNames: rapid.Bool().Draw(t, "trust"),
			Players:     rapid.SliceOfN(rapid.SampledFrom([]string{"Alice", "Bob", aliceUUID}), 0, 2).Draw(t, "players"),
			Permissions: rapid.SliceOfN(nodes, 0, 4).Draw(t, "nodes"),
			Inherits:    rapid.SliceOfN(rapid.SampledFrom(names), 0, 3).Draw(t, "inherits"),
		})
	}
	return entries
}

var checkedNodes = []string{"x", "x.y", "x.y.z", "x.q", "q"}

func TestUnauthenticatedPlayerNeverHasMoreGrants(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		rules := permissions.New(anyEntries(t))
		for _, node := range checkedNodes {
			offlineAlice := alice
			offlineAlice.Authentication = permissions.Unauthenticated
			offline, online := rules.Check(offlineAlice, node), rules.Check(alice, node)
			if offline == permissions.Granted && online != permissions.Granted {
				t.Fatalf("%q: %d online, granted offline", node, online)
			}
		}
	})
}

func TestTheOrderOfEntriesAndLinesDoesNotMatter(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		entries := anyEntries(t)
		before := permissions.New(entries)
		shuffled := slices.Clone(entries)
		for i := range shuffled {
			shuffled[i].Permissions = rapid.Permutation(shuffled[i].Permissions).Draw(t, "nodes")
			shuffled[i].Inherits = rapid.Permutation(shuffled[i].Inherits).Draw(t, "inherits")
		}
		after := permissions.New(rapid.Permutation(shuffled).Draw(t, "entries"))
		for _, p := range []permissions.Player{alice, bob, offline} {
			for _, node := range checkedNodes {
				if before.Check(p, node) != after.Check(p, node) {
					t.Fatalf("%s, %q: %d became %d", p.Name, node, before.Check(p, node), after.Check(p, node))
				}
			}
		}
	})
}

func TestOneMoreDenialNeverGrants(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		entries := anyEntries(t)
		before := permissions.New(entries)
		i := rapid.IntRange(0, len(entries)-1).Draw(t, "entry")
		denied := rapid.SampledFrom([]string{"-x", "-x.*", "-x.y", "-*"}).Draw(t, "denied")
		entries[i].Permissions = append(slices.Clone(entries[i].Permissions), denied)
		after := permissions.New(entries)
		for _, p := range []permissions.Player{alice, bob, offline} {
			for _, node := range checkedNodes {
				if after.Check(p, node) == permissions.Granted && before.Check(p, node) != permissions.Granted {
					t.Fatalf("%s gained %q by %s", p.Name, node, denied)
				}
			}
		}
	})
}

func BenchmarkCheck(b *testing.B) {
	var entries []*agentv1alpha1.PermissionGroup
	for i := range 16 {
		e := &agentv1alpha1.PermissionGroup{Name: strconv.Itoa(i), Players: []string{"Alice"}, Inherits: []string{strconv.Itoa(i + 1)}}
		for j := range 16 {
			e.Permissions = append(e.Permissions, fmt.Sprintf("plugin%d.command%d.*", i, j))
		}
		entries = append(entries, e)
	}
	rules := permissions.New(entries)
	b.ReportAllocs()
	for b.Loop() {
		_ = rules.Check(alice, "spawnery.cloud.read")
	}
}
