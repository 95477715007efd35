// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"fmt"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

var _ = Describe("A Persistent group", coreRules, Label("servergroup", "persistent"), func() {
	It("updates one ordinal at a time", func() {
		f.startOrdinals(3)
		claims := map[string]string{}
		for _, name := range []string{"survival-0", "survival-1", "survival-2"} {
			claims[name] = string(get[corev1.PersistentVolumeClaim](name + "-data").UID)
		}
		f.takeEvents()
		f.changeSurvivalImage()
		names := []string{"survival-2", "survival-1", "survival-0"}
		next := []string{"survival-1 is waiting: survival-2 is being removed", "survival-0 is waiting: survival-1 is being removed", "survival-0 is being removed"}
		for updated, name := range names {
			Expect(f.get.terminatingServers()).To(Equal([]string{name}), "ordinals are replaced one at a time, highest first")
			Expect(f.takeEvents()).To(ContainSubstring(name + " has an old spec"))
			Expect(f.get.groupCondition("survival", "Progressing")).To(Equal(fmt.Sprintf(
				"True RollingOut: %d of 3 servers are up to date; %s", updated, next[updated])))
			f.reconcileUntilStable(serverGroupKind, "survival")
			Expect(f.get.terminatingServers()).To(Equal([]string{name}))
			f.finishDrain(name)
			Expect(f.get.terminatingServers()).To(BeEmpty(), "the next ordinal waits until this ordinal is Ready")
			f.startServer(name, 1)
			Expect(get[corev1.Pod](name).Spec.Containers[0].Image).To(Equal("ghcr.io/spawnery/purpur:26.4-0.1.0"))
			Expect(string(get[corev1.PersistentVolumeClaim](name + "-data").UID)).To(Equal(claims[name]))
			f.reconcileUntilStable(serverGroupKind, "survival")
		}
		Expect(f.get.groupStatus("survival").UpdatedReplicas).To(HaveValue(BeEquivalentTo(3)))
		Expect(f.get.groupCondition("survival", "Progressing")).To(HavePrefix("False Settled"))
		Expect(f.get.groupCondition("survival", "Available")).To(Equal("True MinimumReplicasReady: ready servers: 3, minimum: 3"))
	})

	It("replaces no ordinal after an edit that does not affect pods", func() {
		f.startOrdinals(2)
		editAndReconcile("survival", func(g *v1alpha1.ServerGroup) {
			g.Spec.DisplayName, g.Spec.Drain.TimeoutSeconds, g.Spec.FailedRetentionSeconds = "Survival", 90, new(int32(60))
		})
		Expect(f.get.groupStatus("survival").ObservedGeneration).To(HaveValue(BeEquivalentTo(2)))
		Expect(f.get.terminatingServers()).To(BeEmpty(), "only a change of the pod digest starts a rollout")
		Expect(f.get.groupCondition("survival", "Progressing")).To(HavePrefix("False Settled"))
	})

	It("gives a corrected spec to a server whose game has never started", func() {
		f.createPersistentGroup()
		f.reconcileUntilStable(serverKind, "survival-0")
		f.kubelet.setWaiting("survival-0", "server", "CreateContainerConfigError", `secret "of-the-release" not found`)
		f.reconcileUntilStable(serverKind, "survival-0")
		f.reconcileAndExpect(serverGroupKind, "survival", "StartBlocked", "True")
		Expect(f.get.terminatingServers()).To(BeEmpty())
		f.changeSurvivalImage()
		Expect(f.get.terminatingServers()).To(ConsistOf("survival-0"))
		f.reconcileUntilStable(serverKind, "survival-0")
		f.removeServerPod("survival-0")
		f.reconcileUntilStable(serverGroupKind, "survival")
		f.startServer("survival-0", 0)
		Expect(get[corev1.Pod]("survival-0").Spec.Containers[0].Image).To(Equal("ghcr.io/spawnery/purpur:26.4-0.1.0"))
	})

	It("interrupts no game that loads, and names the next step if it fails with the old spec", func() {
		f.createPersistentGroup()
		f.runServerPod("survival-0")
		f.changeSurvivalImage()
		Expect(f.get.terminatingServers()).To(BeEmpty())
		f.exitAndReconcile("survival-0", 1)
		f.reconcileAndExpect(serverGroupKind, "survival", "StartBlocked", "True")
		Expect(f.get.groupCondition("survival", "StartBlocked")).To(HaveSuffix("kubectl delete server survival-0 -n " + f.namespace))
		Expect(f.get.terminatingServers()).To(BeEmpty(), "the group backs off first")
		f.reconcileAfter(10*time.Second, serverGroupKind, "survival")
		Expect(f.get.terminatingServers()).To(ConsistOf("survival-0"))
	})

	It("continues a rollout past an ordinal that failed earlier, and whose game still runs", func() {
		f.startOrdinals(2)
		f.markPodNotReady("survival-1")
		f.reconcileAfter(5*time.Minute, serverKind, "survival-1")
		f.agents.report("survival-0", 1)
		f.agents.report("survival-1", 0)
		f.changeSurvivalImage()
		Expect(f.get.terminatingServers()).To(Equal([]string{"survival-0"}), "the rollout does not wait for the failed ordinal")
		f.finishDrain("survival-0")
		f.startServer("survival-0", 0)
		f.reconcileUntilStable(serverGroupKind, "survival")
		Expect(f.get.serverStatus("survival-1").Phase).To(Equal(v1alpha1.ServerFailed), "the failed Server is kept until its retention ends")
		Expect(f.get.groupCondition("survival", "Progressing")).To(Equal(
			"True RollingOut: 1 of 2 servers are up to date; the remaining old servers are not Ready; they get the new spec when they are recreated"))
		deleteFailedServer("survival-1")
		f.reconcileAfter(10*time.Second, serverGroupKind, "survival")
		f.reconcileUntilStable(serverKind, "survival-1")
		Expect(get[corev1.Pod]("survival-1").Spec.Containers[0].Image).To(Equal("ghcr.io/spawnery/purpur:26.4-0.1.0"))
	})

	It("stops a rollout when an ordinal fails with the new spec", func() {
		f.startOrdinals(2)
		f.changeSurvivalImage()
		f.finishDrain("survival-1")
		f.runServerPod("survival-1")
		f.exitAndReconcile("survival-1", 1)
		f.clock.Step(time.Minute)
		f.agents.report("survival-0", 1)
		f.reconcileUntilStable(serverGroupKind, "survival")
		Expect(f.get.terminatingServers()).To(BeEmpty(), "the remaining ordinal keeps running")
		Expect(f.get.groupCondition("survival", "Progressing")).To(ContainSubstring("survival-0 is waiting: survival-1 has the current spec and failed at "))
		editAndReconcile("survival", func(g *v1alpha1.ServerGroup) { g.Spec.Image = baseGroupSpec().Image })
		Expect(f.get.terminatingServers()).To(ConsistOf("survival-1"), "only the failed ordinal has an old spec")
		Expect(f.get.groupStatus("survival").UpdatedReplicas).To(HaveValue(BeEquivalentTo(1)))
	})

	It("continues a rollout past an ordinal whose pod name is taken", func() {
		f.createNetwork()
		pod := f.foreign.createPod("")
		f.createGroup(newPersistentGroup(2))
		f.reconcileUntilStable(serverKind, "survival-0")
		f.startServer("survival-1", 1)
		f.reconcileUntilStable(serverGroupKind, "survival")
		Expect(f.get.groupCondition("survival", "Available")).To(ContainSubstring("another pod uses its name"))
		f.changeSurvivalImage()
		Expect(f.get.terminatingServers()).To(Equal([]string{"survival-1"}))
		f.kubelet.releasePod(pod)
	})

	It("deletes no ordinal while its spec is invalid", func() {
		f.startOrdinals(2)
		editAndReconcile("survival", func(g *v1alpha1.ServerGroup) {
			g.Spec.Mounts = []v1alpha1.Mount{{MountPath: "/data/server.properties", ConfigMap: v1alpha1.LocalReference{Name: "own"}}}
		})
		Expect(f.get.terminatingServers()).To(BeEmpty())
		Expect(f.get.groupCondition("survival", "Progressing")).To(ContainSubstring("survival-1 is waiting: mount /data/server.properties"))
	})

	It("restarts one ordinal at a time to resize file systems", func() {
		f.startOrdinals(2)
		for _, name := range []string{"survival-0", "survival-1"} {
			f.storage.setFileSystemResizePending(name+"-data", time.Now())
			f.reconcileUntilStable(serverKind, name)
		}
		f.reconcileUntilStable(serverGroupKind, "survival")
		Expect(f.get.terminatingServers()).To(BeEmpty(), "the driver may still resize the file systems online")

		By("waiting until an online resize is no longer expected")
		f.clock.Step(4 * time.Minute)
		for _, name := range []string{"survival-0", "survival-1"} {
			f.reportAndReconcile(name, 1)
		}
		f.reconcileUntilStable(serverGroupKind, "survival")
		Expect(f.get.terminatingServers()).To(Equal([]string{"survival-1"}), "the highest ordinal restarts first")
		Expect(f.get.groupCondition("survival", "StorageResize")).To(And(
			HavePrefix("True StorageResized"), ContainSubstring("survival-0, survival-1: the volume was resized")))
		f.finishDrain("survival-1")
		Expect(f.get.terminatingServers()).To(BeEmpty(), "the next ordinal waits until this ordinal is Ready")
		// Simulate a restart that did not resize the file system: the claim still has a
		// FileSystemResizePending condition from before the new pod.
		f.storage.setFileSystemResizePending("survival-1-data", time.Now().Add(-time.Minute))
		f.startServer("survival-1", 1)
		f.reconcileUntilStable(serverGroupKind, "survival")
		Expect(f.get.terminatingServers()).To(Equal([]string{"survival-0"}), "an ordinal restarts only once")
		f.clock.Step(4 * time.Minute)
		f.reportAndReconcile("survival-1", 1)
		f.reconcileUntilStable(serverGroupKind, "survival")
		Expect(f.get.groupCondition("survival", "StorageResize")).To(ContainSubstring("survival-1 was not resized: the file system"))
	})

	It("deletes the highest ordinal first when replicas is lowered, even if it has players", func() {
		f.startOrdinals(3)
		editAndReconcile("survival", func(g *v1alpha1.ServerGroup) { g.Spec.Replicas = new(int32(1)) })
		Expect(f.get.terminatingServers()).To(Equal([]string{"survival-2"}))
		f.reconcileAndExpect(serverKind, "survival-2", "Ready", "False SurplusOrdinal")
		Expect(f.get.serverStatus("survival-2").Phase).To(Equal(v1alpha1.ServerDraining), "the player is moved first")

		By("waiting for the drain deadline")
		f.clock.Step(59 * time.Second)
		f.reportAndReconcile("survival-2", 1)
		Expect(f.get.serverStatus("survival-2").Phase).To(Equal(v1alpha1.ServerDraining))
		f.clock.Step(time.Second)
		f.reportAndReconcile("survival-2", 1)
		Expect(f.get.serverStatus("survival-2").Phase).To(Equal(v1alpha1.ServerTerminating), "the drain ends at drain.timeoutSeconds although a player remains")
		f.reconcileUntilStable(serverGroupKind, "survival")
		Expect(f.get.terminatingServers()).To(Equal([]string{"survival-2"}), "ordinals are deleted one at a time")

		By("completing the deletion")
		f.agents.confirmSave("survival-2")
		f.reconcile(serverKind, "survival-2")
		f.removeServerPod("survival-2")
		f.reconcileUntilStable(serverGroupKind, "survival")
		Expect(f.get.terminatingServers()).To(Equal([]string{"survival-1"}))
		Expect(f.isGone(&corev1.PersistentVolumeClaim{}, "survival-2-data")).To(BeFalse(), "the claim is kept")
	})

	// On a dead node, no kubelet confirms that the pod has stopped. A finalizer simulates this.
	It("waits for a pod on a dead node and reports the wait", func() {
		f.startOrdinals(1)
		edit("survival-0", func(p *corev1.Pod) { p.Finalizers = append(p.Finalizers, "example.test/no-kubelet") })
		deadPod := get[corev1.Pod]("survival-0")
		Expect(f.Client.Delete(f.ctx, deadPod, client.GracePeriodSeconds(1))).To(Succeed())
		before := get[v1alpha1.Server]("survival-0").UID
		f.reconcileUntilStable(serverKind, "survival-0")
		f.reconcileAfter(time.Minute, serverKind, "survival-0")
		Expect(f.isGone(serverKind, "survival-0")).To(BeTrue(), "the Server does not wait for a pod whose grace period ended more than 30s ago")
		f.reconcileUntilStable(serverGroupKind, "survival")
		Expect(get[v1alpha1.Server]("survival-0").UID).NotTo(Equal(before))
		for range 3 {
			result := f.reconcileUntilStable(serverKind, "survival-0")
			f.reconcileUntilStable(serverGroupKind, "survival")
			Expect(result.RequeueAfter).To(Equal(5 * time.Second))
			status := f.get.serverStatus("survival-0")
			Expect(status.Phase).To(Equal(v1alpha1.ServerPending))
			Expect(status.StartedAt).To(BeNil(), "the startup deadline has not started")
			Expect(formatCondition(status.Conditions, "Accepted")).To(And(
				HavePrefix("False PodNameTerminating: pod survival-0 is still terminating on node "), ContainSubstring(deadPod.Spec.NodeName),
				ContainSubstring("kubectl delete pod survival-0 -n "+f.namespace+" --force --grace-period=0")))
			Expect(f.get.consecutiveFailures()).To(BeZero(), "waiting does not count as a failure")
			f.clock.Step(12 * time.Hour)
		}

		By("removing the old pod")
		f.kubelet.releasePod(get[corev1.Pod]("survival-0"))
		f.reconcileUntilStable(serverKind, "survival-0")
		Expect(get[corev1.Pod]("survival-0").UID).NotTo(Equal(deadPod.UID))
		Expect(f.get.serverStatus("survival-0").StartedAt.Time).To(BeTemporally("~", f.clock.Now(), time.Second), "the startup deadline starts now")
	})

	It("reports a duplicate ordinal and does not count it as a failure", func() {
		f.startOrdinals(1)
		duplicate := get[v1alpha1.Server]("survival-0").DeepCopy()
		duplicate.ObjectMeta = metav1.ObjectMeta{Name: "survival-zero", OwnerReferences: duplicate.OwnerReferences, Finalizers: duplicate.Finalizers}
		f.create(duplicate)
		for range 3 {
			f.reportAndReconcile("survival-0", 1)
			f.reconcileUntilStable(serverKind, "survival-zero")
			f.reconcileUntilStable(serverGroupKind, "survival")
			f.clock.Step(time.Hour)
		}
		Expect(f.get.serverStatus("survival-zero").Phase).To(Equal(v1alpha1.ServerPending), "the duplicate never started a pod")
		Expect(f.get.consecutiveFailures()).To(BeZero())
		Expect(f.get.groupStatus("survival").LastDecision).To(ContainSubstring("ordinals [0] each have several Servers"))
		f.changeSurvivalImage()
		Expect(f.get.terminatingServers()).To(BeEmpty(), "the operator cannot know which Server is correct")
	})
})

// deleteFailedServer simulates a user who deletes a failed Server. It expects the Server to be gone
// after its pod is removed.
func deleteFailedServer(name string) {
	GinkgoHelper()
	f.deleteServer(name)
	f.removeServerPod(name)
	Expect(f.isGone(serverKind, name)).To(BeTrue())
}
