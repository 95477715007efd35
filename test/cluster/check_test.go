// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// folderWith returns a new folder with the given files and their contents.
func folderWith(t *testing.T, contents map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, content := range contents {
		file := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// expectError checks that err contains want, or that it is nil if want is empty.
func expectError(t *testing.T, err error, want string) {
	t.Helper()
	if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
		t.Errorf("error = %v, want %q", err, want)
	}
}

func TestKernelMustSupportKubeProxy(t *testing.T) {
	for release, want := range map[string]string{
		"4.18.0-553.el8_10.x86_64\n": "Linux 4.18 is too old",
		"5.12.19\n":                  "Install Linux 5.13",
		"5.13.0-52-generic\n":        "",
		"6.1.0-37-amd64\n":           "",
		"unknown\n":                  "",
	} {
		t.Run(release, func(t *testing.T) { expectError(t, checkRelease(release), want) })
	}
}

func TestCgroupsMustHaveControllers(t *testing.T) {
	const all = "cpuset cpu io memory hugetlb pids\n"
	version1 := func(controllers string) map[string]string {
		contents := map[string]string{}
		for name := range strings.FieldsSeq(controllers) {
			contents[name+"/cgroup.procs"] = "1\n"
		}
		return contents
	}
	for name, test := range map[string]struct {
		contents map[string]string
		want     string
	}{
		"version 2 is accepted": {map[string]string{"cgroup.controllers": all, "cgroup.procs": "1\n"}, ""},
		"hugetlb is optional":   {map[string]string{"cgroup.controllers": "cpuset cpu memory pids"}, ""},
		"missing controllers of version 2 are named": {
			map[string]string{"cgroup.controllers": "cpu pids"}, "controllers: cpuset, memory.",
		},
		"a container with processes in its root is refused": {
			map[string]string{"cgroup.controllers": all, "cgroup.procs": "1\n", "cgroup.type": "domain\n"}, "init/cgroup.procs",
		},
		"a container with an empty root is accepted": {
			map[string]string{"cgroup.controllers": all, "cgroup.procs": "", "cgroup.type": "domain\n"}, "",
		},
		"version 1 is accepted":                      {version1("cpu cpuacct cpuset devices freezer memory pids"), ""},
		"missing controllers of version 1 are named": {version1("cpu cpuacct cpuset devices memory pids"), "controllers: freezer."},
		"a host without cgroups is refused":          {nil, "mount -t cgroup2"},
	} {
		t.Run(name, func(t *testing.T) { expectError(t, checkCgroups(folderWith(t, test.contents)), test.want) })
	}
}

func TestNodeCgroupPassesOnTheKubeletsControllers(t *testing.T) {
	root := folderWith(t, map[string]string{"cgroup.controllers": "cpuset cpu io memory pids rdma\n", "node/cgroup.procs": ""})
	group := filepath.Join(root, "node")
	if err := prepareCgroupV2(root, group); err != nil {
		t.Fatal(err)
	}
	for _, dir := range []string{root, group} {
		got, err := os.ReadFile(subtreeControl(dir))
		if want := "+cpuset +cpu +memory +pids"; err != nil || string(got) != want {
			t.Errorf("%s = %q, %v, want %q", subtreeControl(dir), got, err, want)
		}
	}
}
