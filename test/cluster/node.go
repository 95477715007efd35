// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"syscall"
	"time"
)

// Paths inside a node. They are short and do not depend on where the project is checked out,
// because the path of a Unix socket is limited to 107 characters.
const (
	nodeCluster = "/run/cluster"
	nodeBin     = "/run/bin"
	nodeControl = "/run/control.sock"
)

// initCommand is the subcommand that runs the init process of a node. Its argument is the node's
// folder. The process waits for a byte on file descriptor 3 before it starts.
const initCommand = "init"

// nodeFile is the file in a node's folder that holds its configuration.
const nodeFile = "node.json"

// diskFile is the file in a node's folder that holds its own file system.
const diskFile = "disk.img"

// node is the configuration of a node's init process.
type node struct {
	Name    string  `json:"name"`
	Number  int     `json:"number"`
	Network network `json:"network"`
	// Cluster and Bin are the host folders that are mounted at nodeCluster and nodeBin.
	Cluster string `json:"cluster"`
	Bin     string `json:"bin"`
	// GraceSeconds is how long a node may be unresponsive before it is marked not ready. 0 selects
	// the Kubernetes default.
	GraceSeconds int `json:"graceSeconds"`
	// Policies is true if NetworkPolicies are enforced.
	Policies bool `json:"policies"`
	// DiskMiB is the size of the node's own file system. With 0, it uses the host's.
	DiskMiB int `json:"diskMiB"`

	// apiServerStart is the time from the node's start until the API server was ready.
	apiServerStart time.Duration
}

func nodeName(number int) string { return fmt.Sprintf("node%d", number) }

// runsControlPlane reports whether the node runs etcd, the API server, the controller manager and
// the scheduler.
func (n node) runsControlPlane() bool { return n.Number == 1 }

// folder returns the path of the node's folder inside the node.
func (n node) folder() string { return filepath.Join(nodeCluster, n.Name) }

// runNode runs the init process of a node. The node stops when runNode returns.
func runNode(ctx context.Context, folder string) error {
	var n node
	if err := readJSON(filepath.Join(folder, nodeFile), &n); err != nil {
		return err
	}
	// Wait until the parent has written this PID to the cluster's record file. Otherwise the down
	// command could not find and stop this process.
	if _, err := os.NewFile(3, "begin").Read(make([]byte, 1)); err == io.EOF {
		return fmt.Errorf("the start of %s was aborted", n.Name)
	} else if err != nil {
		return err
	}
	if err := joinCgroup(n.Network.node(n.Number)); err != nil {
		return fmt.Errorf("joining the node's cgroup: %w", err)
	}
	if err := n.mountAll(ctx); err != nil {
		return err
	}
	if err := syscall.Sethostname([]byte(n.Name)); err != nil {
		return fmt.Errorf("setting the host name: %w", err)
	}
	if err := os.WriteFile("/proc/sys/net/ipv4/ip_forward", []byte("1"), 0o644); err != nil {
		return err
	}
	if err := n.render(); err != nil {
		return err
	}
	return n.supervise(ctx)
}

// mount holds the arguments of a mount system call.
type mount struct {
	source, target, kind string
	flags                uintptr
	data                 string
}

func (m mount) apply() error {
	if err := syscall.Mount(m.source, m.target, m.kind, m.flags, m.data); err != nil {
		return fmt.Errorf("mounting %q on %s: %w", m.source, m.target, err)
	}
	return nil
}

func applyMounts(mounts ...mount) error {
	for _, m := range mounts {
		if err := os.MkdirAll(m.target, 0o755); err != nil {
			return err
		}
		if err := m.apply(); err != nil {
			return err
		}
	}
	return nil
}

// mountAll sets up the node's file system. The mounts are visible only to the node's processes, and
// disappear when these processes exit.
func (n node) mountAll(ctx context.Context) error {
	steps := []func() error{n.mountRun, n.mountKernel, n.mountOverlays}
	if err := applyMounts(mount{target: "/", flags: syscall.MS_REC | syscall.MS_PRIVATE}); err != nil {
		return err
	}
	for _, step := range steps {
		if err := step(); err != nil {
			return err
		}
	}
	return n.mountState(ctx)
}

// mountRun replaces /run with a tmpfs that contains the cluster folder and the binaries. It builds
// the tmpfs in the node's folder and then moves it, because the cluster folder or the binaries may
// be below the host's /run.
func (n node) mountRun() error {
	run := filepath.Join(n.Cluster, n.Name, "run")
	return applyMounts(
		mount{source: "tmpfs", target: run, kind: "tmpfs", data: "mode=755"},
		mount{source: n.Cluster, target: filepath.Join(run, "cluster"), flags: syscall.MS_BIND},
		mount{source: n.Bin, target: filepath.Join(run, "bin"), flags: syscall.MS_BIND},
		mount{source: run, target: "/run", flags: syscall.MS_MOVE},
	)
}

// mountKernel mounts /proc and /sys for the node's namespaces and keeps the host's cgroups at
// cgroupRoot.
func (n node) mountKernel() error {
	err := applyMounts(
		mount{source: "proc", target: "/proc", kind: "proc"},
		mount{source: cgroupRoot, target: "/run/cgroup", flags: syscall.MS_BIND | syscall.MS_REC},
		mount{source: "sysfs", target: "/sys", kind: "sysfs"},
		mount{source: "/run/cgroup", target: cgroupRoot, flags: syscall.MS_BIND | syscall.MS_REC},
	)
	if err != nil {
		return err
	}
	if err := syscall.Unmount("/run/cgroup", syscall.MNT_DETACH); err != nil {
		return fmt.Errorf("unmounting /run/cgroup: %w", err)
	}
	// Shared propagation lets the kubelet's volume mounts reach containers. It must come after the
	// unmount above, which would otherwise also unmount the cgroups at cgroupRoot.
	if err := applyMounts(mount{target: "/", flags: syscall.MS_REC | syscall.MS_SHARED}); err != nil {
		return err
	}
	return n.fakeSysctls()
}

// fakeSysctls mounts files over the host-wide sysctls that the kubelet requires. The files
// contain the required values, so the host's settings do not change.
func (n node) fakeSysctls() error {
	for name, value := range map[string]string{
		"vm/overcommit_memory": "1", "vm/panic_on_oom": "0", "kernel/panic": "10", "kernel/panic_on_oops": "1",
		"kernel/keys/root_maxkeys": "1000000", "kernel/keys/root_maxbytes": "25000000",
	} {
		file := filepath.Join("/run/sysctl", filepath.Base(name))
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(file, []byte(value+"\n"), 0o644); err != nil {
			return err
		}
		if err := (mount{source: file, target: filepath.Join("/proc/sys", name), flags: syscall.MS_BIND}).apply(); err != nil {
			return err
		}
	}
	return nil
}

// mountOverlays makes /var, /etc and /opt copy-on-write, so that the node does not change the
// host's files.
func (n node) mountOverlays() error {
	for _, dir := range []string{"/var", "/etc", "/opt"} {
		upper, work := filepath.Join("/run/overlay", dir, "upper"), filepath.Join("/run/overlay", dir, "work")
		for _, d := range []string{upper, work} {
			if err := os.MkdirAll(d, 0o755); err != nil {
				return err
			}
		}
		data := fmt.Sprintf("lowerdir=%s,upperdir=%s,workdir=%s", dir, upper, work)
		if err := applyMounts(mount{source: "overlay", target: dir, kind: "overlay", data: data}); err != nil {
			return err
		}
	}
	return nil
}

// mountDisk returns the folder for the node's images, pods and local volumes. The loop device ends with the node.
func (n node) mountDisk(ctx context.Context) (string, error) {
	if n.DiskMiB == 0 {
		return n.folder(), nil
	}
	const script = `[ -e "$1" ] || mkfs.ext4 -q -m 0 "$1" "$2"M; mount -o loop,X-mount.mkdir "$1" /var/disk`
	_, err := runCommand(ctx, "sh", "-ec", script, "sh", filepath.Join(n.folder(), diskFile), strconv.Itoa(n.DiskMiB))
	return "/var/disk", err
}

// mountState mounts parts of the cluster folder for data that must survive a node restart or is too
// large for memory.
func (n node) mountState(ctx context.Context) error {
	disk, err := n.mountDisk(ctx)
	if err != nil {
		return err
	}
	state := map[string]string{
		filepath.Join(disk, "kubelet"):        "/var/lib/kubelet",
		filepath.Join(disk, "containerd"):     "/var/lib/containerd",
		filepath.Join(disk, "pods"):           "/var/log/pods",
		filepath.Join(disk, "volumes"):        "/var/local-volumes",
		filepath.Join(nodeCluster, "volumes"): "/var/shared-volumes",
	}
	for source, target := range state {
		if err := os.MkdirAll(source, 0o755); err != nil {
			return err
		}
		err := applyMounts(
			mount{source: source, target: target, flags: syscall.MS_BIND},
			// Put the mount into a new peer group for mount propagation. Otherwise each pod's
			// mounts would appear twice.
			mount{target: target, flags: syscall.MS_PRIVATE},
			mount{target: target, flags: syscall.MS_SHARED},
		)
		if err != nil {
			return err
		}
	}
	return nil
}
