// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestRegionIsWrittenOnlyByAutosaveOrASave(t *testing.T) {
	directory := t.TempDir()
	s := startServer(t, Settings{Directory: directory, AutosaveInterval: time.Millisecond})
	region := func() string {
		s.mainThread.Lock()
		defer s.mainThread.Unlock()
		content, _ := os.ReadFile(filepath.Join(directory, RegionFile))
		return string(content)
	}
	played := func() int {
		s.mainThread.Lock()
		defer s.mainThread.Unlock()
		return s.world.played
	}
	play := func() {
		for from := played(); played() == from; {
			time.Sleep(time.Millisecond)
		}
	}
	waitForServer(t, joinBot(t, BotSettings{Address: s.Address(), Name: "player"}))
	s.Console("save-off")
	paused := region()
	if play(); region() != paused {
		t.Error("the region was written while autosave was off")
	}
	s.Console("save-all flush")
	saved := region()
	if saved == paused {
		t.Error("save-all did not write the region")
	}
	s.Console("save-on")
	if play(); region() == saved {
		t.Error("autosave did not write the region")
	}
}
