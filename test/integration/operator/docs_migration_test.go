// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package operator

import (
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

const (
	migrationPage   = "docs/guides/migration.md"
	convertFixtures = "internal/cli/convert/translate/testdata/"
)

// dockerOfPage describes the running container of the page's Compose file.
const dockerOfPage = `#!/bin/sh
case $1 in
container) echo '[{"State": {"Running": true}, "Mounts": [{"Type": "bind", "Source": "data", "Destination": "/data"}],
	"Config": {"Image": "itzg/minecraft-server:java25", "Env": ["EULA=true", "TYPE=PAPER", "VERSION=26.3"]}}]' ;;
image) echo '[{}]' ;;
*) echo 1d ;;
esac
`

// The specs run the commands of migrationPage. What needs a kubelet or a garbage collector is left to the e2e specs.
var _ = Describe("Moving in, as the manual describes it,", Ordered, Label("docs", "import"), func() {
	var (
		c     *cluster
		guide *page
	)
	// run adds flags to the last command of a block. The working directory has a docker.
	run := func(block, flags string) string {
		GinkgoHelper()
		return c.shell.run("set -e; PATH=$PWD:$PATH\n" + strings.TrimSpace(guide.block(block)) + " " + flags)
	}

	BeforeAll(func() {
		c = startDocsCluster()
		guide = c.page(migrationPage)
		c.shell.installPlugin()
		c.shell.apply("release.yaml", readProjectFile(convertFixtures+"release.yaml"))
		c.shell.run("kubectl annotate -f release.yaml meta.helm.sh/release-name=mc")
		c.shell.run("kubectl create secret generic record -n minecraft --type helm.sh/release.v1 && kubectl label secret record -n minecraft owner=helm name=mc")
	})

	It("shows the page's plan for its Compose file", func() {
		c.shell.writeFile("compose.yaml", guide.block("services:"))
		c.shell.writeFile("docker", dockerOfPage)
		c.shell.run("mkdir -p data/world && touch data/world/level.dat && echo online-mode=true > data/server.properties && chmod +x docker")
		_, plan, _ := strings.Cut(guide.block("Plan for"), "6443:")
		plan, _, _ = strings.Cut(plan, "Continue?")
		Expect(run("convert compose.yaml", "--dry-run")).To(ContainSubstring(plan))
		Expect(run("--rollback", "--dry-run")).To(ContainSubstring("Start mc"))
		Expect(c.shell.run("kubectl get network,servergroup -n minecraft -o name")).To(BeEmpty())
	})

	It("gives a manifest for a Compose file that the API server accepts", func() {
		c.shell.writeFile("router.yaml", readProjectFile(convertFixtures+"router/compose.yaml"))
		Expect(c.shell.run("kubectl spawnery convert router.yaml | kubectl apply --dry-run=server -f -")).To(ContainSubstring("proxygroup.spawnery.cloud/town-edge created"))
	})

	It("moves a release in, and keeps its claim, its passwords and its node port, even if the commands run twice", func() {
		// No container runs that could name its Java or read the claim.
		c.shell.writeFile("mc-minecraft.java-release", "17\n")
		for range 2 {
			Expect(run("convert old.yaml", "--yes --skip-archive --timeout 1m")).To(ContainSubstring(":30123 (service/mc-minecraft)"))
		}
		for range 2 {
			run("--finalize", "--yes")
		}
		By("removing a field with a plain kubectl apply")
		c.shell.run("sed '/scheduling:/,/disk:/d' spawnery.yaml | kubectl apply -f -")
		Expect(c.shell.run("kubectl get servergroup mc-minecraft -n minecraft -o jsonpath={.spec}")).NotTo(ContainSubstring("ssd"))
		Eventually(func() string {
			var pod corev1.Pod
			_ = c.Client.Get(ctx, c.key("mc-minecraft-0"), &pod)
			return podspec.WorldClaim(&pod)
		}).Should(Equal("mc-minecraft-datadir"))
		Expect(c.shell.run("kubectl get pvc -n minecraft -o name")).To(Equal("persistentvolumeclaim/mc-minecraft-datadir\n"))

		Expect(c.group("mc-minecraft").Spec.Image).To(Equal("itzg/minecraft-server:java17"))

		var secret corev1.Secret
		Expect(c.Client.Get(ctx, c.key("mc-minecraft-curseforge"), &secret)).To(Succeed())
		Expect(secret.Data).To(HaveKeyWithValue("cf-api-key", BeEquivalentTo("hunter2")))
		Expect(c.Client.Get(ctx, c.key("mc-minecraft-passwords"), &secret)).To(Succeed())
		Expect(secret.Data).To(HaveKeyWithValue("CFG_DB_PASSWORD", BeEquivalentTo("hunter2$")))

		var service corev1.Service
		var pod corev1.Pod
		Expect(c.Client.Get(ctx, c.key("mc-minecraft"), &service)).To(Succeed())
		// The removed field replaces the pod, which can be missing for a moment.
		Eventually(func() error { return c.Client.Get(ctx, c.key("mc-minecraft-0"), &pod) }).Should(Succeed())
		Expect(service.Spec.Ports).To(ConsistOf(HaveField("NodePort", int32(30123)), HaveField("NodePort", int32(30132))))
		Expect(service.Spec.Selector).NotTo(BeEmpty())
		for key, value := range service.Spec.Selector {
			Expect(pod.Labels).To(HaveKeyWithValue(key, value))
		}
		guide.expectAllUsed()
	})
})
