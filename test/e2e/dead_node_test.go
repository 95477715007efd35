// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"path/filepath"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

var _ = Describe("A world on a stopped node", Label("persistent", slowLabel), orderNodes, func() {
	const (
		// The first node runs the control plane, so the spec stops the second.
		nodeNumber = "2"
		node       = "node" + nodeNumber
		server     = "outpost-0"
		// deadlineSeconds is shorter than the time after which Kubernetes reports a dead node.
		deadlineSeconds = 30
	)
	group := persistentGroup{name: "outpost", replicas: 1, storageClass: localClass, node: node}

	// expectWait checks that the Server and its group name the node for longer than the deadline.
	expectWait := func(ctx context.Context, message string) {
		GinkgoHelper()
		waits := func(g Gomega) {
			g.Expect(cluster.Server(ctx, server)).To(haveCondition(v1alpha1.ConditionReady, v1alpha1.ReasonNodeNotReady, message, node))
			g.Expect(cluster.Group(ctx, group.name)).To(haveCondition(v1alpha1.ConditionStartBlocked, v1alpha1.ReasonNodeNotReady, message, server))
		}
		Eventually(ctx, waits).Should(Succeed())
		Consistently(ctx, waits).WithTimeout(deadlineSeconds*time.Second + resyncPeriod).Should(Succeed())
		expectNoFailures(ctx, group.name)
	}

	It("waits without failing and is Ready again when the node returns", func(ctx SpecContext) {
		restoreNodesAtEnd(ctx)
		moveSystemPodsOff(ctx, node)
		players := startScenario(ctx)
		createPersistentGroups(ctx, group)
		patchGroup(ctx, group.name, fmt.Sprintf(`{"spec":{"startupDeadlineSeconds":%d}}`, deadlineSeconds))
		joins := joinWorld(ctx, players, "Wilma", group.name)
		runConsoleCommand(ctx, server, "save-all", "Saved the game")
		players.Leave()
		claim := getClaim(ctx, server)
		timeline := cluster.RecordTimeline(ctx)
		defer timeline.Stop()

		By("stopping the node")
		DeferCleanup(func(ctx SpecContext) {
			if CurrentSpecReport().Failed() {
				controlCluster(ctx, "node", "start", nodeNumber)
			}
		})
		controlCluster(ctx, "node", "stop", nodeNumber)
		expectWait(ctx, "--force")

		By("force-deleting the pod, whose volume cannot leave the node")
		kubectl(ctx, "delete", "pod", server, inNetwork, "--force", "--grace-period=0")
		expectWait(ctx, "No ready node can mount volume")

		By("starting the node")
		controlCluster(ctx, "node", "start", nodeNumber)
		waitForSize(ctx, group.name, 1)
		expectNoFailures(ctx, group.name)
		Expect(timeline.String()).To(And(ContainSubstring(server+" Ready"), Not(ContainSubstring(server+" Failed"))))

		By("checking the world")
		expectSameClaim(ctx, claim)
		// If the npm server ran on that node, it has failed, and its group would keep it for inspection.
		kubectl(ctx, "delete", "servers", inNetwork, "-l", naming.LabelGroup+"="+npm, "--wait=false")
		resetNetwork(ctx)
		players.Address = waitForAddress(ctx, edge)
		Expect(joinWorld(ctx, players, "Xaver", group.name)).To(Equal(joins + 1))
	})
})

// moveSystemPodsOff makes the manager and the cluster's own pods start again on another node.
func moveSystemPodsOff(ctx context.Context, node string) {
	GinkgoHelper()
	kubectl(ctx, "cordon", node)
	kubectl(ctx, "delete", "pods", "--all-namespaces", "--field-selector=spec.nodeName="+node, "--selector=!"+naming.LabelRole, timeoutArg)
	kubectl(ctx, "rollout", "status", managerDeployment, inSystem, timeoutArg)
	Expect(managerPod(ctx).Spec.NodeName).NotTo(Equal(node))
	kubectl(ctx, "uncordon", node)
}

// controlCluster runs `testcluster` for the suite's cluster. That program is in the folder of
// kubectl, and the cluster's folder is the one that holds the kubeconfig.
func controlCluster(ctx context.Context, args ...string) {
	GinkgoHelper()
	Expect(testCluster().Control(ctx, args...)).To(Succeed())
}

func testCluster() framework.TestCluster {
	return framework.TestCluster{Bin: filepath.Dir(*kubectlPath), Folder: filepath.Dir(*kubeconfig)}
}
