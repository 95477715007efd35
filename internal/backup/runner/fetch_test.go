// SPDX-License-Identifier: Apache-2.0

//go:build restic

package runner

import (
	"archive/tar"
	"bytes"
	"io"
	"net"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
)

// fetch runs a drill with paths, and calls client until it has connected.
func (f *fixture) fetch(client func() error, paths ...string) job.Result {
	f.t.Helper()
	f.Spec.Paths, f.ScratchDir = paths, f.t.TempDir()
	result := make(chan job.Result, 1)
	go func() { result <- Drill(f.t.Context(), f.Config) }()
	f.eventually("the drill listens", func() bool { return client() == nil })
	return <-result
}

func TestFetch(t *testing.T) {
	f := newFixture(t)
	const large = "world/a [1]*.dat"
	want := tree{large: strings.Repeat("x", 4<<20), "empty": ""}
	want.write(t, f.WorldDir)
	tree{"link": "-> empty"}.write(t, f.WorldDir)
	f.backUp()
	var output bytes.Buffer
	read := func() error { return Fetch(f.ScratchDir, strings.NewReader(""), &output) }

	f.expect(f.fetch(read, "empty", "world/region/r.9.9.mca"), job.SnapshotNotFound, "It has /world/region/r.0.0.mca.")
	f.expect(f.fetch(read, "link"), job.SnapshotNotFound, "no regular file link")
	f.expect(f.fetch(read, "empty", large), "", "")
	got, archive := tree{}, tar.NewReader(&output)
	for header, err := archive.Next(); err == nil; header, err = archive.Next() {
		content, _ := io.ReadAll(archive)
		got[header.Name] += string(content)
	}
	if !cmp.Equal(want, got) {
		t.Errorf("got %.40q, want %.40q", got, want)
	}

	f.Limits.Client = time.Second
	stall := func() error {
		conn, err := net.Dial("unix", filepath.Join(f.ScratchDir, fetchSocket))
		if err == nil {
			t.Cleanup(func() { conn.Close() })
		}
		return err
	}
	f.expect(f.fetch(stall, large), job.Interrupted, "No client")
	f.Limits.Client = time.Millisecond
	f.expect(f.fetch(func() error { return nil }, large), job.Interrupted, "No client")
}
