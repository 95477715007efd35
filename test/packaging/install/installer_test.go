// SPDX-License-Identifier: Apache-2.0

//go:build install

package install

import (
	"path/filepath"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
)

func installer(folder string) string { return filepath.Join(folder, "install.yaml") }

func installerObjects(folder string) objects {
	return testenv.ReadManifests(GinkgoTB(), installer(folder))
}

var _ = Describe("install.yaml", func() {
	It("names the image of the release by default", func() {
		expectImage(installerObjects(build("installer")), "ghcr.io/spawnery/spawnery-operator:v"+version())
	})

	DescribeTable("refuses an image without a version, and writes no file", func(name string) {
		folder := GinkgoT().TempDir()
		output, err := try("make", "installer", "DIST="+folder, "IMG="+name)
		Expect(err).To(HaveOccurred())
		Expect(output).To(ContainSubstring("IMG must be an image with a tag or a digest"))
		Expect(installer(folder)).NotTo(BeAnExistingFile())
	},
		Entry("empty", ""),
		Entry("with a port but no tag", repository),
		Entry("with an empty digest", repository+"@"),
	)

	It("installs, upgrades and uninstalls with kubectl alone", func() {
		c := startCluster()
		Expect(c.kubectl("apply", "-f", installer(dist))).NotTo(ContainSubstring("Warning"))
		expectImage(c.deployment(systemNamespace), image)
		c.kubectl("wait", "--for=condition=Established", "crd", "--all")
		c.kubectl("apply", "-f", "config/samples/namespace.yaml")
		c.kubectl("apply", "-k", "config/samples")

		next := installer(build("installer", "IMG="+repository+"@"+digest))
		c.kubectl("apply", "-f", next)
		expectImage(c.deployment(systemNamespace), repository+"@"+digest)

		// No controller runs here that would finish the deletion of the namespace.
		c.kubectl("delete", "--ignore-not-found", "--wait=false", "-f", next)
		c.waitForCRDDeletion()
		Expect(c.kubectl("get", "deployments", "-A", "-o", "name")).To(BeEmpty())
	})
})
