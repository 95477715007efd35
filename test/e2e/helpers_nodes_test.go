// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"slices"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"github.com/onsi/gomega/types"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// noScheduleTaint keeps new pods off a node.
const noScheduleTaint = "example.test/full=yes:NoSchedule"

// restoreNodesAtEnd uncordons and untaints all nodes when the spec ends, and returns their names.
// Call it before startScenario. Cleanups run in reverse order, so the check for disconnected
// players then runs before the nodes are restored.
func restoreNodesAtEnd(ctx context.Context) []string {
	GinkgoHelper()
	var nodes corev1.NodeList
	Expect(cluster.List(ctx, &nodes)).To(Succeed())
	names := make([]string, 0, len(nodes.Items))
	for i := range nodes.Items {
		name := nodes.Items[i].Name
		names = append(names, name)
		DeferCleanup(func(ctx context.Context) {
			// Ignore the error, because the command fails if the node does not have the taint.
			_, _ = cluster.Kubectl(ctx, "", "taint", "node", name, noScheduleTaint+"-")
			kubectl(ctx, "uncordon", name)
		})
	}
	return names
}

// otherNode returns the first of the nodes that differs from name.
func otherNode(nodes []string, name string) string {
	return nodes[slices.IndexFunc(nodes, func(node string) bool { return node != name })]
}

// drainNode runs kubectl drain for the pods of a node that match the selector.
func drainNode(ctx context.Context, node, selector string, flags ...string) error {
	args := append([]string{"drain", node, "--ignore-daemonsets", "--delete-emptydir-data", "--pod-selector=" + selector}, flags...)
	_, err := cluster.Kubectl(ctx, "", args...)
	return err
}

// beBlockedByBudget matches the error of kubectl drain when a PodDisruptionBudget blocks the
// eviction of a server's pod.
func beBlockedByBudget(server string) types.GomegaMatcher {
	return MatchError(SatisfyAll(ContainSubstring(server), ContainSubstring("disruption budget")))
}

// lobbyNodes maps each lobby to its node. It omits lobbies whose pods are terminating.
func lobbyNodes(ctx context.Context) map[string]string {
	GinkgoHelper()
	pods, err := cluster.Pods(ctx, naming.RoleServer)
	Expect(err).NotTo(HaveOccurred())
	nodes := map[string]string{}
	for i := range pods {
		if pods[i].Labels[naming.LabelGroup] == hub && pods[i].DeletionTimestamp == nil {
			nodes[pods[i].Name] = pods[i].Spec.NodeName
		}
	}
	return nodes
}

// waitUntilProtected waits until the group's PodDisruptionBudget protects a server's pod.
func waitUntilProtected(ctx context.Context, group, server string) {
	GinkgoHelper()
	Eventually(ctx, func(g Gomega) {
		var pod corev1.Pod
		g.Expect(cluster.Get(ctx, networkKey(server), &pod)).To(Succeed())
		g.Expect(naming.OccupancyOf(&pod)).To(Equal(naming.Occupied))
		var budget policyv1.PodDisruptionBudget
		g.Expect(cluster.Get(ctx, networkKey(naming.BudgetName(naming.RoleServer, group)), &budget)).To(Succeed())
		g.Expect(budget.Status).To(SatisfyAll(
			HaveField("ObservedGeneration", budget.Generation),
			HaveField("DisruptionsAllowed", BeZero()),
			HaveField("CurrentHealthy", BeNumerically(">", 0)),
		))
	}).Should(Succeed())
}

// waitForBlockedDrain waits until a group's NodeDraining condition reports that no other node can
// run its servers. The condition's message must contain the given names.
func waitForBlockedDrain(ctx context.Context, group string, names ...string) {
	GinkgoHelper()
	eventuallyGroup(ctx, group).Should(
		haveCondition(v1alpha1.ConditionNodeDraining, v1alpha1.ReasonNodeDraining, append(names, "no other node can run")...))
}
