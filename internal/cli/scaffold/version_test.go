// SPDX-License-Identifier: Apache-2.0

package scaffold

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

const repository = "../../.."

// pin is a Minecraft version that a file selects.
type pin struct{ file, version string }

// otherVersions says why a file selects a version other than the default.
var otherVersions = map[pin]string{
	{"examples/minestom/pom.xml", "26.1.2"}: "npm's client joins these Minestom servers, and minecraft-protocol 1.68.0 ends at 26.1",
	{"hack/e2e-games.sh", "26.1.2"}:         "npm's client joins this Paper image, and minecraft-protocol 1.68.0 ends at 26.1",
	{"docs/guides/modpacks.md", "1.20.1"}:   "a modpack has its own version",
	{"docs/reference/cli.md", "1.20.1"}:     "the example shows how to select another version",
	{"docs/reference/cli.md", "1.21.11"}:    "the example shows how to select another version",
}

// selectedVersion matches the ways in which a manifest, a command or a page selects a version.
var selectedVersion = regexp.MustCompile(`(?:` + strings.Join([]string{
	`\b(?:MINECRAFT_)?VERSION\W+(?:value\W+)?`,
	`--version\W+`,
	`\bMINECRAFT\W+`,
	`\bIn Minecraft `,
	`\*\*release `,
	`<minestom\.version>[\d.]+-`,
}, "|") + `)((?:1|\d\d)\.\d+(?:\.\d+)?)`)

// viaVersionDefault matches the protocol to which ViaVersion on Velocity translates.
var viaVersionDefault = regexp.MustCompile(`velocity-servers:\s+default: (\d+)`)

// samples returns the files that users copy from, by path.
func samples(t *testing.T) map[string]string {
	t.Helper()
	listed, err := exec.CommandContext(t.Context(), "git", "-C", repository, "ls-files", "--",
		"README.md", "bundle", "config", "docs", "examples", "hack/e2e-games.sh").Output()
	if err != nil {
		t.Fatalf("listing the samples with git: %v", err)
	}
	texts := map[string]string{}
	for file := range strings.FieldsSeq(string(listed)) {
		content, err := os.ReadFile(filepath.Join(repository, file))
		if err != nil {
			t.Fatal(err)
		}
		texts[file] = string(content)
	}
	return texts
}

// paperGroup matches the variables of a manifest that runs the default version of Paper.
var paperGroup = regexp.MustCompile(`value: PAPER}\W+name: VERSION, value: "` + regexp.QuoteMeta(defaultVersion) + `"}((?:\s+- \{.*)*)`)

// A launcher starts the newest release. One group that refuses it is enough to lock a newcomer's players out.
func TestSamplesAdmitTheNewestClientLikeInit(t *testing.T) {
	want, found := network{Software: software{Type: "PAPER"}, Version: defaultVersion}.ViaVersion(), 0
	for file, text := range samples(t) {
		for _, match := range paperGroup.FindAllStringSubmatch(text, -1) {
			found++
			if got := strings.Contains(match[1], "viaversion?"); got != want {
				t.Errorf("%s has ViaVersion: %t, want %t, as in the manifest of init", file, got, want)
			}
		}
	}
	if found == 0 {
		t.Error("found no manifest with Paper")
	}
}

var imageRelease = regexp.MustCompile(`itzg/minecraft-server:(\d[\d.]+)`)

func TestSamplesUseTheImageOfInit(t *testing.T) {
	found := 0
	for file, text := range samples(t) {
		for _, match := range imageRelease.FindAllStringSubmatch(text, -1) {
			if found++; match[1] != itzg.ImageRelease {
				t.Errorf("%s has release %s of itzg's image, want %s", file, match[1], itzg.ImageRelease)
			}
		}
	}
	if found == 0 {
		t.Error("found no manifest with itzg's image")
	}
}

func TestSamplesUseTheDefaultVersion(t *testing.T) {
	found := map[pin]bool{}
	for file, text := range samples(t) {
		for _, match := range selectedVersion.FindAllStringSubmatch(text, -1) {
			found[pin{file, match[1]}] = true
		}
	}
	for p := range found {
		if p.version != defaultVersion && otherVersions[p] == "" {
			t.Errorf("%s selects Minecraft %s; use %s, or give a reason in otherVersions", p.file, p.version, defaultVersion)
		}
	}
	for p := range otherVersions {
		if !found[p] {
			t.Errorf("%s does not select Minecraft %s; remove it from otherVersions", p.file, p.version)
		}
	}
	if !found[pin{"README.md", defaultVersion}] {
		t.Errorf("found no manifest with Minecraft %s in README.md", defaultVersion)
	}
}

func TestViaVersionSamplesTranslateToTheDefaultVersion(t *testing.T) {
	table, err := protocol.DefaultTable()
	if err != nil {
		t.Fatal(err)
	}
	numbers := table.Numbers()
	index := slices.IndexFunc(numbers, func(number int32) bool {
		row, _ := table.Lookup(number)
		return protocol.Releases(row.Releases).Has(defaultVersion)
	})
	if index < 0 {
		t.Fatalf("the proxy does not support the default version %s", defaultVersion)
	}
	want, found := strconv.Itoa(int(numbers[index])), 0
	for file, text := range samples(t) {
		for _, match := range viaVersionDefault.FindAllStringSubmatch(text, -1) {
			found++
			if match[1] != want {
				t.Errorf("%s has the protocol %s, want %s for Minecraft %s", file, match[1], want, defaultVersion)
			}
		}
	}
	if found == 0 {
		t.Error("found no velocity-servers, want at least that of the Velocity sample")
	}
}
