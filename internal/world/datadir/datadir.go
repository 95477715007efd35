// SPDX-License-Identifier: Apache-2.0

// Package datadir finds the game and its worlds in a data directory, from the files alone.
package datadir

import (
	"io/fs"
	"path"
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/internal/base/limited"
	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/itzg"
)

const (
	// PropertiesFile holds the settings of the game.
	PropertiesFile = "server.properties"
	// MaxPropertiesBytes is the size of the largest PropertiesFile that is read.
	MaxPropertiesBytes = 1 << 20
	// LogFile is the log of the game's current or last run.
	LogFile = "logs/latest.log"
	// CrashReportsDir holds a file for each crash.
	CrashReportsDir = "crash-reports"
)

// MainWorld returns the folder of the main world, such as "world" or "FeedTheBeast/world". It need not
// exist, and it leaves the data directory if level-name does. data should implement fs.StatFS, so that
// a named pipe is never opened.
func MainWorld(data fs.FS) string { return worldOf(data, GameDir(data)) }

// Level is what a group's spec says about the main world. The zero value says nothing.
type Level struct {
	// Name is the spec's level-name.
	Name string
	// Unset is true if the spec is known to have none, so that the next start restores the earlier one.
	Unset bool
}

// NextWorld returns the folder that the next start opens. The spec may have changed since the last
// start, but an installed server pack keeps its world.
func NextWorld(data fs.FS, level Level) string {
	if level == (Level{}) || GameDir(data) != "." {
		return path.Clean(MainWorld(data))
	}
	if level.Name != "" {
		return folderOf(data, ".", level.Name)
	}
	// A damaged record restores nothing.
	record, _ := gameconfig.ParseRecord(readSettings(data, serverspec.SettingsFile))
	return folderOf(data, ".", gameconfig.UndoneLevel(record, readSettings(data, PropertiesFile), func(name string) bool { return HasWorld(data, name) }))
}

// HasWorld reports whether the folder that a level-name specifies contains a world.
func HasWorld(data fs.FS, level string) bool {
	return Inspect(data, folderOf(data, ".", level)).Exists()
}

// GameDir returns the folder with the game's server.properties. That is ".", unless a server pack has
// its own. An earlier type leaves its files behind, so the world that was saved last decides.
func GameDir(data fs.FS) string {
	if info, err := fs.Stat(data, itzg.ServerPackDir); err != nil || !info.IsDir() {
		return "."
	}
	dirs := []string{itzg.ServerPackDir}
	for _, name := range subfolders(data, itzg.ServerPackDir, anyName) {
		dirs = append(dirs, path.Join(itzg.ServerPackDir, name))
	}
	candidates := slices.DeleteFunc(dirs, func(dir string) bool {
		_, err := fs.Stat(data, path.Join(dir, PropertiesFile))
		return err != nil
	})
	if len(candidates) == 0 {
		return "."
	}
	found, saved := candidates[0], time.Time{}
	for _, dir := range append(candidates, ".") {
		if level, err := fs.Stat(data, path.Join(worldOf(data, dir), LevelFile)); err == nil && level.ModTime().After(saved) {
			found, saved = dir, level.ModTime()
		}
	}
	return found
}

// worldOf returns the game's default if the folder has no readable server.properties.
func worldOf(data fs.FS, dir string) string {
	return folderOf(data, dir, gameconfig.LevelName(readSettings(data, path.Join(dir, PropertiesFile))))
}

// PaperSettings returns the settings in Paper's and Bukkit's files of the game.
func PaperSettings(data fs.FS) gameconfig.PaperSettings { return paperSettingsIn(data, GameDir(data)) }

func paperSettingsIn(data fs.FS, dir string) gameconfig.PaperSettings {
	return gameconfig.ReadPaperSettings(func(name string) []byte { return readSettings(data, path.Join(dir, name)) })
}

// worldContainer returns the configured parent of a world, or "". The world must be there, because an
// earlier game may have left the setting behind.
func worldContainer(data fs.FS, dir, level string) string {
	for _, container := range paperSettingsIn(data, dir).WorldContainers {
		if _, err := fs.Stat(data, path.Join(dir, container, level)); err == nil {
			return container
		}
	}
	return ""
}

// folderOf returns the folder that a level-name stands for, if the game runs in dir.
func folderOf(data fs.FS, dir, level string) string {
	if path.IsAbs(level) {
		return path.Clean(level)
	}
	parent := string(readSettings(data, serverspec.WorldDirFile))
	if parent == "" {
		parent = worldContainer(data, dir, level)
	}
	if path.IsAbs(parent) {
		return path.Join(parent, level)
	}
	return path.Join(dir, parent, level)
}

// readSettings returns nil unless name is a readable, regular file of at most MaxPropertiesBytes.
func readSettings(data fs.FS, name string) []byte {
	content, _ := limited.Limit{Bytes: MaxPropertiesBytes}.ReadRegular(data, name)
	return content
}
