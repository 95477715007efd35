// SPDX-License-Identifier: Apache-2.0

package layers

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/base/folders"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

// version matches the end of a jar's name, from its version on.
var version = regexp.MustCompile(`[-_ +.](?:v|mc)?\d.*`)

// updates compares the template with the record of the last start, to find the files to replace or remove.
type updates struct {
	last, next record
	// ids has the layerID of each layer, and empty those of the layers without any file.
	ids, empty []string
	// replaced counts the files that get new content. dropped lists those to remove.
	replaced int
	dropped  []string
	// inWorld caches, by folder, whether it is part of a world in the data directory.
	inWorld map[string]bool
}

// beginUpdates reads the record. An Ephemeral server has none, because it starts with an empty directory.
func (j *job) beginUpdates() error {
	if j.spec.Ordinal == nil {
		return nil
	}
	last, err := j.data.loadRecord()
	j.updates = &updates{last: last, next: record{Files: map[string]recordedFile{}}, inWorld: map[string]bool{}}
	for index, layer := range j.spec.Layers {
		j.updates.ids = append(j.updates.ids, layerID(layer))
		if isEmpty(j.trees[index]) {
			j.updates.empty = append(j.updates.empty, layerID(layer))
		}
	}
	return err
}

// isEmpty reports whether a layer has only folders and unfinished uploads.
func isEmpty(tree *os.Root) bool {
	found := errors.New("found a file")
	return folders.Scan(tree.FS(), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case name == lostAndFound, strings.Contains(name, serverspec.InternalFileMarker):
			return skip(entry)
		case err != nil || entry.IsDir():
			return err
		}
		return found
	}) == nil
}

// awaits reports whether a recorded layer, or what may be its next version, is empty. It is probably being
// filled, so its files stay as they are.
func (u *updates) awaits(layer string) bool {
	if layer == "" || slices.Contains(u.ids, layer) {
		return slices.Contains(u.empty, layer)
	}
	return slices.ContainsFunc(u.empty, u.isNew)
}

func (u *updates) isNew(layer string) bool { return !slices.Contains(u.last.Layers, layer) }

// change has the last and the next entry of a file. It is zero for a file that is not recorded.
type change struct{ last, next recordedFile }

// track adds a layer's file to the next record.
func (c *layerCopier) track(name string) (change, error) {
	u := c.updates
	if u == nil || !isRecordable(name) || strings.HasPrefix(name, c.world+"/") {
		return change{}, nil
	}
	last, known := u.last.Files[name]
	if known && u.awaits(last.Layer) && !u.isNew(u.ids[c.index]) {
		// An earlier layer must not replace the file that the empty one has overridden.
		u.next.Files[name] = last
		return change{}, nil
	}
	if !known && len(u.next.Files) >= maxRecordedFiles && !isJar(name) {
		return change{}, nil
	}
	next, err := c.describe(name, last)
	if err != nil {
		return change{}, readError(name, err)
	}
	u.next.Files[name] = next
	return change{last, next}, nil
}

// describe reads a layer's file only if it may differ from the last entry.
func (c *layerCopier) describe(name string, last recordedFile) (recordedFile, error) {
	info, err := c.tree.Lstat(name)
	if err != nil {
		return recordedFile{}, err
	}
	next := recordedFile{Layer: c.updates.ids[c.index], Digest: last.Digest, Stamp: stampOf(info, c.now)}
	if next.Stamp == "" || next.Stamp != last.Stamp || next.Layer != last.Layer {
		next.Digest, err = digestOf(c.tree, name)
	}
	return next, err
}

// isOutdated reports whether an existing file is an unedited copy of what its layer had before.
func (c *layerCopier) isOutdated(name string, entries change) bool {
	last, next := entries.last, entries.next
	if last.Digest == next.Digest && !last.Kept || c.isInWorld(path.Dir(name)) {
		return false
	}
	switch found, err := digestOf(c.data.Root, name); {
	case found == next.Digest:
	case err == nil && found == last.Digest:
		c.updates.replaced++
		return true
	default:
		c.log.Info("kept a file that differs from the layer's, because it may have been edited", "path", name)
		next.Kept = isJar(name)
		c.updates.next.Files[name] = next
	}
	return false
}

func isJar(name string) bool { return path.Ext(name) == ".jar" }

// isInWorld also finds a world that the game has generated around a layer's files, such as data packs.
func (j *job) isInWorld(folder string) bool {
	found, known := j.updates.inWorld[folder]
	if !known && folder != "." {
		found = j.isInWorld(path.Dir(folder)) || inspect(j.data.Root, folder).Exists()
		j.updates.inWorld[folder] = found
	}
	return found
}

// planRemovals decides about the recorded files that no layer has supplied, and completes the next record.
func (j *job) planRemovals() {
	u := j.updates
	isDropped := u.findDropped()
	for name, file := range u.last.Files {
		_, supplied := u.next.Files[name]
		switch {
		case supplied, !hasFile(j.data.Root, name), j.isInWorld(path.Dir(name)):
		case isDropped(name, file):
			if j.isRemovable(name, file) {
				u.dropped = append(u.dropped, name)
			}
		case u.awaits(file.Layer):
			u.next.Files[name] = file
		default:
			u.next.Files[name] = recordedFile{Digest: file.Digest}
		}
	}
	u.next.Layers = u.knownLayers()
}

// knownLayers returns the layers for the next record. An empty layer stays new while files wait for it.
func (u *updates) knownLayers() []string {
	for _, file := range u.next.Files {
		if file.Layer != "" && !slices.Contains(u.ids, file.Layer) {
			return slices.DeleteFunc(slices.Clone(u.ids), func(id string) bool { return u.isNew(id) && slices.Contains(u.empty, id) })
		}
	}
	return u.ids
}

func (j *job) isRemovable(name string, file recordedFile) bool {
	if slices.ContainsFunc(j.trees, func(tree *os.Root) bool { return hasFile(tree, name) }) {
		return false
	}
	unedited := j.data.has(name, file.Digest)
	if !unedited {
		j.log.Info("kept a file that has left the template, because it was edited", "path", name)
	}
	return unedited
}

// findDropped returns a test for a file that the template no longer has. It is true if the file's layer was
// updated, or if the file has a new version. It is false if the layer was removed, because an owner may use a
// layer only to fill a world once. A new layer is an update of an old one if they have a file in common.
func (u *updates) findDropped() func(string, recordedFile) bool {
	added, ofNewLayers, updated := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for name, file := range u.next.Files {
		if _, known := u.last.Files[name]; !known && isJar(name) {
			added[withoutVersion(name)] = true
		}
		if u.isNew(file.Layer) {
			ofNewLayers[withoutVersion(name)] = true
		}
	}
	for name, file := range u.last.Files {
		if ofNewLayers[withoutVersion(name)] {
			updated[file.Layer] = true
		}
	}
	for _, id := range u.ids {
		updated[id] = !slices.Contains(u.empty, id)
	}
	delete(updated, "")
	return func(name string, file recordedFile) bool {
		return updated[file.Layer] || isJar(name) && added[withoutVersion(name)]
	}
}

// withoutVersion returns the same text for plugins/Shop.jar, plugins/Shop-1.0.jar and plugins/Shop-v1.1-beta.jar.
func withoutVersion(name string) string {
	if !isJar(name) {
		return name
	}
	folder, file := path.Split(strings.TrimSuffix(name, ".jar"))
	return folder + version.ReplaceAllString(file, "") + ".jar"
}

// applyUpdates removes the dropped files, and runs move. The next record is written first, so that a full disk changes
// nothing, and so that the next start can tell which files have arrived.
func (j *job) applyUpdates(move func() error) error {
	u := j.updates
	if u == nil {
		return move()
	}
	j.planRemovals()
	if len(u.last.Files)+len(u.next.Files) == 0 || maps.Equal(u.last.Files, u.next.Files) && slices.Equal(u.last.Layers, u.next.Layers) {
		return move()
	}
	if err := j.data.writeRecord(nextRecordFile, u.next); err != nil {
		if u.replaced+len(u.dropped) > 0 {
			return errors.Join(j.data.volumeError(err), j.data.RemoveAll(stagingDir))
		}
		j.log.Info("could not record the template's files; the next start tries again", "cause", err.Error())
		return move()
	}
	if err := j.removeDropped(); err != nil {
		return err
	}
	if err := move(); err != nil {
		return err
	}
	if err := errors.Join(j.data.makeWay(recordFile), j.data.Rename(nextRecordFile, recordFile)); err != nil {
		return j.data.volumeError(err)
	}
	return nil
}

func (j *job) removeDropped() error {
	for _, name := range j.updates.dropped {
		if err := j.data.Remove(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("removing %s, which has left the template: %w", name, j.data.volumeError(err))
		}
		j.log.Info("removed a file that has left the template", "path", name)
	}
	return nil
}

// keptJars returns the sorted names of the jars that an update has not replaced.
func (j *job) keptJars() []string {
	if j.updates == nil {
		return nil
	}
	var names []string
	for name, file := range j.updates.next.Files {
		if file.Kept {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}
