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
		settings, err := readGameProperties(dir)
		if err != nil || !settings.GetBool("enable-rcon", false) || settings.GetString("rcon.password", "") != "a${b" {
			t.Errorf("%s: got %v, %v, want RCON with its password", name, settings, err)
		}
	}
}
