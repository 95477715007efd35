// SPDX-License-Identifier: Apache-2.0

//go:build install

package install

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
)

// bareMachine is a folder that is the whole PATH of a machine without a toolchain.
type bareMachine string

// newBareMachine provides make, bash, kubectl, a few POSIX tools and the given programs. To test
// another version of make or bash, put it first in the PATH of the suite.
func newBareMachine(more ...string) bareMachine {
	GinkgoHelper()
	folder := GinkgoT().TempDir()
	kubectl := filepath.Join(testenv.Assets(GinkgoTB()), "kubectl")
	for _, name := range append(more, "make", "bash", kubectl, "awk", "cat", "dirname", "grep", "mkdir", "sed", "sleep") {
		program, err := exec.LookPath(name)
		Expect(err).NotTo(HaveOccurred())
		Expect(os.Symlink(program, filepath.Join(folder, filepath.Base(name)))).To(Succeed())
	}
	return bareMachine(folder)
}

// make runs make with an empty environment. BIN hides the built tools, and keeps the Makefile from
// adding folders to PATH.
func (m bareMachine) make(args ...string) (string, error) {
	folder := string(m)
	output, err := try("env", slices.Concat([]string{"-i", "PATH=" + folder + ":" + folder, "HOME=" + folder, "make", "BIN=" + folder}, args)...)
	GinkgoWriter.Println(output)
	return output, err
}

var _ = Describe("A machine without Go", func() {
	It("installs and removes the operator and the CRDs", func() {
		machine, c := newBareMachine(), startCluster()
		c.StartControllers(GinkgoTB(), "namespace-controller")
		// waitForCRDDeletion says why make cannot be left to wait alone.
		remove := func(target string) {
			ended := make(chan error, 1)
			go func() {
				_, err := machine.make(target, "KUBECONFIG="+c.kubeconfig)
				ended <- err
			}()
			c.waitForCRDDeletion()
			Eventually(ended, "2m").Should(Receive(Succeed()))
		}

		Expect(machine.make("install", "KUBECONFIG="+c.kubeconfig)).To(ContainSubstring("networks.spawnery.cloud created"))
		Expect(machine.make("deploy", "KUBECONFIG="+c.kubeconfig, "IMG="+image)).NotTo(ContainSubstring("not found"))
		expectImage(c.deployment(systemNamespace), image)
		c.kubectl("wait", "--for=condition=Established", "crd", "--all")
		c.kubectl("apply", "-f", "config/samples/namespace.yaml")
		c.kubectl("apply", "-k", "config/samples")

		remove("uninstall")
		remove("undeploy")
		Expect(c.kubectl("get", "deployments,validatingadmissionpolicies", "-A", "-o", "name")).To(BeEmpty())
	})

	It("writes install.yaml", func() {
		folder := GinkgoT().TempDir()
		Expect(newBareMachine().make("installer", "IMG="+image, "DIST="+folder)).To(Equal(installer(folder) + "\n"))
		expectImage(installerObjects(folder), image)
	})

	It("packages the chart with helm", func() {
		folder := GinkgoT().TempDir()
		machine := newBareMachine("helm", "cp", "find", "mktemp", "mv", "rm", "touch")
		Expect(machine.make("chart", "IMG="+image, "DIST="+folder)).To(Equal(chart(folder) + "\n"))
		Expect(chart(folder)).To(BeARegularFile())
	})

	It("builds the image for a platform", func() {
		Expect(newBareMachine("uname").make("docker-build", "CONTAINER_TOOL=echo", "PLATFORM=linux/arm64", "IMG="+image)).
			To(Equal("build --platform linux/arm64 --build-arg HOST_PLATFORM=linux/" + runtime.GOARCH + " -t " + image + " .\n"))
	})

	It("fails to deploy a malformed image, even if kubectl succeeds", func() {
		output, err := newBareMachine().make("deploy", "KUBECTL=true", "IMG=a&b")
		Expect(err).To(HaveOccurred())
		Expect(output).To(ContainSubstring("IMG must be an image"))
	})

	It("prints the commands for kind instead of the demo on macOS", func() {
		machine := newBareMachine()
		Expect(os.WriteFile(filepath.Join(string(machine), "uname"), []byte("#!/bin/sh\necho Darwin\n"), 0o755)).To(Succeed())
		output, err := machine.make("demo", "KUBECONFIG=kind.kubeconfig")
		Expect(err).To(HaveOccurred())
		Expect(output).To(And(ContainSubstring("kind load docker-image"), Not(ContainSubstring("Preparing"))))
	})
})

var _ = Describe(".dockerignore", func() {
	It("admits every folder that the image's programs import", func() {
		rules := strings.Split(run("cat", ".dockerignore"), "\n")
		module := strings.TrimSpace(run("go", "list", "-m"))
		for name := range strings.FieldsSeq(run("go", "list", "-deps", ".", "./cmd/agent", "./cmd/proxy", "./hack/release/licenses")) {
			if inModule, found := strings.CutPrefix(name, module+"/"); found {
				folder, _, _ := strings.Cut(inModule, "/")
				Expect(rules).To(ContainElement("!" + folder))
			}
		}
	})
})
