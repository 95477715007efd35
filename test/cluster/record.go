// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"github.com/prometheus/procfs"
)

// recordFolder holds one JSON file for each test cluster on the host, from any checkout of the
// project. It is in /run because clusters do not survive a reboot.
const recordFolder = "/run/spawnery-test-clusters"

// record describes a cluster. It is stored in recordFolder, where every checkout of the project can
// read it. It is written before the first network namespace is created and deleted after the last
// one is removed.
type record struct {
	Network network `json:"network"`
	// Folder is the cluster's folder. It identifies the checkout that owns the cluster.
	Folder string `json:"folder"`
	// Fingerprint is a hash of the binaries and images that the cluster was started from.
	Fingerprint string `json:"fingerprint"`
	// GraceSeconds is how long a node may be unresponsive before it is marked not ready. 0 selects
	// the Kubernetes default.
	GraceSeconds int `json:"graceSeconds"`
	// Policies is true if NetworkPolicies are enforced.
	Policies bool `json:"policies"`
	// DiskMiB is the size of each node's own file system, or 0.
	DiskMiB int `json:"diskMiB"`
	// Nodes has the init process of node N at index N-1.
	Nodes []process `json:"nodes"`
}

// process identifies a process even if its PID is reused later.
type process struct {
	PID int `json:"pid"`
	// Boot is the boot ID, and Started is the start time in clock ticks after boot.
	Boot    string `json:"boot"`
	Started string `json:"started"`
}

func recordFile(n network) string {
	return filepath.Join(recordFolder, fmt.Sprintf("%d.json", n))
}

// readRecord returns the record of a network, or nil if there is none.
func readRecord(n network) (*record, error) {
	var r *record
	if err := readJSON(recordFile(n), &r); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	return r, nil
}

func (r *record) write() error { return writeJSON(recordFile(r.Network), r) }

func readJSON(file string, into any) error {
	content, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(content, into); err != nil {
		return fmt.Errorf("reading %s: %w", file, err)
	}
	return nil
}

// writeJSON replaces a file atomically, and creates its folder if necessary.
func writeJSON(file string, value any) error {
	content, err := json.MarshalIndent(value, "", "  ")
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	if err := os.WriteFile(file+".part", append(content, '\n'), 0o644); err != nil {
		return err
	}
	return os.Rename(file+".part", file)
}

// alive returns the PIDs of the recorded processes that are still running.
func (r *record) alive() []int {
	var pids []int
	for _, p := range r.Nodes {
		if p.alive() {
			pids = append(pids, p.PID)
		}
	}
	return pids
}

// identify returns the PID, boot ID and start time of a process. It fails if the process has
// exited.
func identify(pid int) (process, error) {
	boot, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil {
		return process{}, err
	}
	proc, err := procfs.NewProc(pid)
	if err != nil {
		return process{}, err
	}
	stat, err := proc.Stat()
	if err != nil {
		return process{}, err
	}
	if stat.State == "Z" || stat.State == "X" {
		return process{}, fmt.Errorf("process %d has exited", pid)
	}
	return process{PID: pid, Boot: strings.TrimSpace(string(boot)), Started: strconv.FormatUint(stat.Starttime, 10)}, nil
}

// alive reports whether this exact process is running. It returns false for a zombie.
func (p process) alive() bool {
	if p.PID == 0 {
		return false
	}
	now, err := identify(p.PID)
	return err == nil && now == p
}

// kill kills the process. For an init process, this kills its whole PID namespace.
func (p process) kill() error {
	if !p.alive() {
		return nil
	}
	if err := syscall.Kill(p.PID, syscall.SIGKILL); err != nil && !errors.Is(err, syscall.ESRCH) {
		return fmt.Errorf("killing process %d: %w", p.PID, err)
	}
	return nil
}

// hostPath returns the host path of a file in the mount namespace of the process.
func (p process) hostPath(file string) string {
	return fmt.Sprintf("/proc/%d/root%s", p.PID, file)
}
