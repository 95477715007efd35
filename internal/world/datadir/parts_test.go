// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

func withEmptyFiles(names ...string) fstest.MapFS {
	data := fstest.MapFS{}
	for _, name := range names {
		data[name] = &fstest.MapFile{}
	}
	return data
}

func TestFindPlayer(t *testing.T) {
	const online, other = "11111111-1111-4111-8111-111111111111", "22222222-2222-4222-8222-222222222222"
	offline := protocol.OfflineUUID("Ada").String()
	entry := func(name, id string) string {
		return fmt.Sprintf(`{"name":%q,"uuid":%q,"expiresOn":"2027-01-01 00:00:00 +0000"}`, name, id)
	}
	for name, test := range map[string]struct {
		cached, played []string
		text, want     string
	}{
		"a cached name in any case":          {[]string{entry("Ada", online)}, []string{online, offline}, "ada", "Ada (" + online},
		"a player whose file is lost":        {[]string{entry("Ada", online)}, nil, "Ada", "Ada (" + online},
		"an offline player without an entry": {nil, []string{offline}, "Ada", "Ada (" + offline},
		"an entry that has never joined":     {[]string{entry("Ada", online)}, []string{offline}, "Ada", "Ada (" + offline},
		"two entries, of which one played":   {[]string{entry("Ada", other), entry("Ada", online)}, []string{online}, "Ada", "Ada (" + online},
		"two spellings":                      {[]string{entry("ada", other), entry("Ada", online)}, []string{online, other}, "ada", "ada (" + other},
		"two players with one name":          {[]string{entry("Ada", other), entry("Ada", online)}, []string{online, other}, "Ada", "several players"},
		"a UUID with its name":               {[]string{entry("Ada", online)}, nil, strings.ReplaceAll(online, "-", ""), "Ada (" + online},
		"a UUID alone":                       {nil, nil, online, online},
		"a damaged entry beside a good one":  {[]string{entry("Ada", ""), "7", entry("Ada", online)}, nil, "Ada", "Ada (" + online},
		"a name with a space":                {[]string{entry(".Ada L", online)}, nil, ".Ada L", ".Ada L (" + online},
		"a pattern":                          {[]string{entry("Ada", online)}, []string{online}, "A*", `the game's usercache.json has no player named "A*"`},
	} {
		data := withEmptyFiles("world/level.dat")
		data[userCacheFile] = &fstest.MapFile{Data: []byte("[" + strings.Join(test.cached, ",") + "]")}
		for _, id := range test.played {
			data["world/playerdata/"+id+".dat"] = &fstest.MapFile{}
		}
		player, err := Inspect(data, "world").FindPlayer(test.text)
		got := player.String()
		if err != nil {
			got = err.Error()
		}
		if !strings.HasPrefix(got, test.want) {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestPlayerFilesFollowTheLayout(t *testing.T) {
	const old = "[w/playerdata/ID.dat w/advancements/ID.json w/stats/ID.json]"
	const current = "[w/players/data/ID.dat w/players/advancements/ID.json w/players/stats/ID.json]"
	id := protocol.OfflineUUID("Ada")
	for file, want := range map[string]string{
		"w/playerdata/a.dat": old, "w/players/Notch.dat": old, "w/players/data/a.dat": current, "w/dimensions/minecraft/overworld/region/r.0.0.mca": current,
	} {
		got := fmt.Sprint(Inspect(withEmptyFiles("w/level.dat", file), "w").PlayerFiles(id))
		if got = strings.ReplaceAll(got, id.String(), "ID"); got != want {
			t.Errorf("with %s: got %s, want %s", file, got, want)
		}
	}
}

func TestFindDimension(t *testing.T) {
	const region = "/region/r.0.0.mca"
	for name, test := range map[string]struct {
		folders    []string
		text, want string
	}{
		"the overworld":          {[]string{"w", "w/DIM-1"}, "overworld", "w"},
		"vanilla":                {[]string{"w", "w/DIM-1"}, "the_nether", "w/DIM-1"},
		"Bukkit":                 {[]string{"w", "w_the_end/DIM1"}, "minecraft:the_end", "w_the_end/DIM1"},
		"26.1":                   {[]string{"w/dimensions/minecraft/overworld"}, "overworld", "w/dimensions/minecraft/overworld"},
		"a data pack on Bukkit":  {[]string{"w", "w_a_b/dimensions/a/b"}, "a:b", "w_a_b/dimensions/a/b"},
		"the world of a plugin":  {[]string{"w", "My [1]"}, "My [1]/", "My [1]"},
		"a dimension left twice": {[]string{"w/DIM-1", "w_nether/DIM-1"}, "the_nether", "error: the claim has this dimension more than once"},
		"an unknown dimension":   {[]string{"w"}, "nether", "error: the world has no dimension"},
	} {
		names := []string{"w/level.dat"}
		for _, folder := range test.folders {
			names = append(names, folder+region)
		}
		got, err := Inspect(withEmptyFiles(names...), "w").FindDimension(test.text)
		if got != test.want && (err == nil || !strings.HasPrefix("error: "+err.Error(), test.want)) {
			t.Errorf("%s: got %q and %v, want %q", name, got, err, test.want)
		}
	}
}

func TestRegionsRoundDown(t *testing.T) {
	if got, want := RegionAt(-1, 512).String(), "r.-1.1 (blocks -512,512 to -1,1023)"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	for name, want := range map[string]bool{
		"w/region/c.-1.32.mcc": true, "w/region/c.0.32.mcc": false, "w/poi/c.-1.32.mcc": false, "w/region/r.-1.1.mca.bak": false,
	} {
		if got := IsPartOf(name, "w/region/r.-1.1.mca"); got != want {
			t.Errorf("IsPartOf(%s) = %t, want %t", name, got, want)
		}
	}
}
