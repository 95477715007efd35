// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
	"github.com/spawnery/spawnery-operator/internal/world/lastrun"
)

func TestImageReachesItsOwnProgramsThroughTheAgent(t *testing.T) {
	if os.Getenv("SPAWNERY_TEST_AGENT") != "" {
		t.Skip("a script cannot run a binary for another architecture")
	}
	p := newFixture(t)
	p.spec.Ordinal, p.spec.Software = new(int32(0)), serverspec.Software{Image: "itzg/minecraft-server", Variables: map[string]string{"TYPE": "PAPER"}}
	filetree.Tree{"world/level.dat": filetree.Level("1.21.4")}.Write(t, p.spec.DataDir)
	expectExit(t, p.command(t, "prepare"), 0)
	programs := t.TempDir()
	for name, script := range map[string]string{"mc-image-helper": `echo "helper $*"; exit 7`, "mc-server-runner": `echo "runner $* $VERSION"`} {
		if err := os.WriteFile(filepath.Join(programs, name), []byte("#!/bin/sh\n"+script), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	const start = `. "./$0"; mc-image-helper other 'a b' || echo "code $?"; exec mc-server-runner java`
	image := exec.CommandContext(t.Context(), "bash", "-aeuc", start, serverspec.ImageEnvFile)
	image.Dir = p.spec.DataDir
	image.Env = []string{"BE_THE_AGENT=1", "PATH=" + programs + ":" + os.Getenv("PATH"), "TYPE=PAPER", "VERSION=LATEST", "MAX_MEMORY=1G"}
	const want = "helper other a b\ncode 7\nrunner java 1.21.4\n"
	if printed, err := image.CombinedOutput(); err != nil || string(printed) != want {
		t.Errorf("the image prints %q and ends with %v, want %q", printed, err, want)
	}
	if stage := lastrun.Load(os.DirFS(p.spec.DataDir)).Stage; stage != lastrun.Installed {
		t.Errorf("the record has the stage %q, want %s", stage, lastrun.Installed)
	}
}
