// SPDX-License-Identifier: Apache-2.0

package installer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/testing/downloads"
)

// paperChannels has the channels that each value of --channel accepts (paper/RequestedChannel.java).
var paperChannels = map[string][]downloads.Channel{
	"default":      {downloads.Stable},
	"experimental": {downloads.Alpha, downloads.Beta},
	"alpha":        {downloads.Alpha},
}

// paperCommand follows paper/InstallPaperCommand.java and paper/PaperDownloadsClient.java.
type paperCommand struct {
	Installer

	directory, resultsFile, project, version, channel string
	build                                             int
}

type paperBuild struct {
	ID        int
	Channel   downloads.Channel
	Downloads map[string]struct{ Name, URL string }
}

func (i Installer) installPaper(ctx context.Context, args []string) error {
	c, flags := paperCommand{Installer: i}, newFlags()
	flags.StringVar(&c.Services, "base-url", i.Services, "")
	flags.StringVar(&c.directory, "output-directory", ".", "")
	flags.StringVar(&c.resultsFile, "results-file", "", "")
	flags.StringVar(&c.project, "project", "paper", "")
	flags.StringVar(&c.version, "version", "latest", "")
	flags.StringVar(&c.channel, "channel", "default", "")
	flags.IntVar(&c.build, "build", 0, "")
	flags.Bool("clean-libraries", false, "")
	if err := parse(flags, args); err != nil {
		return err
	}
	if paperChannels[strings.ToLower(c.channel)] == nil {
		return invalid("the channel %q is unknown", c.channel)
	}
	path := manifestPath(c.directory, "papermc")
	installed, err := c.download(ctx)
	if old := loadManifest(path); c.mayKeep(old, err) {
		i.log(levelWarn, "Paper API could not be reached (%v); keeping existing install of %s version=%s build=%d at %s",
			err, old.Project, old.MinecraftVersion, old.Build, filepath.Join(c.directory, old.Files[0]))
		return c.writeResults(old)
	}
	if err != nil {
		return err
	}
	return errors.Join(c.writeResults(installed), i.replaceManifest(path, installed))
}

func (c paperCommand) isLatest() bool { return strings.EqualFold(c.version, "latest") }

// mayKeep is true only without an answer. A 503 fails although the jar is installed.
func (c paperCommand) mayKeep(old manifest, err error) bool {
	isUnreachable := errors.Is(err, errRefused) || errors.Is(err, errTimeout)
	return isUnreachable && len(old.Files) > 0 && exists(filepath.Join(c.directory, old.Files[0])) &&
		old.Project == c.project && (c.isLatest() || old.MinecraftVersion == c.version) && cmp.Or(c.build, old.Build) == old.Build
}

// download ignores the channel for a specific version, and the build for the latest one.
func (c paperCommand) download(ctx context.Context) (manifest, error) {
	var err error
	if c.isLatest() {
		if c.version, c.build, err = c.latest(ctx); err != nil {
			return manifest{}, err
		}
	}
	build, err := c.fetchBuild(ctx, c.version, c.build)
	if err != nil {
		return manifest{}, err
	}
	jar := build.Downloads["server:default"]
	return manifest{
		Type: "me.itzg.helpers.paper.PaperManifest", Files: []string{jar.Name}, MinecraftVersion: c.version, Project: c.project, Build: build.ID,
	}, c.downloadMissing(ctx, jar.URL, filepath.Join(c.directory, jar.Name))
}

// latest looks only at the newest build of each version. If none is in the channel, it takes the oldest version.
func (c paperCommand) latest(ctx context.Context) (string, int, error) {
	var project struct {
		Versions []struct {
			Version struct{ ID string }
			Builds  []int
		}
	}
	err := c.fetchJSON(ctx, "/v3/projects/"+c.project+"/versions", &project)
	if isNotFound(err) {
		return "", 0, invalid("Requested project %s does not exist", c.project)
	}
	version, build := "", paperBuild{}
	for _, entry := range project.Versions {
		version = entry.Version.ID
		build, err = c.fetchBuild(ctx, version, slices.Max(entry.Builds))
		if err != nil || slices.Contains(paperChannels[strings.ToLower(c.channel)], build.Channel) {
			break
		}
	}
	return version, build.ID, err
}

// fetchBuild returns the newest build for the number 0.
func (c paperCommand) fetchBuild(ctx context.Context, version string, number int) (paperBuild, error) {
	name, missing := "latest", invalid("Requested version %s is not available", version)
	if number != 0 {
		name, missing = strconv.Itoa(number), invalid("Requested version %s, build %d is not available", version, number)
	}
	var build paperBuild
	err := c.fetchJSON(ctx, "/v3/projects/"+c.project+"/versions/"+version+"/builds/"+name, &build)
	if isNotFound(err) {
		return build, missing
	}
	return build, err
}

func (c paperCommand) writeResults(installed manifest) error {
	if c.resultsFile == "" {
		return nil
	}
	return os.WriteFile(c.resultsFile, fmt.Appendf(nil, "SERVER=%q\nVERSION=%q\nTYPE=%q\n",
		filepath.Join(c.directory, installed.Files[0]), installed.MinecraftVersion, strings.ToUpper(installed.Project)), 0o666)
}
