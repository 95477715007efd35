// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package manager

import (
	"syscall"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"github.com/onsi/gomega/gbytes"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// renewDeadline equals the manager's deadline for renewing its lease.
const renewDeadline = 10 * time.Second

// A process can be paused, for example when its machine swaps or sleeps. After the pause, leader
// election needs up to renewDeadline to notice that the Lease is lost. The manager must not write
// during that time, and must restart sooner, so that no agent stays connected to it.
var _ = Describe("A paused manager", Label("leader-election"), func() {
	It("creates no servers after it has lost its lease, until it has won it again", func() {
		env.CreateFromFiles(GinkgoTB(), "config/samples/network.yaml", "config/samples/servergroup_hub.yaml")
		Eventually(serverNames).WithArguments("hub").Should(HaveLen(2))
		serversBefore := serverNames("hub")

		By("pausing the manager, taking its lease and raising minReplicas")
		Expect(manager.Process.Signal(syscall.SIGSTOP)).To(Succeed())
		lease := getLease()
		takenAt, before := time.Now(), lease.DeepCopy()
		lease.Spec.HolderIdentity, lease.Spec.RenewTime = new("another"), new(metav1.NewMicroTime(takenAt))
		lease.Spec.LeaseDurationSeconds = new(int32(3600))
		Expect(env.Client.Patch(ctx, lease, client.MergeFrom(before))).To(Succeed())
		patchGroup("hub", func(group *v1alpha1.ServerGroup) { group.Spec.Scaling.MinReplicas = new(int32(4)) })
		Eventually(time.Since).WithArguments(takenAt).Should(BeNumerically(">", renewDeadline))

		By("resuming the manager")
		Expect(manager.Process.Signal(syscall.SIGCONT)).To(Succeed())
		Eventually(managerLog).Should(gbytes.Say("manager: leader election lost: .*its lease was last renewed.*restarting in place"), "the manager does not wait for leader election")
		Eventually(managerLog).Should(gbytes.Say("(?i)attempting to acquire leader lease"))
		Expect(serverNames("hub")).To(ConsistOf(serversBefore))

		By("releasing the lease")
		Expect(env.Client.Delete(ctx, getLease())).To(Succeed())
		Eventually(serverNames).WithArguments("hub").Should(HaveLen(4))
		for _, call := range env.Calls(GinkgoTB(), managerUser) {
			Expect(call.Forbidden).To(BeFalse(), "the request was forbidden: %+v", call)
		}
	})
})
