// SPDX-License-Identifier: Apache-2.0

package installer

import (
	"cmp"
	"context"
	"crypto/sha512"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

var (
	// versionTypes begins with the most stable.
	versionTypes = []string{"release", "beta", "alpha"}
	versionID    = regexp.MustCompile(`^[a-zA-Z0-9]{8}$`)
)

// modrinthCommand follows modrinth/ModrinthCommand.java for projects without dependencies. An entry of the list is
// SLUG, or SLUG:VERSION with the ID, the number or the type of a version.
type modrinthCommand struct {
	Installer

	directory, gameVersion, loader, versionType string
}

type modrinthProject struct{ ID, Slug string }

type modrinthVersion struct {
	Number string `json:"version_number"`
	Type   string `json:"version_type"`
	Files  []modrinthFile
}

type modrinthFile struct {
	URL, Filename string
	Hashes        struct{ SHA512 string }
}

func (i Installer) modrinth(ctx context.Context, args []string) error {
	c, flags := modrinthCommand{Installer: i}, newFlags()
	flags.StringVar(&c.directory, "output-directory", ".", "")
	flags.StringVar(&c.gameVersion, "game-version", "", "")
	flags.StringVar(&c.loader, "loader", "", "")
	flags.StringVar(&c.versionType, "allowed-version-type", "release", "")
	flags.String("world-directory", "", "")
	flags.String("download-dependencies", "", "")
	list := flags.String("projects", "", "")
	if err := parse(flags, args); err != nil {
		return err
	}
	next := manifest{Type: "me.itzg.helpers.modrinth.ModrinthManifest", Projects: splitList(*list)}
	projects, err := c.fetchProjects(ctx, next.Projects)
	if err != nil {
		return err
	}
	for index, entry := range next.Projects {
		_, wanted, _ := strings.Cut(entry, ":")
		version, err := c.resolve(ctx, projects[index], cmp.Or(wanted, c.versionType))
		if err != nil {
			return err
		}
		name, err := c.download(ctx, version.Files[0])
		if err != nil {
			return err
		}
		next.Files = append(next.Files, name)
	}
	return i.replaceManifest(manifestPath(c.directory, "modrinth"), next)
}

// fetchProjects returns the project of each entry.
func (c modrinthCommand) fetchProjects(ctx context.Context, entries []string) ([]modrinthProject, error) {
	if len(entries) == 0 {
		return nil, nil
	}
	slugs := make([]string, len(entries))
	for index, entry := range entries {
		slugs[index], _, _ = strings.Cut(entry, ":")
	}
	var found, projects []modrinthProject
	if err := c.fetchJSON(ctx, "/v2/projects?ids="+queryList(slugs...), &found); err != nil {
		return nil, err
	}
	for _, slug := range slugs {
		index := slices.IndexFunc(found, func(project modrinthProject) bool { return project.Slug == slug || project.ID == slug })
		if index < 0 {
			return nil, invalid("Project(s) could not be located: [%s]", slug)
		}
		projects = append(projects, found[index])
	}
	return projects, nil
}

func (c modrinthCommand) resolve(ctx context.Context, project modrinthProject, wanted string) (modrinthVersion, error) {
	var version modrinthVersion
	if versionID.MatchString(wanted) {
		err := c.fetchJSON(ctx, "/v2/version/"+wanted, &version)
		if isNotFound(err) {
			err = invalid("Version %s does not exist, requested for project %s", wanted, project.Slug)
		}
		return version, err
	}
	var versions []modrinthVersion
	path := "/v2/project/" + project.ID + "/version?loaders=" + queryList(c.loader) + "&game_versions=" + queryList(c.gameVersion)
	if err := c.fetchJSON(ctx, path, &versions); err != nil {
		return version, err
	}
	if len(versions) == 0 {
		return version, invalid("No files are available for the project '%s' for loader %s and Minecraft version %s", project.Slug, c.loader, c.gameVersion)
	}
	for _, version := range versions {
		if version.Number == wanted || slices.Index(versionTypes, version.Type) <= slices.Index(versionTypes, wanted) {
			return version, nil
		}
	}
	return version, invalid("Project %s does not have any matching versions for loader %s, game version %s", project.Slug, c.loader, c.gameVersion)
}

// download replaces a file whose checksum is wrong, and returns its name for the manifest.
func (c modrinthCommand) download(ctx context.Context, file modrinthFile) (string, error) {
	name := filepath.Join("plugins", file.Filename)
	if c.loader == "fabric" {
		name = filepath.Join("mods", file.Filename)
	}
	path := filepath.Join(c.directory, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		return "", err
	}
	if content, err := os.ReadFile(path); err == nil && fmt.Sprintf("%x", sha512.Sum512(content)) != file.Hashes.SHA512 {
		c.log(levelWarn, "Checksum of %s does not match, downloading again", path)
		if err := os.Remove(path); err != nil {
			return "", err
		}
	}
	return name, c.downloadMissing(ctx, file.URL, path)
}

func queryList(values ...string) string {
	return url.QueryEscape(`["` + strings.Join(values, `","`) + `"]`)
}
