// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// publishers reads the publishers' lists. It refuses values that it does not know, because a changed
// format could otherwise hide a release.
type publishers struct {
	client               *http.Client
	contact, githubToken string
	// The base URLs of the APIs.
	mojang, paper, github string
}

var releaseName = regexp.MustCompile(`^\d+\.\d+(\.\d+)?$`)

// minecraftReleases returns the releases in Mojang's version manifest (itzg/mc-image-helper 37c82574,
// MinecraftVersionsApi.java and VersionManifestV2.java).
func (p publishers) minecraftReleases(ctx context.Context) ([]string, error) {
	var manifest struct {
		Latest   struct{ Release string }
		Versions []struct{ ID, Type string }
	}
	if err := p.get(ctx, p.mojang+"/mc/game/version_manifest_v2.json", nil, &manifest); err != nil {
		return nil, err
	}
	var releases []string
	for _, version := range manifest.Versions {
		if version.ID == "" || !slices.Contains([]string{"release", "snapshot", "old_beta", "old_alpha"}, version.Type) {
			return nil, fmt.Errorf("%w: version %q has the type %q", errFormat, version.ID, version.Type)
		}
		if version.Type == "release" {
			releases = append(releases, version.ID)
		}
	}
	if !slices.Contains(releases, manifest.Latest.Release) {
		return nil, fmt.Errorf("%w: the manifest does not list its latest release %q", errFormat, manifest.Latest.Release)
	}
	return releases, nil
}

// newestStablePaper returns the newest Minecraft release for which Paper has a stable build.
func (p publishers) newestStablePaper(ctx context.Context) (string, error) {
	releases, err := p.paperReleases(ctx)
	if err != nil {
		return "", err
	}
	for _, release := range releases {
		stable, err := p.hasStableBuild(ctx, release)
		if err != nil {
			return "", err
		}
		if stable {
			return release, nil
		}
	}
	return "", errors.New("no release has a stable build")
}

// paperReleases returns the releases that Paper builds, newest first. The API groups versions by family,
// and orders them by creation time (PaperMC/fill 6e2a3142, Api3MetaController.java).
func (p publishers) paperReleases(ctx context.Context) ([]string, error) {
	var project struct{ Versions map[string][]string }
	if err := p.get(ctx, p.paper+"/v3/projects/paper", nil, &project); err != nil {
		return nil, err
	}
	var releases []string
	for _, family := range project.Versions {
		for _, name := range family {
			isPreview := strings.Contains(name, "-") || protocol.FindVersion(name) == name
			if releaseName.MatchString(name) {
				releases = append(releases, name)
			} else if !isPreview {
				return nil, fmt.Errorf("%w: %q is neither a release nor a preview", errFormat, name)
			}
		}
	}
	slices.SortFunc(releases, newestFirst)
	return releases, nil
}

func newestFirst(a, b string) int {
	switch {
	case itzg.IsBefore(b, a):
		return -1
	case itzg.IsBefore(a, b):
		return 1
	}
	return 0
}

// hasStableBuild looks at all builds, so their order does not matter. A promoted build moves to the
// channel RECOMMENDED (PaperMC/fill 6e2a3142, BuildChannel.java and GraphMutationController.java).
func (p publishers) hasStableBuild(ctx context.Context, release string) (bool, error) {
	var builds []struct{ Channel string }
	if err := p.get(ctx, p.paper+"/v3/projects/paper/versions/"+release+"/builds", nil, &builds); err != nil {
		return false, err
	}
	if builds == nil {
		return false, fmt.Errorf("%w: %s has no list of builds", errFormat, release)
	}
	for _, build := range builds {
		switch build.Channel {
		case "STABLE", "RECOMMENDED":
			return true, nil
		case "ALPHA", "BETA":
		default:
			return false, fmt.Errorf("%w: a build of %s has the channel %q", errFormat, release, build.Channel)
		}
	}
	return false, nil
}

// latestRelease returns the version of a repository's latest release (google/go-github c59368aa,
// repos_releases.go). restic's tags start with "v", and its image's tags do not.
func (p publishers) latestRelease(ctx context.Context, repository string) (string, error) {
	header := http.Header{}
	if p.githubToken != "" {
		header.Set("Authorization", "Bearer "+p.githubToken)
	}
	var release struct {
		Tag string `json:"tag_name"`
	}
	if err := p.get(ctx, p.github+"/repos/"+repository+"/releases/latest", header, &release); err != nil {
		return "", err
	}
	version := strings.TrimPrefix(release.Tag, "v")
	if !releaseName.MatchString(version) {
		return "", fmt.Errorf("%w: the latest release has the tag %q", errFormat, release.Tag)
	}
	return version, nil
}
