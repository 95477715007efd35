// SPDX-License-Identifier: Apache-2.0

// Command release runs the steps of a release that generators do not cover.
// docs/development/release.md describes when each step runs.
//
//	release check VERSION                  check that VERSION can be released from this tree
//	release cut VERSION DATE               update the files VERSION and CHANGELOG.md for a release
//	release channel VERSION                store this tree's channel protocol for VERSION
//	release baseline TREE                  replace the baseline with the surface of TREE
//	release check-commit VERSION COMMIT    check that the bundle of COMMIT can be stored as VERSION
//	release store VERSION COMMIT GO BUILT  store the folder BUILT that hack/rebuild.sh built from COMMIT
//	release unpack ARCHIVE ARCH FOLDER     write the programs of an image for ARCH into FOLDER
//	release sbom ARCHIVE FOLDER            write an SBOM for each platform of an image into FOLDER
//	release krew VERSION URL FOLDER        write the krew manifest for the plugin's archives in FOLDER
//	release last                           print the last stored version
//	release open VERSION                   start the development of VERSION
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	channels "github.com/spawnery/spawnery-operator/api/agent/v1alpha1/released"
	"github.com/spawnery/spawnery-operator/hack/release/compat"
	"github.com/spawnery/spawnery-operator/hack/release/krew"
	"github.com/spawnery/spawnery-operator/hack/release/sbom"
	"github.com/spawnery/spawnery-operator/hack/release/store"
)

// Files and folders, relative to the project root.
const (
	versionFile   = "VERSION"
	changelogFile = "CHANGELOG.md"
	storeFolder   = "bundles"
	channelFolder = "api/agent/v1alpha1/released"
	nightlyRecord = "hack/nightly-passed.txt"
)

func main() {
	if err := run(context.Background(), os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "release:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) error {
	if len(args) == 0 {
		return errUsage
	}
	commands := map[string]struct {
		arguments int
		run       func(a []string) error
	}{
		"check":        {1, func(a []string) error { return checkRelease(ctx, a[0]) }},
		"cut":          {2, func(a []string) error { return cutRelease(a[0], a[1]) }},
		"channel":      {1, func(a []string) error { return storeChannel(a[0]) }},
		"baseline":     {1, func(a []string) error { return storeBaseline(ctx, a[0]) }},
		"check-commit": {2, func(a []string) error { return checkCommit(ctx, a[0], a[1]) }},
		"store":        {4, func(a []string) error { return storeRelease(a[0], a[1], a[2], a[3]) }},
		"unpack":       {3, func(a []string) error { return unpack(a[0], a[1], a[2]) }},
		"sbom":         {2, func(a []string) error { return writeSBOMs(a[0], a[1]) }},
		"krew":         {3, func(a []string) error { return writeKrewManifest(a[0], a[1], a[2]) }},
		"last":         {0, func([]string) error { return printLastVersion() }},
		"open":         {1, func(a []string) error { return openVersion(a[0]) }},
	}
	command, ok := commands[args[0]]
	if !ok || len(args)-1 != command.arguments {
		return errUsage
	}
	return command.run(args[1:])
}

var errUsage = errors.New("invalid command or arguments; see the usage at the top of hack/release/main.go")

// checkRelease returns an error if version cannot be released from this tree.
func checkRelease(ctx context.Context, version string) error {
	if err := checkReleasable(ctx, version); err != nil {
		return err
	}
	changelog, err := os.ReadFile(changelogFile)
	if err != nil {
		return err
	}
	_, err = cutChangelog(string(changelog), version, "")
	return err
}

// checkReleasable returns an error if the tree has uncommitted changes, or version is not the newest.
// The record of the nightly parts does not count, because make release writes it.
func checkReleasable(ctx context.Context, version string) error {
	status, err := git(ctx, "status", "--porcelain", "--", ":!"+nightlyRecord)
	if err != nil {
		return err
	}
	if status != "" {
		return fmt.Errorf("the tree has changes that are not committed; commit or stash them first:\n%s", strings.TrimRight(status, "\n"))
	}
	return checkNewest(version)
}

// checkNewest returns an error unless version is higher than every stored version.
func checkNewest(version string) error {
	stored, err := store.Versions(storeFolder)
	if err != nil {
		return err
	}
	return store.CheckNewer(version, stored)
}

func cutRelease(version, date string) error {
	changelog, err := os.ReadFile(changelogFile)
	if err != nil {
		return err
	}
	changed, err := cutChangelog(string(changelog), version, date)
	if err != nil {
		return err
	}
	if err := os.WriteFile(changelogFile, []byte(changed), 0o644); err != nil {
		return err
	}
	return os.WriteFile(versionFile, []byte(version+"\n"), 0o644)
}

// storeChannel saves the current gRPC protocol of the manager, agents and proxies under version, so
// that later versions can be tested against it.
func storeChannel(version string) error {
	content, err := channels.Encode(agentv1alpha1.File_api_agent_v1alpha1_channel_proto)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(channelFolder, channels.FileName(version)), content, 0o644)
}

// storeBaseline saves the public interfaces of a source tree, so that later versions
// can be checked for breaking changes.
func storeBaseline(ctx context.Context, tree string) error {
	surface, err := compat.Read(ctx, tree)
	if err != nil {
		return err
	}
	if err := surface.KeepDocumented(tree); err != nil {
		return err
	}
	return surface.Store(compat.Baseline)
}

// checkCommit returns an error if the bundle of commit cannot be stored as version.
func checkCommit(ctx context.Context, version, commit string) error {
	if err := checkReleasable(ctx, version); err != nil {
		return err
	}
	changelog, err := git(ctx, "show", commit+":"+changelogFile)
	if err != nil {
		return err
	}
	if !hasSection(changelog, version) {
		return fmt.Errorf("%s has no section for %s at %s; run make release VERSION=%s and commit what it changes", changelogFile, version, commit, version)
	}
	for _, branch := range []string{"refs/remotes/origin/main", "refs/heads/main"} {
		if _, err := git(ctx, "rev-parse", "--verify", "--quiet", branch); err != nil {
			continue
		}
		if _, err := git(ctx, "merge-base", "--is-ancestor", commit, branch); err == nil {
			return nil
		}
	}
	return fmt.Errorf("%s is not on the main branch; merge it first, because a rebase would change its hash", commit)
}

func storeRelease(version, commit, goVersion, built string) error {
	image, err := store.ReadImage(filepath.Join(built, "operator.tar"))
	if err != nil {
		return err
	}
	record := store.Record{Version: version, Commit: commit, Go: goVersion, Image: *image}
	return store.Add(storeFolder, record, filepath.Join(built, "bundle"))
}

func unpack(archive, arch, folder string) error {
	image, err := store.ReadImage(archive)
	if err != nil {
		return err
	}
	return image.Unpack("linux/"+arch, folder)
}

func writeSBOMs(archive, folder string) error {
	image, err := store.ReadImage(archive)
	if err != nil {
		return err
	}
	return sbom.Write(folder, image)
}

func writeKrewManifest(version, repository, folder string) error {
	manifest, err := krew.Manifest(version, repository, folder)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(folder, krew.FileName), manifest, 0o644)
}

func printLastVersion() error {
	stored, err := store.Versions(storeFolder)
	if err != nil {
		return err
	}
	if len(stored) == 0 {
		return errors.New("no version is stored in " + storeFolder)
	}
	fmt.Println(stored[len(stored)-1])
	return nil
}

func openVersion(version string) error {
	if err := checkNewest(version); err != nil {
		return err
	}
	return os.WriteFile(versionFile, []byte(version+"\n"), 0o644)
}

// git runs git and returns its standard output. An error includes its standard error.
func git(ctx context.Context, args ...string) (string, error) {
	output, err := exec.CommandContext(ctx, "git", args...).Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		err = fmt.Errorf("%w: %s", err, strings.TrimSpace(string(exit.Stderr)))
	}
	if err != nil {
		return "", fmt.Errorf("running git %s: %w", args[0], err)
	}
	return string(output), nil
}
