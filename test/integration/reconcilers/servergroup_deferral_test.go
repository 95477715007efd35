// SPDX-License-Identifier: Apache-2.0

package reconcilers

import (
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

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
			HavePrefix("True UpdateDeferred"), HaveSuffix("is empty; the latest time is "+latest.UTC().Format(time.RFC3339))))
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
