// SPDX-License-Identifier: Apache-2.0

//go:build e2eolm

package e2eolm

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/test/packaging/olmtest"
)

const (
	upgradeBlock     = "kubectl patch clustercatalog"
	installedVersion = "{.status.install.bundle.name}"
)

var clusterExtension = installer{
	name:   "a ClusterExtension of OLM v1, with its CRD check",
	labels: Labels{"v1"},
	install: func(ctx context.Context, u *upgrade) {
		startPlainCluster(ctx)
		installOLMv1(ctx)
		u.publish(ctx)
		runManualSteps(ctx, []string{olmtest.ManualBlock(GinkgoTB(), "apply -f config/admission")})
		runV1Block(ctx, "kind: ClusterExtension", u.old)
		waitForManager(ctx, u.old.operatorImage)
	},
	upgrade: func(ctx context.Context, u *upgrade) {
		Expect(extension(ctx, "{.spec.install.preflight}")).To(BeEmpty(), "the manual must not configure the CRD check")
		runV1Block(ctx, upgradeBlock, u.old, u.current)
		Eventually(ctx, extension).WithArguments(installedVersion).Should(Equal(u.current.csvName))
		waitForManager(ctx, u.current.operatorImage)
	},
	lastSpecs: itRemovesTheExtension,
}

func itRemovesTheExtension(u *upgrade) {
	// This also shows that the check was on during the first upgrade.
	It("refuses a stricter CRD until the check is turned off", func(ctx SpecContext) {
		stricter := publishStricterCRD(ctx)
		runV1Block(ctx, upgradeBlock, u.old, u.current, stricter)
		Eventually(ctx, extension).WithArguments(`{.status.conditions[?(@.type=="Progressing")].message}`).
			Should(ContainSubstring("validating upgrade for CRD"))
		Expect(extension(ctx, installedVersion)).To(Equal(u.current.csvName))

		runV1Block(ctx, "crdUpgradeSafety", u.old, u.current, stricter)
		Expect(extension(ctx, installedVersion)).To(Equal(stricter.csvName))
		kubectl(ctx, "rollout", "status", "deployment", inSystem, timeoutArg)
		waitForManager(ctx, stricter.operatorImage)
	})

	It("removes the operator and the CRDs, and keeps the world", func(ctx SpecContext) {
		u.network.players.Leave()
		u.network.direct.Leave()
		runManualSteps(ctx, []string{olmtest.ManualBlock(GinkgoTB(), "delete clusterextension")})
		Eventually(ctx, installedKinds).Should(BeEmpty())
		Eventually(ctx, managerPods).Should(BeEmpty())
		Expect(kubectl(ctx, "get", "pvc", inNetwork)).To(MatchRegexp(worldServer + `-data +Bound`))
		Expect(worldFiles()).To(HaveKey(HaveSuffix("level.dat")))
	})
}

// runV1Block publishes a catalog of the versions. It then runs the manual's code block that contains
// text, as in a clone of the last version.
func runV1Block(ctx context.Context, text string, versions ...version) {
	GinkgoHelper()
	number := strings.TrimPrefix(versions[len(versions)-1].csvName, olmtest.PackageName+".v")
	registry.Push(ctx, imageTagBase+"-catalog:v"+number, catalogImage(ctx, olmtest.Catalog{Stable: entries(versions...)}))
	dir := newDir()
	Expect(os.WriteFile(filepath.Join(dir, "VERSION"), []byte(number), 0o644)).To(Succeed())
	runStepsIn(ctx, dir, olmtest.ManualBlock(GinkgoTB(), text))
}

func extension(ctx context.Context, jsonPath string) (string, error) {
	return cluster.Kubectl(ctx, "", "get", "clusterextension", "spawnery", "--output=jsonpath="+jsonPath)
}

// publishStricterCRD publishes the working tree as a later version, in which a field has a lower maximum.
func publishStricterCRD(ctx context.Context) version {
	GinkgoHelper()
	folder := copyDir(inBin("e2e-olm", "working-tree"))
	crd := filepath.Join(folder, "bundle", "manifests", "spawnery.cloud_scaleboosts.yaml")
	Expect(os.WriteFile(crd, bytes.ReplaceAll(readFile(crd), []byte("maximum: 1000"), []byte("maximum: 999")), 0o644)).To(Succeed())
	return publishAsLaterPatch(ctx, folder, workingVersion())
}
