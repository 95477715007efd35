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

var _ = Describe("A deferred update", Label("servergroup", "persistent", "rollout"), func() {
	var latest time.Time

	BeforeEach(func() {
		f.startOrdinals(2)
		// The deferral does not start before the creation of the Servers, which has the real time.
		f.clock.SetTime(get[v1alpha1.Server]("survival-1").CreationTimestamp.Add(time.Second))
		latest = f.clock.Now().Add(time.Hour)
		f.editSurvival(func(s *v1alpha1.ServerGroupSpec) {
			s.DeferUpdate = v1alpha1.DeferUpdate{Until: v1alpha1.UntilEmpty, MaxDelaySeconds: 3600}
		})
		Expect(f.get.groupStatus("survival").UpdateDeferredSince).To(BeNil())
		f.changeSurvivalImage()
	})

	expectDeferred := func() {
		GinkgoHelper()
		f.reconcileUntilStable(serverGroupKind, "survival")
		Expect(f.get.terminatingServers()).To(BeEmpty())
		Expect(f.get.groupCondition("survival", "Progressing")).To(And(
			HavePrefix("True UpdateDeferred"), HaveSuffix("is empty; the deadline is "+latest.UTC().Format(time.RFC3339))))
		Expect(f.get.health(serverGroupKind, "survival")).To(HavePrefix("Current"))
	}
	playUntil := func(at time.Time) time.Duration {
		GinkgoHelper()
		f.clock.SetTime(at)
		f.agents.report("survival-0", 1)
		f.agents.report("survival-1", 1)
		return f.reconcileUntilStable(serverGroupKind, "survival").RequeueAfter
	}

	It("updates an empty world while another has players, and is healthy in between", func() {
		expectDeferred()
		f.agents.report("survival-0", 0)
		f.reconcileUntilStable(serverGroupKind, "survival")
		Expect(f.get.terminatingServers()).To(ConsistOf("survival-0"))
		Expect(f.get.health(serverGroupKind, "survival")).To(HavePrefix("InProgress"))

		By("a player who has joined in the last moment")
		f.agents.report("survival-0", 1)
		f.finishDrain("survival-0")
		Expect(f.get.health(serverGroupKind, "survival")).To(HavePrefix("InProgress"), "the new spec has not started yet")
		f.startServer("survival-0", 0)
		expectDeferred()
	})

	It("keeps its latest time after a second edit and a restart of the manager, and then warns the players", func() {
		Expect(playUntil(latest.Add(-30 * time.Minute))).To(Equal(25 * time.Minute))
		f.editSurvival(func(s *v1alpha1.ServerGroupSpec) { s.Image += "-fixed" })
		f.restartManager()
		expectDeferred()

		Expect(playUntil(latest.Add(-5 * time.Minute))).To(Equal(5 * time.Minute))
		announced := f.get.groupStatus("survival").ScheduledRestart
		Expect(announced.AnnouncedServer).To(Equal("survival-1"))
		Expect(announced.AnnouncedTime.Time).To(BeTemporally("==", latest))
		f.restartManager()
		f.reconcileUntilStable(serverGroupKind, "survival")
		Expect(f.get.groupStatus("survival").ScheduledRestart).To(Equal(announced))

		playUntil(latest)
		Expect(f.get.terminatingServers()).To(ConsistOf("survival-1"))
		Expect(f.get.groupStatus("survival").ScheduledRestart).To(BeZero())
	})

	It("ends without a restart if the edit is reverted during the warning", func() {
		playUntil(latest.Add(-5 * time.Minute))
		f.editSurvival(func(s *v1alpha1.ServerGroupSpec) { s.Image = baseGroupSpec().Image })
		status := f.get.groupStatus("survival")
		Expect(status.UpdateDeferredSince).To(BeNil())
		Expect(status.ScheduledRestart).To(BeZero())
		Expect(f.get.groupCondition("survival", "Progressing")).To(HavePrefix("False Settled"))
		Expect(f.get.terminatingServers()).To(BeEmpty())
	})
})

var _ = Describe("An update that is deferred until a world sleeps", Label("servergroup", "persistent", "rollout"), func() {
	It("leaves an empty world running, and starts the new spec at the next wake", func() {
		group := newPersistentGroup(1)
		group.Spec.Sleep.AfterSeconds, group.Spec.DeferUpdate.Until = 600, v1alpha1.UntilAsleep
		f.createNetworkWith(group)
		f.startServer("survival-0", 0)
		f.changeSurvivalImage()
		Expect(f.get.activeServers()).To(ConsistOf("survival-0"))
		Expect(f.get.groupCondition("survival", "Progressing")).To(And(HavePrefix("True UpdateDeferred"), ContainSubstring("until it sleeps")))

		for _, step := range []time.Duration{10 * time.Minute, 5 * time.Second, 5 * time.Second} {
			f.clock.Step(step)
			f.reportAndReconcile("survival-0", 0)
			f.reconcileUntilStable(serverGroupKind, "survival")
		}
		Expect(f.get.retireReason("survival-0")).To(Equal(v1alpha1.RetireSleep))
		f.agents.confirmSave("survival-0")
		f.reconcileUntilStable(serverKind, "survival-0")
		f.removeServerPod("survival-0")
		f.reconcileAndExpect(serverGroupKind, "survival", "Progressing", "False Settled")
		Expect(f.get.servers()).To(BeEmpty())
		Expect(f.get.groupStatus("survival").UpdateDeferredSince).To(BeNil())

		editAndReconcile("survival", func(g *v1alpha1.ServerGroup) {
			g.Annotations = map[string]string{v1alpha1.AnnotationAwakePrefix + "survival-0": f.clock.Now().Add(time.Hour).Format(time.RFC3339)}
		})
		f.startServer("survival-0", 0)
		Expect(get[corev1.Pod]("survival-0").Spec.Containers[0].Image).To(Equal(get[v1alpha1.ServerGroup]("survival").Spec.Image))
	})
})
