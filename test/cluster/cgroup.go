// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// cgroupRoot is the mount point of the control groups. Version 1 has a folder for each controller,
// and version 2 is a single tree.
const cgroupRoot = "/sys/fs/cgroup"

// freezerState is the freezer state of a node's processes.
type freezerState string

const (
	freeze freezerState = "freeze"
	thaw   freezerState = "thaw"
)

func cgroupV2() bool { return exists(filepath.Join(cgroupRoot, "cgroup.controllers")) }

// hierarchies returns the cgroup hierarchies. A node has a cgroup in each of them.
func hierarchies() []string {
	if cgroupV2() {
		return []string{cgroupRoot}
	}
	found, _ := os.ReadDir(cgroupRoot)
	var dirs []string
	for _, e := range found {
		if dir := filepath.Join(cgroupRoot, e.Name()); e.IsDir() && exists(filepath.Join(dir, "cgroup.procs")) {
			dirs = append(dirs, dir)
		}
	}
	return dirs
}

// createCgroups creates a node's cgroup in every hierarchy. The kubelet creates the pods' cgroups
// below it.
func createCgroups(name string) error {
	prepare := prepareCgroupV1
	if cgroupV2() {
		prepare = prepareCgroupV2
	}
	for _, dir := range hierarchies() {
		group := filepath.Join(dir, name)
		if err := os.MkdirAll(group, 0o755); err != nil {
			return err
		}
		if err := prepare(dir, group); err != nil {
			return err
		}
	}
	return nil
}

// kubeletControllers are the controllers of version 2 that the kubelet requires in its cgroup if the
// root has them (pkg/kubelet/cm/cgroup_v2_manager_linux.go in Kubernetes 1.33 and 1.37).
var kubeletControllers = []string{"cpu", "cpuset", "hugetlb", "memory", "pids"}

// prepareCgroupV2 enables the kubelet's controllers for a new cgroup below root, and sets its CPU
// share.
//
// On each reload, systemd disables the controllers at the root that no unit needs. The kernel refuses
// that while a child passes them on, so group enables them too (cg_enable_everywhere in systemd 252).
func prepareCgroupV2(root, group string) error {
	available, err := readWords(filepath.Join(root, "cgroup.controllers"))
	if err != nil {
		return err
	}
	wanted := slices.DeleteFunc(available, func(c string) bool { return !slices.Contains(kubeletControllers, c) })
	for _, dir := range []string{root, group} {
		if err := os.WriteFile(subtreeControl(dir), []byte("+"+strings.Join(wanted, " +")), 0o644); err != nil {
			return fmt.Errorf("enabling the cgroup controllers %s: %w", wanted, err)
		}
	}
	// This is ten times the default, as in version 1.
	return os.WriteFile(filepath.Join(group, "cpu.weight"), []byte("1000"), 0o644)
}

// subtreeControl returns the file that lists the controllers of a group's children.
func subtreeControl(group string) string { return filepath.Join(group, "cgroup.subtree_control") }

func readWords(file string) ([]string, error) {
	content, err := os.ReadFile(file)
	return strings.Fields(string(content)), err
}

// prepareCgroupV1 sets the CPUs, memory nodes and CPU share of a new cgroup in the hierarchy dir.
func prepareCgroupV1(dir, group string) error {
	controllers := strings.Split(filepath.Base(dir), ",")
	if slices.Contains(controllers, "cpuset") {
		// A new cpuset has no CPUs and no memory nodes, so copy them from the root cgroup.
		for _, file := range []string{"cpuset.cpus", "cpuset.mems"} {
			if err := copyFile(filepath.Join(dir, file), filepath.Join(group, file)); err != nil {
				return err
			}
		}
	}
	if slices.Contains(controllers, "cpu") {
		// Raise cpu.shares from its default of 1024, which would give the whole node the CPU share
		// of a single host thread.
		return os.WriteFile(filepath.Join(group, "cpu.shares"), []byte("10240"), 0o644)
	}
	return nil
}

func copyFile(from, to string) error {
	content, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	return os.WriteFile(to, content, 0o644)
}

// joinCgroup moves the calling process into the node's freezer cgroup. With version 1, the process
// stays in its current cgroups for all other controllers.
func joinCgroup(name string) error {
	group := filepath.Join(cgroupRoot, "freezer", name)
	if cgroupV2() {
		// Use a separate child group, because cgroup version 2 does not allow processes in the
		// parent of the pods' groups.
		group = filepath.Join(cgroupRoot, name, "system")
		if err := os.MkdirAll(group, 0o755); err != nil {
			return err
		}
	}
	return os.WriteFile(filepath.Join(group, "cgroup.procs"), []byte(strconv.Itoa(os.Getpid())), 0o644)
}

// freezer freezes and thaws a node's processes. It writes a value to the control file and reads the
// result from the state file.
type freezer struct {
	control, state string
	write, read    map[freezerState]string
}

func freezerOf(name string) freezer {
	if cgroupV2() {
		dir := filepath.Join(cgroupRoot, name)
		return freezer{
			control: filepath.Join(dir, "cgroup.freeze"),
			state:   filepath.Join(dir, "cgroup.events"),
			write:   map[freezerState]string{freeze: "1", thaw: "0"},
			read:    map[freezerState]string{freeze: "frozen 1", thaw: "frozen 0"},
		}
	}
	file, values := filepath.Join(cgroupRoot, "freezer", name, "freezer.state"), map[freezerState]string{freeze: "FROZEN", thaw: "THAWED"}
	return freezer{control: file, state: file, write: values, read: values}
}

// is reports whether the node's processes are in the given state.
func (f freezer) is(want freezerState) bool {
	content, err := os.ReadFile(f.state)
	return err == nil && strings.Contains(string(content), f.read[want])
}

// set freezes or thaws a node's processes and waits for the result.
func (f freezer) set(ctx context.Context, want freezerState) error {
	if err := os.WriteFile(f.control, []byte(f.write[want]), 0o644); err != nil {
		return err
	}
	return waitFor(ctx, kernelLimit, fmt.Sprintf("the kernel to %s the node", want), func() bool { return f.is(want) })
}

// removeCgroups removes every cgroup whose name matches. It retries, because the kernel needs a
// moment to release a group after its last process exits.
func removeCgroups(ctx context.Context, match func(name string) bool) error {
	var remaining []string
	err := waitFor(ctx, kernelLimit, "the cgroups to be removed", func() bool {
		remaining = nil
		for _, dir := range hierarchies() {
			for _, name := range listFolder(dir, match) {
				if err := removeCgroup(filepath.Join(dir, name)); err != nil {
					remaining = append(remaining, filepath.Join(dir, name))
				}
			}
		}
		return len(remaining) == 0
	})
	if err != nil {
		return fmt.Errorf("%w: %s", err, strings.Join(remaining, " "))
	}
	return nil
}

// removeCgroup removes a group and its descendants, children first.
func removeCgroup(group string) error {
	var dirs []string
	err := filepath.WalkDir(group, func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() {
			dirs = append(dirs, path)
		}
		return nil
	})
	for _, dir := range slices.Backward(dirs) {
		if removal := os.Remove(dir); removal != nil && !errors.Is(removal, fs.ErrNotExist) {
			err = errors.Join(err, removal)
		}
	}
	return err
}
