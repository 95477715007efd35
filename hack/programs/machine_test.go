// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestParseVersionReadsWhatProgramsPrint(t *testing.T) {
	for text, want := range map[string]version{
		"Kubernetes v1.34.3": {1, 34},
		"Client Version: v1.32.4-dispatcher\nKustomize v5.5.0":   {1, 32},
		"etcd Version: 3.4.23":                                   {3, 4},
		"containerd github.com/containerd/containerd 1.6.20~ds1": {1, 6},
		"containerd github.com/containerd/containerd/v2 v2.4.2":  {2, 4},
		"javac 25":                 {25, 0},
		"v20.20.2":                 {20, 20},
		"kubernetes-server=1.34.3": {1, 34},
		"unknown":                  {},
	} {
		if got := parseVersion(text); got != want {
			t.Errorf("%q has version %s, want %s", text, got, want)
		}
	}
}

func TestOldestKubernetesIsThatOfTheBundle(t *testing.T) {
	csv, err := os.ReadFile("../../bundle/manifests/spawnery-operator.clusterserviceversion.yaml")
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(csv), "minKubeVersion:")
	if got := parseVersion(rest); got != oldestKubernetes {
		t.Errorf("the bundle needs Kubernetes %s, and the catalog %s", got, oldestKubernetes)
	}
}

// writeProgram writes a shell script into a new folder, and returns the folder.
func writeProgram(t *testing.T, name, script string) string {
	t.Helper()
	folder := t.TempDir()
	if err := os.WriteFile(filepath.Join(folder, name), []byte("#!/bin/sh\n"+script+"\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	return folder
}

func expectLink(t *testing.T, bin, name, wantFolder string) {
	t.Helper()
	if err := run(t.Context(), bin, "", []string{name}); err != nil {
		t.Fatal(err)
	}
	if target, _ := os.Readlink(filepath.Join(bin, name)); target != filepath.Join(wantFolder, name) {
		t.Errorf("%s links to %q, want the one in %s", name, target, wantFolder)
	}
}

func TestLinksFollowTheMachine(t *testing.T) {
	bin := t.TempDir()
	old, current := writeProgram(t, "etcd", "echo etcd Version: 3.3.1"), writeProgram(t, "etcd", "echo etcd Version: 3.5.0")
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("KUBEBUILDER_ASSETS", "")
	t.Setenv("PATH", strings.Join([]string{bin, writeProgram(t, "etcd", "exit 1"), old, current}, ":"))
	expectLink(t, bin, "etcd", current)
	expectLink(t, bin, "etcd", current)

	assets := writeProgram(t, "etcd", "echo etcd Version: 3.6.0")
	t.Setenv("KUBEBUILDER_ASSETS", assets)
	expectLink(t, bin, "etcd", assets)
}

func TestAnInterruptedDownloadIsRepeatedAndACompleteOneIsKept(t *testing.T) {
	bin, cache := t.TempDir(), t.TempDir()
	prefix := filepath.Join(cache, "spawnery-programs/conda-seaweedfs-4.18/bin")
	// The fifth argument is the prefix.
	const install = `PATH=/usr/bin:/bin; mkdir -p "$5/bin" && cp "$0" "$5/bin/weed"`
	t.Setenv("XDG_CACHE_HOME", cache)

	t.Setenv("PATH", writeProgram(t, "conda", install+"; echo the disk is full; exit 1"))
	if err := run(t.Context(), bin, "", []string{"weed"}); err == nil || !strings.Contains(err.Error(), "conda: the disk is full") {
		t.Errorf("a failed download ended with %v, want its cause", err)
	}
	t.Setenv("PATH", "")
	if err := run(t.Context(), bin, "", []string{"weed"}); err == nil {
		t.Error("the files of a failed download were used")
	}
	t.Setenv("PATH", writeProgram(t, "mamba", install))
	expectLink(t, bin, "weed", prefix)
	t.Setenv("PATH", "")
	expectLink(t, t.TempDir(), "weed", prefix)
}
