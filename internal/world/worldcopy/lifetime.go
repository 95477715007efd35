// SPDX-License-Identifier: Apache-2.0

package worldcopy

import (
	"errors"
	"path"
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

const (
	// Lifetime is how long a copy is protected, from the time at which a game is first Ready after its update.
	Lifetime = 7 * 24 * time.Hour
	// stageLifetime is how long a staged snapshot is protected. It outlasts the pod that writes it.
	stageLifetime = 24 * time.Hour

	// ReadyFile is empty, so that it fits on a full disk. Its time is Record.ReadyAt.
	ReadyFile = serverspec.InternalFileMarker + "ready"
	// trashDir is beside the copies, because a full disk may have no room for a new folder.
	trashDir = datadir.ReplacedDir + "/" + serverspec.InternalFileMarker + "trash"
)

// IsExpired reports whether the copy may be removed to make room.
func (r Record) IsExpired(now time.Time) bool {
	return !r.ReadyAt.IsZero() && now.Sub(r.ReadyAt) >= Lifetime
}

// MarkReady begins the lifetime of a copy, unless it has begun.
func (r Record) MarkReady(dir *files.Dir, at time.Time) error {
	if !r.ReadyAt.IsZero() {
		return nil
	}
	name := path.Join(r.Folder, ReadyFile)
	err := dir.Root.WriteFile(name, nil, 0o664)
	// Some file servers refuse this, and the copy then only stays longer.
	_ = dir.Root.Chtimes(name, time.Time{}, at)
	return err
}

// Expendable returns those copies of a List that a new one may replace. Within its lifetime, the oldest copy of each Mark
// stays: an owner who notices damage often tries another update first, and the copy before that one is damaged too.
func Expendable(copies []Record, now time.Time) []Record {
	var expendable []Record
	for i, copied := range copies {
		followsOther := slices.ContainsFunc(copies[:i], func(older Record) bool { return older.Mark == copied.Mark && !older.IsExpired(now) })
		if copied.IsExpired(now) || followsOther && !copied.ReadyAt.IsZero() {
			expendable = append(expendable, copied)
		}
	}
	return expendable
}

// Remove deletes a copy. It first moves it, so that no part of it can pass for a whole copy. The caller holds the lock.
func Remove(dir *files.Dir, folder string) error {
	return errors.Join(dir.Root.RemoveAll(trashDir), dir.Root.Rename(folder, trashDir), dir.Root.RemoveAll(trashDir))
}
