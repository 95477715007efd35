// SPDX-License-Identifier: Apache-2.0

package compose

import (
	"archive/tar"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/archive"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/sequence"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// CheckImport finds out whether Import can finish. It reads source only if the answer depends on it.
func (p *Project) CheckImport(ctx context.Context, w translate.World, source archive.Source) error {
	if err := sequence.Each(slices.DeleteFunc(inData(w), isVolume), checkWritable); err != nil || !slices.ContainsFunc(inData(w), isVolume) {
		return err
	}
	v, err := p.volumesOf(ctx, w)
	if err != nil {
		return err
	}
	return v.check(ctx, source)
}

// Import makes the data directory equal to source. Docker cannot replace a file that is mounted, so each mount
// that is on this machine is written there.
func (p *Project) Import(ctx context.Context, w translate.World, source archive.Source) error {
	if slices.ContainsFunc(inData(w), isVolume) {
		v, err := p.volumesOf(ctx, w)
		if err == nil {
			err = v.replace(ctx, source)
		}
		if err != nil {
			return err
		}
	}
	return sequence.Each(slices.DeleteFunc(inData(w), isVolume), func(folder setup.Folder) error {
		part := partOf(source, inData(w), folder)
		if info, err := os.Stat(folder.Path); err == nil && !info.IsDir() {
			return intoFile(folder.Path, part)
		}
		return p.intoFolder(ctx, w, folder.Path, part)
	})
}

// partOf returns the files of one mount, relative to it. It includes the points at which other mounts lie on top.
func partOf(source archive.Source, all []setup.Folder, folder setup.Folder) archive.Source {
	place := translate.PlaceOf(folder)
	return func(visit archive.Visitor) error {
		return source(func(header *tar.Header, content io.Reader) error {
			if top := mountOf(all, header.Name); !datadir.Within(header.Name, place) || top != folder && header.Name != translate.PlaceOf(top) {
				return nil
			}
			if header.Name = datadir.Below(header.Name, place); header.Typeflag == tar.TypeLink {
				header.Linkname = datadir.Below(header.Linkname, place)
			}
			return visit(header, content)
		})
	}
}

// ownerOf lets package tar find the IDs, because only some systems have them.
func ownerOf(name string) (int, int, error) {
	info, err := os.Stat(name)
	if err != nil {
		return 0, 0, err
	}
	header, err := tar.FileInfoHeader(info, "")
	if err != nil {
		return 0, 0, err
	}
	return header.Uid, header.Gid, nil
}

// checkWritable makes sure that the returned files can get the owner of their folder.
func checkWritable(folder setup.Folder) error {
	uid, _, err := ownerOf(folder.Path)
	// Getuid is -1 on Windows.
	if me := os.Getuid(); err == nil && me > 0 && me != uid {
		return fmt.Errorf("%s belongs to the user %d, and the old server must own the returned files; run the rollback as that user or as root", folder.Path, uid)
	}
	info, err := os.Stat(folder.Path)
	if errors.Is(err, fs.ErrNotExist) {
		// An interrupted swap may have set it aside with its parent.
		return nil
	}
	var file *os.File
	if err == nil && info.IsDir() {
		if file, err = os.CreateTemp(folder.Path, ".spawnery-"); err == nil {
			defer func() { _ = os.Remove(file.Name()) }()
		}
	} else if err == nil {
		file, err = os.OpenFile(folder.Path, os.O_WRONLY, 0)
	}
	if err != nil {
		return fmt.Errorf("the rollback must write to %s: %w; make it writable, or run the rollback as root", folder.Path, err)
	}
	return file.Close()
}

// intoFile writes in place, so that the file keeps its owner and its links. It stays as it is if source lacks it.
func intoFile(name string, source archive.Source) error {
	return source(func(header *tar.Header, content io.Reader) error {
		if header.Name != "." || header.Typeflag != tar.TypeReg {
			return nil
		}
		file, err := os.OpenFile(name, os.O_WRONLY|os.O_TRUNC, 0)
		if err != nil {
			return err
		}
		_, err = io.Copy(file, content)
		return cmp.Or(err, file.Sync(), file.Close())
	})
}

// intoFolder sets each entry aside, so that no world is mixed. The folder itself stays, because it may be a
// link, a mount point or the working directory. The stage is inside it, because a rename cannot cross file systems.
func (p *Project) intoFolder(ctx context.Context, w translate.World, folder string, source archive.Source) error {
	stage, name := filepath.Join(folder, w.Group.Name+archive.Return+".part"), archive.NewName(w.Group.Name+"-replaced", "")
	if err := unpack(ctx, w, source, stage); err != nil {
		return err
	}
	kept, err := os.MkdirTemp(folder, name+"-")
	if err != nil {
		return err
	}
	own, here := p.ownFiles(folder), workingDirIn(folder)
	moveAll := func(from, to string) error {
		entries, err := os.ReadDir(from)
		return cmp.Or(err, sequence.Each(entries, func(entry fs.DirEntry) error {
			if name := entry.Name(); !own.MatchString(name) && name != datadir.LostAndFound && !datadir.Within(here, name) {
				return cmp.Or(os.Rename(filepath.Join(from, name), filepath.Join(to, name)), ctx.Err())
			}
			return nil
		}))
	}
	if err = moveAll(folder, kept); err == nil {
		err = moveAll(stage, folder)
	}
	if os.Rename(kept, name) == nil {
		kept = name
	}
	p.Engine.Note("The replaced files are in " + kept)
	return cmp.Or(err, os.RemoveAll(stage))
}

// unpack gives the files to the folder's owner, which is the game's user as the host sees it, unless it is root.
func unpack(ctx context.Context, w translate.World, source archive.Source, stage string) error {
	if err := cmp.Or(os.RemoveAll(stage), os.MkdirAll(stage, 0o777)); err != nil {
		return err
	}
	uid, gid, err := ownerOf(filepath.Dir(stage))
	if err != nil {
		return err
	} else if uid == 0 {
		uid, gid = w.OldUID, w.OldGID
	}
	dir, err := files.Open(stage)
	if err != nil {
		return err
	}
	defer dir.Close()
	dir.KeepsAnyLink = true
	err = source(func(header *tar.Header, content io.Reader) error {
		return cmp.Or(dir.Store(header, content), ctx.Err())
	})
	if err != nil || os.Getuid() != 0 {
		return err
	}
	return dir.Walk(".", func(name string, _ fs.FileInfo) error { return dir.Root.Lchown(name, uid, gid) })
}
