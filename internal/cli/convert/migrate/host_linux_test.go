// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"os"
	"testing"

	"golang.org/x/sys/unix"
)

func TestAGameThatComposeDoesNotShowStopsEveryMode(t *testing.T) {
	h := newHarness(t, inFolder, "", tree{"w/world/session.lock": ""})
	h.oldRuns = false
	lock, err := os.OpenFile("w/world/session.lock", os.O_RDWR, 0)
	h.must(err)
	defer func() { h.must(lock.Close()) }()
	// Unlike a game's lock, this kind is also seen by the process that holds it.
	h.must(unix.FcntlFlock(lock.Fd(), unix.F_OFD_SETLK, &unix.Flock_t{Type: unix.F_WRLCK}))
	for _, mode := range []string{"", "--rollback", "--finalize"} {
		h.fails("--yes "+mode, "COMPOSE_PROJECT_NAME")
	}
}

func TestTheFreeSpaceIsKnown(t *testing.T) {
	if free, known := freeBytes("."); !known || free <= 0 {
		t.Errorf("got %d, %t", free, known)
	}
}
