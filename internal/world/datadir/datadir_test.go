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
