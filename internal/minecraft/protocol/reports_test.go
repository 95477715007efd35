// SPDX-License-Identifier: Apache-2.0

package protocol_test

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/testing/nextrelease"
)

// withOldLogin removes the packets that the login has gained in 26.4.
var withOldLogin = strings.NewReplacer(`"minecraft:apply_options":{"protocol_id":6},`, "", `,"minecraft:options_applied":{"protocol_id":5}`, "")

func TestRowHasTheIDsOfTheReports(t *testing.T) {
	_, table := nextrelease.Row(t)
	p := table.Newest()
	want := protocol.Formats{Login: "x25519", SuccessTail: "options", Transfer: "properties", CommandTree: "registries"}
	if diff := cmp.Diff(want, p.Formats); diff != "" {
		t.Errorf("formats (-want +got):\n%s", diff)
	}
	got := []int32{
		p.Number, p.ConfigClient.Tags, p.ConfigServer.KnownPacks, p.PlayClient.Suggestions, p.PlayServer.Suggestions, p.PlayServer.ChatMessage,
		p.Arguments.GreedyString, p.Arguments.Time, p.Arguments.Float, p.Suggestions.AskServer,
	}
	if diff := cmp.Diff([]int32{nextrelease.Number, 3, 1, 3, 6, 5, 7, 8, protocol.Absent, 2}, got); diff != "" {
		t.Errorf("IDs (-want +got):\n%s", diff)
	}
}

func TestRowOfAnOlderReleaseKeepsItsFormatsAndNeedsNoRegistries(t *testing.T) {
	for release, tc := range map[string]struct {
		number int32
		want   protocol.SuccessTail
	}{"1.21.1": {767, "strictErrorHandling"}, "26.1.2": {775, "plain"}, "26.3.1": {9001, "sessionID"}} {
		packets := "\uFEFF" + withOldLogin.Replace(string(nextrelease.Packets()))
		_, got, err := protocol.Reports{Release: release, Number: tc.number, Packets: []byte(packets)}.Row()
		if want := (protocol.Formats{Login: "rsa", SuccessTail: tc.want, Transfer: "plain", CommandTree: "brigadier"}); err != nil || got.Formats != want {
			t.Errorf("%s: Row() = %+v, %v, want the formats %+v", release, got, err, want)
		}
	}
}

// The row replaces the built-in one, so it must still name that row's releases.
func TestRowOfAPatchWithAKnownProtocolKeepsTheKnownReleases(t *testing.T) {
	reports := nextrelease.Reports()
	reports.Release, reports.Number = "26.4.9", 779
	_, got, err := reports.Row()
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]string{"26.4.1", "26.4.9"}, got.Releases); diff != "" {
		t.Errorf("releases (-want +got):\n%s", diff)
	}
}

func TestUnusableReportsAreRefused(t *testing.T) {
	type change = func(*protocol.Reports)
	edit := func(from, to string) change {
		return func(r *protocol.Reports) { r.Packets = bytes.ReplaceAll(r.Packets, []byte(from), []byte(to)) }
	}
	registries := func(content []byte, err error) change {
		return func(r *protocol.Reports) { r.Registries = func() ([]byte, error) { return content, err } }
	}
	for name, tc := range map[string]struct {
		change change
		want   string
	}{
		"a missing packet":             {edit(":transfer", ":move"), "needs: transfer (configuration, clientbound), transfer (play, clientbound);"},
		"a packet of newer rows":       {edit(":code_of_conduct", ":rules"), "needs: code_of_conduct (configuration, clientbound);"},
		"a packet without an ID":       {edit(`:tab_list":{"protocol_id":10`, `:tab_list":{"id":10`), "needs: tab_list (play, clientbound);"},
		"two packets with one ID":      {edit(`:tab_list":{"protocol_id":10`, `:tab_list":{"protocol_id":7`), "have the same id"},
		"a negative ID":                {edit(`:tab_list":{"protocol_id":10`, `:tab_list":{"protocol_id":-8`), "the id of tab_list"},
		"a moved login packet":         {edit(`apply_options":{"protocol_id":6`, `apply_options":{"protocol_id":7`), "packet apply_options with the ID 6"},
		"a further login packet":       {edit(`"minecraft:hello"`, `"minecraft:proof":{"protocol_id":6},"minecraft:hello"`), "has 7 serverbound packets"},
		"the login of an old release":  {func(r *protocol.Reports) { r.Packets = []byte(withOldLogin.Replace(string(r.Packets))) }, "packet apply_options"},
		"the login of a later release": {func(r *protocol.Reports) { r.Release = "26.3.1" }, "has 7 clientbound packets, and Spawnery knows 6"},
		"another release's number":     {func(r *protocol.Reports) { r.Number = 777 }, "protocol 777 belongs to Minecraft 26.3, not to 99.1"},
		"the number before a patch":    {func(r *protocol.Reports) { r.Release, r.Number = "26.4.1", 778 }, "the protocol of Minecraft 26.4.1 is 779, not 778"},
		"an earlier patch's number":    {func(r *protocol.Reports) { r.Release, r.Number = "26.4.2", 778 }, "26.4.2 is at least 779"},
		"a snapshot's number":          {func(r *protocol.Reports) { r.Number = 1<<30 + 348 }, "a released protocol number"},
		"another report":               {func(r *protocol.Reports) { r.Packets = []byte(`{}`) }, "lists no login and play packets"},
		"no JSON":                      {func(r *protocol.Reports) { r.Packets = []byte("PK") }, "use generated/reports/packets.json"},
		"no registries":                {registries(nil, errors.New("no such file")), "no such file"},
		"older registries":             {registries([]byte(`{}`), nil), "lacks the argument type greedy_string"},
	} {
		t.Run(name, func(t *testing.T) {
			reports := nextrelease.Reports()
			tc.change(&reports)
			if _, _, err := reports.Row(); err == nil || !strings.Contains(err.Error(), tc.want) {
				t.Errorf("Row() = %v, want an error with %q", err, tc.want)
			}
		})
	}
}

func TestRowOfALaterReleaseMustNameKnownFormats(t *testing.T) {
	row, _ := nextrelease.Row(t)
	for name, tc := range map[string]struct{ from, to, want string }{
		"no login":             {`"login": "x25519",`, ``, "must set login, transfer and commandTree"},
		"no transfer":          {`"transfer": "properties",`, ``, "must set login, transfer and commandTree"},
		"no command tree":      {`"commandTree": "registries",`, ``, "must set login, transfer and commandTree"},
		"an unknown login":     {`"x25519"`, `"mlkem"`, `login "mlkem" is unknown; use one of ["rsa" "x25519"], or upgrade Spawnery`},
		"an unknown transfer":  {`"properties"`, `"signed"`, `transfer "signed" is unknown`},
		"an unknown tree":      {`"registries"`, `"flat"`, `commandTree "flat" is unknown`},
		"an unknown field":     {`"source"`, `"keepAlive": "varint", "source"`, `unknown field "keepAlive"; remove the field, or upgrade`},
		"no type for commands": {`"greedy_string": "0x07",`, ``, "commandArguments: the id of greedy_string is missing"},
		"an older number":      {`9100`, `777`, "Minecraft 99.1 has a protocol above 777"},
		"an older release":     {"9100,\n  \"versions\": [\n    \"99.1\"", `777, "versions": ["26.3"`, "names a format of a later protocol"},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := protocol.ParseTable([]byte("[" + strings.Replace(string(row), tc.from, tc.to, 1) + "]"))
			if err == nil || !strings.Contains(err.Error(), tc.want) {
				t.Errorf("ParseTable() = %v, want an error with %q", err, tc.want)
			}
		})
	}
}

func FuzzReports(f *testing.F) {
	f.Add(nextrelease.Packets(), nextrelease.Registries())
	f.Fuzz(func(t *testing.T, packets, registries []byte) {
		reports := nextrelease.Reports()
		reports.Packets, reports.Registries = packets, func() ([]byte, error) { return registries, nil }
		row, want, err := reports.Row()
		if err != nil {
			return
		}
		if table, err := protocol.ParseTable([]byte("[" + string(row) + "]")); err != nil || !cmp.Equal(want, table.Newest()) {
			t.Fatalf("the proxies read the row differently: %v\n%s", err, row)
		}
	})
}
