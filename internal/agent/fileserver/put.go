// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"archive/tar"
	"cmp"
	"context"
	"fmt"
	"io"
	"path"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// delivery is one put. The files of worlds are staged in receivedDir, and take effect together. Each other
// file replaces its old version when it arrives.
type delivery struct {
	*server

	// existing are the worlds on the claim, and incoming those in the copy.
	existing, incoming []string
	// present are the incoming worlds that the claim has already, with the same content.
	present []string
	// aside receives the worlds that are replaced.
	aside  string
	plan   swap
	stages bool
	// growth is the space that the files checked so far add, and peak the most that they take at one time.
	growth, peak int64
	// otherJars are the jars that get a content of another size.
	otherJars []string
}

func (s *server) put(ctx context.Context) error {
	d := &delivery{server: s, existing: append(s.findWorlds(), datadir.WorldFolders(s.nextWorld())...), aside: s.nameForReplaced()}
	check := d.checkList
	if !s.Listed {
		check = d.checkSources
	}
	reply, err := check()
	if err != nil {
		return err
	}
	s.predictCopy(func(jars map[string]string) {
		for _, jar := range d.otherJars {
			jars[jar] = "replaced"
		}
	})
	if d.stages {
		unlock, err := volume.Lock(s.dir.Root, unix.LOCK_EX)
		if err != nil {
			return err
		}
		defer unlock()
	}
	if err := s.stream.Send(reply); err != nil || s.DryRun {
		return err
	}
	if err := d.receive(ctx); err != nil {
		return err
	}
	return s.stream.Send(files.Reply{})
}

func (s *server) targetOf(source files.Entry) string {
	if s.Folder || s.dir.IsFolder(s.path()) {
		return path.Join(s.path(), s.dir.Unescape(source.Name))
	}
	return s.path()
}

func withinAny(name string, folders []string) bool {
	return slices.ContainsFunc(folders, func(folder string) bool { return datadir.Within(name, folder) })
}

// isStaged includes the record of the software, which must not arrive without its world. It excludes
// server.properties, which Dir.Amend must see under its own name.
func (d *delivery) isStaged(name string) bool {
	return name != datadir.PropertiesFile && (withinAny(name, d.incoming) || withinAny(name, d.existing) || name == serverspec.SoftwareFile)
}

// isSkipped includes the unfinished import in the copy of another claim, and the record of another world.
func (d *delivery) isSkipped(name string) bool {
	return withinAny(name, d.present) || datadir.Within(name, datadir.ImportDir) ||
		name == serverspec.SoftwareFile && !slices.Contains(d.plan, forgetSoftware)
}

func (d *delivery) receive(ctx context.Context) error {
	if !d.stages {
		if err := files.EachEntry(d.stream.Reader, d.store); err != nil {
			return err
		}
		return volume.Sync(ctx, d.dir.Root.Name())
	}
	err := d.transact(ctx, func() (swap, error) {
		if err := files.EachEntry(d.stream.Reader, d.store); err != nil {
			return nil, err
		}
		for _, world := range d.incoming {
			// A game, or another command, may have created it during the copy.
			if !d.isReplaced(world) && d.dir.IsWorld(world) {
				return nil, wouldMix(world)
			}
		}
		return append(d.plan, step{merge, receivedDir, "."}), nil
	})
	if err == nil && d.dir.Exists(d.aside) {
		d.note(fmt.Sprintf("The old worlds are kept in %s.", d.aside))
	}
	return err
}

func (d *delivery) store(header *tar.Header, content io.Reader) error {
	if d.isSkipped(header.Name) {
		if header.Name == serverspec.SoftwareFile || header.Name == datadir.ImportDir {
			d.note(header.Name + " was left out, because the file applies only to the claim that it was copied from.")
		}
		return nil
	}
	if d.stages && header.Typeflag == tar.TypeLink && d.dir.Exists(path.Join(receivedDir, header.Linkname)) {
		header.Linkname = path.Join(receivedDir, header.Linkname)
	}
	if d.stages && d.isStaged(header.Name) {
		// The stream can differ from the list, and nothing may fail once the swap has begun.
		err := d.checkPath(files.EntryOf(header.Name, header.FileInfo()))
		header.Name = path.Join(receivedDir, header.Name)
		if err := cmp.Or(err, d.dir.MakeFolder(path.Dir(header.Name))); err != nil {
			return err
		}
	}
	return d.dir.Store(header, content)
}
