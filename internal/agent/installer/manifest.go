// SPDX-License-Identifier: Apache-2.0

package installer

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spawnery/spawnery-operator/internal/base/limited"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

const maxManifestBytes = 16 << 20

// manifest has the fields of the subclasses of BaseManifest, in which the installer records its work.
type manifest struct {
	Timestamp any      `json:"timestamp"`
	Files     []string `json:"files"`

	MinecraftVersion string `json:"minecraftVersion"`
	// Build is a number for Paper, and a text for Purpur.
	Build        json.RawMessage `json:"build"`
	Project      string          `json:"project"`
	ForgeVersion string          `json:"forgeVersion"`
	Origin       struct {
		Game   string `json:"game"`
		Loader string `json:"loader"`
	} `json:"origin"`

	FileID       json.RawMessage   `json:"fileId"`
	Slug         string            `json:"slug"`
	VersionID    string            `json:"versionId"`
	ProjectSlug  string            `json:"projectSlug"`
	Dependencies map[string]string `json:"dependencies"`

	Projects []string `json:"projects"`
	Entries  []struct {
		IDs struct {
			ModID  int `json:"modId"`
			FileID int `json:"fileId"`
		} `json:"ids"`
		FilePath string `json:"filePath"`
	} `json:"entries"`
}

// installed is what the installer's own files say about one command.
type installed struct {
	manifest

	exists  bool
	name    string
	release preflight.Release
	// result is preflight.Step.Result.
	result string
	// paths are those of the managed files, and absolute. launcher is the one that starts the game.
	paths    []string
	launcher string
}

// readFile returns nil unless a path names a regular file.
func readFile(name string) []byte {
	content, _ := limited.Limit{Bytes: maxManifestBytes}.ReadRegular(os.DirFS(filepath.Dir(name)), filepath.Base(name))
	return content
}

// readManifest takes a damaged manifest for a missing one, as the installer does.
func readManifest(directory, id string) installed {
	var found installed
	if json.Unmarshal(readFile(filepath.Join(directory, "."+id+"-manifest.json")), &found.manifest) != nil {
		return installed{}
	}
	names := slices.Clone(found.Files)
	for _, entry := range found.Entries {
		names = append(names, entry.FilePath)
	}
	slices.Sort(names)
	names = slices.Compact(names)
	for _, name := range names {
		found.paths = append(found.paths, resolve(directory, name))
	}
	found.exists, found.result = true, serverspec.Digest(names...)
	return found
}

// withResults adds the file of variables from which the scripts learn what to start.
func (i installed) withResults(directory, file string) installed {
	content := string(readFile(file))
	variables := map[string]string{}
	for line := range strings.Lines(content) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		variables[name] = strings.Trim(value, `"`)
	}
	if variables["SERVER"] == "" {
		return installed{}
	}
	i.release = preflight.Release{
		Version: cmp.Or(i.MinecraftVersion, i.Origin.Game, i.Dependencies["minecraft"], variables["VERSION"]),
		Build:   cmp.Or(numberOf(i.Build), i.Origin.Loader, i.ForgeVersion, numberOf(i.FileID), i.VersionID),
	}
	i.name = strings.TrimSpace(cmp.Or(variables["MODPACK_NAME"], i.Slug, i.ProjectSlug) + " " + variables["MODPACK_VERSION"])
	i.launcher = resolve(directory, variables["SERVER"])
	i.paths = append(i.paths, i.launcher)
	i.result = serverspec.Digest(i.result, fmt.Sprint(i.release, variables))
	return i
}

// numberOf returns "" for the values with which the installer says that there is no number.
func numberOf(value json.RawMessage) string {
	if text := strings.Trim(string(value), `"`); text != "null" && text != "0" {
		return text
	}
	return ""
}

// writtenAt returns 0 if the time is unknown.
func (m manifest) writtenAt() int64 {
	written, err := time.Parse(time.RFC3339, fmt.Sprint(m.Timestamp))
	if err != nil {
		return 0
	}
	return written.Unix()
}

// lacks returns the missing files. Like the installer, it accepts a file that was renamed to end in ".disabled".
func (i installed) lacks(except []string) []string {
	return slices.DeleteFunc(slices.Clone(i.paths), func(name string) bool {
		return exists(name) || exists(name+".disabled") || slices.Contains(except, name)
	})
}

func (i installed) lacksJar() bool {
	return slices.ContainsFunc(i.lacks(nil), func(name string) bool { return isJar(name) || filepath.Ext(name) == ".sh" })
}

// jarsIn returns the managed jars, relative to a directory.
func (i installed) jarsIn(directory string) []string {
	var jars []string
	for _, name := range i.paths {
		if relative, err := filepath.Rel(directory, name); err == nil && isJar(name) && filepath.Dir(relative) != "." {
			jars = append(jars, relative)
		}
	}
	return jars
}

func isJar(name string) bool { return filepath.Ext(name) == ".jar" }

func exists(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}
