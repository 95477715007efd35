// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package operator

import (
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// No container runs in this test, so no files are copied into the server. The agent's tests cover
// that.
var _ = Describe("docs/guides/server-content.md", Label("docs"), func() {
	It("creates a server that copies its content from an image and a claim", func() {
		c := startDocsCluster()
		c.shell.applySamples("network.yaml")
		page := c.page("docs/guides/server-content.md")
		c.shell.writeFile("creative.yaml", page.block("kind: ServerGroup"))
		Expect(c.shell.run(page.block("apply -f creative.yaml"))).To(ContainSubstring("creative created"))
		if c.MinorVersion(GinkgoTB()) < 35 {
			By("removing the image layer, which needs Kubernetes 1.35")
			Eventually(c.shell.run).WithArguments("kubectl get servergroup creative -n minecraft -o yaml").Should(ContainSubstring("reason: TemplateUnsupported"))
			c.shell.run(`kubectl patch servergroup creative -n minecraft --type json -p '[{"op":"remove","path":"/spec/server/template/2"}]'`)
		}
		c.shell.waitForRow("kubectl get servergroup creative -n minecraft", row{"PHASE": "Ready", "READY": "1"})
		Expect(describePods(c)).To(Equal([]string{"creative-0 install template prepare spawnery-image agent: maps"}))
		before := c.podUID("creative-0")
		c.shell.run(page.block("restartedAt"))
		Eventually(func() string { return c.podUID("creative-0") }).ShouldNot(BeElementOf("", before))
		c.shell.waitForRow("kubectl get servers -n minecraft", row{"NAME": "creative-0", "PHASE": "Ready"})
		Expect(c.group("creative").Status.Conditions).To(ContainElement(And(HaveField("Type", "Accepted"), HaveField("Reason", "Accepted"))))
		page.expectAllUsedInOrder()

		By("using the group's own world as a layer")
		const patch = `{"spec":{"server":{"template":[{"persistentVolumeClaim":{"name":"creative-0-data"}}]}}}`
		_, stderr := c.shell.tryRun("kubectl patch servergroup creative -n minecraft --type merge -p '" + patch + "'")
		Expect(stderr).To(ContainSubstring("a layer must not be a claim of the group's own worlds"))
	})
})

// describePods returns a line for each pod with its name, its init containers and the claims from
// which it copies files.
func describePods(c *cluster) []string {
	GinkgoHelper()
	var pods corev1.PodList
	Expect(c.Client.List(ctx, &pods, client.InNamespace(c.namespace))).To(Succeed())
	var all []string
	for i := range pods.Items {
		names := []string{pods.Items[i].Name}
		for _, container := range pods.Items[i].Spec.InitContainers {
			names = append(names, container.Name)
		}
		all = append(all, strings.Join(names, " ")+": "+strings.Join(podspec.LayerClaims(&pods.Items[i]), " "))
	}
	return all
}

// podUID returns the UID of a pod, or "" if the pod is missing or being deleted.
func (c *cluster) podUID(name string) string {
	var pod corev1.Pod
	if c.Client.Get(ctx, c.key(name), &pod) != nil || pod.DeletionTimestamp != nil {
		return ""
	}
	return string(pod.UID)
}
