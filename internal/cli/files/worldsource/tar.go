// SPDX-License-Identifier: Apache-2.0

package worldsource

import (
	"archive/tar"
	"bufio"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"

	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// readTar reads the whole archive, so that a damaged one stops no server. Pack reads it again.
func (w *World) readTar(local string) error {
	w.each = func(visit files.Visitor) error { return eachInTar(local, visit) }
	err := w.each(func(entry files.Entry, content io.Reader) error {
		m := member{Entry: entry}
		if path.Base(entry.Name) == datadir.LevelFile {
			m.version = datadir.ReadVersion(content)
		}
		w.members = append(w.members, m)
		return nil
	})
	if err != nil {
		return fmt.Errorf("reading it as a tar archive: %w; download it again, or unpack it and import the folder", err)
	}
	return nil
}

func eachInTar(local string, visit files.Visitor) error {
	file, err := os.Open(local)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	buffered := bufio.NewReaderSize(file, files.BufferSize)
	var plain io.Reader = buffered
	if start, _ := buffered.Peek(len(gzipMagic)); string(start) == gzipMagic {
		if plain, err = gzip.NewReader(buffered); err != nil {
			return err
		}
	}
	err = files.EachEntry(plain, func(header *tar.Header, content io.Reader) error {
		entry := files.EntryOf(header.Name, header.FileInfo())
		switch header.Typeflag {
		case tar.TypeXGlobalHeader:
			return nil
		case tar.TypeLink:
			entry.Mode = fs.ModeIrregular
		}
		return visit(entry, content)
	})
	if err != nil {
		return err
	}
	// gzip compares its checksum only at the end. Padding after that looks like a bad header.
	if _, err := io.Copy(io.Discard, plain); !errors.Is(err, gzip.ErrHeader) {
		return err
	}
	return nil
}
