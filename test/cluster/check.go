// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
)

// hostPrograms lists the programs that a cluster takes from the host, with their Debian packages.
var hostPrograms = []struct{ name, debian string }{
	{"ip", "iproute2"}, {"nsenter", "util-linux"}, {"mount", "mount"}, {"nft", "nftables"}, {"iptables", "iptables"}, {"runc", "runc"},
}

// check checks the host before anything is built. It accepts missing programs, because make installs
// them afterwards.
func check(ctx context.Context, o options) error {
	if err := checkKernel(ctx, o); err != nil {
		return err
	}
	fmt.Println("this machine can run a cluster")
	if missing := missingPackages(o); len(missing) > 0 {
		fmt.Printf("the cluster also needs these packages, and repeats the check with them: %s\n", strings.Join(missing, " "))
	}
	return nil
}

// checkHost returns an error if the host cannot start a cluster now.
func checkHost(ctx context.Context, o options) error {
	if missing := missingPackages(o); len(missing) > 0 {
		return fmt.Errorf("programs are missing; on Debian or Ubuntu, run: apt-get install %s", strings.Join(missing, " "))
	}
	return checkKernel(ctx, o)
}

func missingPackages(o options) []string {
	var missing []string
	for _, p := range hostPrograms {
		if findProgram(o, p.name) == "" {
			missing = append(missing, p.debian)
		}
	}
	return missing
}

// findProgram returns the path at which a node finds a program, or "".
func findProgram(o options, name string) string {
	for _, dir := range append([]string{o.bin}, filepath.SplitList(systemPath)...) {
		if file, err := exec.LookPath(filepath.Join(dir, name)); err == nil {
			return file
		}
	}
	return ""
}

// checkKernel returns an error that lists each missing feature of the kernel with its remedy.
func checkKernel(ctx context.Context, o options) error {
	release, err := os.ReadFile("/proc/sys/kernel/osrelease")
	if err != nil {
		return err
	}
	err = errors.Join(checkRelease(string(release)), checkCgroups(cgroupRoot), checkKernelLog(), runProbes(ctx, o))
	if err != nil {
		return fmt.Errorf("this machine cannot run a cluster:\n%w", err)
	}
	return nil
}

// unmet returns the error for a requirement that the host does not meet.
func unmet(problem, remedy string) error { return fmt.Errorf("- %s\n  %s", problem, remedy) }

// checkRelease checks the kernel's version. The minimum is from pkg/util/kernel in Kubernetes 1.37.
func checkRelease(release string) error {
	var major, minor int
	if n, _ := fmt.Sscanf(release, "%d.%d", &major, &minor); n == 2 && (major < 5 || major == 5 && minor < 13) {
		return unmet(fmt.Sprintf("Linux %d.%d is too old for kube-proxy's nftables mode.", major, minor), "Install Linux 5.13 or later.")
	}
	return nil
}

// checkKernelLog checks the device from which the kubelet reads out-of-memory events.
func checkKernelLog() error {
	f, err := os.Open("/dev/kmsg")
	if err != nil {
		return unmet(fmt.Sprintf("The kubelet cannot read the kernel's log: %v.", err), usePrivileges)
	}
	return f.Close()
}

const usePrivileges = "Run the cluster on the host, in a virtual machine or in a privileged container."

// checkCgroups checks that the cgroups at root have the required controllers and are writable.
func checkCgroups(root string) error {
	available, err := readWords(filepath.Join(root, "cgroup.controllers"))
	required, writable := []string{"cpu", "cpuset", "memory", "pids"}, root
	if err != nil {
		// Version 1 has a folder or a link for each controller.
		available = listFolder(root, func(name string) bool { return exists(filepath.Join(root, name, "cgroup.procs")) })
		required, writable = append(required, "cpuacct", "devices", "freezer"), filepath.Join(root, "freezer")
	}
	if len(available) == 0 && err != nil {
		return unmet("No cgroups are mounted at "+root+".", "Run: mount -t cgroup2 none "+root)
	}
	if missing := without(required, available); len(missing) > 0 {
		return unmet(fmt.Sprintf("%s lacks these cgroup controllers: %s.", root, strings.Join(missing, ", ")),
			"Remove cgroup_disable from the kernel's command line, or add cgroup_enable=NAME. In a container, the host must pass them on.")
	}
	const write = 2
	if err := syscall.Access(writable, write); err != nil {
		return unmet(fmt.Sprintf("%s is not writable: %v.", writable, err), usePrivileges)
	}
	// Only the host's own root has no cgroup.type. Any other group cannot have both processes and
	// children with controllers.
	if pids, _ := readWords(filepath.Join(root, "cgroup.procs")); len(pids) > 0 && exists(filepath.Join(root, "cgroup.type")) {
		return unmet("The root cgroup of this container has processes, so it cannot enable controllers.",
			fmt.Sprintf("Move them: cd %s && mkdir -p init && for p in $(cat cgroup.procs); do echo $p >init/cgroup.procs; done", root))
	}
	return nil
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

// probe is a command that uses a feature of the kernel. The kernel loads the feature's modules for it.
type probe struct {
	feature, remedy string
	command         []string
}

// nftProbe uses the kinds of rules that kube-proxy writes.
const nftProbe = `add table ip probe
add chain ip probe in { type nat hook prerouting priority 0; }
add rule ip probe in fib daddr type local numgen random mod 2 0 dnat to 127.0.0.1
add chain ip probe out { type nat hook postrouting priority 0; }
add rule ip probe out masquerade
add chain ip probe filter { type filter hook input priority 0; }
add rule ip probe filter ct state new reject`

func probes(scratch string) []probe {
	modprobe := func(modules string) string {
		return "Run `modprobe -a " + modules + "` on the host. If the kernel was upgraded, reboot."
	}
	overlay := fmt.Sprintf("lowerdir=/etc,upperdir=%[1]s/upper,workdir=%[1]s/work", scratch)
	return []probe{
		{"a bridge", modprobe("bridge"), []string{"ip", "link", "add", bridge, "type", "bridge"}},
		{"a veth pair", modprobe("veth"), []string{"ip", "link", "add", "type", "veth"}},
		{"nftables", modprobe("nf_tables nft_chain_nat nft_nat nft_masq nft_ct nft_fib_ipv4 nft_numgen nft_reject_ipv4"), []string{"nft", nftProbe}},
		{"iptables", "Run: update-alternatives --set iptables /usr/sbin/iptables-nft", []string{"iptables", "-w", "-t", "nat", "-S"}},
		{
			"overlayfs in " + filepath.Dir(scratch),
			"Run `modprobe overlay` on the host. The folder must be on a local file system such as ext4 or XFS, not on NFS or overlayfs.",
			[]string{"mount", "-t", "overlay", "-o", overlay, "overlay", scratch},
		},
	}
}

// runProbes runs each probe whose program is installed.
func runProbes(ctx context.Context, o options) error {
	if err := runIsolated(ctx, "/bin/sh", "-c", ":"); err != nil {
		return unmet(fmt.Sprintf("Namespaces cannot be created: %v.", err), usePrivileges)
	}
	if err := os.MkdirAll(o.folder, 0o755); err != nil {
		return err
	}
	scratch, err := os.MkdirTemp(o.folder, "check")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(scratch) }()
	failures := []error{os.Mkdir(filepath.Join(scratch, "upper"), 0o755), os.Mkdir(filepath.Join(scratch, "work"), 0o755)}
	for _, p := range probes(scratch) {
		program := findProgram(o, p.command[0])
		if program == "" {
			continue
		}
		if err := runIsolated(ctx, program, p.command[1:]...); err != nil {
			failures = append(failures, unmet(fmt.Sprintf("Cannot use %s: %v", p.feature, err), p.remedy))
		}
	}
	return errors.Join(failures...)
}

// runIsolated runs a program in the same kinds of namespaces as a node, so that its changes disappear
// when it exits. An error includes the first line of the output.
func runIsolated(ctx context.Context, program string, args ...string) error {
	command := exec.CommandContext(ctx, program, args...)
	command.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags: syscall.CLONE_NEWPID | syscall.CLONE_NEWNET | syscall.CLONE_NEWUTS | syscall.CLONE_NEWIPC,
		// With this flag, Go also stops mounts from propagating to the host.
		Unshareflags: syscall.CLONE_NEWNS,
	}
	out, err := command.CombinedOutput()
	if line, _, _ := strings.Cut(string(out), "\n"); err != nil && line != "" {
		return fmt.Errorf("%w: %s", err, line)
	}
	return err
}
