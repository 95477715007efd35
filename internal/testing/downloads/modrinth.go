// SPDX-License-Identifier: Apache-2.0

package downloads

import (
	"crypto/sha1"
	"crypto/sha512"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"net/http"
	"slices"
)

// routeModrinth follows modrinth/ModrinthApiClient.java.
func (s *Services) routeModrinth() {
	s.route(Modrinth, "/v2/projects", func(r *http.Request) any {
		found := []object{}
		for _, name := range queryList(r, "ids") {
			if releases := s.modrinthReleases(name); len(releases) > 0 {
				found = append(found, releases[0].modrinthProject())
			}
		}
		return found
	})
	s.route(Modrinth, "/v2/project/{name}", func(r *http.Request) any {
		return newest(s.modrinthReleases(r.PathValue("name")), Release.modrinthProject)
	})
	s.route(Modrinth, "/v2/project/{name}/version", s.modrinthVersions)
	s.route(Modrinth, "/v2/version/{id}", func(r *http.Request) any {
		releases := slices.DeleteFunc(s.find(Release{Service: Modrinth}), func(release Release) bool { return release.ID() != r.PathValue("id") })
		return newest(releases, func(release Release) object { return s.modrinthVersion(r, release) })
	})
	s.routeJars(Modrinth)
	// Only Spawnery asks for this.
	s.handle(Modrinth, "POST /v2/version_files", s.modrinthVersionsByHash)
}

// modrinthVersionsByHash leaves out the hashes that no file has.
func (s *Services) modrinthVersionsByHash(r *http.Request) any {
	var query struct {
		Hashes    []string
		Algorithm string
	}
	if json.NewDecoder(r.Body).Decode(&query) != nil {
		return nil
	}
	found := object{}
	for _, release := range s.find(Release{Service: Modrinth}) {
		if hash := s.fileOf(r, release).hashes()[query.Algorithm]; slices.Contains(query.Hashes, hash) {
			found[hash] = s.modrinthVersion(r, release)
		}
	}
	return found
}

// ID returns the ID of the release on Modrinth.
func (r Release) ID() string { return modrinthID(r.FileName()) }

// modrinthID has eight characters, by which the installer tells an ID from a version number.
func modrinthID(name string) string { return fmt.Sprintf("%08x", crc32.ChecksumIEEE([]byte(name))) }

func (s *Services) modrinthReleases(slugOrID string) []Release {
	return slices.DeleteFunc(s.find(Release{Service: Modrinth}), func(r Release) bool { return r.Project != slugOrID && modrinthID(r.Project) != slugOrID })
}

func (r Release) modrinthProject() object {
	kind := "mod"
	if r.Project == Pack {
		kind = "modpack"
	}
	return object{"id": modrinthID(r.Project), "slug": r.Project, "title": r.Project, "project_type": kind, "server_side": "required"}
}

func (r Release) loaders() []string {
	if r.Project == Mod || r.Project == Pack {
		return []string{"fabric"}
	}
	return []string{"paper", "folia", "purpur"}
}

func (s *Services) modrinthVersions(r *http.Request) any {
	releases := s.modrinthReleases(r.PathValue("name"))
	if len(releases) == 0 {
		return nil
	}
	allows := func(filter string, values ...string) bool {
		wanted := queryList(r, filter)
		return len(wanted) == 0 || slices.ContainsFunc(values, func(value string) bool { return slices.Contains(wanted, value) })
	}
	releases = slices.DeleteFunc(releases, func(release Release) bool {
		return !allows("game_versions", release.Minecraft) || !allows("loaders", release.loaders()...)
	})
	return each(releases, func(release Release) object { return s.modrinthVersion(r, release) })
}

func (s *Services) modrinthVersion(r *http.Request, release Release) object {
	download := s.fileOf(r, release)
	return object{
		"id": release.ID(), "project_id": modrinthID(release.Project), "name": release.Number(), "version_number": release.Number(),
		"version_type":   map[Channel]string{Stable: "release", Beta: "beta", Alpha: "alpha"}[release.Channel],
		"date_published": release.Time, "game_versions": []string{release.Minecraft}, "loaders": release.loaders(), "dependencies": []object{},
		"files": []object{{"filename": download.name, "url": link(r, release.path()), "primary": true, "hashes": download.hashes()}},
	}
}

func (f file) hashes() map[string]string {
	return map[string]string{"sha1": fmt.Sprintf("%x", sha1.Sum(f.content)), "sha512": fmt.Sprintf("%x", sha512.Sum512(f.content))}
}

// fileOf returns a jar, or a pack in the format of modrinth/model/ModpackIndex.java.
func (s *Services) fileOf(r *http.Request, release Release) file {
	if release.Project != Pack {
		return release.jar()
	}
	files, dependencies := []object{}, object{"minecraft": release.Minecraft}
	if mod, ok := s.newestBefore(release, Mod); ok {
		jar := mod.jar()
		files = append(files, object{"path": "mods/" + jar.name, "hashes": jar.hashes(), "downloads": []string{link(r, mod.path())}, "fileSize": len(jar.content)})
	}
	if fabric, ok := s.newestBefore(release, "fabric"); ok {
		dependencies["fabric-loader"] = fabric.loader()
	}
	return file{release.FileName(), "application/x-modrinth-modpack+zip", release.Time, zipOf(map[string][]byte{
		"modrinth.index.json": jsonOf(object{
			"formatVersion": 1, "game": "minecraft", "name": Pack, "versionId": release.Number(), "files": files, "dependencies": dependencies,
		}),
		"overrides/config/" + Pack + ".txt": []byte(release.Number() + "\n"),
	})}
}

// newestBefore returns the project's newest release for the same Minecraft at the time when a pack was published.
func (s *Services) newestBefore(pack Release, project string) (Release, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, release := range s.releases[slices.Index(s.releases, pack):] {
		if release.Project == project && release.Minecraft == pack.Minecraft {
			return release, true
		}
	}
	return Release{}, false
}

// queryList reads a parameter that is a JSON array. Anything else is an empty list.
func queryList(r *http.Request, name string) []string {
	var list []string
	_ = json.Unmarshal([]byte(r.URL.Query().Get(name)), &list)
	return list
}
