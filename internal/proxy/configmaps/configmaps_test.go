// SPDX-License-Identifier: Apache-2.0

package configmaps

import (
	"bytes"
	"context"
	"encoding/base64"
	"fmt"
	"image"
	"image/color"
	"image/png"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	clocktesting "k8s.io/utils/clock/testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// icon returns a square PNG. If noise is true, the pixels are random, which makes the file large.
func icon(t *testing.T, side int, noise bool) []byte {
	t.Helper()
	picture := image.NewNRGBA(image.Rect(0, 0, side, side))
	random := rand.New(rand.NewPCG(1, 2))
	for x := range side {
		for y := range side {
			if noise {
				picture.Set(x, y, color.NRGBA{uint8(random.Uint32()), uint8(random.Uint32()), uint8(random.Uint32()), uint8(random.Uint32())})
			}
		}
	}
	var out bytes.Buffer
	if err := png.Encode(&out, picture); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

// writeConfigMap writes a ConfigMap in the same way as the kubelet: it fills a new directory and
// swaps a symlink.
func writeConfigMap(t *testing.T, dir, name string, files map[string]string) {
	t.Helper()
	target := filepath.Join(dir, name)
	if err := os.MkdirAll(target, 0o700); err != nil {
		t.Fatal(err)
	}
	earlier, err := os.ReadDir(target)
	if err != nil {
		t.Fatal(err)
	}
	written := filepath.Join(target, fmt.Sprintf("..%d", len(earlier)))
	if err := os.Mkdir(written, 0o700); err != nil {
		t.Fatal(err)
	}
	for key, content := range files {
		if err := os.WriteFile(filepath.Join(written, key), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	next := filepath.Join(target, "..data_tmp")
	if err := os.Symlink(filepath.Base(written), next); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(next, filepath.Join(target, dataLink)); err != nil {
		t.Fatal(err)
	}
}

func newTestReader(t *testing.T, dir string) *Reader {
	t.Helper()
	r, err := New(dir)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// problemLines formats each of c.Problems as "<part> <key>: <reason>".
func problemLines(c *Content) []string {
	var lines []string
	for _, p := range c.Problems {
		lines = append(lines, partName(p.GetPart())+" "+p.GetKey()+": "+p.GetReason())
	}
	return lines
}

func TestFaviconIsLoadedOrReported(t *testing.T) {
	good, large := icon(t, 64, false), icon(t, 64, true)
	// The checksum of the image data ends before the last chunk, which has 12 bytes.
	corrupt := bytes.Clone(good)
	corrupt[len(corrupt)-13]++
	for name, tc := range map[string]struct {
		files map[string]string
		key   string
		want  []string
	}{
		"a valid image": {files: map[string]string{"icon.png": string(good)}, key: "icon.png"},
		"no ConfigMap": {
			files: map[string]string{}, key: "icon.png",
			want: []string{"favicon : the ConfigMap does not exist or has no keys; create it in the group's namespace"},
		},
		"another key": {
			files: map[string]string{"b": "", "a": ""}, key: "icon.png",
			want: []string{"favicon icon.png: the key does not exist; the ConfigMap has a, b"},
		},
		"wrong dimensions": {
			files: map[string]string{"icon.png": string(icon(t, 128, false))}, key: "icon.png",
			want: []string{"favicon icon.png: the image is 128x128 pixels; resize it to 64x64"},
		},
		"a large file": {
			files: map[string]string{"icon.png": string(large)}, key: "icon.png",
			want: []string{fmt.Sprintf("favicon icon.png: the file has %d bytes, but the limit is 16384; compress the image", len(large))},
		},
		"a corrupt image": {
			files: map[string]string{"icon.png": string(corrupt)}, key: "icon.png",
			want: []string{"favicon icon.png: the PNG is corrupt (png: invalid format: invalid checksum); save it again"},
		},
		"not a PNG": {
			files: map[string]string{"icon.png": "GIF89a"}, key: "icon.png",
			want: []string{"favicon icon.png: the file is not a PNG; create the ConfigMap with kubectl create configmap --from-file=icon.png=FILE"},
		},
		"an image pasted as base64": {
			files: map[string]string{"icon.png": base64.StdEncoding.EncodeToString(good) + "\n"}, key: "icon.png",
			want: []string{"favicon icon.png: the file is not a PNG but the base64 encoding of a PNG, which belongs under binaryData; " +
				"create the ConfigMap with kubectl create configmap --from-file=icon.png=FILE"},
		},
		"a key above the mount": {
			files: map[string]string{"icon.png": string(good)}, key: "..",
			want: []string{"favicon ..: the key does not exist; the ConfigMap has icon.png"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			writeConfigMap(t, dir, "favicon", tc.files)
			r := newTestReader(t, dir)
			r.reload(&agentv1alpha1.ProxySettings{FaviconKey: tc.key})
			if diff := cmp.Diff(tc.want, problemLines(r.Content())); diff != "" {
				t.Error(diff)
			}
			want := ""
			if tc.want == nil {
				want = "data:image/png;base64," + base64.StdEncoding.EncodeToString(good)
			}
			if got := r.Content().Favicon; got != want {
				t.Errorf("Favicon = %q, want %q", got, want)
			}
		})
	}
}

func TestUnmountedConfigMapsAreNoProblem(t *testing.T) {
	for name, dir := range map[string]string{"no directory": "", "an empty directory": t.TempDir()} {
		r := newTestReader(t, dir)
		r.reload(&agentv1alpha1.ProxySettings{FaviconKey: "icon.png"})
		if c := r.Content(); c.Favicon != "" || c.Problems != nil || len(c.Protocols.Numbers()) == 0 {
			t.Errorf("%s: %+v", name, c)
		}
	}
}

var newestProtocol, newestRelease = protocol.NewestBuiltIn()

const patchRelease = "26.3.1"

// row returns the JSON of Minecraft 26.3 in protocols.json, changed to the given protocol number and a
// patch release. It is the last row that needs to name no formats.
func row(t *testing.T, number string) string {
	t.Helper()
	return rowOfVersion(t, number, patchRelease)
}

func rowOfVersion(t *testing.T, number, version string) string {
	t.Helper()
	content, err := os.ReadFile("../../minecraft/protocol/protocols.json")
	if err != nil {
		t.Fatal(err)
	}
	_, fields, _ := strings.Cut(string(content), `"protocol": 777`)
	fields, _, _ = strings.Cut(fields, "\n  },")
	return `{"protocol": ` + number + strings.Replace(fields, `"26.3"`, strconv.Quote(version), 1) + "}"
}

func TestProtocolsSkipOnlyInvalidRows(t *testing.T) {
	for name, tc := range map[string]struct {
		files map[string]string
		known []int32
		want  []string
	}{
		"a row":               {files: map[string]string{"27.json": row(t, "9001")}, known: []int32{9001}},
		"a list of rows":      {files: map[string]string{"27.json": "[" + row(t, "9001") + ", " + row(t, "9002") + "]"}, known: []int32{9001, 9002}},
		"a byte-order mark":   {files: map[string]string{"27.json": "\uFEFF" + row(t, "9001")}, known: []int32{9001}},
		"several keys":        {files: map[string]string{"a": row(t, "9001"), "b": row(t, "9002")}, known: []int32{9001, 9002}},
		"a built-in protocol": {files: map[string]string{"a": row(t, "777")}},
		"no keys": {
			files: map[string]string{},
			want:  []string{"protocols : the ConfigMap does not exist or has no keys; create it in the group's namespace"},
		},
		"a bad row beside a good one": {
			files: map[string]string{"a": `[{"protocol": 9002, "versions": ["x"], "source": "y", "loginSuccess": "plain"}, ` + row(t, "9001") + "]"},
			known: []int32{9001},
			want:  []string{"protocols a: row 1 is skipped: protocol 9002: configClient: the id of cookie_request is missing"},
		},
		"the same row twice": {
			files: map[string]string{"a": row(t, "9001"), "b": row(t, "9001")},
			known: []int32{9001},
			want:  []string{"protocols b: row 1 is skipped: protocol 9001 is already defined in key a"},
		},
		"invalid JSON": {
			files: map[string]string{"a": "protocol: 9001", "b": row(t, "9001")},
			known: []int32{9001},
			want:  []string{"protocols a: invalid JSON (invalid character 'p' looking for beginning of value); use the format of the built-in table"},
		},
		"two rows without brackets": {
			files: map[string]string{"a": row(t, "9001") + ", " + row(t, "9002")},
			want:  []string{"protocols a: invalid JSON (invalid character ',' after top-level value); use the format of the built-in table"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			writeConfigMap(t, dir, "protocols", tc.files)
			content := newTestReader(t, dir).Content()
			if diff := cmp.Diff(tc.want, problemLines(content)); diff != "" {
				t.Error(diff)
			}
			var known []int32
			for _, number := range content.Protocols.Numbers() {
				if number > newestProtocol {
					known = append(known, number)
				}
			}
			if diff := cmp.Diff(tc.known, known); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestRowWithUnsupportedLoginIsSkipped(t *testing.T) {
	const next, tenth = "26.4", "26.10"
	formats := " must set login, transfer and commandTree, because these formats change after 26.3; make the row with kubectl spawnery add-version"
	number := " has a protocol above 777; use protocol_version from the version.json in the server's jar"
	noPatch := " is not a release after 26.3, such as 26.3.1, but the protocol is above 777"
	for name, tc := range map[string]struct{ number, version, want string }{
		"the next release":             {"9001", next, "the row of Minecraft " + next + formats},
		"a later year":                 {"9003", "99.1.2", "the row of Minecraft 99.1.2" + formats},
		"a new name for an old number": {"777", tenth, "versions: Minecraft " + tenth + number},
		"an old name for a new number": {"9001", "26.3", `versions: "26.3"` + noPatch},
		"a name that is not a release": {"9001", "latest", `versions: "latest"` + noPatch},
		"a release before 1.20.5":      {"765", "1.20.4", "the login sequence of protocols before 766 (Minecraft 1.20.5) is not supported; remove the row"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			writeConfigMap(t, dir, "protocols", map[string]string{"a": "[" + rowOfVersion(t, tc.number, tc.version) + ", " + row(t, "9002") + "]"})
			content := newTestReader(t, dir).Content()
			if diff := cmp.Diff([]string{"protocols a: row 1 is skipped: protocol " + tc.number + ": " + tc.want}, problemLines(content)); diff != "" {
				t.Error(diff)
			}
			var versions []string
			for _, number := range content.Protocols.Numbers() {
				if version, _ := content.Protocols.Lookup(number); number < 766 || number >= newestProtocol {
					versions = append(versions, version.Releases...)
				}
			}
			if diff := cmp.Diff([]string{newestRelease, patchRelease}, versions); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestProblemsAreBounded(t *testing.T) {
	dir := t.TempDir()
	writeConfigMap(t, dir, "protocols", map[string]string{"a": "[" + strings.Repeat(`{"protocol": 5, "versions": ["`+strings.Repeat("ü", 900)+`"]}, `, 99) + "{}]", "b": "[" + strings.Repeat("ü", 900)})
	problems := newTestReader(t, dir).Content().Problems
	if len(problems) != maxProblems || problems[maxProblems-1].GetReason() != "and 70 more problems" {
		t.Errorf("%d problems, the last is %v", len(problems), problems[len(problems)-1])
	}
	long := newProblem(agentv1alpha1.ConfigPart_CONFIG_PART_PROTOCOLS, "a", strings.Repeat("ü", 900)).GetReason()
	if len(long) > maxReasonBytes || !strings.HasSuffix(long, "ü…") {
		t.Errorf("a reason of %d bytes: %q", len(long), long)
	}
}

func TestWatchAppliesEdits(t *testing.T) {
	dir := t.TempDir()
	writeConfigMap(t, dir, "favicon", map[string]string{})
	writeConfigMap(t, dir, "protocols", map[string]string{"a": row(t, "9001")})
	clk := clocktesting.NewFakeClock(time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC))
	r := newTestReader(t, dir)
	before, _ := r.Content().Protocols.Lookup(9001)
	changes, key := atomic.Int32{}, atomic.Pointer[string]{}
	key.Store(new("icon.png"))
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		r.Watch(ctx, clk, func() *agentv1alpha1.ProxySettings { return &agentv1alpha1.ProxySettings{FaviconKey: *key.Load()} }, func() { changes.Add(1) })
	}()
	steps := []struct {
		name   string
		change func()
		check  func(*Content) bool
	}{
		{"the key of a missing favicon is set", func() {}, func(c *Content) bool { return len(c.Problems) == 1 }},
		{
			"the favicon is created", func() { writeConfigMap(t, dir, "favicon", map[string]string{"icon.png": string(icon(t, 64, false))}) },
			func(c *Content) bool { return c.Favicon != "" && len(c.Problems) == 0 },
		},
		{"another key is named", func() { key.Store(new("other.png")) }, func(c *Content) bool { return c.Favicon == "" && len(c.Problems) == 1 }},
		{"no key is named", func() { key.Store(new("")) }, func(c *Content) bool { return c.Favicon == "" && len(c.Problems) == 0 }},
		{
			"a row is added", func() {
				writeConfigMap(t, dir, "protocols", map[string]string{"a": row(t, "9001"), "b": row(t, "9002")})
			},
			func(c *Content) bool { _, ok := c.Protocols.Lookup(9002); return ok },
		},
	}
	for i, step := range steps {
		step.change()
		until := time.Now().Add(time.Minute)
		for !step.check(r.Content()) {
			if time.Now().After(until) {
				t.Fatalf("%s: %+v", step.name, r.Content())
			}
			if clk.HasWaiters() {
				clk.Step(reloadInterval)
			}
			time.Sleep(time.Millisecond)
		}
		if got := int(changes.Load()); got > i+1 {
			t.Errorf("%s: changed was called %d times", step.name, got)
		}
	}
	cancel()
	<-done
	if got := int(changes.Load()); got != len(steps) {
		t.Errorf("changed was called %d times, want %d", got, len(steps))
	}
	if before == nil {
		t.Error("New() did not load the row")
	}
}
