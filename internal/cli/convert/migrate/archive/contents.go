// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"archive/tar"
	"bufio"
	"encoding/hex"
	"io"
	"path"
	"time"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// Contents describes the files of a Source.
type Contents struct {
	Bytes    int64
	HasWorld bool
	// Version is the newest Minecraft version that has saved one of its worlds, or "".
	Version string
	// Newest is the time of the last change in the data directory.
	Newest time.Time
	// Sum is what files.Sum gives for a copy, without the hard Links.
	Sum   files.Digest
	Links []string

	data files.Digest
}

// Digest identifies the files in the data directory. Mounts outside it do not count.
func (c *Contents) Digest() string { return hex.EncodeToString(c.data[:]) }

// List adds what the header of an entry tells.
func (c *Contents) List(header *tar.Header, _ io.Reader) error {
	if header.Typeflag == tar.TypeLink {
		c.Links = append(c.Links, header.Name)
	}
	if header.Typeflag != tar.TypeReg {
		return nil
	}
	c.Bytes += header.Size
	if name := header.Name; isData(name) {
		// A server that saves no level.dat may use any format in the default folder.
		c.HasWorld = c.HasWorld || path.Base(name) == datadir.LevelFile || datadir.IsRegion(name) || datadir.Within(name, "world")
		if header.ModTime.After(c.Newest) {
			c.Newest = header.ModTime
		}
	}
	return nil
}

func isData(name string) bool { return !datadir.Within(name, translate.MountsDir) }

func (c *Contents) hash(name string, content io.Reader) error {
	var digest files.Digest
	if err := digest.Add(name, content); err != nil {
		return err
	}
	if isData(name) {
		c.data.Merge(digest)
	}
	if files.IsSummed(name) {
		c.Sum.Merge(digest)
	}
	return nil
}

// add reads the whole content of a file.
func (c *Contents) add(name string, content io.Reader) error {
	if path.Base(name) != datadir.LevelFile {
		return c.hash(name, content)
	}
	return Pipe(func(out io.Writer) error { return c.hash(name, io.TeeReader(content, out)) }, func(in io.Reader) error {
		if version := protocol.FindVersion(datadir.ReadVersion(in)); c.Version == "" || protocol.IsNewer(version, c.Version) {
			c.Version = version
		}
		return nil
	})
}

// Pack writes a Source as a tar stream, and reads each file only once.
func Pack(source Source, out io.Writer) (*Contents, error) {
	contents, buffer := &Contents{}, bufio.NewWriterSize(out, files.BufferSize)
	stream := tar.NewWriter(buffer)
	err := source(func(header *tar.Header, content io.Reader) error {
		if header.Typeflag == tar.TypeGNUSparse {
			header.Typeflag = tar.TypeReg
		}
		_ = contents.List(header, nil)
		header.Format, header.ModTime = tar.FormatPAX, header.ModTime.Truncate(time.Second)
		if err := stream.WriteHeader(header); err != nil || header.Typeflag != tar.TypeReg {
			return err
		}
		return contents.add(header.Name, io.TeeReader(content, stream))
	})
	if err == nil {
		// Only a complete stream gets its end.
		err = stream.Close()
	}
	if err != nil {
		return nil, err
	}
	return contents, buffer.Flush()
}

// Survey reads a Source without writing it.
func Survey(source Source) (*Contents, error) { return Pack(source, io.Discard) }
