// SPDX-License-Identifier: Apache-2.0

package routing_test

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/spawnery/spawnery-operator/internal/players/routing"
)

func forced(hosts ...string) []routing.ForcedHost {
	var list []routing.ForcedHost
	for _, host := range hosts {
		list = append(list, routing.ForcedHost{Host: host, Groups: []string{host}})
	}
	return list
}

func TestCloudflareTargetMatchesTheOwnersName(t *testing.T) {
	const generated = "_dc-srv.0a1b2c3d4e5f._minecraft._tcp."
	all := forced("*.example.org", "smp.example.org", "*.smp.example.org", "*.duels.example.org", "example.net")
	for host, want := range map[string]string{
		generated + "smp.example.org":             "smp.example.org",
		generated + "example.net":                 "example.net",
		generated + "eu.smp.example.org":          "*.smp.example.org",
		generated + "duels.example.org":           "*.duels.example.org",
		generated + "smp.example.net":             "",
		generated:                                 "",
		"eu." + generated + "example.net":         "",
		"_dc-srv.0a1b._sip._tcp.example.net":      "",
		"_dc-srv._minecraft._tcp.example.net":     "",
		"_dc-srv.a.b._minecraft._tcp.example.net": "",
	} {
		if got := strings.Join(routing.ForcedGroups(all, host), ","); got != want {
			t.Errorf("ForcedGroups(%q) = %q, want %q", host, got, want)
		}
	}
}

func TestMostSpecificForcedHostWins(t *testing.T) {
	all := forced("*.org", "*.example.org", "play.example.org", "*.play.example.org", "10.0.0.1")
	for host, want := range map[string]string{
		"play.example.org":        "play.example.org",
		"hub.example.org":         "*.example.org",
		"a.b.example.org":         "*.example.org",
		"x.play.example.org":      "*.play.example.org",
		"example.org":             "*.org",
		"fakeexample.org":         "*.org",
		"10.0.0.1":                "10.0.0.1",
		"org":                     "",
		".org":                    "*.org",
		"play.example.org.evil":   "",
		"":                        "",
		"*.example.org":           "*.example.org",
		"evil/play.example.org":   "*.example.org",
		"play.example.org:25565":  "",
		"xn--mnchen-3ya.example.": "",
	} {
		if got := strings.Join(routing.ForcedGroups(all, host), ","); got != want {
			t.Errorf("ForcedGroups(%q) = %q, want %q", host, got, want)
		}
	}
	if got := routing.ForcedGroups(nil, "play.example.org"); got != nil {
		t.Errorf("ForcedGroups() without hosts = %v, want nil", got)
	}
}

func TestOrderOfForcedHostsDoesNotMatter(t *testing.T) {
	label := rapid.SampledFrom([]string{"a", "b", "c"})
	rapid.Check(t, func(t *rapid.T) {
		name := strings.Join(rapid.SliceOfN(label, 1, 4).Draw(t, "host"), ".")
		var names []string
		for range rapid.IntRange(0, 6).Draw(t, "hosts") {
			host := strings.Join(rapid.SliceOfN(label, 1, 3).Draw(t, "forced"), ".")
			if rapid.Bool().Draw(t, "wild") {
				host = "*." + host
			}
			names = append(names, host)
		}
		slices.Sort(names)
		names = slices.Compact(names) // the API does not allow duplicate hosts
		want := routing.ForcedGroups(forced(names...), name)
		shuffled := rapid.Permutation(names).Draw(t, "shuffled")
		if got := routing.ForcedGroups(forced(shuffled...), name); !slices.Equal(got, want) {
			t.Fatalf("ForcedGroups(%s) = %v for hosts %v, but %v for hosts %v", name, got, shuffled, want, names)
		}
	})
}
