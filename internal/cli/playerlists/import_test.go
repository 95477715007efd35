// SPDX-License-Identifier: Apache-2.0

package playerlists

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"
	"golang.org/x/text/encoding/unicode"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/crdschema"
	"github.com/spawnery/spawnery-operator/internal/objects/joinrules"
)

const (
	evesID     = "069a79f4-44e9-4726-a5be-fca90e38aaf5"
	bannedFile = "banned-players.json"
	banOfEve   = `[
  {
    "uuid": "` + evesID + `",
    "name": "Eve",
    "created": "2024-03-01 18:02:11 +0100",
    "source": "Server",
    "expires": "2131-09-19 23:00:00 +0200",
    "reason": "Gr\u00fcn \u003c3"
  }
]`
	ownersID  = "22222222-2222-4222-8222-222222222222"
	operators = `[{"uuid": "` + ownersID + `", "name": "Owner", "level": 4, "bypassesPlayerLimit": false}]`
	ruleOfEve = "Ban [Eve " + evesID + "] 2131-09-19T21:00:00Z Grün <3"
)

// printRules runs import --print on one file. It returns a line for each rule, and the notes.
func printRules(t *testing.T, file, content string, flags ...string) ([]string, string, error) {
	t.Helper()
	t.Chdir(t.TempDir())
	write(t, file, content)
	return printRulesHere(t, file, content, flags...)
}

func write(t *testing.T, file, content string) {
	t.Helper()
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
}

// printRulesHere is like printRules, for files that exist. content is the standard input.
func printRulesHere(t *testing.T, file, content string, flags ...string) ([]string, string, error) {
	t.Helper()
	var out, notes bytes.Buffer
	root, connection := &cobra.Command{SilenceErrors: true, SilenceUsage: true}, cluster.NewConnection(genericclioptions.NewConfigFlags(true))
	connection.AddFlags(root)
	root.AddCommand(NewCommand(connection))
	root.SetArgs(append([]string{"import", file, "--print", "--network", "production"}, flags...))
	root.SetIn(strings.NewReader(content))
	root.SetOut(&out)
	root.SetErr(&notes)
	err := root.ExecuteContext(t.Context())
	var lines []string
	for _, manifest := range strings.Split(out.String(), "---\n")[1:] {
		var object map[string]any
		var rule v1alpha1.JoinRule
		if err := errors.Join(yaml.Unmarshal([]byte(manifest), &object), yaml.Unmarshal([]byte(manifest), &rule)); err != nil {
			t.Fatal(err)
		}
		if err := crdschema.Admit(t.Context(), object); err != nil || !joinrules.IsImportedName(rule.Name) {
			t.Errorf("error = %v, want a valid rule with the name of an import:\n%s", err, manifest)
		}
		subject := joinrules.SubjectDigest(joinrules.Kind(&rule.Spec), joinrules.Entries(&rule.Spec)[0], "")
		if !maps.Equal(rule.Labels, joinrules.Labels("production", subject)) {
			t.Errorf("labels = %v, want those that let staff lift the rule in the game", rule.Labels)
		}
		end := "forever"
		if rule.Spec.ExpiresAt != nil {
			end = rule.Spec.ExpiresAt.UTC().Format(time.RFC3339)
		}
		lines = append(lines, strings.TrimSpace(fmt.Sprint(rule.Spec.Type, " ", joinrules.Entries(&rule.Spec), " ", end, " ", rule.Spec.Reason)))
	}
	return lines, notes.String(), err
}

func TestListsBecomeRules(t *testing.T) {
	wide, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(banOfEve)
	if err != nil {
		t.Fatal(err)
	}
	for name, tt := range map[string]struct {
		file, content, flags, note string
		want                       []string
	}{
		"as the game writes it": {file: bannedFile, content: banOfEve, want: []string{ruleOfEve}, note: "--uuid-only"},
		"BOM and CRLF":          {file: bannedFile, content: "\ufeff" + strings.ReplaceAll(banOfEve, "\n", "\r\n"), want: []string{ruleOfEve}},
		"UTF-16 on stdin":       {file: "-", flags: "--type bans", content: wide, want: []string{ruleOfEve}},
		"only UUIDs":            {file: bannedFile, content: banOfEve, flags: "--uuid-only", want: []string{strings.Replace(ruleOfEve, "Eve ", "", 1)}},
		"an empty file":         {file: bannedFile, content: "\ufeff\r\n", note: "has no entries"},
		"an empty list":         {file: bannedFile, content: "[{ }, null]", note: "has no entries"},
		"expired":               {file: bannedFile, content: strings.Replace(banOfEve, "2131", "2021", 1), note: "skipped 1 expired ban\n"},
		"the longer of two": {
			file: bannedFile, content: `[{"name": "Eve", "expires": "2131-01-01 00:00:00 +0000"}, {"name": "EVE", "expires": "12131-01-01 00:00:00 +0000", "reason": null}]`,
			want: []string{"Ban [EVE] forever"},
		},
		"a long reason": {
			file: bannedFile, content: `[{"name": "max-m", "reason": "` + strings.Repeat("ü", 300) + `"}]`,
			want: []string{"BanName [max-m] forever " + strings.Repeat("ü", 256)}, note: "json:1: the reason is truncated",
		},
		"addresses": {
			file: "banned-ips.json", content: `[{"ip": "2001:db8:0:0:0:0:0:7", "expires": "forever"},` + "\n" + `{"ip": "10.0.0.1"}]`,
			want: []string{"BanAddress [2001:db8::7] forever"}, note: "banned-ips.json:2: skipped a ban, because 10.0.0.1 is not public",
		},
		"a whitelist": {
			file: "whitelist.json", content: `[{"uuid": "069A79F444E94726A5BEFCA90E38AAF5", "name": "*Bedrock"}, {"uuid": "00000000-0000-0000-0009-01f64f65c7c3", "name": "two words"}]`,
			want: []string{"Allow [*Bedrock " + evesID + "] forever", "Allow [00000000-0000-0000-0009-01f64f65c7c3] forever"}, note: "the rule has only the UUID",
		},
		"old bans": {
			file: "banned-players.txt", content: "# victim name | ban date\r\n\r\neve|2013-01-01 10:00:00 +0000|Ada|Forever|spam|\rbob\r\n",
			want: []string{"Ban [eve] forever spam", "Ban [bob] forever"},
		},
		"operators":     {file: "ops.json", content: operators, want: []string{"Allow [Owner " + ownersID + "] forever"}},
		"old operators": {file: "ops.txt", content: "owner\n", want: []string{"Allow [owner] forever"}},
		"an operator who may join a full server": {
			file: "ops (1).json", content: strings.Replace(operators, "false", "true", 1),
			want: []string{"Allow [Owner " + ownersID + "] forever"}, note: "spawnery.join.full",
		},
		"Floodgate's placeholder": {
			file: "whitelist.json", content: `[{"uuid": "00000000-0000-0000-0009-000000000001", "name": "unknown"}]`,
			want: []string{"Allow [00000000-0000-0000-0009-000000000001] forever"}, note: `the name "unknown" is a placeholder`,
		},
		"one name with two UUIDs": {
			file: bannedFile, content: `[{"uuid": "` + evesID + `", "name": "Eve"}, {"uuid": "` + ownersID + `", "name": "EVE"}]`,
			want: []string{"Ban [" + evesID + "] forever", "Ban [" + ownersID + "] forever"}, note: `the name "EVE" also belongs to another UUID`,
		},
		"a name without a UUID": {file: "whitelist.json", content: `[{"uuid": "", "name": "Ada"}]`, want: []string{"Allow [Ada] forever"}, note: "any player with the name Ada"},
		"a UUID without a name": {file: "whitelist.json", content: `[{"uuid": "` + evesID + `"}]`, want: []string{"Allow [" + evesID + "] forever"}, note: "Minecraft ignores an entry without a name"},
		"addresses that ban nobody": {
			file: "banned-ips.json", content: `[{"ip": "", "created": "2020-01-02 03:04:05 +0000", "source": "Server", "expires": "forever"},` + "\n" +
				`{"ip": null}, {"ip": " "}, {"ip": "<unknown>"}, {"ip": "198.51.100.*"}, {"ip": "198.51.100.4"}]`,
			want: []string{"BanAddress [198.51.100.4] forever"}, note: "banned-ips.json:1: skipped an entry that matches no player",
		},
		"players who cannot log in": {
			file: bannedFile, content: `[{"uuid": "", "name": ""}, {"uuid": "00000000-0000-0000-0000-000000000000", "name": "two words"}, {"name": "Eve"}]`,
			want: []string{"Ban [Eve] forever"}, note: `matches no player: name "two words" cannot log in`,
		},
		"an old ban of a mistyped name": {file: "banned-players.txt", content: "a_name_that_is_too_long|\neve", want: []string{"Ban [eve] forever"}, note: "txt:1: skipped"},
		"a range":                       {file: "banned-ips.json", content: `[{"ip": "203.0.113.0/24"}]`, want: []string{"BanAddress [203.0.113.0/24] forever"}, note: "Minecraft ignores address ranges"},
		"a range that ban-ip refuses":   {file: "banned-ips.json", content: `[{"ip": "203.0.0.0/12"}]`, note: "skipped a ban, because 203.0.0.0/12 is wider than /16"},
		"addresses without a cluster":   {file: "banned-ips.txt", content: "203.0.113.7", want: []string{"BanAddress [203.0.113.7] forever"}, note: "were not compared with the nodes"},
		"old addresses":                 {file: "banned-ips.txt", content: "203.0.113.7\n", want: []string{"BanAddress [203.0.113.7] forever"}},
		"an old whitelist":              {file: "white-list.txt", content: "no\n123", want: []string{"Allow [no] forever", "Allow [123] forever"}},
	} {
		t.Run(name, func(t *testing.T) {
			got, notes, err := printRules(t, tt.file, tt.content, strings.Fields(tt.flags)...)
			if diff := cmp.Diff(tt.want, got); err != nil || diff != "" || !strings.Contains(notes, tt.note) {
				t.Errorf("error = %v and notes = %q, want the note %q; rules (-want +got):\n%s", err, notes, tt.note, diff)
			}
		})
	}
}

func TestBadInputIsNamedAndNothingIsImported(t *testing.T) {
	second := func(entry string) string { return strings.TrimSuffix(banOfEve, "\n]") + ",\n" + entry + "]" }
	var many []string
	for i := range joinrules.MaxEntries + 1 {
		many = append(many, fmt.Sprint("Bot", i))
	}
	for want, tt := range map[string]struct{ file, content, flags string }{
		`json:10: uuid "123" is not a UUID; correct it`:              {file: bannedFile, content: second(`{"uuid": "123", "name": "Bob"}`)},
		`json:10: expires "2131-01-02" is not a time with a zone`:    {file: bannedFile, content: second(`{"name": "Bob", "expires": "2131-01-02"}`)},
		`json:10: expires is a JSON number`:                          {file: bannedFile, content: second(`{"name": "Bob", "expires": 5}`)},
		`json:10: name "two words" cannot log in`:                    {file: bannedFile, content: second(`{"name": "two words"}`)},
		`json:10: the entry has no uuid, name or ip`:                 {file: bannedFile, content: second(`{"player": "Bob"}`)},
		`json:10: the entry is not an object`:                        {file: bannedFile, content: second(`"Bob"`)},
		`json:10: invalid character ']'`:                             {file: bannedFile, content: second("")},
		`json:1: ip "0.0.0.0/0" is wider than /8`:                    {file: "banned-ips.json", content: `[{"ip": "0.0.0.0/0"}]`},
		"does not start with [":                                      {file: bannedFile, content: "Eve"},
		"json:2: this is a ban, but the file is read as a whitelist": {file: "whitelist.json", content: banOfEve},
		"devops.json is not named banned-players.json":               {file: "devops.json", content: "[]"},
		"the name of ops.json contradicts --type bans":               {file: "ops.json", content: "[]", flags: "--type bans"},
		"-:1: this entry is a server operator":                       {file: "-", content: operators, flags: "--type bans"},
		"contradicts --type bans":                                    {file: "whitelist.json", content: "[]", flags: "--type bans"},
		"1 of the 20001 rules would exceed the limit":                {file: "banned-players.txt", content: strings.Join(many, "\n")},
	} {
		if got, _, err := printRules(t, tt.file, tt.content, strings.Fields(tt.flags)...); err == nil || !strings.Contains(err.Error(), want) || len(got) > 0 {
			t.Errorf("error = %v with %d rules, want %q and none", err, len(got), want)
		}
	}
}

func TestWhitelistPointsToTheOperators(t *testing.T) {
	const ada, command = `[{"uuid": "` + evesID + `", "name": "Ada"}]`, "run: kubectl spawnery import ops.json --network=production --print\n"
	for name, tt := range map[string]struct{ whitelist, operators, args, want string }{
		"an operator is missing":  {ada, operators, "", "leaves out Owner; to add them to the allowlist, " + command},
		"the whitelist is empty":  {"[]", operators, "", "leaves out Owner"},
		"their file is elsewhere": {ada, "", "", "the operators in the server's ops.json; to add them to the allowlist, " + command},
		"their file is invalid":   {ada, "[7]", "", "the operators in the server's ops.json"},
		"all are whitelisted":     {`[{"uuid": "` + ownersID + `", "name": "OldName"}]`, operators, "", ""},
		"both files are imported": {ada, operators, "ops.json", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			write(t, "whitelist.json", tt.whitelist)
			if tt.operators != "" {
				write(t, "ops.json", tt.operators)
			}
			_, notes, err := printRulesHere(t, "whitelist.json", "", strings.Fields(tt.args)...)
			if err != nil || !strings.Contains(notes, tt.want) || strings.Contains(notes, "operators") != (tt.want != "") {
				t.Errorf("error = %v and notes = %q, want %q", err, notes, tt.want)
			}
		})
	}
}

func TestEverySkippedEntryIsNamed(t *testing.T) {
	_, notes, err := printRules(t, "banned-ips.txt", strings.Repeat("10.0.0.1\n", 2*maxShown))
	if got := strings.Count(notes, "skipped"); err != nil || got != 2*maxShown {
		t.Errorf("error = %v with %d notes, want %d", err, got, 2*maxShown)
	}
}
