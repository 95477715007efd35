// SPDX-License-Identifier: Apache-2.0

// Package layers copies the layers of spec.server.template into a data directory, before the game's
// settings are written there. All files are first copied to a staging directory and then moved into
// place. An unreadable layer or a full volume therefore leaves the data directory unchanged.
// A world records the digest of each copied file. A template's update replaces or removes only files that still have it.
package layers

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/go-logr/logr"

	"github.com/spawnery/spawnery-operator/internal/base/folders"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

// stagingDir holds the files until all are copied. It is inside the data directory because a rename
// only works within one file system.
const stagingDir = ".spawnery-template"

// lostAndFound is a directory that the volume's file system creates. Only root can read it.
const lostAndFound = "lost+found"

// maxNamed limits the worlds and the jars that the note names.
const maxNamed = 3

// Config specifies the layers and their destination.
type Config struct {
	Spec serverspec.Spec
	// DataDir is the mount path of the data volume in this container.
	DataDir string
	// TerminationLog receives a note if a world is left out, or a jar is kept.
	TerminationLog string
	// Now is the start of the copy. If it is zero, every file of a layer is read.
	Now time.Time
}

// Run copies the layers into the data directory. It is idempotent.
func Run(ctx context.Context, cfg Config) error {
	data, err := os.OpenRoot(cfg.DataDir)
	if err != nil {
		return fmt.Errorf("opening the data directory: %w", err)
	}
	defer func() { _ = data.Close() }()
	j := &job{spec: cfg.Spec, now: cfg.Now, data: dataDir{data, cfg.Spec}, log: logr.FromContextOrDiscard(ctx)}
	for index, layer := range cfg.Spec.Layers {
		tree, err := openLayer(layer)
		if err != nil {
			return layerError(index, layer, err)
		}
		defer func() { _ = tree.Close() }()
		j.trees = append(j.trees, tree)
	}
	if err := j.markUnfinished(); err != nil {
		return j.data.volumeError(err)
	}
	// An interrupted run may have left incomplete files.
	if err := j.data.RemoveAll(stagingDir); err != nil {
		return j.data.volumeError(err)
	}
	if err := j.beginUpdates(); err != nil {
		return j.data.volumeError(err)
	}
	if err := j.stageLayers(ctx); err != nil {
		// Remove the staged files, because the user needs free space to investigate the problem.
		return errors.Join(err, j.data.RemoveAll(stagingDir))
	}
	if err := j.applyUpdates(j.moveIntoPlace); err != nil {
		return err
	}
	j.report(cfg.TerminationLog)
	return errors.Join(j.markFinished(), j.data.RemoveAll(stagingDir))
}

// job holds the state of one Run.
type job struct {
	spec  serverspec.Spec
	data  dataDir
	trees []*os.Root
	log   logr.Logger
	now   time.Time
	// leftOut describes the worlds that were not copied, because the data directory has others.
	leftOut []string
	// completing are the origin files of the worlds whose interrupted copy this run completes.
	completing []string
	// updates is nil for an Ephemeral server.
	updates *updates
}

// layerError adds the layer's number and origin to err.
func layerError(index int, layer serverspec.Layer, err error) error {
	origin := layer.Origin
	if layer.Path != "/" {
		origin += ", path " + layer.Path
	}
	return fmt.Errorf("server.template, layer %d (%s): %w", index+1, origin, err)
}

func (j *job) stageLayers(ctx context.Context) error {
	if err := j.data.Mkdir(stagingDir, 0o775); err != nil {
		return j.data.volumeError(err)
	}
	for index, layer := range j.spec.Layers {
		log := j.log.WithValues("layer", index+1, "of", len(j.spec.Layers), "origin", layer.Origin)
		c := &layerCopier{job: j, index: index, mode: layer.Mode, tree: j.trees[index], log: log}
		err := folders.Walk(c.tree, ".", func(name string, entry fs.DirEntry, err error) error {
			return c.visit(ctx, name, entry, err)
		})
		if err != nil {
			return layerError(index, layer, err)
		}
		log.Info("copied a layer", "files", c.copied, "bytes", c.bytes, "unchanged", c.unchanged)
	}
	return nil
}

// moveIntoPlace renames the staged files and new directories, so none is ever incomplete. After an
// interruption, the next start copies the missing files.
func (j *job) moveIntoPlace() error {
	staged, err := j.data.OpenRoot(stagingDir)
	if err != nil {
		return j.data.volumeError(err)
	}
	defer func() { _ = staged.Close() }()
	return folders.Walk(staged, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case name == ".":
			return nil
		case !entry.IsDir():
			err = j.data.Rename(path.Join(stagingDir, name), name)
		default:
			// Stat follows links, so a link to a directory counts as a directory.
			if _, err = j.data.Stat(name); errors.Is(err, fs.ErrNotExist) {
				if err = j.data.Rename(path.Join(stagingDir, name), name); err == nil {
					return fs.SkipDir
				}
			}
		}
		if err != nil {
			return fmt.Errorf("moving %s into place: %w", name, j.data.volumeError(err))
		}
		return nil
	})
}

// report writes the note that the manager shows in the condition TemplateCopied.
func (j *job) report(terminationLog string) {
	note := ""
	if len(j.leftOut) > 0 {
		note = "the existing folder " + strings.Join(shorten.List(slices.Compact(j.leftOut), maxNamed), "; ")
		j.log.Info("to replace a world, use kubectl spawnery files import")
	}
	if jars := j.keptJars(); len(jars) > 0 {
		note += serverspec.JarsKept + shorten.Join(jars, maxNamed)
	}
	if note != "" {
		// A failed write is ignored, because the worlds and the jars are also logged.
		_ = os.WriteFile(terminationLog, []byte(note), 0o644)
	}
}
