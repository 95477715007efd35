// SPDX-License-Identifier: Apache-2.0

package downloads

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// The versions of Minecraft that New publishes.
const (
	OldVersion = "26.2"
	NewVersion = "26.3"
)

// The projects that New publishes beside paper, folia, purpur, vanilla and fabric.
const (
	// Plugin and OtherPlugin are plugins on Modrinth.
	Plugin      = "greeter"
	OtherPlugin = "homes"
	// Mod is a Fabric mod on Modrinth.
	Mod = "lanterns"
	// Pack is a modpack on Modrinth. Each release has the Mod and the Fabric loader that were the newest when it was published.
	Pack = "adventure"
	// File is a plugin of the service Files, at FilePath.
	File     = "warps"
	FilePath = "/files/" + File + ".jar"
)

var projects = []struct {
	name    string
	service Service
}{
	{"paper", PaperMC},
	{"folia", PaperMC},
	{"purpur", Purpur},
	{"vanilla", Mojang},
	{"fabric", Fabric},
	{Plugin, Modrinth},
	{OtherPlugin, Modrinth},
	{Mod, Modrinth},
	{Pack, Modrinth},
	{File, Files},
}

func serviceOf(name string) Service {
	for _, project := range projects {
		if project.name == name {
			return project.service
		}
	}
	return Modrinth
}

// Channel is the stability of a release, by PaperMC's names.
type Channel string

// The channels.
const (
	Stable Channel = "STABLE"
	Beta   Channel = "BETA"
	Alpha  Channel = "ALPHA"
)

// Release is one build of a project. Only Project is required.
type Release struct {
	Project string `json:"project"`
	// Service is Modrinth for a project that New does not publish.
	Service Service `json:"service,omitempty"`
	// Minecraft is the game's version, NewVersion by default.
	Minecraft string `json:"minecraft,omitempty"`
	// Build is by default the next number for this project and version.
	Build int `json:"build,omitempty"`
	// Channel is Stable by default.
	Channel Channel `json:"channel,omitempty"`
	// Broken makes the server double crash if the jar is installed.
	Broken bool      `json:"broken,omitempty"`
	Time   time.Time `json:"time,omitzero"`
}

func (r Release) sameSeries(other Release) bool {
	return r.Service == other.Service && r.Project == other.Project && r.Minecraft == other.Minecraft
}

// FileName returns the name under which the service offers the release.
func (r Release) FileName() string {
	switch {
	case r.Service == Files:
		return r.Project + ".jar"
	case r.Project == Pack:
		return r.Project + "-" + r.Number() + ".mrpack"
	}
	return r.Project + "-" + r.Number() + ".jar"
}

// Number returns the version and the build, such as 26.3-1. It is the version number on Modrinth.
func (r Release) Number() string { return r.Minecraft + "-" + strconv.Itoa(r.Build) }

// String returns a text such as "paper 26.3-1".
func (r Release) String() string { return r.Project + " " + r.Number() }

const releaseEntry = "release.json"

// jar has no classes. Besides the release, it has the entries that the installer reads.
func (r Release) jar() file {
	return file{r.FileName(), "application/java-archive", r.Time, zipOf(map[string][]byte{
		releaseEntry:              jsonOf(r),
		"version.json":            jsonOf(object{"id": r.Minecraft}),
		"install.properties":      []byte("game-version=" + r.Minecraft + "\n"),
		"META-INF/libraries.list": nil,
	})}
}

// ReadJar returns the release from which a jar was downloaded. It fails for an incomplete file.
func ReadJar(path string) (Release, error) {
	var release Release
	jar, err := zip.OpenReader(path)
	if err != nil {
		return release, fmt.Errorf("opening %s: %w", path, err)
	}
	defer func() { _ = jar.Close() }()
	content, err := fs.ReadFile(jar, releaseEntry)
	if err == nil {
		err = json.Unmarshal(content, &release)
	}
	if err != nil {
		return release, fmt.Errorf("reading %s: %w", path, err)
	}
	return release, nil
}

// zipOf returns the same bytes for the same entries, because the APIs announce checksums.
func zipOf(entries map[string][]byte) []byte {
	var buffer bytes.Buffer
	archive := zip.NewWriter(&buffer)
	// Writing to memory does not fail.
	for _, name := range slices.Sorted(maps.Keys(entries)) {
		entry, _ := archive.Create(name)
		_, _ = entry.Write(entries[name])
	}
	_ = archive.Close()
	return buffer.Bytes()
}

func jsonOf(value any) []byte {
	// All values of this package can be encoded.
	encoded, _ := json.Marshal(value)
	return encoded
}

// versionsOf returns the versions of Minecraft, the highest first.
func versionsOf(releases []Release) []string {
	numbers := func(version string) []int { return each(strings.Split(version, "."), number) }
	versions := each(releases, func(r Release) string { return r.Minecraft })
	slices.SortFunc(versions, func(a, b string) int { return slices.Compare(numbers(b), numbers(a)) })
	return slices.Compact(versions)
}

// number returns -1, which matches no build, for anything but a positive number.
func number(text string) int {
	if parsed, err := strconv.Atoi(text); err == nil && parsed > 0 {
		return parsed
	}
	return -1
}

// Load returns the releases that a game loads: the server's jar, and then its plugins and mods. It fails if one is
// broken, or if the server's jar is unreadable. Other jars that are not from these services are left out.
func Load(directory, serverJar string) ([]Release, error) {
	server, err := ReadJar(serverJar)
	if err != nil {
		return nil, err
	}
	loaded := []Release{server}
	for _, pattern := range []string{"plugins/*.jar", "mods/*.jar"} {
		// The patterns are valid.
		names, _ := fs.Glob(os.DirFS(directory), pattern)
		for _, name := range names {
			if release, err := ReadJar(filepath.Join(directory, name)); err == nil {
				loaded = append(loaded, release)
			}
		}
	}
	if i := slices.IndexFunc(loaded, func(r Release) bool { return r.Broken }); i >= 0 {
		return nil, fmt.Errorf("%s is broken", loaded[i])
	}
	return loaded, nil
}
