// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// node2 could mount the volume, but the group's nodeSelector excludes that node.
var _ = Describe("A world on the only node that suits it", Label("servergroup", "persistent", "recovery"), func() {
	BeforeEach(func() {
		group := newPersistentGroup(1)
		group.Spec.Scheduling = &v1alpha1.Scheduling{NodeSelector: map[string]string{"pool": "worlds"}}
		f.createNetworkWith(group)
		f.startServerOn("survival-0", node1, 5)
		f.nodes.cordon(node1)
	})

	It("is not restarted for a new image until the node is uncordoned", func() {
		f.changeSurvivalImage()
		Expect(f.get.terminatingServers()).To(BeEmpty(), "a new pod could not be scheduled")
		Expect(f.get.groupCondition("survival", "Progressing")).To(ContainSubstring("survival-0 is not recreated because its node does not accept new pods"))
		f.nodes.setUnschedulable(node1, false)
		f.reconcileUntilStable(serverGroupKind, "survival")
		Expect(f.get.terminatingServers()).To(ConsistOf("survival-0"))
	})

	It("is not restarted for a file system resize until the node is uncordoned", func() {
		f.storage.setFileSystemResizePending(claimName, get[corev1.Pod]("survival-0").CreationTimestamp.Time)
		f.clock.Step(4 * time.Minute)
		f.reportAndReconcile("survival-0", 5)
		f.reconcileUntilStable(serverGroupKind, "survival")
		Expect(f.get.terminatingServers()).To(BeEmpty(), "a new pod could not be scheduled")
		f.nodes.setUnschedulable(node1, false)
		f.reconcileUntilStable(serverGroupKind, "survival")
		Expect(f.get.terminatingServers()).To(ConsistOf("survival-0"))
	})

	It("is restarted for a spec that allows another node", func() {
		editAndReconcile("survival", func(g *v1alpha1.ServerGroup) { g.Spec.Scheduling = nil })
		Expect(f.get.terminatingServers()).To(ConsistOf("survival-0"))
	})
})
