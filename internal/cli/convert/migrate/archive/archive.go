// SPDX-License-Identifier: Apache-2.0

// Package archive writes and reads the tar archives that a move keeps in its directory.
package archive

import (
	"archive/tar"
	"cmp"
	"io"
	"os"
	"path/filepath"
	"time"

	filescommand "github.com/spawnery/spawnery-operator/internal/cli/files"
)

// The kinds of archives, as a part of their names.
const (
	// World has the old server's own files.
	World = "-world"
	// Backup has a world that is converted in place, or replaced.
	Backup = "-backup"
	// Return has the claim in a rollback.
	Return = "-return"
)

// Visitor receives an entry of a tar stream.
type Visitor = func(*tar.Header, io.Reader) error

// Source visits the files of a data directory, with names that are relative to it.
type Source = func(Visitor) error

// Open returns the Source of an archive.
func Open(name string) Source {
	return func(visit Visitor) error { return filescommand.EachInArchive(name, visit) }
}

// NewName returns a name that no file has, so that nothing that was kept is ever overwritten. The time is in UTC, so the names sort.
func NewName(prefix, extension string) string {
	for now := time.Now().UTC(); ; now = now.Add(time.Second) {
		stem := prefix + now.Format(".20060102-150405")
		if taken, _ := filepath.Glob(stem + "*"); len(taken) == 0 {
			return stem + extension
		}
	}
}

// Size returns the size of an archive, or 0 if it does not exist.
func Size(name string) int64 {
	info, err := os.Stat(name)
	if err != nil {
		return 0
	}
	return info.Size()
}

// Save gives a new archive its name only when it is complete and on the disk. The next run replaces an incomplete one.
func Save(group, kind string, write func(io.Writer) error) (string, error) {
	file, err := os.OpenFile(group+World+".part", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return "", err
	}
	defer func() { _ = os.Remove(file.Name()) }()
	if err := cmp.Or(write(file), file.Sync(), file.Close()); err != nil {
		return "", err
	}
	name := NewName(group+kind, ".tar")
	return name, os.Rename(file.Name(), name)
}

// Pipe connects a writer of a tar stream to its reader, and prefers the error of the one that has failed first.
func Pipe(write func(io.Writer) error, read func(io.Reader) error) error {
	reader, writer := io.Pipe()
	written := make(chan error, 1)
	go func() {
		err := write(writer)
		written <- err
		_ = writer.CloseWithError(err)
	}()
	err := read(reader)
	if err == nil {
		// tar pads its output.
		_, err = io.Copy(io.Discard, reader)
	}
	select {
	case failure := <-written:
		return cmp.Or(failure, err)
	default:
		_ = reader.Close()
		<-written //nolint:errcheck // Closing the reader has caused this error.
		return err
	}
}
