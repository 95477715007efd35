// SPDX-License-Identifier: Apache-2.0

//go:build restic

package runner

import (
	"crypto/sha256"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/testing/restserver"
)

func TestEachFileIsInOneBatch(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		// Only directories have an even number of characters, so no path is both.
		names := rapid.SliceOfDistinct(rapid.StringMatching(`(/[a\-üö*?[\\]{2}){0,2}/[a\-üö*?[\\]([a\-*]{2})?`), rapid.ID).Draw(t, "names")
		slices.SortFunc(names, func(a, b string) int { return slices.Compare(strings.Split(a, "/"), strings.Split(b, "/")) })
		plan := batcher{limit: 5 * blockBytes}
		for _, name := range names {
			plan.add(name, rapid.Int64Range(0, 6*blockBytes).Draw(t, "size"))
		}
		plan.closeBefore("")
		var read []string
		for _, b := range plan.batches {
			if b.streamed != "" {
				read = append(read, b.streamed)
				continue
			}
			if b.bytes > plan.limit {
				t.Errorf("batch %+v is too large", b)
			}
			read = append(read, slices.DeleteFunc(slices.Clone(names), func(name string) bool {
				return b.patterns != nil && !job.ParseExcludes(b.patterns...).Match(name[1:])
			})...)
		}
		if !slices.Equal(read, names) {
			t.Errorf("the batches %+v read %q", plan.batches, read)
		}
	})
}

func TestDrillReadsManyFilesWithFewRequestsAndLittleDisk(t *testing.T) {
	const count, perBatch = 600, 250
	f := newFixture(t)
	tiles(count).write(t, f.WorldDir)
	made := f.backUp()
	storage := &restserver.Server{Dir: f.RepositoryDir}
	server := httptest.NewServer(storage)
	defer server.Close()
	f.Spec.RepositoryOnClaim, f.Limits.BatchBytes = false, perBatch*blockBytes
	f.setenv(locationVariable, "rest:"+server.URL)
	f.setenv("BEFORE_COMMAND", fmt.Sprintf(`if [ "$1 $3" = "restore --json" ]; then "$REAL_RESTIC" "$@" && [ $(find "$TMPDIR/batch" -type f | wc -l) -le %d ]; exit; fi`, perBatch))
	if got := f.expect(f.drill(), "", ""); got.Files != made.Files || storage.Requests.Load() > count/5 {
		t.Errorf("the drill has read %d of %d files with %d requests", got.Files, made.Files, storage.Requests.Load())
	}
}

func TestDrillFindsDamageInEachBatch(t *testing.T) {
	const limit = blockBytes + 100
	source := newFixture(t)
	files := tree{`a/[*] \$x,y`: "special", `a/[*] \$x,y2`: "longer", "a/\xff": "not UTF-8", "map.db": strings.Repeat("large", limit), "z": "last"}
	withOnly(files)(source)
	source.backUp()
	source.Limits.BatchBytes = limit
	source.expect(source.drill(), "", "")
	for _, content := range files {
		t.Run(fmt.Sprintf("%.9s", content), func(t *testing.T) {
			f := cloneOf(t, source)
			f.Limits.BatchBytes = limit
			f.flipByte(f.locateBlob(fmt.Sprintf("%x", sha256.Sum256([]byte(content)))))
			f.expect(f.drill(), job.RepositoryDamaged, "restic check --read-data")
		})
	}
}

func TestReadOnlyBatchIsRemoved(t *testing.T) {
	root := filepath.Join(t.TempDir(), "batch")
	tree{"a/file": "", "a/link": "-> file"}.write(t, root)
	must(t, os.Chmod(filepath.Join(root, "a"), 0o500))
	if count, err := countAndRemove(root); count != 1 || err != nil {
		t.Errorf("countAndRemove() = %d, %v, want one file", count, err)
	}
}
