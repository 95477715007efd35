// SPDX-License-Identifier: Apache-2.0

//go:build restic

package runner

import (
	"crypto/rand"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"testing"

	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/channel/calendar"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
)

// BenchmarkStoredSnapshots times a whole backup of a stopped world of 50 MiB, of which 1 MiB has changed.
// Each backup begins without a cache, as in a pod, checks the repository, and prunes one snapshot.
func BenchmarkStoredSnapshots(b *testing.B) {
	const regions, changed = 200, 4
	cfg := Config{
		Spec:     job.Spec{RepositoryOnClaim: true, World: job.World{Namespace: "games", Group: "smp", Ordinal: new(int32(0))}},
		WorldDir: b.TempDir(), RepositoryDir: b.TempDir(),
		Environment: []string{"RESTIC_PASSWORD=" + password, "REAL_RESTIC=" + realRestic, "PATH=" + os.Getenv("PATH")},
		Output:      io.Discard, Clock: clock.RealClock{}, Limits: DefaultLimits(),
	}
	cfg.Spec.Calendar = calendar.Retention{Daily: 1, Weekly: 1, Monthly: 1}
	if err := os.CopyFS(cfg.RepositoryDir, os.DirFS("testdata/repository")); err != nil {
		b.Fatal(err)
	}
	rewriteRegions(b, cfg.WorldDir, 0, regions)
	var nights, stored int
	night := func(b *testing.B) {
		b.Helper()
		rewriteRegions(b, cfg.WorldDir, nights*changed%regions, changed)
		cfg.ScratchDir = b.TempDir()
		result := Backup(b.Context(), cfg)
		nights, stored = nights+1, stored+1-len(result.Removed)
		if result.Message != "" || stored > int(cfg.Spec.Keep) {
			b.Fatalf("result = %+v with %d snapshots", result, stored)
		}
	}
	for _, keep := range []int{10, 100} {
		b.Run(fmt.Sprint("snapshots=", keep), func(b *testing.B) {
			cfg.Spec.Keep = int32(keep)
			for stored < keep {
				night(b)
			}
			for b.Loop() {
				night(b)
			}
			b.ReportMetric(b.Elapsed().Seconds()/float64(b.N), "s/backup")
		})
	}
}

func rewriteRegions(b *testing.B, root string, first, count int) {
	b.Helper()
	folder, content := filepath.Join(root, "world", "region"), make([]byte, 256<<10)
	err := os.MkdirAll(folder, 0o700)
	for i := first; i < first+count && err == nil; i++ {
		_, _ = rand.Read(content)
		err = os.WriteFile(filepath.Join(folder, fmt.Sprintf("r.%d.0.mca", i)), content, 0o600)
	}
	if err != nil {
		b.Fatal(err)
	}
}
