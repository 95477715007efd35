// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"syscall"
)

// baselineFile exists from the start of the first cluster on the host until the last one stops.
const baselineFile = recordFolder + "/host.json"

// baseline holds the host's settings that all clusters share, as they were before the first cluster.
type baseline struct {
	// Controllers are the controllers that were enabled at the root of cgroup v2.
	Controllers []string `json:"controllers"`
	// NamespaceMount is true if namespaceFolder was a mount point. `ip netns add` makes it one.
	NamespaceMount bool `json:"namespaceMount"`
}

func currentBaseline() (baseline, error) {
	mounts, err := os.ReadFile("/proc/self/mounts")
	b := baseline{NamespaceMount: strings.Contains(string(mounts), " "+namespaceFolder+" ")}
	if err == nil && cgroupV2() {
		b.Controllers, err = readWords(subtreeControl(cgroupRoot))
	}
	return b, err
}

// saveHost writes baselineFile unless it exists. The caller must hold the lock on recordFolder.
func saveHost() error {
	if _, err := os.Stat(baselineFile); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	b, err := currentBaseline()
	if err != nil {
		return err
	}
	return writeJSON(baselineFile, b)
}

// restoreHost restores the settings in baselineFile if no cluster is left. The caller must hold the
// lock on recordFolder.
func restoreHost() error {
	for n := range network(maxNetworks) {
		if r, err := readRecord(n); r != nil || err != nil {
			return err
		}
	}
	var before baseline
	if err := readJSON(baselineFile, &before); errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return fmt.Errorf("%w; delete that file", err)
	}
	if err := before.restore(); err != nil {
		return err
	}
	return os.Remove(baselineFile)
}

// restore undoes the changes since b was saved. It keeps what another program has begun to use.
func (b baseline) restore() error {
	now, err := currentBaseline()
	if err != nil {
		return err
	}
	for _, controller := range without(now.Controllers, b.Controllers) {
		err := os.WriteFile(subtreeControl(cgroupRoot), []byte("-"+controller), 0o644)
		if err != nil && !errors.Is(err, syscall.EBUSY) {
			return fmt.Errorf("disabling the cgroup controller %s: %w", controller, err)
		}
	}
	if now.NamespaceMount && !b.NamespaceMount && len(listFolder(namespaceFolder, func(string) bool { return true })) == 0 {
		if err := syscall.Unmount(namespaceFolder, syscall.MNT_DETACH); err != nil {
			return fmt.Errorf("unmounting %s: %w", namespaceFolder, err)
		}
	}
	return nil
}

// without returns the words that are not in others.
func without(words, others []string) []string {
	return slices.DeleteFunc(slices.Clone(words), func(word string) bool { return slices.Contains(others, word) })
}
