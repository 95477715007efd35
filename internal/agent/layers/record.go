// SPDX-License-Identifier: Apache-2.0

package layers

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"syscall"

	"github.com/spawnery/spawnery-operator/internal/base/limited"
	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

const (
	recordFile = serverspec.LayersFile
	// nextRecordFile holds the next record while the files are moved into place.
	nextRecordFile = recordFile + "-next"
)

// maxRecordedFiles keeps a record within the container's memory. Jars are recorded beyond it.
var maxRecordedFiles = 30_000

var recordLimit = limited.Limit{Bytes: 16 << 20}

// record says what the layers had at the last start. A file with the recorded digest has not been edited.
type record struct {
	// Layers has the results of layerID.
	Layers []string                `json:"layers"`
	Files  map[string]recordedFile `json:"files"`
}

// recordedFile describes a layer's file or link.
type recordedFile struct {
	// Layer is empty if the layer was removed from the template.
	Layer  string `json:"layer,omitempty"`
	Digest string `json:"digest"`
	// Stamp is the result of stampOf. While it stays the same, the layer's file is not read again.
	Stamp string `json:"stamp,omitempty"`
	// Kept is true for a jar that did not get the layer's content, because it had been changed.
	Kept bool `json:"kept,omitempty"`
}

// layerID changes with a layer's claim, image or path.
func layerID(layer serverspec.Layer) string {
	sum := sha256.Sum256([]byte(layer.Origin + "\x00" + layer.Path))
	return hex.EncodeToString(sum[:6])
}

// isRecordable rejects the paths that an update must never touch. The game can write to the record.
func isRecordable(name string) bool {
	reserved := strings.Contains(name, serverspec.InternalFileMarker) || datadir.Within(name, datadir.ReplacedDir) || datadir.Within(name, lostAndFound)
	return fs.ValidPath(name) && name != "." && !reserved && !datadir.IsRegion(name) && path.Base(name) != datadir.LevelFile
}

// readRecord treats a missing or damaged record as empty, so that every existing file is kept.
func (d dataDir) readRecord(name string) record {
	var stored record
	content, err := recordLimit.ReadRegular(d.FS(), name)
	if err != nil || json.Unmarshal(content, &stored) != nil || stored.Files == nil {
		return record{Files: map[string]recordedFile{}}
	}
	maps.DeleteFunc(stored.Files, func(name string, file recordedFile) bool { return !isRecordable(name) || file.Digest == "" })
	return stored
}

// loadRecord returns the record. After an interrupted move, it first adds the files that have arrived.
func (d dataDir) loadRecord() (record, error) {
	last, next := d.readRecord(recordFile), d.readRecord(nextRecordFile)
	if len(next.Files) == 0 {
		return last, nil
	}
	for name, file := range next.Files {
		if last.Files[name].Digest != file.Digest && d.has(name, file.Digest) {
			last.Files[name] = file
		}
	}
	// The next template may continue either of the two.
	last.Layers = slices.DeleteFunc(last.Layers, func(id string) bool { return !slices.Contains(next.Layers, id) })
	if err := d.writeRecord(recordFile, last); err != nil {
		return last, err
	}
	return last, d.Remove(nextRecordFile)
}

func (d dataDir) writeRecord(name string, r record) error {
	content, err := json.Marshal(r)
	if err != nil {
		return err
	}
	if err := d.makeWay(name); err != nil {
		return err
	}
	return volume.Replace(d.Root, name, content)
}

// makeWay removes a directory that has a record's name, because a file cannot be renamed to it.
func (d dataDir) makeWay(name string) error {
	if info, err := d.Lstat(name); err == nil && info.IsDir() {
		return d.RemoveAll(name)
	}
	return nil
}

// has reports whether a file or link in the data directory has a digest.
func (d dataDir) has(name, digest string) bool {
	found, err := digestOf(d.Root, name)
	return err == nil && found == digest
}

// digestOf hashes the content of a file, or the target of a link.
func digestOf(root *os.Root, name string) (string, error) {
	info, err := root.Lstat(name)
	switch {
	case err != nil:
		return "", err
	case info.Mode().Type() == fs.ModeSymlink:
		target, err := root.Readlink(name)
		return "-> " + target, err
	case !info.Mode().IsRegular():
		return "", limited.ErrNotRegular
	}
	file, err := root.OpenFile(name, os.O_RDONLY|syscall.O_NOFOLLOW|syscall.O_NONBLOCK, 0)
	if err != nil {
		return "", err
	}
	hash := sha256.New()
	_, err = io.Copy(hash, file)
	return hex.EncodeToString(hash.Sum(nil)), errors.Join(err, file.Close())
}
