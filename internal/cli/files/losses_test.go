// SPDX-License-Identifier: Apache-2.0

package files

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/losses"
	"github.com/spawnery/spawnery-operator/internal/world/worldmark"
)

// watchedWorld has a large world on the claim, and the record that the manager keeps of it.
type watchedWorld struct {
	*harness

	record losses.Record
}

func newWatchedWorld(t *testing.T) *watchedWorld {
	t.Helper()
	large := strings.Repeat("x", 100<<10)
	w := &watchedWorld{harness: newHarness(t,
		tree{"world/level.dat": "old", "world/" + region: large, "notes": "", serverspec.WorldMarkFile: `{"id":"old"}`},
		tree{"small/world/level.dat": "new", "small/world/" + region: "new", "bare/" + region: "new", "r.0.0.mca": "new", "r.9.9.mca": large},
	)}
	w.expectLoss("")
	return w
}

// expectLoss measures the claim as an agent does.
func (w *watchedWorld) expectLoss(want string) {
	w.Helper()
	seen := losses.World{Place: "place", Claim: "claim", State: losses.InUse, Running: claims.ContentOf(worldmark.Measure(os.DirFS(w.claim)))}
	if w.record = losses.Next(w.record, seen, time.Unix(1, 0)); w.record.Loss != want {
		w.Fatalf("the loss is %q, want %q", w.record.Loss, want)
	}
}

func TestDeliberateResetIsNoLoss(t *testing.T) {
	for _, line := range []string{
		"import survival small/world", "import survival bare", "put survival small/. / --replace-worlds", "put survival r.0.0.mca world/region/",
		"rm survival world/" + region, "rm survival -r world " + serverspec.WorldMarkFile,
	} {
		t.Run(line, func(t *testing.T) {
			w := newWatchedWorld(t)
			w.succeeds(line, "")
			if w.expectLoss(""); w.record.Terrain > 3 {
				t.Errorf("the terrain still has %d bytes", w.record.Terrain)
			}
		})
	}
	t.Run("undo", func(t *testing.T) {
		w := newWatchedWorld(t)
		redo := w.replaces(w.replaces("import survival small/world"))
		w.expectLoss("")
		w.replaces(redo)
		w.expectLoss("")
	})
	t.Run("an SFTP session that has not ended", func(t *testing.T) {
		w := newWatchedWorld(t)
		w.must(w.connect(w.offer()).Remove("world/" + region))
		w.expectLoss("")
	})
}

func TestOnlyAWorldOrItsTerrainEndsALoss(t *testing.T) {
	for _, repair := range []string{"import survival small/world", "put survival small/. / --replace-worlds", "put survival r.9.9.mca world/region/"} {
		t.Run(repair, func(t *testing.T) {
			w := newWatchedWorld(t)
			w.must(os.Remove(w.claim + "/world/" + region))
			w.succeeds("rm survival notes", "")
			w.expectLoss(v1alpha1.ReasonWorldShrunk)
			w.succeeds("put survival r.0.0.mca world/region/", "")
			w.expectLoss(v1alpha1.ReasonWorldShrunk)
			w.succeeds(repair, "")
			w.expectLoss("")
		})
	}
}
