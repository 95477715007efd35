// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"os"
	"testing"
	"testing/fstest"
)

func TestRCONPasswordOfAServerPackIsFound(t *testing.T) {
	for name, content := range map[string]string{
		"FeedTheBeast/Sky/server.properties": "enable-rcon=true\nrcon.password=a${b\n",
		".rcon-cli.env":                      "password=a${b\n",
	} {
		dir := t.TempDir()
		if err := os.CopyFS(dir, fstest.MapFS{"server.properties": {}, name: {Data: []byte(content)}}); err != nil {
			t.Fatal(err)
		}
		file, err := readProperties(dir)
		if err != nil {
			t.Fatal(err)
		}
		settings, err := parseProperties(file)
		if err != nil || (console{dataDir: dir}).password(settings) != "a${b" {
			t.Errorf("%s: got %v, %v, want RCON with its password", name, settings, err)
		}
	}
}
