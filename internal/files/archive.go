// SPDX-License-Identifier: Apache-2.0

package files

import (
	"archive/tar"
	"bufio"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"path/filepath"
	"strings"
	"time"

	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// ErrCut is the error for a tar stream that lacks its end.
var ErrCut = errors.New("the data ended early")

// Packer writes a tar stream. Without Close, its reader gets ErrCut.
type Packer struct {
	buffer  *bufio.Writer
	archive *tar.Writer
}

// NewPacker returns a Packer that writes to out.
func NewPacker(out io.Writer) Packer {
	buffer := bufio.NewWriterSize(out, BufferSize)
	return Packer{buffer, tar.NewWriter(buffer)}
}

// Close marks the stream as complete.
func (p Packer) Close() error {
	if err := p.archive.Close(); err != nil {
		return err
	}
	return p.buffer.Flush()
}

// Add adds a folder, a link, or a file with the next entry.Size bytes of content.
func (p Packer) Add(entry Entry, content io.Reader) error {
	entry.Modified = entry.Modified.Truncate(time.Second)
	return p.Copy(HeaderOf(entry), content)
}

// HeaderOf returns the header of a folder, a link or a file.
func HeaderOf(entry Entry) *tar.Header {
	header := &tar.Header{Name: entry.Name, Mode: int64(entry.Mode.Perm()), ModTime: entry.Modified}
	switch {
	case entry.Mode.IsDir():
		header.Typeflag = tar.TypeDir
	case entry.Link != "":
		header.Typeflag, header.Linkname = tar.TypeSymlink, entry.Link
	default:
		header.Typeflag, header.Size = tar.TypeReg, entry.Size
	}
	return header
}

// Copy adds an entry of another tar stream.
func (p Packer) Copy(header *tar.Header, content io.Reader) error {
	if header.Typeflag == tar.TypeGNUSparse {
		header.Typeflag = tar.TypeReg
	}
	if err := p.archive.WriteHeader(header); err != nil || header.Size == 0 {
		return err
	}
	_, err := io.CopyN(p.archive, content, header.Size)
	if errors.Is(err, io.EOF) {
		return fmt.Errorf("%s became shorter during the copy; try again", header.Name)
	}
	return err
}

// EntryOf returns the Entry of a file.
func EntryOf(name string, info fs.FileInfo) Entry {
	return Entry{Name: name, Mode: info.Mode(), Size: info.Size(), Modified: info.ModTime()}
}

// Pack adds a path and everything below it, under another name.
func (d *Dir) Pack(p Packer, top, as string) error {
	return d.Each(top, func(entry Entry, content io.Reader) error {
		entry.Name = path.Join(as, entry.Name)
		return p.Add(entry, content)
	})
}

// Visitor receives a folder, a link, or a file with its content.
type Visitor func(entry Entry, content io.Reader) error

// Each visits what a copy of a path has, with names relative to that path. It follows no link below it.
func (d *Dir) Each(top string, visit Visitor) error {
	return d.Walk(top, func(name string, info fs.FileInfo) error {
		entry := EntryOf(datadir.Below(name, top), info)
		switch {
		case info.IsDir():
			return visit(entry, nil)
		case info.Mode().IsRegular():
			return d.visitFile(name, entry.Name, visit)
		case info.Mode()&fs.ModeSymlink == 0:
			d.Note(name + " was left out, because it is not a file, folder or link.")
			return nil
		}
		link, err := d.Root.Readlink(name)
		if entry.Link = filepath.ToSlash(link); err != nil || d.skipsLink(entry.Name, entry.Link) {
			return err
		}
		return visit(entry, nil)
	})
}

func (d *Dir) visitFile(name, as string, visit Visitor) error {
	file, info, err := d.OpenFile(name)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	return visit(EntryOf(as, info), file)
}

// skipsLink reports whether a link leads out of the copied folder, and says so. After another link,
// ".." can lead anywhere, so it may stand only at the start.
func (d *Dir) skipsLink(name, target string) bool {
	relative := !path.IsAbs(target) && !filepath.IsAbs(target) && (path.Clean(target) == target || !strings.Contains(target, ".."))
	if d.KeepsAnyLink || relative && filepath.IsLocal(path.Join(path.Dir(name), target)) {
		return false
	}
	d.Note(fmt.Sprintf("The link %s was left out, because %s is outside the copied folder.", name, target))
	return true
}

// uncut turns the end of its input into ErrCut. A tar.Reader would accept an end between two entries.
type uncut struct{ in io.Reader }

func (u uncut) Read(data []byte) (int, error) {
	n, err := u.in.Read(data)
	if errors.Is(err, io.EOF) {
		err = ErrCut
	}
	return n, err
}

// EachEntry reads a tar stream up to its end. The names that it passes on are clean and relative.
func EachEntry(in io.Reader, visit func(*tar.Header, io.Reader) error) error {
	archive := tar.NewReader(uncut{in})
	for {
		header, err := archive.Next()
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		case !filepath.IsLocal(header.Name):
			return fmt.Errorf("the path %q points outside its folder, or is not valid on this system", header.Name)
		}
		header.Name = path.Clean(header.Name)
		if err := visit(header, archive); err != nil {
			return err
		}
	}
}

// Unpack writes a tar stream into the directory.
func (d *Dir) Unpack(in io.Reader) error { return EachEntry(in, d.Store) }

// Store writes one entry of a tar stream.
func (d *Dir) Store(header *tar.Header, content io.Reader) error {
	switch header.Typeflag {
	case tar.TypeDir:
		return d.MakeFolder(header.Name)
	case tar.TypeReg:
		return d.Write(EntryOf(header.Name, header.FileInfo()), content)
	case tar.TypeLink:
		// Not every volume has hard links.
		return d.visitFile(header.Linkname, header.Name, d.Write)
	case tar.TypeSymlink:
		return d.Link(header.Linkname, header.Name)
	}
	d.Note(header.Name + " was left out, because it is not a file, folder or link.")
	return nil
}

// Link creates a symbolic link. It replaces only another link.
func (d *Dir) Link(target, name string) error {
	if err := d.MayChange(name); err != nil || d.skipsLink(d.resolveParent(name), target) {
		return err
	}
	if _, err := d.Root.Readlink(name); err == nil {
		if err := d.Root.Remove(name); err != nil {
			return err
		}
	}
	return d.Root.Symlink(target, name)
}
