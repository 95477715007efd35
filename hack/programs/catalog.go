// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"slices"
)

// program describes a program and the sources that have it.
type program struct {
	name string
	// files are the executables, which must all be in one folder. The default is the name.
	files []string
	// link is the name of the link to the first file. The default is the file's name.
	link string
	// folders are searched on this machine before PATH. They may contain variables and wildcards.
	folders []string
	// static rules out a file that needs shared libraries.
	static bool

	// versionArgs make the first file print its version. Without them, every version is usable.
	versionArgs []string
	oldest      version
	// skew limits the version of a part of Kubernetes, relative to the API server.
	skew *skew

	// unpack is a Debian package that is unpacked into the cache. That needs no root, and starts no service.
	unpack string
	// install lists Debian packages that must be installed, because they depend on other packages.
	install []string
	// conda is a package of conda-forge, with its exact version.
	conda string
	// buildable means that hack/binaries.sh can build the files.
	buildable bool
	// url tells users where to get the program if no source has it.
	url string
}

func (p program) allFiles() []string {
	if len(p.files) == 0 {
		return []string{p.name}
	}
	return p.files
}

const (
	apiServer       = "kube-apiserver"
	condaKubernetes = "=1.34.3"
	condaJDK        = "openjdk=25.0.2"
	temurin         = "https://adoptium.net, and set JAVA_HOME"
)

var (
	// oldestKubernetes is the bundle's minKubeVersion.
	oldestKubernetes = version{1, 33}
	assets           = []string{"$KUBEBUILDER_ASSETS"}
	versionFlag      = []string{"--version"}
)

// kubernetes returns a part of Kubernetes. No part may be newer than the API server, and most may be
// only one minor version older (kubernetes/website 01bc097, releases/version-skew-policy.md).
func kubernetes(name, conda string) program {
	return program{
		name: name, folders: assets, versionArgs: versionFlag, oldest: oldestKubernetes, skew: &skew{older: 1},
		conda: conda + condaKubernetes, buildable: true,
	}
}

var catalog = []program{
	kubernetes(apiServer, "kubernetes-server"),
	kubernetes("kube-controller-manager", "kubernetes-server"),
	kubernetes("kube-scheduler", "kubernetes-server"),
	kubernetes("kubelet", "kubernetes-node"),
	kubernetes("kube-proxy", "kubernetes-node"),
	{
		name: "kubectl", folders: assets, versionArgs: []string{"version", "--client"}, oldest: oldestKubernetes,
		skew: &skew{older: 1, newer: 1}, conda: "kubernetes-client" + condaKubernetes, buildable: true,
	},
	{name: "etcd", folders: assets, versionArgs: versionFlag, oldest: version{3, 4}, unpack: "etcd-server", conda: "etcd=3.4.16", buildable: true},
	{
		name: "containerd", files: []string{"containerd", "containerd-shim-runc-v2", "ctr"},
		versionArgs: versionFlag, oldest: version{1, 6}, unpack: "containerd", buildable: true,
	},
	{
		name: "cni", files: []string{"ptp", "host-local", "portmap", "loopback"}, folders: []string{"/opt/cni/bin", "/usr/lib/cni"},
		unpack: "containernetworking-plugins", buildable: true,
	},
	{name: "busybox", static: true, unpack: "busybox-static", url: "https://busybox.net, as a static build"},
	{
		name: "restic", versionArgs: []string{"version"}, oldest: version{0, 14},
		unpack: "restic", conda: "restic=0.18.1", url: "https://restic.net",
	},
	{name: "promtool", unpack: "prometheus", conda: "prometheus=2.34.0", url: "https://prometheus.io/download"},
	{name: "prometheus", conda: "prometheus=2.34.0", url: "https://prometheus.io/download"},
	{name: "helm", conda: "kubernetes-helm=4.2.0", url: "https://helm.sh/docs/intro/install"},
	{name: "docker-compose", conda: "docker-compose=5.5.1", url: "https://docs.docker.com/compose/install"},
	{name: "weed", conda: "seaweedfs=4.18", url: "https://github.com/seaweedfs/seaweedfs"},
	{
		name: "node", files: []string{"node", "npm"}, versionArgs: versionFlag, oldest: version{26, 0},
		conda: "nodejs=26.10.0", url: "https://nodejs.org",
	},
	// hack/mvn.sh fetches the Maven of the builds with this one.
	{name: "mvn", install: []string{"maven"}, conda: "maven=3.9.16", url: "https://maven.apache.org"},
	{
		name: "jdk-25", files: []string{"javac"}, link: "jdk-25", folders: []string{"$JAVA_HOME/bin", "/usr/lib/jvm/*/bin"},
		versionArgs: versionFlag, oldest: version{25, 0}, install: []string{"openjdk-25-jdk-headless"}, conda: condaJDK, url: temurin,
	},
	// The Java versions of itzg's image. Only -from conda-forge gives exactly these.
	// test/jvms needs Java 8 at the image's update 312.
	{name: "java-8", files: []string{"java"}, link: "java-8", conda: "openjdk=8.0.312"},
	{name: "java-17", files: []string{"java"}, link: "java-17", conda: "openjdk=17.0.18"},
	{name: "java-21", files: []string{"java"}, link: "java-21", conda: "openjdk=21.0.10"},
	{name: "java-25", files: []string{"java"}, link: "java-25", conda: condaJDK},
}

// lookUp returns the named programs in the catalog's order, in which the API server is first.
func lookUp(names []string) ([]program, error) {
	for _, name := range names {
		if !slices.ContainsFunc(catalog, func(p program) bool { return p.name == name }) {
			return nil, fmt.Errorf("unknown program %q; add it to hack/programs/catalog.go", name)
		}
	}
	return slices.DeleteFunc(slices.Clone(catalog), func(p program) bool { return !slices.Contains(names, p.name) }), nil
}
