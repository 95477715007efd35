// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
	"github.com/spawnery/spawnery-operator/internal/testing/kubelet"
)

var _ = Describe("A world whose game exits or freezes", Label("server", "crashes"), func() {
	const world = "survival-0"
	status := func() v1alpha1.ServerStatus { return f.get.serverStatus(world) }
	exit := func(code int32) {
		GinkgoHelper()
		f.clock.Step(5 * time.Second)
		f.kubelet.setPodStatus(world, func(pod *corev1.Pod) {
			game := &pod.Status.ContainerStatuses[0]
			game.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{
				ExitCode: code, StartedAt: metav1.NewTime(f.clock.Now().Add(-5 * time.Second)), FinishedAt: metav1.NewTime(f.clock.Now()),
			}
			game.Ready, game.State = false, corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: podstatus.CrashLoop}}
			pod.Status.Conditions = nil
		})
		f.agents.sendSampledAt(world, &agentv1alpha1.ServerReport{GameState: agentv1alpha1.GameState_GAME_STATE_STARTING}, f.clock.Now().Add(-time.Hour))
		f.reconcileUntilStable(serverKind, world)
	}
	restart := func() {
		GinkgoHelper()
		f.kubelet.setPodStatus(world, func(pod *corev1.Pod) {
			before := pod.Status.ContainerStatuses[0]
			kubelet.SetReady(pod, pod.Status.PodIP)
			game := &pod.Status.ContainerStatuses[0]
			game.RestartCount, game.LastTerminationState = before.RestartCount+1, before.LastTerminationState
			game.State.Running.StartedAt = metav1.NewTime(f.clock.Now())
		})
		f.reconcileUntilStable(serverKind, world)
	}
	reportSilence := func(seconds int32) {
		GinkgoHelper()
		report := hungGameReport()
		report.SilentSeconds = seconds
		f.agents.sendSampledAt(world, report, f.clock.Now().Add(-time.Minute))
	}

	BeforeEach(func() {
		f.createPersistentGroup()
		f.runServerPod(world)
	})

	It("returns after three stops and three crashes, and counts no failed start", func() {
		f.reportAndReconcile(world, 1)
		for code, outcome := range []v1alpha1.RunOutcome{v1alpha1.RunStop, v1alpha1.RunCrash} {
			for range 3 {
				exit(int32(code))
				Expect(status().Phase).To(Equal(v1alpha1.ServerStarting))
				f.reconcile(serverGroupKind, "survival")
				Expect(f.get.groupStatus("survival").LastFailureAt).To(BeNil())
				restart()
				f.reportAndReconcile(world, 1)
				Expect(status().Registered).To(HaveValue(BeTrue()))
				Expect(status().LastRun.Outcome).To(Equal(outcome))
			}
		}
	})

	It("has an outage from its third early stop until it stays up", Label("health"), func() {
		f.clock.SetTime(f.clock.Now().Truncate(time.Second))
		comeBack := func() time.Duration {
			f.clock.Step(time.Second)
			restart()
			f.reportAndReconcile(world, 1)
			return f.reconcileUntilStable(serverGroupKind, "survival").RequeueAfter
		}
		f.reportAndReconcile(world, 1)
		for range 2 {
			exit(0)
			f.reconcileUntilStable(serverGroupKind, "survival")
			comeBack()
			Expect(f.get.health(serverGroupKind, "survival")).To(HavePrefix("Current"))
		}
		exit(0)
		f.restartManager()
		f.reconcileAndExpect(serverGroupKind, "survival", "Crashing", "True RepeatedStops: the game of survival-0 has stopped by itself 3 times")
		wait := comeBack()
		Expect(wait).To(Equal(2 * time.Minute))
		Expect(f.get.health(serverGroupKind, "survival")).To(HavePrefix("InProgress: RepeatedStops"))
		f.reconcileAfter(wait, serverGroupKind, "survival")
		Expect(f.get.health(serverGroupKind, "survival")).To(HavePrefix("Current"))
	})

	Describe("and that could not come back", func() {
		hold := func(spec *v1alpha1.ServerGroupSpec) {
			spec.Image, spec.Env = "example.com/game:next", []v1alpha1.EnvVar{{Name: "VERSION", Value: new("99.1")}}
		}
		refuse := func(spec *v1alpha1.ServerGroupSpec) {
			spec.Replicas, spec.Server.Authentication = new(int32(2)), v1alpha1.AuthenticationGame
		}
		stop := func(spec *v1alpha1.ServerGroupSpec) { spec.StoppedOrdinals = []int32{0} }
		BeforeEach(func() { f.reportAndReconcile(world, 0) })

		It("leaves a fourth stop to the kubelet", func() {
			f.editSurvival(hold)
			for range 4 {
				exit(0)
				Expect(status().Phase).To(Equal(v1alpha1.ServerStarting))
				restart()
				f.reportAndReconcile(world, 0)
			}
		})

		It("keeps a frozen pod until the hold ends", func() {
			f.editSurvival(hold)
			reportSilence(300)
			f.markPodNotReady(world)
			Expect(f.isDeleted(&corev1.Pod{}, world)).To(BeFalse())
			f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.Env = nil })
			f.reconcileUntilStable(serverKind, world)
			Expect(f.isDeleted(&corev1.Pod{}, world)).To(BeTrue())
		})

		DescribeTable("still stops for its owner", func(obstacle func(*v1alpha1.ServerGroupSpec)) {
			f.editSurvival(obstacle)
			Expect(f.get.groupCondition("survival", "Accepted")).To(HavePrefix("False"))
			f.editSurvival(stop)
			Expect(f.get.terminatingServers()).To(ConsistOf(world))
		}, Entry("during a version hold", hold), Entry("with a refused authentication", refuse))

		It("keeps the pod on a deleted claim, despite a stop and the end of its retention", func() {
			f.delete(f.get.claim())
			exit(1)
			f.editSurvival(stop)
			for range 3 {
				f.reconcileAfter(2*time.Hour, serverKind, world)
			}
			Expect(status().Phase).To(Equal(v1alpha1.ServerFailed))
			Expect(f.get.terminatingServers()).To(BeEmpty())
			Expect(f.get.serverCondition(world, "Accepted")).To(ContainSubstring("files export " + world))
		})
	})

	It("returns when a download works again", func() {
		for range 4 {
			exit(1)
			restart()
		}
		Expect(status().Phase).To(Equal(v1alpha1.ServerFailed))
		f.reportAndReconcile(world, 0)
		f.reportAndReconcile(world, 1)
		Expect(status().Registered).To(HaveValue(BeTrue()))
		Expect(status().LastRun.Outcome).To(Equal(v1alpha1.RunFailedStart))
	})

	It("takes a corrected spec after a failed start, also while the game tries again", func() {
		exit(1)
		restart()
		f.changeSurvivalImage()
		Expect(f.get.terminatingServers()).To(ConsistOf(world))
	})

	It("keeps a second attempt that has come much further than the first", func() {
		exit(1)
		restart()
		f.clock.Step(time.Minute)
		f.changeSurvivalImage()
		Expect(f.get.terminatingServers()).To(BeEmpty())
		Expect(f.get.groupCondition("survival", "StartBlocked")).To(HavePrefix("True OutdatedStart"))
	})

	It("takes a corrected spec after a crash, without a drain", func() {
		f.reportAndReconcile(world, 1)
		exit(1)
		f.changeSurvivalImage()
		f.reconcileUntilStable(serverKind, world)
		Expect(status().Phase).To(Equal(v1alpha1.ServerTerminating))
	})

	It("keeps a first start that still runs, and names the command that ends it", func() {
		f.changeSurvivalImage()
		Expect(f.get.terminatingServers()).To(BeEmpty())
		Expect(f.get.groupCondition("survival", "StartBlocked")).To(SatisfyAll(
			HavePrefix("True OutdatedStart"), HaveSuffix("kubectl delete server survival-0 -n "+f.namespace)))
	})

	It("is no longer blamed after its return, while another world is stuck with an old spec", func() {
		var goodImage string
		editAndReconcile("survival", func(g *v1alpha1.ServerGroup) {
			goodImage, g.Spec.Image, g.Spec.Replicas = g.Spec.Image, "example.com/hangs:1", new(int32(2))
		})
		f.runServerPod("survival-1")
		editAndReconcile("survival", func(g *v1alpha1.ServerGroup) { g.Spec.Image = goodImage })
		for range 4 {
			exit(1)
			restart()
		}
		f.reconcile(serverGroupKind, "survival")
		Expect(f.get.groupCondition("survival", "StartBlocked")).To(ContainSubstring(world))

		f.reportAndReconcile(world, 0)
		f.reportAndReconcile(world, 1)
		Expect(status().Phase).To(Equal(v1alpha1.ServerReady))
		f.reconcile(serverGroupKind, "survival")
		Expect(f.get.groupCondition("survival", "StartBlocked")).To(SatisfyAll(
			HavePrefix("True OutdatedStart"), HaveSuffix("kubectl delete server survival-1 -n "+f.namespace)))
	})

	It("is restarted with its grace period when its agent has had no answer for the deadline", func() {
		f.reportAndReconcile(world, 3)
		reportSilence(299)
		f.markPodNotReady(world)
		Expect(status().Phase).To(Equal(v1alpha1.ServerStarting))
		reportSilence(300)
		f.reconcileUntilStable(serverKind, world)
		Expect(get[corev1.Pod](world).DeletionGracePeriodSeconds).To(HaveValue(BeEquivalentTo(60)))
		Expect(status().LastRun.Outcome).To(Equal(v1alpha1.RunFreeze))
		Expect(status().FailedAt).To(BeNil())
	})

	It("is not restarted if its agent falls silent", func() {
		f.reportAndReconcile(world, 3)
		reportSilence(299)
		f.markPodNotReady(world)
		f.reconcileAfter(10*time.Minute, serverKind, world)
		Expect(status().Phase).To(Equal(v1alpha1.ServerFailed))
		Expect(status().LastRun.Outcome).To(Equal(v1alpha1.RunUnready))
	})
})
