// SPDX-License-Identifier: Apache-2.0

package installer

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

const (
	paperCommand = "install-paper"
	channelFlag  = "--channel"
	matcherFlag  = "--filename-matcher"
	// packZip is the one variable that selects a pack without appearing in the arguments.
	packZip = "CF_MODPACK_ZIP"
)

// server describes a command that installs the server software or a modpack.
type server struct {
	// name is empty for a modpack. types are the values of TYPE whose script calls the command.
	name              string
	types             []string
	manifest, results string
	// version and build are the flags that name the release.
	version, build string
	// project has the flags that select among projects, and own those that name a file instead of a release.
	project, own []string
	// repair has the flags without which a pack's installer overlooks a missing mod loader.
	repair []string
}

// servers follows scripts/start-deploy*.
var servers = map[string]server{
	paperCommand: {
		name: "Paper", types: []string{"PAPER", "FOLIA"}, manifest: "papermc", results: ".paper.env", version: "--version", build: "--build",
		project: []string{"--project"}, own: []string{"--url"},
	},
	"install-purpur": {
		name: "Purpur", types: []string{"PURPUR"}, manifest: "purpur", results: ".purpur.env", version: "--version", build: "--build",
		own: []string{"--url"},
	},
	"install-vanilla": {name: "Vanilla", types: []string{"VANILLA"}, manifest: "vanilla", results: ".install-vanilla.env", version: "--version"},
	"install-fabric-loader": {
		name: "Fabric", types: []string{"FABRIC"}, manifest: "fabric", results: ".install-fabric.env", version: "--minecraft-version",
		build: "--loader-version", own: []string{"--from-url", "--from-local-file"},
	},
	"install-forge": {
		name: "Forge", types: []string{"FORGE"}, manifest: "forge", results: ".run-forge.env", version: "--minecraft-version",
		build: "--forge-version", own: []string{"--forge-installer"},
	},
	"install-neoforge": {
		name: "NeoForge", types: []string{"NEOFORGE"}, manifest: "neoforge", results: ".run-neoforge.env", version: "--minecraft-version",
		build: "--neoforge-version", own: []string{"--neoforge-installer"},
	},
	"install-curseforge": {
		types: []string{"AUTO_CURSEFORGE"}, manifest: "curseforge", results: ".install-curseforge.env", build: "--file-id",
		project: []string{"--slug", "--modpack-page-url"}, own: []string{"--modpack-manifest"},
		repair: []string{"--force-synchronize", "--force-reinstall-modloader"},
	},
	"install-modrinth-modpack": {
		types: []string{"MODRINTH"}, manifest: "modrinth-modpack", results: ".install-modrinth.env", version: "--game-version", build: "--version",
		project: []string{"--project", "--loader"}, repair: []string{"--force-synchronize", "--force-modloader-reinstall"},
	},
}

func (s server) isPack() bool { return s.name == "" }

func (s server) observe(directory string) installed {
	found := readManifest(directory, s.manifest)
	if !found.exists {
		return found
	}
	if found = found.withResults(directory, filepath.Join(directory, s.results)); found.Project == "folia" {
		found.name = "Folia"
	} else if !s.isPack() {
		found.name = s.name
	}
	return found
}

// isOpen reports whether the value of a flag leaves the choice to the installer.
func isOpen(value string) bool {
	return slices.Contains([]string{"", "latest", "recommended", "snapshot"}, strings.ToLower(value))
}

// serverCall is a call of a command of servers.
type serverCall struct {
	Wrapper
	server

	call  call
	asked preflight.Release
	// hasOwn is true if the owner's file takes the place of a release.
	hasOwn bool
}

func (w Wrapper) serverTask(kind server, c call) task {
	s := serverCall{Wrapper: w, server: kind, call: c, hasOwn: c.has(kind.own...) || kind.isPack() && w.Env[packZip].Text != ""}
	s.asked = preflight.Release{Version: c.value(kind.version), Build: cmp.Or(c.value(kind.build), c.value(matcherFlag))}
	selecting := slices.Concat(kind.project, kind.own)
	source := []string{c.command, w.Env[packZip].Text}
	for _, flag := range selecting {
		source = append(source, c.value(flag))
	}
	asked := preflight.Step{Asked: s.asked, Source: w.digest(source...), Inputs: w.inputs(c.without(append(selecting, kind.version, kind.build, matcherFlag)...))}
	t := task{
		key: c.command, asked: asked, isPack: kind.isPack(), forced: c.isForced() || kind.isPack() && itzg.IsTrue(w.Env["MODRINTH_FORCE_SYNCHRONIZE"].Text),
		observe: func() installed { return kind.observe(w.Data.Name()) },
		selects: func(run preflight.Run, step preflight.Step) bool { return s.selects(run, step, asked.Source) },
		repeat:  s.repeat, choose: s.choose,
	}
	if group := (preflight.Release{Version: w.Install.Version, Build: w.Install.Build}); w.Install.Selection == asked.Selection() && s.allowsVersion(group, "") {
		t.choose = func(ctx context.Context, _ preflight.Step) error { return s.install(ctx, group) }
	}
	return t
}

// selects compares the arguments with those of the step. A value that the owner has removed keeps its release.
func (s serverCall) selects(run preflight.Run, step preflight.Step, source string) bool {
	derived, build := step.Source == "", s.asked.Build
	sameBuild := isOpen(build) || build == step.Build || build == step.Asked.Build || derived && s.isPack() && run.SameSelection
	return (derived || step.Source == source) && sameBuild && s.allowsVersion(step.Release, step.Asked.Version)
}

func (s serverCall) allowsVersion(release preflight.Release, askedBefore string) bool {
	return isOpen(s.asked.Version) || s.asked.Version == release.Version || s.asked.Version == askedBefore
}

func (s serverCall) repeat(ctx context.Context, step preflight.Step) error {
	if found := s.observe(s.Data.Name()); !found.exists || !exists(found.launcher) {
		for _, flag := range s.repair {
			s.call = s.call.with(flag, "true")
		}
	}
	return s.install(ctx, step.Release)
}

// install runs the installer for a release. An empty part of it stays as the scripts have passed it.
func (s serverCall) install(ctx context.Context, release preflight.Release) error {
	c := s.call
	if !s.hasOwn && c.has(s.version) {
		c = c.with(s.version, release.Version)
	}
	if !s.hasOwn && s.build != "" {
		c = c.with(s.build, release.Build)
	}
	return s.Real(ctx, c.arguments())
}

// choose installs the newest release that the arguments allow and the proxies admit, but none that is older than old.
func (s serverCall) choose(ctx context.Context, old preflight.Step) error {
	if s.isPack() || s.hasOwn {
		return s.install(ctx, preflight.Release{})
	}
	err := s.chooseVersion(ctx, old.Release)
	if err == nil && protocol.IsNewer(old.Version, s.observe(s.Data.Name()).release.Version) {
		// Paper's LATEST skips a version whose newest build is not stable.
		return s.install(ctx, old.Release)
	}
	return err
}

// chooseVersion tries the admitted versions in turn, because the software may not exist for the newest.
func (s serverCall) chooseVersion(ctx context.Context, old preflight.Release) error {
	if !strings.EqualFold(s.asked.Version, "latest") || len(s.Install.Admitted) == 0 {
		return s.chooseBuild(ctx, s.asked.Version, old)
	}
	for _, version := range s.Install.Admitted {
		if old.Version != "" && !protocol.IsNewer(version, old.Version) {
			break
		}
		if build, err := s.stableBuild(ctx, version); err == nil && s.install(ctx, preflight.Release{Version: version, Build: build}) == nil {
			return nil
		}
	}
	return s.chooseBuild(ctx, cmp.Or(old.Version, s.asked.Version), old)
}

// chooseBuild leaves the choice to the installer if a version has no stable build, as the owner has asked for that version.
func (s serverCall) chooseBuild(ctx context.Context, version string, old preflight.Release) error {
	build, err := s.stableBuild(ctx, version)
	if err != nil && !errors.Is(err, errNoStableBuild) && old.Version != "" {
		return err
	}
	stable, _ := strconv.Atoi(build)
	if current, _ := strconv.Atoi(old.Build); build != "" && version == old.Version && current > stable {
		build = old.Build
	}
	return s.install(ctx, preflight.Release{Version: version, Build: build})
}

var errNoStableBuild = errors.New("the version has no stable build")

// stableBuild returns "" if the installer's own choice is right. For a given version of Paper, the installer ignores
// the channel. The route is from https://docs.papermc.io/misc/downloads-api. The installer's command get has the owner's proxy settings.
func (s serverCall) stableBuild(ctx context.Context, version string) (string, error) {
	channel := cmp.Or(s.call.value(channelFlag), "default")
	if s.call.command != paperCommand || !isOpen(s.asked.Build) || isOpen(version) || !strings.EqualFold(channel, "default") {
		return "", nil
	}
	directory, err := os.MkdirTemp("", "spawnery-")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(directory) }()
	file, service := filepath.Join(directory, "builds.json"), cmp.Or(s.call.value("--base-url"), "https://fill.papermc.io")
	address := fmt.Sprintf("%s/v3/projects/%s/versions/%s/builds", service, cmp.Or(s.call.value("--project"), "paper"), version)
	if err := s.Real(ctx, []string{"get", "-o", file, address}); err != nil {
		return "", err
	}
	return newestStable(readFile(file))
}

func newestStable(document []byte) (string, error) {
	var builds []struct {
		ID      int    `json:"id"`
		Channel string `json:"channel"`
	}
	if err := json.Unmarshal(document, &builds); err != nil {
		return "", fmt.Errorf("reading the builds of Paper: %w", err)
	}
	newest := 0
	for _, build := range builds {
		if build.Channel == "STABLE" || build.Channel == "RECOMMENDED" {
			newest = max(newest, build.ID)
		}
	}
	if newest == 0 {
		return "", errNoStableBuild
	}
	return strconv.Itoa(newest), nil
}
