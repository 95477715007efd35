// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/record"
)

// killSample is the distance between the effects that a short run kills at.
const killSample = 19

// An effect is the start of an action, a write to the cluster, a change by Docker, or a request to a pod.
// Players build in two dimensions on whichever server runs between the commands.
func TestAKillAfterAnyEffectLeavesEveryWayOpen(t *testing.T) {
	for name, row := range map[string]struct {
		input    string
		commands []string
	}{
		"a folder moves in":         {inFolder, []string{forward}},
		"a folder moves back":       {inFolder, []string{forward, back}},
		"a folder moves in again":   {inFolder, []string{forward, back, forward}},
		"a volume moves back":       {inVolume, []string{forward, back}},
		"a volume gets its old one": {inVolume, []string{forward, back, back + " --keep mc=old"}},
		"a release moves in":        {helmRelease, []string{forward}},
		"a release moves back":      {helmRelease, []string{forward, back}},
	} {
		step, nexts := 1, []string{forward, back}
		if row.input != helmRelease {
			nexts = append(nexts, forward+" --keep mc=old", forward+" --keep mc=new", back+" --keep mc=old", back+" --keep mc=new")
		}
		if testing.Short() {
			step, nexts = killSample, nexts[max(0, len(nexts)-3):]
		}
		for i, next := range nexts {
			for effects, killed := 1+2*i%step, true; killed; effects += step {
				killed = false
				t.Run(fmt.Sprintf("%s, killed at %d, then %s", name, effects, next), func(t *testing.T) {
					if killed = killAndContinue(start(t, row.input), row.commands, effects, next); !killed && effects < 5 {
						t.Errorf("only %d effects were counted", effects)
					}
				})
			}
		}
	}
}

// killAndContinue reports whether the last of the commands was killed.
func killAndContinue(h *harness, commands []string, effects int, next string) bool {
	last := len(commands) - 1
	for _, flags := range commands[:last] {
		h.succeeds(flags)
		h.play()
	}
	h.runFor(effects, commands[last])
	isDead, before := h.lives <= 0, h.recorded()
	if strings.Contains(commands[last], "--keep") && before.OldHolds != record.ReturnedFiles {
		// The choice has taken effect, although it may not be carried out yet.
		h.built = "house"
	}
	h.play()
	newest, server := h.built, map[bool]side{true: oldSide, false: newSide}[strings.Contains(next, "--rollback")]
	h.built = h.chosenWorld(next, before)
	if h.built == "" {
		h.fails(next, "is only in mc-backup.")
		return isDead
	}
	h.succeeds(next)
	h.expectOn(server)
	if places := append(h.kept(), h.houseIn("w"), h.houseIn(h.claim)); !slices.Contains(places, newest) {
		h.Errorf("the newest world %q is lost; there are only %q", newest, places)
	}
	return isDead
}

func (h *harness) houseIn(folder string) string {
	content, _ := os.ReadFile(filepath.Join(folder, house))
	return string(content)
}

// chosenWorld returns what the manual promises for a command, or "" for a refusal.
func (h *harness) chosenWorld(flags string, r record.World) string {
	_, choice, _ := strings.Cut(flags, "--keep mc=")
	isReturned := strings.Contains(flags, "--rollback") && r.Phase == record.Returned && r.OldHolds == record.ReturnedFiles
	switch {
	case choice == "":
		return h.built
	case choice == "old" && (isReturned || r.OldHolds == record.Partial):
		return "house"
	case choice == "old", isReturned, r.Phase == record.New:
		return h.houseIn("w")
	case r.Phase != record.Copying:
		return h.houseIn(h.claim)
	case r.Replaced == "":
		return h.houseIn("w")
	}
	return ""
}
