// SPDX-License-Identifier: Apache-2.0

package lastrun

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
	"github.com/spawnery/spawnery-operator/internal/testing/heap"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

// prepare asks at each start. Only the start after a change compares the files.
func TestTheLastRunIsFoundWithoutListingEachFile(t *testing.T) {
	const count, limit = 10_000, 1 << 20
	for folder, format := range map[string]string{"world/advancements": filetree.PlayerFile, "world/region": "r.%d.0.mca"} {
		data, err := os.OpenRoot(t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = data.Close() })
		run := preflight.Run{Image: "paper", Game: "1.21.4", Folder: "world"}
		filetree.Fill(t, filepath.Join(data.Name(), folder), format, count)

		if err := Begin(data.FS(), run, run, "world").Store(data); err != nil {
			t.Fatal(err)
		}

		var world preflight.World
		used := heap.Allocated(func() {
			last, _ := Load(data.FS()).Last(data.FS())
			world = Observe(data.FS(), "world", last)
		})
		if world.Version != run.Game || used > limit {
			t.Errorf("%s: found version %q with %d KiB, want %q with at most %d KiB", folder, world.Version, used>>10, run.Game, limit>>10)
		}
	}
}
