// SPDX-License-Identifier: Apache-2.0

package downloads

import (
	"crypto/sha1"
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
)

const (
	fabricInstaller    = "1.1.0"
	fabricLoaderPrefix = "0.19."
)

func (s *Services) routeServers() {
	// paper/PaperDownloadsClient.java
	s.route(PaperMC, "/v3/projects/{project}/versions", s.paperVersions)
	// The build "latest" may have any channel.
	s.route(PaperMC, "/v3/projects/{project}/versions/{version}/builds/{build}", func(r *http.Request) any {
		if builds := s.paperBuilds(r); len(builds) > 0 {
			return builds[0]
		}
		return nil
	})
	// Only Spawnery asks for this list.
	s.route(PaperMC, "/v3/projects/{project}/versions/{version}/builds", func(r *http.Request) any {
		if builds := s.paperBuilds(r); len(builds) > 0 {
			return builds
		}
		return nil
	})
	s.routeJars(PaperMC)

	// purpur/PurpurDownloadsClient.java
	s.route(Purpur, "/v2/purpur", func(*http.Request) any {
		versions := versionsOf(s.find(Release{Service: Purpur}))
		slices.Reverse(versions)
		return object{"versions": versions}
	})
	s.route(Purpur, "/v2/purpur/{version}", s.purpurBuilds)
	s.route(Purpur, "/v2/purpur/{version}/{build}/download", func(r *http.Request) any { return newest(s.requested(Purpur, r), Release.jar) })

	// versions/MinecraftVersionsApi.java
	s.route(Mojang, "/mc/game/version_manifest_v2.json", s.mojangVersions)
	s.route(Mojang, "/mc/game/{version}", s.mojangVersion)
	s.routeJars(Mojang)

	// fabric/FabricMetaClient.java
	s.route(Fabric, "/v2/versions/game", func(*http.Request) any { return each(versionsOf(s.find(Release{Service: Fabric})), stableVersion) })
	s.route(Fabric, "/v2/versions/installer", func(*http.Request) any { return []object{stableVersion(fabricInstaller)} })
	s.route(Fabric, "/v2/versions/loader/{version}", func(r *http.Request) any {
		return each(s.requested(Fabric, r), func(release Release) object {
			return object{"loader": object{"version": release.loader(), "stable": release.Channel == Stable}}
		})
	})
	s.route(Fabric, "/v2/versions/loader/{version}/{loader}/{installer}/server/jar", s.fabricLauncher)
}

// requested returns the releases that the path's project, version and build select.
func (s *Services) requested(service Service, r *http.Request) []Release {
	want := Release{Service: service, Project: r.PathValue("project"), Minecraft: r.PathValue("version")}
	if build := r.PathValue("build"); build != "" && build != "latest" {
		want.Build = number(build)
	}
	return s.find(want)
}

// routeJars serves the files of a service whose API names their URLs.
func (s *Services) routeJars(service Service) {
	s.route(service, "/objects/"+string(service)+"/{project}/{version}/{build}/{name}", func(r *http.Request) any {
		return newest(s.requested(service, r), func(release Release) file { return s.fileOf(r, release) })
	})
}

func (r Release) path() string {
	return fmt.Sprintf("/objects/%s/%s/%s/%d/%s", r.Service, r.Project, r.Minecraft, r.Build, r.FileName())
}

func (s *Services) paperVersions(r *http.Request) any {
	releases := s.requested(PaperMC, r)
	if len(releases) == 0 {
		return nil
	}
	return object{"versions": each(versionsOf(releases), func(version string) object {
		builds := s.find(Release{Service: PaperMC, Project: r.PathValue("project"), Minecraft: version})
		return object{"version": object{"id": version}, "builds": each(builds, func(build Release) int { return build.Build })}
	})}
}

func (s *Services) paperBuilds(r *http.Request) []object {
	return each(s.requested(PaperMC, r), func(release Release) object {
		jar := release.jar()
		return object{"id": release.Build, "time": release.Time, "channel": release.Channel, "downloads": object{"server:default": object{
			"name": jar.name, "url": link(r, release.path()), "size": len(jar.content),
			"checksums": object{"sha256": fmt.Sprintf("%x", sha256.Sum256(jar.content))},
		}}}
	})
}

func (s *Services) purpurBuilds(r *http.Request) any {
	builds := each(s.requested(Purpur, r), func(release Release) string { return strconv.Itoa(release.Build) })
	if len(builds) == 0 {
		return nil
	}
	return object{"builds": object{"latest": builds[0], "all": builds}}
}

func (s *Services) mojangVersions(r *http.Request) any {
	versions := versionsOf(s.find(Release{Service: Mojang}))
	return object{
		"latest": object{"release": versions[0], "snapshot": versions[0]},
		"versions": each(versions, func(version string) object {
			return object{"id": version, "type": "release", "url": link(r, "/mc/game/"+version)}
		}),
	}
}

func (s *Services) mojangVersion(r *http.Request) any {
	return newest(s.requested(Mojang, r), func(release Release) object {
		content := release.jar().content
		server := object{"url": link(r, release.path()), "size": len(content), "sha1": fmt.Sprintf("%x", sha1.Sum(content))}
		return object{"downloads": object{"server": server}}
	})
}

func stableVersion(version string) object { return object{"version": version, "stable": true} }

// loader returns the version of Fabric's loader that stands for the build.
func (r Release) loader() string { return fabricLoaderPrefix + strconv.Itoa(r.Build) }

func (s *Services) fabricLauncher(r *http.Request) any {
	build := number(strings.TrimPrefix(r.PathValue("loader"), fabricLoaderPrefix))
	return newest(s.find(Release{Service: Fabric, Minecraft: r.PathValue("version"), Build: build}), func(release Release) file {
		jar := release.jar()
		jar.name = fmt.Sprintf("fabric-server-mc.%s-loader.%s-launcher.%s.jar", release.Minecraft, release.loader(), r.PathValue("installer"))
		return jar
	})
}

// DefaultsPath is the path of the default of PAPER_CONFIG_REPO (itzg/docker-minecraft-server 2026.12.2, scripts/start-deployPaper).
const DefaultsPath = "/Shonz1/minecraft-default-configs/main"

func (s *Services) routeFiles() {
	s.route(Files, "/files/{name}", func(r *http.Request) any {
		return newest(s.find(Release{Service: Files, Project: strings.TrimSuffix(r.PathValue("name"), ".jar")}), Release.jar)
	})
	s.route(Defaults, DefaultsPath+"/{version}/{name}", func(r *http.Request) any {
		return file{name: r.PathValue("name"), contentType: "text/plain", content: fmt.Appendf(nil, "defaults-of: %q\n", r.PathValue("version"))}
	})
}
