// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"google.golang.org/protobuf/types/known/timestamppb"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

var _ = Describe("A world upgrade", Label("server"), func() {
	const world, upgrading = "survival-0", "False UpgradingWorld"
	// The agent's clock is an hour ahead.
	agentNow := func() *timestamppb.Timestamp { return timestamppb.New(f.clock.Now().Add(time.Hour)) }
	report := func(upgrade *agentv1alpha1.WorldUpgrade) {
		GinkgoHelper()
		f.agents.send(world, &agentv1alpha1.ServerReport{
			GameState: agentv1alpha1.GameState_GAME_STATE_STARTING, SentAt: agentNow(), Activity: &agentv1alpha1.GameActivity{Upgrade: upgrade},
		})
		f.reconcileUntilStable(serverKind, world)
	}
	progress := func() { GinkgoHelper(); report(&agentv1alpha1.WorldUpgrade{ProgressAt: agentNow()}) }
	readyAfter := func(wait time.Duration) string {
		GinkgoHelper()
		f.clock.Step(wait)
		f.reconcileUntilStable(serverKind, world)
		f.reconcileUntilStable(serverGroupKind, "survival")
		return f.get.serverCondition(world, "Ready")
	}
	BeforeEach(func() {
		f.createPersistentGroup()
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.StartupDeadlineSeconds = 60 })
		f.runServerPod(world)
		f.kubelet.setPodStatus(world, func(pod *corev1.Pod) {
			pod.Status.ContainerStatuses[0].State.Running.StartedAt = metav1.NewTime(f.clock.Now())
		})
		report(&agentv1alpha1.WorldUpgrade{})
	})

	It("fails at the startup deadline without progress, and recovers with progress", func() {
		Expect(readyAfter(59 * time.Second)).To(HavePrefix(upgrading))
		Expect(readyAfter(time.Second)).To(HavePrefix("False StartupTimeout"))
		progress()
		Expect(readyAfter(0)).To(HavePrefix(upgrading))
	})

	DescribeTable("fails five minutes after its last progress", func(meanwhile func()) {
		for range 3 {
			progress()
			Expect(readyAfter(2 * time.Minute)).To(HavePrefix(upgrading))
		}
		meanwhile()
		Expect(readyAfter(179 * time.Second)).To(HavePrefix(upgrading))
		Expect(readyAfter(time.Second)).To(HavePrefix("False StartupTimeout: The world upgrade has shown no progress for 5m0s"))
		Expect(f.get.terminatingServers()).To(BeEmpty())
	},
		Entry("with a connected agent", func() {}),
		Entry("with a restarted agent", func() { report(&agentv1alpha1.WorldUpgrade{}) }),
		Entry("with a new manager that the agent does not reach", func() { f.restartManager(); readyAfter(0) }),
	)

	It("waits for the agent after a long time without a manager", func() {
		progress()
		f.clock.Step(time.Hour)
		f.restartManager()
		Expect(readyAfter(0)).To(HavePrefix(upgrading))
	})

	It("fails after 24 hours, whatever the agent reports", func() {
		progress()
		f.clock.Step(24*time.Hour - time.Second)
		progress()
		Expect(readyAfter(0)).To(HavePrefix(upgrading))
		Expect(readyAfter(time.Second)).To(ContainSubstring("has not finished within 24 hours"))
		progress()
		Expect(f.get.serverStatus(world).Phase).To(Equal(v1alpha1.ServerFailed))
	})

	It("is followed by a whole startup deadline", func() {
		progress()
		readyAfter(4 * time.Minute)
		report(nil)
		Expect(readyAfter(59 * time.Second)).To(HavePrefix("False GameNotReady"))
		Expect(f.get.serverStatus(world).UpgradeProgressAt).To(BeNil())
	})

	DescribeTable("postpones", func(edit func(*v1alpha1.ServerGroupSpec)) {
		progress()
		f.editSurvival(edit)
		Expect(readyAfter(2 * time.Minute)).To(HavePrefix(upgrading))
		Expect(f.get.terminatingServers()).To(BeEmpty())
		ready := &agentv1alpha1.ServerReport{GameState: agentv1alpha1.GameState_GAME_STATE_READY, SentAt: agentNow(), Slots: 50, JoinsOpen: true}
		f.agents.sendSampledAt(world, ready, agentNow().AsTime())
		f.reconcileUntilStable(serverKind, world)
		Expect(f.get.serverStatus(world).Phase).To(Equal(v1alpha1.ServerReady))
		f.reconcileUntilStable(serverGroupKind, "survival")
		Expect(f.get.terminatingServers()).To(ConsistOf(world))
	},
		Entry("a stop in the spec", func(spec *v1alpha1.ServerGroupSpec) { spec.StoppedOrdinals = []int32{0} }),
		Entry("a scale-down", func(spec *v1alpha1.ServerGroupSpec) { spec.Replicas = new(int32(0)) }),
		Entry("a rollout", func(spec *v1alpha1.ServerGroupSpec) { spec.Image = newImage }),
	)
})

var unsaved = &agentv1alpha1.GameActivity{Unsaved: true}

var _ = DescribeTable("The end of a world's stop", Label("server"), func(activity *agentv1alpha1.GameActivity, exit corev1.ContainerStateTerminated, want v1alpha1.CrashCause) {
	const world = "survival-0"
	f.createPersistentGroup()
	f.runServerPod(world)
	f.reportAndReconcile(world, 0)
	f.deleteServer(world)
	f.agents.confirmSave(world)
	f.reconcileUntilStable(serverKind, world)
	f.agents.send(world, &agentv1alpha1.ServerReport{
		GameState: agentv1alpha1.GameState_GAME_STATE_STOPPING, Activity: activity,
	})
	f.clock.Step(time.Second)
	f.kubelet.setExited(world, naming.ContainerServer, exit)
	f.reconcileUntilStable(serverKind, world)
	if want == "" {
		Expect(f.get.groupStatus("survival").RecentCrashes).To(BeEmpty())
		return
	}
	Expect(f.get.groupStatus("survival").RecentCrashes).To(ConsistOf(HaveField("Cause", want)))
	if want == v1alpha1.CrashStopTimeout {
		Expect(f.takeEvents()).To(MatchRegexp("Warning ServerCrashed .*terminationGracePeriodSeconds"))
	}
},
	Entry("is listed if the kubelet kills the save", unsaved, corev1.ContainerStateTerminated{ExitCode: 137}, v1alpha1.CrashStopTimeout),
	Entry("is listed if the image's runner kills the save", unsaved, corev1.ContainerStateTerminated{ExitCode: 255}, v1alpha1.CrashStopTimeout),
	Entry("is listed if the save runs out of memory", unsaved, corev1.ContainerStateTerminated{ExitCode: 137, Reason: "OOMKilled"}, v1alpha1.CrashOutOfMemory),
	Entry("is listed if the game fails", unsaved, corev1.ContainerStateTerminated{ExitCode: 1}, v1alpha1.CrashStopFailed),
	Entry("is listed if the signal interrupts a save by RCON", &agentv1alpha1.GameActivity{Unsaved: true, SaveUnconfirmed: true},
		corev1.ContainerStateTerminated{ExitCode: 143}, v1alpha1.CrashStopTimeout),
	Entry("is not listed after a clean exit without a log", unsaved, corev1.ContainerStateTerminated{}, v1alpha1.CrashCause("")),
	Entry("is not listed if Java exits on the signal", unsaved, corev1.ContainerStateTerminated{ExitCode: 143}, v1alpha1.CrashCause("")),
	Entry("is not listed if the game is killed after its save", &agentv1alpha1.GameActivity{}, corev1.ContainerStateTerminated{ExitCode: 137}, v1alpha1.CrashCause("")),
)
