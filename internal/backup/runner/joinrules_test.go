// SPDX-License-Identifier: Apache-2.0

//go:build restic

package runner

import (
	"archive/tar"
	"bytes"
	"io"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
)

func TestASnapshotLeadsToTheNewestRulesOfItsOrigin(t *testing.T) {
	f := newFixture(t)
	f.RulesDir = t.TempDir()
	backUp := func(group, origin, rules string) job.Result {
		tree{job.RulesOriginFile: origin, job.RulesFile: rules}.write(t, f.RulesDir)
		f.Spec.World.Group = group
		return f.backUp()
	}
	const newest = "\x1f\x8b\x00 newest"
	without := f.backUp()
	first := backUp("smp", "lost", "older")
	backUp("creative", "lost", newest)
	backUp("smp", "new", "of an empty cluster")

	f.Spec.SnapshotID = first.SnapshotID
	if restored, _ := f.restore(); restored.RulesOrigin != "lost" {
		t.Errorf("the restore reports the origin %q", restored.RulesOrigin)
	}
	var output bytes.Buffer
	read := func() error { return Fetch(f.ScratchDir, strings.NewReader(""), &output) }
	f.expect(f.fetch(read, job.RulesFile), "", "")
	archive := tar.NewReader(&output)
	_, err := archive.Next()
	if got, _ := io.ReadAll(archive); err != nil || string(got) != newest {
		t.Errorf("got the rules %q: %v", got, err)
	}
	f.Spec.SnapshotID = without.SnapshotID
	f.expect(f.fetch(read, job.RulesFile), job.SnapshotNotFound, "No JoinRules")
}
