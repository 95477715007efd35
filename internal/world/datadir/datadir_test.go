// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"strings"
	"testing"
	"testing/fstest"
	"time"
)

func TestMainWorld(t *testing.T) {
	const own, pack = "server.properties:level-name=base", "FeedTheBeast/server.properties"
	for name, tt := range map[string]struct {
		// files has entries of the form NAME:CONTENT, oldest first.
		files []string
		want  string
	}{
		"no files":               {nil, "world"},
		"a name":                 {[]string{own}, "base"},
		"a file from Windows":    {[]string{"server.properties:\uFEFFlevel-name = My World/\r\n"}, "My World"},
		"an absolute name":       {[]string{pack + ":level-name=/worlds/a"}, "/worlds/a"},
		"a pack without a world": {[]string{pack, own}, "FeedTheBeast/world"},
		"a pack in a folder":     {[]string{"FeedTheBeast/Sky 4/server.properties:level-name=sky", own}, "FeedTheBeast/Sky 4/sky"},
		"a change to a pack":     {[]string{"base/level.dat", pack, "FeedTheBeast/world/level.dat", own}, "FeedTheBeast/world"},
		"a change from a pack":   {[]string{pack, "FeedTheBeast/world/level.dat", own, "base/level.dat"}, "base"},
	} {
		data := fstest.MapFS{}
		for i, file := range tt.files {
			path, content, _ := strings.Cut(file, ":")
			data[path] = &fstest.MapFile{Data: []byte(content), ModTime: time.Unix(int64(i), 0)}
		}
		if got := MainWorld(data); got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

func TestMainWorldIsInTheContainerThatTheGameReads(t *testing.T) {
	const legacy, merged = "settings: {world-container: old}", "_version: 32\nmisc: {world-container: new}"
	for name, tt := range map[string]struct{ bukkit, global, want string }{
		"Paper 26.3":                      {legacy, "_version: 31", "old/world"},
		"Paper 26.4":                      {"", merged, "new/world"},
		"a bukkit.yml that Paper ignores": {legacy, merged, "new/world"},
		"the default of Paper 26.4":       {legacy, "_version: 32\nmisc: {world-container: .}", "world"},
		"an overlay before the import":    {"", "misc: {world-container: new}", "new/world"},
		"Spigot after Paper 26.4":         {legacy, "_version: 32\nmisc: {world-container: gone}", "old/world"},
		"a file from Windows":             {"", "\uFEFF_version: 32\r\nmisc:\r\n  world-container: 'new'\r\n", "new/world"},
		"a broken file":                   {legacy, "misc: [", "old/world"},
	} {
		data := fstest.MapFS{
			"bukkit.yml": {Data: []byte(tt.bukkit)}, "config/paper-global.yml": {Data: []byte(tt.global)},
			"world/level.dat": {}, "old/world/level.dat": {}, "new/world/level.dat": {},
		}
		if got := MainWorld(data); got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}
