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

	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/test/packaging/olmtest"
)

const (
	upgradeBlock     = "kubectl patch clustercatalog"
	installedVersion = "{.status.install.bundle.name}"
)

var _ = Describe("A ClusterExtension of OLM v1 with release 0.3.0, with players", Ordered, Label("v1"), func() {
	const gamePort = "25565"
	var (
		old, current version
		network      runningNetwork
	)

	BeforeAll(func(ctx SpecContext) {
		old, current = installExtension(ctx, "0.3.0")
		network.start(ctx)
		Expect(policyPorts(ctx, hub)).NotTo(ContainElement(gamePort), "0.3.0 only names the port")
	})

	itUpgradesTheExtension(&old, &current)

	It("adds the number of the game's port to the servers' NetworkPolicies", func(ctx SpecContext) {
		for _, group := range []string{hub, survival} {
			Eventually(ctx, policyPorts).WithArguments(group).Should(ContainElement(gamePort))
		}
	})

	itKeepsTheNetwork(&network, &current)

	// This also shows that the check was on during the first upgrade.
	It("refuses a stricter CRD until the check is turned off", func(ctx SpecContext) {
		stricter := publishStricterCRD(ctx)
		runV1Block(ctx, upgradeBlock, old, current, stricter)
		Eventually(ctx, extension).WithArguments(`{.status.conditions[?(@.type=="Progressing")].message}`).
			Should(ContainSubstring("validating upgrade for CRD"))
		Expect(extension(ctx, installedVersion)).To(Equal(current.csvName))

		runV1Block(ctx, "crdUpgradeSafety", old, current, stricter)
		Expect(extension(ctx, installedVersion)).To(Equal(stricter.csvName))
		kubectl(ctx, "rollout", "status", "deployment", inSystem, timeoutArg)
		waitForManager(ctx, stricter.operatorImage)
	})

	It("removes the operator and the CRDs, and keeps the world", func(ctx SpecContext) {
		network.players.Leave()
		runManualSteps(ctx, []string{olmtest.ManualBlock(GinkgoTB(), "delete clusterextension")})
		Eventually(ctx, installedKinds).Should(BeEmpty())
		Eventually(ctx, managerPods).Should(BeEmpty())
		Expect(kubectl(ctx, "get", "pvc", inNetwork)).To(MatchRegexp(worldServer + `-data +Bound`))
		Expect(worldFiles()).To(HaveKey(HaveSuffix("level.dat")))
	})
})

var _ = Describe("A ClusterExtension of OLM v1 with release 0.4.0, with players", Ordered, Label("v1"), func() {
	var stored storedData
	BeforeAll(func(ctx SpecContext) {
		stored.old, stored.current = installExtension(ctx, "0.4.0")
		stored.network.start(ctx)
	})

	itUpgradesTheExtension(&stored.old, &stored.current)
	itKeepsTheNetwork(&stored.network, &stored.current)
})

// installExtension installs a release on a new cluster. It returns that release and the working tree.
func installExtension(ctx context.Context, release string) (version, version) {
	GinkgoHelper()
	startPlainCluster(ctx)
	installOLMv1(ctx)
	old, current := publish(ctx, inBin("released", release), nil), publishWorkingTree(ctx)
	runManualSteps(ctx, []string{olmtest.ManualBlock(GinkgoTB(), "apply -f config/admission")})
	runV1Block(ctx, "kind: ClusterExtension", old)
	waitForManager(ctx, old.operatorImage)
	return old, current
}

func itUpgradesTheExtension(old, current *version) {
	It("upgrades to the working tree with the CRD check on", func(ctx SpecContext) {
		upgradeExtension(ctx, *old, *current)
	})
}

// upgradeExtension upgrades with the CRD check on, which is OLM's default.
func upgradeExtension(ctx context.Context, old, current version) {
	GinkgoHelper()
	Expect(extension(ctx, "{.spec.install.preflight}")).To(BeEmpty(), "the manual must not configure the CRD check")
	runV1Block(ctx, upgradeBlock, old, current)
	Eventually(ctx, extension).WithArguments(installedVersion).Should(Equal(current.csvName))
	waitForManager(ctx, current.operatorImage)
}

// runV1Block publishes a catalog of the versions. It then runs the manual's code block that contains
// text, as in a clone of the last version.
func runV1Block(ctx context.Context, text string, versions ...version) {
	GinkgoHelper()
	number := strings.TrimPrefix(versions[len(versions)-1].csvName, olmtest.PackageName+".v")
	registry.push(ctx, imageTagBase+"-catalog:v"+number, catalogImage(ctx, olmtest.Catalog{Stable: entries(versions...)}))
	dir := newDir()
	Expect(os.WriteFile(filepath.Join(dir, "VERSION"), []byte(number), 0o644)).To(Succeed())
	runStepsIn(ctx, dir, olmtest.ManualBlock(GinkgoTB(), text))
}

func extension(ctx context.Context, jsonPath string) (string, error) {
	return cluster.Kubectl(ctx, "", "get", "clusterextension", "spawnery", "--output=jsonpath="+jsonPath)
}

// policyPorts returns the names and numbers of the ports that a group's NetworkPolicy admits.
func policyPorts(ctx context.Context, group string) ([]string, error) {
	out, err := cluster.Kubectl(ctx, "", "get", "networkpolicy", naming.PolicyName(group), inNetwork, "--output=jsonpath={.spec.ingress[*].ports[*].port}")
	return strings.Fields(out), err
}

// publishStricterCRD publishes the working tree as a later version, in which a field has a lower maximum.
func publishStricterCRD(ctx context.Context) version {
	GinkgoHelper()
	folder := copyDir(inBin("e2e-olm", "working-tree"))
	crd := filepath.Join(folder, "bundle", "manifests", "spawnery.cloud_scaleboosts.yaml")
	Expect(os.WriteFile(crd, bytes.ReplaceAll(readFile(crd), []byte("maximum: 1000"), []byte("maximum: 999")), 0o644)).To(Succeed())
	number := workingVersion()
	later := number[:strings.LastIndex(number, ".")] + ".99"
	return publish(ctx, folder, func(csv []byte) []byte { return bytes.ReplaceAll(csv, []byte(number), []byte(later)) })
}
