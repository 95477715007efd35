// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"

	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// checkSources serves a plugin of 0.5.0, which sends no list.
func (d *delivery) checkSources() (files.Reply, error) {
	var reply files.Reply
	for _, source := range d.Sources {
		source.Name = d.targetOf(source)
		reply.Paths = append(reply.Paths, source.Name)
		if source.IsWorld {
			if err := d.addWorld(source); err != nil {
				return reply, err
			}
		}
	}
	return reply, nil
}

// checkList reads the plugin's list of paths. It does not keep it, because a dry run shares the memory
// of the game's agent, and a web map has millions of files.
func (d *delivery) checkList() (files.Reply, error) {
	targets := files.Reply{Revision: files.Revision}
	for _, source := range d.Sources {
		targets.Paths = append(targets.Paths, files.Escape(d.targetOf(source)))
	}
	err := d.stream.Send(targets)
	for err == nil {
		var entry files.Entry
		err = d.stream.Receive(&entry)
		switch entry.Name = d.dir.Unescape(entry.Name); {
		case err != nil:
		case entry.Name == "":
			return files.Reply{}, d.checkSpace("the copy needs %s", d.spaceNeeded())
		case entry.IsWorld:
			err = d.addWorld(entry)
		case !d.isSkipped(entry.Name):
			err = d.checkPath(entry)
			d.count(entry)
			d.noteJar(entry)
		}
	}
	return files.Reply{}, err
}

func (d *delivery) noteJar(entry files.Entry) {
	if path.Ext(entry.Name) != ".jar" {
		return
	}
	if old, err := d.dir.Root.Stat(entry.Name); err == nil && old.Size() != entry.Size {
		d.otherJars = append(d.otherJars, entry.Name)
	}
}

func wouldMix(world string) error {
	return fmt.Errorf("the claim already has the world %s or its dimensions, and a copy would mix the two worlds; use files import with --into "+
		"%[1]q, or add --replace-worlds", world)
}

func (d *delivery) addWorld(world files.Entry) error {
	switch name := world.Name; {
	case slices.Contains(d.incoming, name) || slices.Contains(d.present, name):
		return fmt.Errorf("two worlds would be copied to %s; copy them to different folders", name)
	case d.isSkipped(name):
		return nil
	case d.isReplaced(name), !d.isOccupied(name):
	case d.holds(world):
		d.present = append(d.present, name)
		return nil
	default:
		if err := d.replace(name); err != nil {
			return err
		}
	}
	if d.isMain(world.Name) {
		d.plan = append(d.plan, forgetSoftware)
	}
	d.incoming, d.stages = append(d.incoming, world.Name), true
	return nil
}

// isOccupied also counts a dimension that is left of a removed Bukkit world, and a world that the
// running game has opened and will save when it stops.
func (d *delivery) isOccupied(folder string) bool {
	return d.dir.Inspect(folder).HasParts() || d.InUse != "" && d.dir.Exists(path.Join(folder, datadir.SessionLock))
}

func (d *delivery) replace(world string) error {
	switch {
	case world == ".":
		return errors.New("the destination directory itself holds a world, and a copy would mix the two worlds; remove the existing world's files " +
			"first, or specify another folder")
	case !d.ReplaceWorlds:
		return wouldMix(world)
	}
	// A Nether that was listed before its main world is set aside with it, so it must be sent after all.
	d.present = slices.DeleteFunc(d.present, func(other string) bool { return withinAny(other, foldersOf(d.dir, world)) })
	d.plan = append(d.plan, setAside(d.dir, world, path.Join(d.aside, path.Dir(world)))...)
	return d.checkReplacement(world)
}

func (d *delivery) isReplaced(name string) bool {
	return slices.ContainsFunc(d.plan, func(s step) bool { return s.Action == moveOnce && datadir.Within(name, s.From) })
}

// holds reports whether the claim has exactly this world. A copy whose last answer was lost can then be repeated.
func (d *delivery) holds(world files.Entry) bool {
	if found, _ := d.dir.Describe(world.Name); found.Size != world.Size || found.Files != world.Files {
		return false
	}
	digest, err := d.digestOf(world.Name, func(string) bool { return true })
	return err == nil && digest == world.Digest
}

// checkPath finds out whether a file, a link or a folder can be written.
func (d *delivery) checkPath(entry files.Entry) error {
	name, stat := entry.Name, d.dir.Root.Stat
	if entry.Mode.Type() == fs.ModeSymlink {
		stat = d.dir.Root.Lstat
	}
	switch old, err := stat(name); {
	case d.isReplaced(name):
		return d.dir.MayChange(name)
	case errors.Is(err, fs.ErrNotExist) && entry.Mode.IsDir():
		return cmp.Or(d.dir.MayChange(name), d.checkWritable(name))
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return err
	case old.Mode().Type() != entry.Mode.Type():
		return fmt.Errorf("%s already exists with a different file type; remove it, or choose another name", name)
	case old.IsDir():
		return nil
	case old.Mode().IsRegular():
		name = d.dir.Resolve(name)
	}
	return cmp.Or(d.dir.MayChange(slices.Compact([]string{entry.Name, name})...), d.checkWritable(path.Dir(name)))
}

// count adds the space that an entry takes. What a killed copy has left is freed first, and the old file
// only when the new one is in its place.
func (d *delivery) count(entry files.Entry) {
	blocks := func(size int64) int64 { return (max(size, 1) + blockSize - 1) / blockSize * blockSize }
	freed := func(name string) int64 {
		if old, err := d.dir.Root.Stat(name); err == nil && !d.isStaged(entry.Name) {
			return blocks(old.Size())
		}
		return 0
	}
	d.stages = d.stages || d.isStaged(entry.Name)
	if entry.Mode.IsDir() && freed(entry.Name) > 0 {
		return
	}
	d.growth += blocks(entry.Size) - freed(files.TemporaryOf(entry.Name))
	d.peak = max(d.peak, d.growth)
	d.growth -= freed(entry.Name)
}

// spaceNeeded leaves room for the game, but lets an owner correct a file on a disk that is almost full.
func (d *delivery) spaceNeeded() int64 {
	if d.growth <= 0 {
		return d.peak
	}
	return max(d.peak, d.growth+spareBytes)
}
