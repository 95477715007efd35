// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"fmt"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

// hostPortManifest is a format string for a ProxyGroup with a host port on one node.
const hostPortManifest = `
apiVersion: spawnery.cloud/v1alpha1
kind: ProxyGroup
metadata: {name: %s, namespace: %s}
spec:
  networkRef: {name: production}
  replicas: 1
  expose:
    type: HostPort
    hostPort: {port: 25577}
  routing: {fallbackGroups: [hub]}
  drain: {timeoutSeconds: 300}
  scheduling:
    nodeSelector: {%s: %s}
`

var _ = Describe("A proxy rollout", Label("proxy", "network"), orderProxyRollout, func() {
	var players *framework.Players

	BeforeEach(func(ctx SpecContext) {
		players = startScenario(ctx)
	})

	It("keeps the old proxy until its players have left", Label(smokeLabel), func(ctx SpecContext) {
		joinBots(ctx, players, botNames(3)...)
		old := proxyPods(ctx)[0].Name
		DeferCleanup(func(ctx SpecContext) {
			players.Leave()
			patchProxyGroup(ctx, edge, `{"spec":{"resources":null}}`)
			waitForProxyRollout(ctx, edge, v1alpha1.ReasonSettled)
		})

		By("changing the pod template")
		patchProxyGroup(ctx, edge, `{"spec":{"drain":{"timeoutSeconds":300},"resources":{"requests":{"cpu":"11m"}}}}`)
		Eventually(ctx, func(g Gomega) {
			pods, err := cluster.Pods(ctx, naming.RoleProxy)
			g.Expect(err).NotTo(HaveOccurred())
			var cordoned, serving []string
			for i := range pods {
				if pods[i].Annotations[naming.AnnotationWithdrawnAt] != "" {
					cordoned = append(cordoned, pods[i].Name)
				} else {
					serving = append(serving, pods[i].Name)
				}
			}
			g.Expect(cordoned).To(ConsistOf(old), "cordoned proxies")
			g.Expect(serving).To(HaveLen(1), "serving proxies")
		}).Should(Succeed())
		Expect(players.Disconnected()).To(Succeed())

		By("joining through the new proxy")
		// Connect to the new proxy's pod directly, because the Service still routes to the old
		// proxy until its readiness probe has failed.
		late := newPlayers(podAddress(otherProxy(ctx, old)))
		joinBots(ctx, late, "Late1", "Late2")
		Expect(players.Disconnected()).To(Succeed())

		By("emptying the old proxy")
		players.Leave()
		waitForProxyRollout(ctx, edge, v1alpha1.ReasonSettled)
		Eventually(ctx, proxyNames).Should(ConsistOf(Not(Equal(old))))
		Expect(late.Disconnected()).To(Succeed())
	})

	It("frees a host port for the new proxy when the old proxy is empty", Label(slowLabel), func(ctx SpecContext) {
		const group = "host-port"
		// The restricted Pod Security level forbids host ports.
		setPodSecurityLevel(ctx, "privileged")
		DeferCleanup(setPodSecurityLevel, "restricted")
		apply(ctx, fmt.Sprintf(hostPortManifest, group, framework.Namespace, corev1.LabelHostname, proxyPods(ctx)[0].Spec.NodeName))
		DeferCleanup(kubectl, "delete", "proxygroup", group, inNetwork)
		players.Address = waitForAddress(ctx, group)
		Expect(players.Address).To(HaveSuffix(":25577"))
		joinBots(ctx, players, "Gina")

		By("changing the pod template while a player is connected")
		patchProxyGroup(ctx, group, `{"spec":{"resources":{"requests":{"cpu":"11m"}}}}`)
		waitForProxyRollout(ctx, group, v1alpha1.ReasonNoNodeToSurge)
		Expect(players.Disconnected()).To(Succeed())

		By("emptying the old proxy")
		players.Leave()
		waitForProxyRollout(ctx, group, v1alpha1.ReasonSettled)
		joinBots(ctx, players, "Gustav")
	})
})

func setPodSecurityLevel(ctx context.Context, level string) {
	GinkgoHelper()
	kubectl(ctx, "label", "namespace", framework.Namespace, "pod-security.kubernetes.io/enforce="+level, "--overwrite")
}

// waitForProxyRollout waits until a ProxyGroup's Progressing condition has the given reason and has
// observed the current generation.
func waitForProxyRollout(ctx context.Context, name, reason string) {
	GinkgoHelper()
	Eventually(ctx, func(g Gomega) {
		group, err := cluster.ProxyGroup(ctx, name)
		g.Expect(err).NotTo(HaveOccurred())
		progressing := apimeta.FindStatusCondition(group.Status.Conditions, v1alpha1.ConditionProgressing)
		g.Expect(progressing).To(SatisfyAll(HaveField("Reason", reason), HaveField("ObservedGeneration", group.Generation)), "%v", progressing)
	}).WithTimeout(2 * timeout).Should(Succeed())
}
