// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

// ran prepares a version. The game then writes to its world some time ago, or does not.
func (p fixture) ran(t *testing.T, version string, ago time.Duration, written filetree.Tree) {
	t.Helper()
	expectExit(t, p.withVersion(version).command(t, "prepare"), 0)
	written.Write(t, p.spec.DataDir)
	at := time.Now().Add(-ago)
	for name := range written {
		if err := os.Chtimes(filepath.Join(p.spec.DataDir, name), at, at); err != nil {
			t.Fatal(err)
		}
	}
}

func (p fixture) withVersion(version string) fixture {
	p.spec.Software = serverspec.Software{Image: "game", Version: version, Variables: map[string]string{"VERSION": version}}
	return p
}

func TestPrepareHoldsAVersionThatMustNotOpenTheWorld(t *testing.T) {
	world := filetree.Tree{"world/level.dat": ""}
	for name, tc := range map[string]struct {
		byOld, byNew   filetree.Tree
		guard          serverspec.Safeguard
		next, wantHeld string
	}{
		"a downgrade":                {byOld: world, byNew: world, next: "1.21.4", wantHeld: "26.1.2-to-1.21.4"},
		"the update wrote nothing":   {byOld: world, next: "1.21.4"},
		"below the last writer":      {byOld: world, next: "1.21.1", wantHeld: "1.21.4-to-1.21.1"},
		"there is no world":          {next: "1.21.4"},
		"a confirmed downgrade":      {byNew: world, next: "1.21.4", guard: serverspec.Safeguard{Confirmed: []string{"26.1.2-to-1.21.4"}}},
		"an earlier confirmation":    {byNew: world, next: "1.21.4", guard: serverspec.Safeguard{Confirmed: []string{"other"}}, wantHeld: "26.1.2-to-1.21.4"},
		"an upgrade":                 {byNew: world, next: "26.2"},
		"an unadmitted upgrade":      {byNew: world, next: "27.1", guard: serverspec.Safeguard{Unadmitted: true}, wantHeld: "26.1.2-to-27.1"},
		"its own unadmitted version": {byNew: world, next: "26.1.2", guard: serverspec.Safeguard{Unadmitted: true}},
	} {
		t.Run(name, func(t *testing.T) {
			p := newFixture(t)
			p.ran(t, "1.21.4", 2*time.Hour, tc.byOld)
			p.ran(t, "26.1.2", time.Hour, tc.byNew)
			p.spec.Safeguard = tc.guard
			wantCode := 0
			if tc.wantHeld != "" {
				wantCode = preflight.ExitHeld
			}
			// The kubelet repeats the container.
			for range 2 {
				expectExit(t, p.withVersion(tc.next).command(t, "prepare"), wantCode)
			}
			message, _ := os.ReadFile(filepath.Join(p.dir, "termination-log"))
			if hold := preflight.ParseHold(int32(wantCode), string(message)); hold.Found() != (tc.wantHeld != "") || hold.Found() && hold.String() != tc.wantHeld {
				t.Errorf("termination message = %q, want %q", message, tc.wantHeld)
			}
		})
	}
}
