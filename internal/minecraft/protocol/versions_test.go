// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

func TestEmbeddedTableCoversTheSupportedVersions(t *testing.T) {
	table, err := DefaultTable()
	if err != nil {
		t.Fatal(err)
	}
	newest, _ := NewestBuiltIn()
	var want []int32
	for number := int32(766); number <= newest; number++ {
		want = append(want, number)
	}
	if got := table.Numbers(); !slices.Equal(got, want) {
		t.Fatalf("Numbers() = %v, want %v", got, want)
	}
	if table.Oldest().Number != 766 || table.Newest().Number != newest {
		t.Fatalf("oldest and newest = %d and %d, want 766 and %d", table.Oldest().Number, table.Newest().Number, newest)
	}
}

// The expected packet IDs come from the change notes of each version. They are independent of the
// sources that protocols.json was built from.
func TestEmbeddedTableHasTheKnownIDs(t *testing.T) {
	table, err := DefaultTable()
	if err != nil {
		t.Fatal(err)
	}
	for number, want := range map[int32][14]int32{
		766: {0x69, 0x1d, 0x11, 0x6c, 0x10, 0x19, 0x26, 0x73, 0x2b, 0x0c, 0x04, 0x12, 0x18, 0x0a},
		768: {0x70, 0x1d, 0x11, 0x73, 0x10, 0x19, 0x27, 0x7a, 0x2c, 0x0e, 0x05, 0x14, 0x1a, 0x0c},
		769: {0x70, 0x1d, 0x11, 0x73, 0x10, 0x19, 0x27, 0x7a, 0x2c, 0x0e, 0x05, 0x14, 0x1a, 0x0c},
		770: {0x6f, 0x1c, 0x10, 0x72, 0x0f, 0x18, 0x26, 0x7a, 0x2b, 0x0e, 0x05, 0x14, 0x1a, 0x0c},
		772: {0x6f, 0x1c, 0x10, 0x72, 0x0f, 0x18, 0x26, 0x7a, 0x2b, 0x0f, 0x06, 0x15, 0x1b, 0x0d},
		774: {0x74, 0x20, 0x10, 0x77, 0x0f, 0x18, 0x2b, 0x7f, 0x30, 0x0f, 0x06, 0x15, 0x1b, 0x0d},
		775: {0x76, 0x20, 0x10, 0x79, 0x0f, 0x18, 0x2c, 0x81, 0x31, 0x10, 0x07, 0x16, 0x1c, 0x0e},
		776: {0x76, 0x20, 0x10, 0x79, 0x0f, 0x18, 0x2c, 0x81, 0x31, 0x10, 0x07, 0x16, 0x1c, 0x0e},
		777: {0x78, 0x20, 0x10, 0x7c, 0x0f, 0x18, 0x2d, 0x84, 0x32, 0x10, 0x07, 0x16, 0x1c, 0x0e},
		778: {0x79, 0x21, 0x11, 0x7d, 0x10, 0x19, 0x2e, 0x85, 0x33, 0x10, 0x07, 0x16, 0x1c, 0x0e},
		779: {0x79, 0x21, 0x11, 0x7d, 0x10, 0x19, 0x2e, 0x85, 0x33, 0x10, 0x07, 0x16, 0x1c, 0x0e},
	} {
		p, _ := table.Lookup(number)
		got := [14]int32{
			p.PlayClient.StartConfiguration, p.PlayClient.Disconnect, p.PlayClient.Commands, p.PlayClient.SystemChat,
			p.PlayClient.Suggestions, p.PlayClient.PluginMessage, p.PlayClient.KeepAlive, p.PlayClient.Transfer, p.PlayClient.Login,
			p.PlayServer.ConfigurationAck, p.PlayServer.ChatCommand, p.PlayServer.PluginMessage, p.PlayServer.KeepAlive,
			p.PlayServer.ClientInformation,
		}
		if got != want {
			t.Errorf("protocol %d: IDs = %#x, want %#x", number, got, want)
		}
	}
	shifted, _ := table.Lookup(777)
	if c := shifted.ConfigClient; c.Transfer != 0x0c || c.KnownPacks != 0x0f || c.RegistryData != 0x07 || c.StoreCookie != 0x0b {
		t.Errorf("protocol 777 has unexpected configuration IDs: %+v", c)
	}
	oldest, _ := table.Lookup(766)
	if oldest.ConfigClient.ShowDialog != Absent || oldest.PlayServer.CustomClick != Absent {
		t.Errorf("protocol 766 has packets of later versions: %+v", oldest)
	}
}

// The numbers are those of PaperMC/Velocity e1dd10a39 and ViaVersion/ViaVersion 65b509a1c.
func TestEachPatchReleaseIsInTheRowOfItsProtocol(t *testing.T) {
	for number, want := range map[int32]Releases{775: {"26.1", "26.1.1", "26.1.2"}, 778: {"26.4"}, 779: {"26.4.1"}} {
		if got := BuiltInReleases([]int32{number}); !slices.Equal(got, want) {
			t.Errorf("protocol %d has the releases %q, want %q", number, got, want)
		}
	}
	if releases := builtIn().Releases(); releases.Has("26.3.1") {
		t.Error("the table admits 26.3.1, although no row lists it")
	}
}

// formatsSince264 is from Minecraft 26.4 and 26.4.1 (extremeheat/extracted_minecraft_data 8f30a0d6b and 85bfa7d33).
var formatsSince264 = Formats{Login: LoginX25519, SuccessTail: TailOptions, Transfer: TransferProperties, CommandTree: TreeRegistries}

func TestRowsFrom264OnHaveItsFormats(t *testing.T) {
	for _, number := range []int32{778, 779} {
		if row, _ := builtIn().Lookup(number); row.Formats != formatsSince264 || row.Arguments.GreedyString != 0x14 || row.Suggestions.AskServer != 0 {
			t.Errorf("protocol %d: the row is %+v", number, row)
		}
	}
}

// compatibility.md must mark a version as "run" if its packet IDs come from minecraft-data, because
// the tests in test/peers run those versions. It must mark the other versions as "read", which
// means that they were only compared with source code.
func TestCompatibilityPageListsEveryBuiltInVersion(t *testing.T) {
	table, err := DefaultTable()
	if err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile("../../../docs/reference/compatibility.md")
	if err != nil {
		t.Fatal(err)
	}
	var rows []string
	oldest, published := table.Oldest(), table.Oldest()
	for _, number := range table.Numbers() {
		row, _ := table.Lookup(number)
		if strings.HasPrefix(row.Source, "minecraft-data ") {
			published = row
			continue
		}
		rows = append(rows, fmt.Sprintf("| %s | %d | read |", strings.Join(row.Releases, ", "), number))
	}
	last := published.Releases[len(published.Releases)-1]
	for _, want := range append(rows,
		fmt.Sprintf("| before %s | below %d | unsupported |", oldest.Releases[0], oldest.Number),
		fmt.Sprintf("| %s to %s | %d to %d | run |", oldest.Releases[0], last, oldest.Number, published.Number),
		fmt.Sprintf("| above %d | unsupported |", table.Newest().Number),
	) {
		if !strings.Contains(string(page), want) {
			t.Errorf("compatibility.md has no row %q", want)
		}
	}
}

func TestWithMergesTablesIntoCopy(t *testing.T) {
	table, err := DefaultTable()
	if err != nil {
		t.Fatal(err)
	}
	rows := strings.Replace(string(embeddedTable), `"protocol": 777`, `"protocol": 9001`, 1)
	rows = strings.Replace(rows, `"26.3"`, `"26.3.1"`, 1)
	rows = strings.Replace(rows, `"keep_alive": "0x2d"`, `"keep_alive": "0x2f"`, 1)
	extra, err := ParseTable([]byte(rows))
	if err != nil {
		t.Fatal(err)
	}
	both := table.With(extra)
	p, ok := both.Lookup(9001)
	if !ok || p.PlayClient.KeepAlive != 0x2f {
		t.Fatalf("Lookup(9001) = %+v, want the added row with keep-alive 0x2f", p)
	}
	if _, ok := both.Lookup(777); !ok {
		t.Fatal("the merged table lost protocol 777")
	}
	if _, ok := table.Lookup(9001); ok {
		t.Fatal("With() modified its receiver")
	}
}

func TestParseTableRejectsInvalidRows(t *testing.T) {
	for name, tc := range map[string]struct{ from, to, want string }{
		"a packet is missing":     {`"cookie_request": "0x16", `, ``, "the id of cookie_request is missing"},
		"a packet is unknown":     {`"bundle": "0x00"`, `"bundle": "0x00", "bungle": "0x91"`, "packet bungle is unknown"},
		"an id is a duplicate":    {`"keep_alive": "0x2c"`, `"keep_alive": "0x00"`, "have the same id"},
		"an id is not a number":   {`"keep_alive": "0x2c"`, `"keep_alive": "forty"`, "the id of keep_alive"},
		"the source is missing":   {`"source": "minecraft-data 3.119.0",`, ``, "source is missing"},
		"a row is a duplicate":    {`"protocol": 767`, `"protocol": 766`, "protocol 766 is listed twice"},
		"a snapshot":              {`"protocol": 767`, `"protocol": 1073741900`, "a released protocol number"},
		"loginSuccess is unknown": {`"sessionID"`, `"surprise"`, `loginSuccess "surprise" is unknown`},
		"invalid JSON":            {`[`, `{`, "parsing the protocol table"},
	} {
		t.Run(name, func(t *testing.T) {
			data := strings.Replace(string(embeddedTable), tc.from, tc.to, 1)
			if _, err := ParseTable([]byte(data)); err == nil || !strings.Contains(err.Error(), tc.want) {
				t.Fatalf("error = %v, want it to contain %q", err, tc.want)
			}
		})
	}
}

func FuzzParseProtocols(f *testing.F) {
	f.Add(embeddedTable)
	f.Add([]byte(`[{"protocol":1,"versions":["x"],"source":"y","loginSuccess":"plain"}]`))
	f.Fuzz(func(t *testing.T, data []byte) {
		if table, err := ParseTable(data); err == nil && len(table.rows) > 0 && table.Newest() == nil {
			t.Fatal("Newest() = nil for a table with rows")
		}
	})
}
