// SPDX-License-Identifier: Apache-2.0

package crashfiles

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestFollowVisitsEachNewWholeLineOnce(t *testing.T) {
	dir, content := t.TempDir(), "old\nhalf of an old"
	write(t, dir, logPath, content)
	reader := NewReader(dir, time.Now())
	gain := func(text, want string) {
		t.Helper()
		content += text
		write(t, dir, logPath, content)
		var got strings.Builder
		visit := func(line []byte) { got.Write(line) }
		if first, second := reader.Follow(visit), reader.Follow(visit); !first || second || got.String() != want {
			t.Errorf("after %.40q: got %.40q, changed %t and then %t; want %q, once", text, got.String(), first, second, want)
		}
	}
	gain(" line\none\ntw", "one\n")
	gain("o\n", "two\n")
	gain(strings.Repeat("x", maxFollowedLine), "")
	gain("the rest of a long line\nthree\n", "three\n")
	gain("skipped\n"+strings.Repeat("x", maxBacklog)+"\nfour\n", "four\n")

	content = ""
	gain("truncated\n", "truncated\n")
	if err := os.Rename(filepath.Join(dir, logPath), filepath.Join(dir, "rotated")); err != nil {
		t.Fatal(err)
	}
	content = ""
	gain("a new and longer file\n", "a new and longer file\n")
}
