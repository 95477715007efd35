// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"errors"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
)

// rewrite writes the first content now, and each further one halfway through the next pause between two readings.
func rewrite(t *testing.T, contents ...string) string {
	t.Helper()
	dir := t.TempDir()
	for i, content := range contents {
		write := func() { filetree.Tree{"server.properties": content}.Write(t, dir) }
		if i == 0 {
			write()
			continue
		}
		timer := time.AfterFunc(time.Duration(i)*rewritePause-rewritePause/2, write)
		t.Cleanup(func() { timer.Stop() })
	}
	return dir
}

func TestReadingWaitsForTheEndOfARewrite(t *testing.T) {
	var endless []string
	for i := range 2 * maxRereads {
		endless = append(endless, strconv.Itoa(i))
	}
	for name, test := range map[string]struct {
		contents   []string
		want       string
		wantPauses int
	}{
		"the file does not change":      {[]string{"difficulty=hard"}, "difficulty=hard", 1},
		"the file was just emptied":     {[]string{"", "difficulty=ha", "difficulty=hard"}, "difficulty=hard", 3},
		"the file is emptied next":      {[]string{"difficulty=easy", "", "difficulty=hard"}, "difficulty=hard", 3},
		"the file never stops changing": {endless, endless[maxRereads], maxRereads},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				began := time.Now()
				got, err := readSettledProperties(t.Context(), rewrite(t, test.contents...))
				if pauses := int(time.Since(began) / rewritePause); string(got) != test.want || err != nil || pauses != test.wantPauses {
					t.Errorf("read %q, %v after %d pauses, want %q after %d", got, err, pauses, test.want, test.wantPauses)
				}
			})
		})
	}
}

// A backup, a stop and a command dial only once.
func TestRCONIsNotReportedAsOffDuringARewrite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		// The port shows that the new settings were used, and needs no connection.
		dir := rewrite(t, "", "enable-rcon=true\nrcon.password=x\nrcon.port=70000")
		if _, err := (console{host: "127.0.0.1", dataDir: dir}).dial(t.Context()); err == nil || !strings.Contains(err.Error(), "invalid port") {
			t.Errorf("dial() = %v, want an attempt on the port in the new file", err)
		}
		if _, err := (console{dataDir: rewrite(t, "enable-rcon=false\nrcon.password=x")}).dial(t.Context()); !errors.Is(err, errNoRCON) {
			t.Errorf("dial() = %v, want %v", err, errNoRCON)
		}
	})
}
