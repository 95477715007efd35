// SPDX-License-Identifier: Apache-2.0

package files

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"time"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

// Pending is the new content of a file. The old content stays until Commit.
type Pending struct {
	*os.File

	// Modified becomes the file's time, unless it is zero.
	Modified time.Time

	root            *os.Root
	amend           func(temporary, name string) error
	name, temporary string
	created         fs.FileInfo
	replaces, ended bool
}

// Create begins to write a file. A file that exists keeps its permissions, and a link stays a link.
func (d *Dir) Create(name string, mode fs.FileMode) (*Pending, error) {
	target := name
	old, err := d.Root.Stat(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		err = d.MayChange(name)
	case err != nil:
	case !old.Mode().IsRegular():
		err = fmt.Errorf("%s exists and is not a regular file; remove it, or choose another name", name)
	default:
		target, mode = d.Resolve(name), old.Mode()
		err = d.MayChange(name, target)
	}
	if err != nil {
		return nil, err
	}
	p := &Pending{root: d.Root, amend: d.Amend, name: target, temporary: TemporaryOf(target), replaces: old != nil}
	if !p.replaces {
		mode |= d.MinMode
	}
	if err := p.open(mode.Perm()); err != nil {
		return nil, p.Explain(err)
	}
	return p, nil
}

// TemporaryOf returns where the new content of a file is written. The name is always the same, so that
// a repeated copy removes what a killed one has left.
func TemporaryOf(name string) string {
	sum := sha256.Sum256([]byte(path.Base(name)))
	return path.Join(path.Dir(name), fmt.Sprintf("%spart-%x", serverspec.InternalFileMarker, sum[:8]))
}

func (p *Pending) open(mode fs.FileMode) error {
	const flags = os.O_RDWR | os.O_CREATE | os.O_EXCL
	file, err := p.root.OpenFile(p.temporary, flags, mode)
	if errors.Is(err, fs.ErrExist) && p.root.Remove(p.temporary) == nil {
		file, err = p.root.OpenFile(p.temporary, flags, mode)
	}
	if err != nil {
		return err
	}
	p.File = file
	if p.created, err = file.Stat(); err != nil {
		return errors.Join(err, file.Close())
	}
	return nil
}

// Temporary returns the path of the new content until Commit.
func (p *Pending) Temporary() string { return p.temporary }

// Explain makes an error name the file instead of its temporary name.
func (p *Pending) Explain(err error) error {
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		return &fs.PathError{Op: "writing", Path: p.name, Err: failed.Err}
	}
	return err
}

func (p *Pending) isOwn() bool {
	current, err := p.root.Lstat(p.temporary)
	return err == nil && os.SameFile(current, p.created)
}

// Commit puts the file into its place.
func (p *Pending) Commit() error {
	defer p.Discard()
	var err error
	if p.amend != nil && p.isOwn() {
		err = p.amend(p.temporary, p.name)
	}
	if err == nil && p.replaces {
		// Otherwise a power cut could leave neither the old nor the new content.
		err = p.Sync()
	}
	if !p.isOwn() {
		return fmt.Errorf("another copy operation is writing %s; try again when that operation has ended", p.name)
	}
	if err := cmp.Or(err, p.Close()); err != nil {
		return p.Explain(err)
	}
	// Some file servers refuse this, and the content matters more.
	_ = p.root.Chtimes(p.temporary, time.Time{}, p.Modified)
	err = p.root.Rename(p.temporary, p.name)
	p.ended = err == nil
	return err
}

// Discard removes the new content. After Commit, it does nothing.
func (p *Pending) Discard() {
	if p.ended {
		return
	}
	p.ended = true
	own := p.isOwn()
	_ = p.Close()
	if own {
		_ = p.root.Remove(p.temporary)
	}
}

// Write replaces a file with the next file.Size bytes of content, and creates its folder if necessary.
func (d *Dir) Write(file Entry, content io.Reader) error {
	pending, err := d.Create(file.Name, file.Mode)
	if errors.Is(err, fs.ErrNotExist) {
		if err = d.MakeFolder(path.Dir(file.Name)); err == nil {
			pending, err = d.Create(file.Name, file.Mode)
		}
	}
	if err != nil {
		return err
	}
	defer pending.Discard()
	if _, err := io.CopyN(pending, content, file.Size); err != nil {
		return pending.Explain(err)
	}
	pending.Modified = file.Modified
	return pending.Commit()
}
