// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"image"
	"image/png"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/ping"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// writeConfigKey writes a ConfigMap key to the path where the kubelet would mount it.
func writeConfigKey(t *testing.T, dir, part, key string, content []byte) {
	t.Helper()
	path := filepath.Join(dir, part, key)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	// Write and rename, so that a concurrent reader never sees a partial file.
	if err := os.WriteFile(filepath.Join(dir, key), content, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(filepath.Join(dir, key), path); err != nil {
		t.Fatal(err)
	}
}

func withConfigDir(dir string) func(*Config) { return func(c *Config) { c.ConfigDir = dir } }

func TestFaviconIsServedAndReloaded(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	n.configure(func(s *agentv1alpha1.ProxySettings) { s.FaviconKey = "icon.png" })
	dir := t.TempDir()
	writeConfigKey(t, dir, "favicon", "icon.png", []byte("no picture"))
	p := n.startProxy(withConfigDir(dir))
	n.eventually("the broken favicon is reported", func() bool {
		problems := p.report().GetReport().GetConfigProblems()
		return len(problems) == 1 && problems[0].GetPart() == agentv1alpha1.ConfigPart_CONFIG_PART_FAVICON && problems[0].GetKey() == "icon.png"
	})
	shown := func() ping.Status {
		status, err := ping.Ping(n.ctx, p.address(), 769)
		if err != nil {
			t.Fatal(err)
		}
		return status
	}
	if status := shown(); status.Favicon != "" || status.Max != 500 {
		t.Errorf("status with a broken favicon = %+v, want no favicon and a limit of 500", status)
	}
	var picture bytes.Buffer
	if err := png.Encode(&picture, image.NewGray(image.Rect(0, 0, 64, 64))); err != nil {
		t.Fatal(err)
	}
	writeConfigKey(t, dir, "favicon", "icon.png", picture.Bytes())
	want := "data:image/png;base64," + base64.StdEncoding.EncodeToString(picture.Bytes())
	n.eventually("the favicon is shown", func() bool { return shown().Favicon == want })
	if problems := p.report().GetReport().GetConfigProblems(); len(problems) != 0 {
		t.Errorf("config problems = %v, want none", problems)
	}
}

// unknownProtocol is a protocol number that is not in the proxy's built-in protocol table.
const unknownProtocol = 9001

var newestProtocol, newestRelease = protocol.NewestBuiltIn()

// protocolRow returns the JSON for a custom row of the protocol table. It copies the built-in row
// of Minecraft 1.21.4, and turns it into a patch of the last release with the same formats, with unknownProtocol.
func protocolRow(t *testing.T) []byte {
	t.Helper()
	table, err := os.ReadFile("../minecraft/protocol/protocols.json")
	if err != nil {
		t.Fatal(err)
	}
	begin := bytes.Index(table, []byte(`"protocol": 769`))
	end := begin + bytes.Index(table[begin:], []byte(`"protocol": 770`))
	row := table[begin:end]
	row = row[:bytes.LastIndexByte(row, '}')+1]
	row = bytes.Replace(row, []byte(`"1.21.4"`), []byte(`"26.3.1"`), 1)
	return append([]byte("{"), bytes.Replace(row, []byte("769"), []byte(strconv.Itoa(unknownProtocol)), 1)...)
}

func TestCustomProtocolRowAdmitsNewClientVersion(t *testing.T) {
	n := newNetwork(t)
	row := protocolRow(t)
	rows, err := protocol.ParseTable(bytes.Join([][]byte{[]byte("["), row, []byte("]")}, nil))
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"lobby-a", "survival-0"} {
		n.addServer(name, serverOptions{settings: mctest.Settings{ExtraVersions: rows}})
	}
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "protocols"), 0o700); err != nil {
		t.Fatal(err)
	}
	p := n.startProxy(withConfigDir(dir))
	newer := func(s *mctest.BotSettings) { s.Protocol, s.ExtraVersions = unknownProtocol, rows }
	if got := n.waitForDisconnect(n.connect(p, "Early", newer)); !strings.HasPrefix(got, "This network supports Minecraft 1.20.5 to ") {
		t.Errorf("disconnect reason without the row = %q, want the supported versions", got)
	}
	writeConfigKey(t, dir, "protocols", "27.json", row)
	n.eventually("the row is loaded", func() bool { _, ok := p.configMaps.Content().Protocols.Lookup(unknownProtocol); return ok })
	status, err := ping.Ping(n.ctx, p.address(), unknownProtocol)
	if err != nil || status.Protocol != unknownProtocol {
		t.Errorf("Ping() = %+v, %v, want protocol %d", status, err, unknownProtocol)
	}
	b := n.connect(p, "Newcomer", newer)
	n.waitForServer(b, "lobby-a")
	if got := p.roster.All()[0].Switch(n.ctx, "survival-0"); got != nil {
		t.Errorf("Switch() = %v, want nil", got)
	}
	n.waitForServer(b, "survival-0")
	n.expectNoViolations()
}

// Owners of 0.8.0 have added 26.4 by hand, and their ConfigMap stays when the row is built in.
func TestConfigMapWithABuiltInReleaseKeepsWorking(t *testing.T) {
	content, err := os.ReadFile("../minecraft/protocol/protocols.json")
	if err != nil {
		t.Fatal(err)
	}
	var rows []map[string]any
	if err := json.Unmarshal(content, &rows); err != nil {
		t.Fatal(err)
	}
	own := rows[slices.IndexFunc(rows, func(row map[string]any) bool { return row["protocol"] == 778.0 })]
	own["source"] = "the reports of the Minecraft server 26.4"
	if content, err = json.Marshal(own); err != nil {
		t.Fatal(err)
	}
	n, dir := newNetwork(t), t.TempDir()
	writeConfigKey(t, dir, "protocols", "26.4.json", content)
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxy(withConfigDir(dir))
	loaded := p.configMaps.Content()
	if row, _ := loaded.Protocols.Lookup(778); len(loaded.Problems) > 0 || row.Source != own["source"] {
		t.Errorf("problems = %v and source = %q, want the ConfigMap's row without a problem", loaded.Problems, row.Source)
	}
	n.waitForServer(n.connect(p, "Ada", withProtocol(778)), "lobby-a")
	n.waitForServer(n.connect(p, "Bob", withProtocol(779)), "lobby-a")
	n.expectNoViolations()
}
