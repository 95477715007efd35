// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// FindProcess returns the PID of the only process in a pod that runs the program. The test
// cluster's nodes run on this machine, so their processes are visible in /proc.
func FindProcess(podUID, program string) (int, error) {
	pids := findProcesses(podUID, func(name string) bool { return name == program })
	if len(pids) != 1 {
		return 0, fmt.Errorf("pod %s has %d processes named %s, want 1", podUID, len(pids), program)
	}
	return pids[0], nil
}

func findProcesses(podUID string, matches func(name string) bool) []int {
	// Only a malformed pattern fails.
	dirs, _ := filepath.Glob("/proc/[0-9]*")
	var pids []int
	for _, dir := range dirs {
		// A read fails if the process has exited meanwhile.
		cgroups, _ := os.ReadFile(filepath.Join(dir, "cgroup"))
		name, _ := os.ReadFile(filepath.Join(dir, "comm"))
		if pid, err := strconv.Atoi(filepath.Base(dir)); err == nil && podUID != "" && strings.Contains(string(cgroups), podUID) && matches(strings.TrimSpace(string(name))) {
			pids = append(pids, pid)
		}
	}
	return pids
}

// ResticCopies reports whether a process is a restic that copies a world. It is false for restic's
// other commands, and for a process that has exited.
func ResticCopies(pid int) bool {
	arguments, _ := os.ReadFile(filepath.Join("/proc", strconv.Itoa(pid), "cmdline"))
	return strings.Contains(string(arguments), "\x00backup\x00--json\x00")
}
