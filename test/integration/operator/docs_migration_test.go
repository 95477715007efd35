// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package operator

import (
	"slices"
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

// The specs run the commands of migrationPage, and the steps that these print. The steps that need a
// kubelet or a garbage collector are left to the e2e specs.
var _ = Describe("Moving in, as the manual describes it,", Ordered, Label("docs", "import"), func() {
	var (
		c     *cluster
		guide *page
	)
	// convert runs a block of the page, and returns the printed commands below a title.
	convert := func(block, title string) []string {
		GinkgoHelper()
		_, part, _ := strings.Cut(c.shell.run(guide.block(block)), title)
		part, _, _ = strings.Cut(part, "\n\n")
		var commands []string
		for line := range strings.Lines(part) {
			if command, isCommand := strings.CutPrefix(line, "     "); isCommand {
				commands = append(commands, command)
			}
		}
		Expect(commands).NotTo(BeEmpty())
		return commands
	}

	BeforeAll(func() {
		c = startDocsCluster()
		guide = c.page(migrationPage)
		c.shell.installPlugin()
		c.shell.apply("release.yaml", readProjectFile(convertFixtures+"release.yaml"))
		c.shell.run("kubectl annotate -f release.yaml meta.helm.sh/release-name=mc")
		c.shell.run("kubectl create secret generic record -n minecraft --type helm.sh/release.v1 && kubectl label secret record -n minecraft owner=helm name=mc")
	})

	It("gives a manifest for a Compose file that the API server accepts", func() {
		c.shell.writeFile("compose.yaml", readProjectFile(convertFixtures+"router/compose.yaml"))
		convert("convert compose.yaml", "To move in")
		Expect(c.shell.run("kubectl apply --dry-run=server -f spawnery.yaml")).To(ContainSubstring("proxygroup.spawnery.cloud/town-edge created"))
	})

	It("moves a release in, and keeps its claim, its passwords and its node port, even if the steps run twice", func() {
		move, finish := convert("convert old.yaml", "To move in"), convert("convert old.yaml", "To stay")
		// No container runs that could name its Java or read the claim.
		c.shell.writeFile("mc-minecraft.java-release", "17\n")
		move = slices.DeleteFunc(move, func(command string) bool { return strings.Contains(command, "spawnery files get") })
		for _, command := range slices.Concat(move, move, finish, finish) {
			c.shell.run(strings.Replace(command, "seq 30", "seq 2", 1))
		}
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
		Expect(c.Client.Get(ctx, c.key("mc-minecraft-0"), &pod)).To(Succeed())
		Expect(service.Spec.Ports).To(ConsistOf(HaveField("NodePort", int32(30123)), HaveField("NodePort", int32(30132))))
		Expect(service.Spec.Selector).NotTo(BeEmpty())
		for key, value := range service.Spec.Selector {
			Expect(pod.Labels).To(HaveKeyWithValue(key, value))
		}
		guide.expectAllUsed()
	})
})
