// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// debianOffers offers a program from a package of this machine's distribution, in the version that
// the distribution's release fixes.
func (h host) debianOffers(ctx context.Context, p program) []offer {
	if _, err := exec.LookPath("apt-get"); err != nil {
		return nil
	}
	switch {
	case p.unpack != "":
		root := filepath.Join(h.cache, "debian-"+p.unpack)
		folders := []string{root + "/usr/bin", root + "/bin", root + "/usr/lib/cni"}
		return cachedOffers(ctx, p, download{
			root: root, folders: folders, what: p.unpack + " from Debian",
			command: []string{"hack/debian-packages.sh", "--unpack", root, p.unpack},
		})
	case p.install != nil:
		return []offer{{install: func(ctx context.Context) (offer, error) {
			if err := runQuietly(ctx, append([]string{"hack/debian-packages.sh"}, p.install...)); err != nil {
				return offer{}, err
			}
			return newest(h.machineOffers(ctx, p), strings.Join(p.install, " "))
		}}}
	}
	return nil
}

// condaOffers offers a program from its pinned package of conda-forge.
func (h host) condaOffers(ctx context.Context, p program) []offer {
	if p.conda == "" {
		return nil
	}
	root := filepath.Join(h.cache, "conda-"+strings.Replace(p.conda, "=", "-", 1))
	d := download{root: root, folders: []string{root + "/bin"}, what: p.conda + " from conda-forge", version: parseVersion(p.conda)}
	for _, client := range []string{"micromamba", "mamba", "conda"} {
		if _, err := exec.LookPath(client); err == nil {
			d.command = []string{client, "create", "--quiet", "--yes", "--prefix", root, "--override-channels", "--channel", "conda-forge", p.conda}
			break
		}
	}
	return cachedOffers(ctx, p, d)
}

// download is a package that a command puts into a folder of the cache.
type download struct {
	what string
	root string
	// folders are the places below root that may have the program.
	folders []string
	version version
	// command is nil if this machine cannot download the package.
	command []string
}

// marker is a file that exists once the download is complete.
func (d download) marker() string { return filepath.Join(d.root, ".complete") }

func (d download) isComplete() bool {
	_, err := os.Stat(d.marker())
	return err == nil
}

func cachedOffers(ctx context.Context, p program, d download) []offer {
	switch {
	case d.isComplete():
		return inspectAll(ctx, p, d.folders)
	case d.command == nil:
		return nil
	}
	return []offer{{version: d.version, install: func(ctx context.Context) (offer, error) {
		if err := d.run(ctx); err != nil {
			return offer{}, err
		}
		return newest(inspectAll(ctx, p, d.folders), d.what)
	}}}
}

// run downloads the package, unless another process has done so meanwhile.
func (d download) run(ctx context.Context) error {
	if err := os.MkdirAll(filepath.Dir(d.root), 0o755); err != nil {
		return err
	}
	lock, err := os.Create(d.root + ".lock")
	if err != nil {
		return err
	}
	defer func() { _ = lock.Close() }()
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX); err != nil || d.isComplete() {
		return err
	}
	fmt.Fprintf(os.Stderr, "downloading %s, usually in under a minute\n", d.what)
	if err := os.RemoveAll(d.root); err != nil {
		return err
	}
	if err := runQuietly(ctx, d.command); err != nil {
		return err
	}
	return os.WriteFile(d.marker(), nil, 0o644)
}

// buildOffers offers to build a program with hack/binaries.sh, which has a cache of its own.
func (h host) buildOffers(_ context.Context, p program) []offer {
	if !p.buildable {
		return nil
	}
	o := offer{install: func(ctx context.Context) (offer, error) {
		build := exec.CommandContext(ctx, "hack/binaries.sh", p.allFiles()...)
		build.Env, build.Stdout, build.Stderr = append(os.Environ(), "BIN="+h.folder), os.Stderr, os.Stderr
		if err := build.Run(); err != nil {
			return offer{}, fmt.Errorf("building it from source: %w", err)
		}
		return inspect(ctx, p, h.folder)
	}}
	if p.skew != nil {
		pins, _ := os.ReadFile("tools/kube/go.mod")
		_, pin, _ := strings.Cut(string(pins), "\tk8s.io/kubernetes ")
		o.version = parseVersion(pin)
	}
	return []offer{o}
}

// newest returns the offer with the highest version, after the installation of a package.
func newest(offers []offer, installed string) (offer, error) {
	if len(offers) == 0 {
		return offer{}, fmt.Errorf("%s does not run on this machine", installed)
	}
	return slices.MaxFunc(offers, func(a, b offer) int { return a.version.compare(b.version) }), nil
}

// runQuietly runs a command. If it fails, the error has the last line of its output.
func runQuietly(ctx context.Context, command []string) error {
	out, err := exec.CommandContext(ctx, command[0], command[1:]...).CombinedOutput()
	if err == nil {
		return nil
	}
	lines := strings.Split(strings.TrimSpace(string(out)), "\n")
	return fmt.Errorf("%s: %s (%w)", filepath.Base(command[0]), lines[len(lines)-1], err)
}
