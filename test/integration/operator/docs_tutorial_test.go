// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package operator

import (
	"regexp"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
)

// tutorialStep matches a manifest with the file that it is added to, a block of commands, or their output.
var tutorialStep = regexp.MustCompile("(?s)(?:Save this as|at the end of) `([a-z.]+)`:\n\n```yaml\n(.*?)```|```sh\n(.*?)```|```text\n.*?```")

// needsContainer matches the commands that cannot work here, because no container runs.
var needsContainer = regexp.MustCompile(`(?s)kubectl spawnery (allowlist|backup) .*`)

// followTutorial runs the steps of a page up to a heading.
func followTutorial(path, end string) *cluster {
	GinkgoHelper()
	c := startDocsCluster()
	c.shell.installPlugin()
	page, _, _ := strings.Cut(readProjectFile(path), end)
	steps := tutorialStep.FindAllStringSubmatch(page, -1)
	Expect(steps).To(HaveLen(strings.Count(page, "```")/2), "every code block must be a step")
	for _, step := range steps {
		if file, manifest, commands := step[1], step[2], step[3]; file != "" {
			c.shell.writeFile("part", manifest)
			c.shell.run("cat part >>" + file)
		} else {
			// The cluster has the namespace already.
			commands = strings.ReplaceAll(commands, "create namespace", "get namespace")
			c.shell.run("set -e\n" + needsContainer.ReplaceAllString(commands, ""))
		}
	}
	c.shell.waitForRow("kubectl get servers -n minecraft", row{"NAME": "survival-0", "PHASE": "Ready"})
	repository := c.group("survival").Spec.Backup.Repository
	c.shell.run("kubectl get -n minecraft secret/" + repository.SecretRef.Name + " pvc/" + repository.ClaimName)
	return c
}

// The API server admits the pods under the restricted Pod Security level, but no real Minecraft server runs.
var _ = Describe("docs/getting-started/first-paper-network.md", Label("docs"), func() {
	It("creates a network with ready servers, a proxy address and a repository", func() {
		c := followTutorial("docs/getting-started/first-paper-network.md", "\n## Clean up")
		c.shell.waitForRow(getHub, row{"PHASE": "Ready", "READY": "2"})
		c.shell.waitForRow("kubectl get proxygroup edge -n minecraft", row{"ADDRESS": "203.0.113.7:30565"})
	})
})

var _ = Describe("docs/getting-started/one-server.md", Label("docs"), func() {
	It("creates a ready server with an address, a repository and a notifier", func() {
		c := followTutorial("docs/getting-started/one-server.md", "\n## Optional")
		Eventually(c.shell.run).WithArguments("kubectl spawnery status -n minecraft").Should(ContainSubstring(":30565"))
		c.shell.run("kubectl get -n minecraft secret/spawnery-notify deployment/spawnery-notify")
	})
})
