// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"debug/elf"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// host holds the folders of one run.
type host struct {
	// folder gets the links.
	folder string
	// cache keeps what was downloaded, for all clones of the project.
	cache string
}

func newHost(folder string) (host, error) {
	folder, err := filepath.Abs(folder)
	if err != nil {
		return host{}, err
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return host{}, err
	}
	// Not below the cache of hack/binaries.sh, whose files are deleted by age.
	return host{folder, filepath.Join(cache, "spawnery-programs")}, os.MkdirAll(folder, 0o755)
}

func (h host) sources() []source {
	return []source{{"machine", h.machineOffers}, {"debian", h.debianOffers}, {"conda-forge", h.condaOffers}, {"source", h.buildOffers}}
}

// machineOffers finds the copies of a program that are installed on this machine.
func (h host) machineOffers(ctx context.Context, p program) []offer {
	var folders []string
	for _, pattern := range p.folders {
		if variable, _, _ := strings.Cut(pattern, "/"); variable != "" && os.ExpandEnv(variable) == "" {
			continue
		}
		found, _ := filepath.Glob(os.ExpandEnv(pattern))
		folders = append(folders, found...)
	}
	folders = append(folders, filepath.SplitList(os.Getenv("PATH"))...)
	return inspectAll(ctx, p, slices.DeleteFunc(folders, func(folder string) bool { return h.isOwnLink(folder, p) }))
}

// isOwnLink reports whether a folder has only an earlier run's link to a program. make puts that
// folder into PATH.
func (h host) isOwnLink(folder string, p program) bool {
	_, err := os.Readlink(filepath.Join(folder, p.allFiles()[0]))
	folder, _ = filepath.Abs(folder)
	return err == nil && (folder == h.folder || folder == filepath.Dir(h.folder))
}

// inspectAll returns an offer for each folder that has a working copy of a program.
func inspectAll(ctx context.Context, p program, folders []string) []offer {
	var offers []offer
	seen := map[string]bool{}
	for _, folder := range folders {
		file, err := filepath.EvalSymlinks(filepath.Join(folder, p.allFiles()[0]))
		if err != nil || seen[file] {
			continue
		}
		if o, err := inspect(ctx, p, folder); err == nil {
			offers, seen[file] = append(offers, o), true
		}
	}
	return offers
}

// inspect checks that a folder has all files of a program, and reads its version.
func inspect(ctx context.Context, p program, folder string) (offer, error) {
	folder, err := filepath.Abs(folder)
	if err != nil {
		return offer{}, err
	}
	for _, file := range p.allFiles() {
		if _, err := exec.LookPath(filepath.Join(folder, file)); err != nil {
			return offer{}, err
		}
	}
	first := filepath.Join(folder, p.allFiles()[0])
	if p.static && !isStatic(first) {
		return offer{}, fmt.Errorf("%s needs shared libraries", first)
	}
	if p.versionArgs == nil {
		return offer{folder: folder}, nil
	}
	out, err := exec.CommandContext(ctx, first, p.versionArgs...).Output()
	if err != nil {
		return offer{}, fmt.Errorf("running %s: %w", first, err)
	}
	return offer{folder: folder, version: parseVersion(string(out))}, nil
}

func isStatic(path string) bool {
	file, err := elf.Open(path)
	if err != nil {
		return false
	}
	defer func() { _ = file.Close() }()
	return !slices.ContainsFunc(file.Progs, func(p *elf.Prog) bool { return p.Type == elf.PT_INTERP })
}
