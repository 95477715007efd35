// SPDX-License-Identifier: Apache-2.0

//go:build restic

package runner

import (
	"archive/tar"
	"bytes"
	"crypto/rand"
	"io"
	"net"
	"os"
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

// readArchive leaves out the folders. A file that is sent twice has its content twice.
func readArchive(output io.Reader) tree {
	got, archive := tree{}, tar.NewReader(output)
	for header, err := archive.Next(); err == nil; header, err = archive.Next() {
		content, _ := io.ReadAll(archive)
		if header.Typeflag == tar.TypeSymlink {
			content = []byte("-> " + header.Linkname)
		}
		if header.Typeflag != tar.TypeDir {
			got[header.Name] += string(content)
		}
	}
	return got
}

func TestFetchOfFoldersAndRegions(t *testing.T) {
	f := newFixture(t)
	const shop = "plugins/My [Shop]*"
	incompressible := make([]byte, 2<<20)
	_, _ = rand.Read(incompressible)
	want := tree{
		shop + "/db": string(incompressible), shop + "/a/b/H\xf6hle": "not UTF-8", shop + "/a/link": "-> ../db", "top/a": "at the top",
		"world/region/r.-1.0.mca": "castle", "world/region/c.-32.31.mcc": "books", "world/entities/r.-1.0.mca": "cows", "start.sh": "#!/bin/sh",
	}
	want.write(t, f.WorldDir)
	tree{"plugins/My S/db": "matches the pattern", shop + "2/db": "has the prefix", "world/region/c.0.0.mcc": "of another region"}.write(t, f.WorldDir)
	must(t, os.Chmod(filepath.Join(f.WorldDir, "start.sh"), 0o755))
	f.backUp()
	var output bytes.Buffer
	read := func() error { return Fetch(f.ScratchDir, strings.NewReader(""), &output) }

	result := f.fetch(read, shop, shop+"/a", "top", "start.sh", "world/region/r.-1.0.mca", "world/entities/r.-1.0.mca", "world/poi/r.-1.0.mca")
	f.expect(result, "", "")
	if got := readArchive(bytes.NewReader(output.Bytes())); !cmp.Equal(want, got) || result.Files != 7 {
		t.Errorf("got %d files in %.40q, want 7 in %.40q", result.Files, got, want)
	}
	if info, err := findHeader(&output, "start.sh"); err != nil || info.Mode != 0o755 {
		t.Errorf("start.sh has the header %v and the error %v, want an executable", info, err)
	}

	packs, err := filepath.Glob(filepath.Join(f.RepositoryDir, "data", "*", "*"))
	must(t, err)
	for _, pack := range packs {
		// The largest pack has the content of the files, and the others their names.
		if content, err := os.ReadFile(pack); err == nil && len(content) > 1<<20 {
			must(t, os.Remove(pack))
		}
	}
	if result := f.fetch(read, shop); result.Failure == "" {
		t.Errorf("a folder whose content is lost was sent as complete: %+v", result)
	}
}

func findHeader(output io.Reader, name string) (*tar.Header, error) {
	for archive := tar.NewReader(output); ; {
		if header, err := archive.Next(); err != nil || header.Name == name {
			return header, err
		}
	}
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

	f.expect(f.fetch(read, "world/region/r.9.9.mca", "world/poi/r.9.9.mca"), job.SnapshotNotFound, "It has /world/region/r.0.0.mca.")
	f.expect(f.fetch(read, "link"), job.SnapshotNotFound, "no regular file or folder link")
	f.expect(f.fetch(read, "empty", large), "", "")
	got := readArchive(&output)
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
