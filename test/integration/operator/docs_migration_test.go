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

// fakeHelm acts on the release in release.yaml as Helm does. The real one needs the chart.
const fakeHelm = `helm() {
  case "$*" in
  "get manifest mc -n minecraft") cat release.yaml; kubectl get pvc -n minecraft -o yaml | grep resource-policy | sed 's/^/#/' ;;
  upgrade*'persistence.annotations.helm\.sh/resource-policy=keep') kubectl annotate pvc --all -n minecraft helm.sh/resource-policy=keep ;;
  "uninstall mc -n minecraft") kubectl delete deployment/mc-minecraft secret/mc-minecraft-curseforge -n minecraft ;;
  *) return 1 ;;
  esac
}
`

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
		_, part, _ := strings.Cut(c.shell.run(fakeHelm+"{\n"+guide.block(block)+"\n} 2>&1"), title)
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
	})

	It("gives a manifest for a Compose file that the API server accepts", func() {
		c.shell.writeFile("compose.yaml", readProjectFile(convertFixtures+"router/compose.yaml"))
		convert("convert compose.yaml", "To move in")
		Expect(c.shell.run("kubectl apply --dry-run=server -f spawnery.yaml")).To(ContainSubstring("proxygroup.spawnery.cloud/town-edge created"))
	})

	It("gives the same steps for a release and for its objects in the cluster", func() {
		Expect(convert("kubectl get deployment", "To move in")).To(Equal(convert("helm get manifest", "To move in")))
	})

	It("moves a release in, and keeps its claim, its passwords and its node port", func() {
		finish := convert("helm get manifest", "To stay")
		for _, command := range append(convert("helm get manifest", "To move in"), finish...) {
			c.shell.run(fakeHelm + strings.Replace(command, "--timeout=15m", "--timeout="+timeout.String(), 1))
		}
		Eventually(func() string {
			var pod corev1.Pod
			_ = c.Client.Get(ctx, c.key("mc-minecraft-0"), &pod)
			return podspec.WorldClaim(&pod)
		}).Should(Equal("mc-minecraft-datadir"))
		Expect(c.shell.run("kubectl get pvc -n minecraft -o name")).To(Equal("persistentvolumeclaim/mc-minecraft-datadir\n"))

		var secret corev1.Secret
		Expect(c.Client.Get(ctx, c.key("mc-minecraft-curseforge-copy"), &secret)).To(Succeed())
		Expect(secret.Data).To(HaveKeyWithValue("cf-api-key", BeEquivalentTo("hunter2")))
		Expect(secret.Annotations).NotTo(HaveKey("meta.helm.sh/release-name"))
		Expect(c.Client.Get(ctx, c.key("mc-minecraft-passwords"), &secret)).To(Succeed())
		Expect(secret.Data).To(HaveKeyWithValue("CFG_DB_PASSWORD", BeEquivalentTo("hunter2$")))

		Eventually(func() string {
			out, _ := c.shell.tryRun("kubectl get service mc-minecraft-game -n minecraft -o jsonpath='{.spec.ports[*].nodePort}'")
			return out
		}).Should(SatisfyAll(ContainSubstring("30123"), ContainSubstring("30132")))
		guide.expectAllUsed()
	})
})
