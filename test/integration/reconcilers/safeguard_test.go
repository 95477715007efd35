// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"google.golang.org/protobuf/types/known/timestamppb"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

var _ = Describe("A world whose owner sets no option", Label("servergroup", "persistent", "storage"), func() {
	const world, itzgImage = "survival-0", "docker.io/itzg/minecraft-server:2026.8.1-java25"
	type report = agentv1alpha1.ServerReport
	send := func(r *report) {
		GinkgoHelper()
		if r.GetGameState() == agentv1alpha1.GameState_GAME_STATE_UNSPECIFIED {
			r.GameState = agentv1alpha1.GameState_GAME_STATE_READY
		}
		r.Slots, r.JoinsOpen = 50, true
		f.clock.Step(time.Second)
		f.agents.send(world, r)
		f.reconcileUntilStable(serverKind, world)
	}
	sendAndReconcile := func(r *report) {
		GinkgoHelper()
		send(r)
		f.clock.Step(10 * time.Second)
		send(r)
		f.reconcileUntilStable(serverGroupKind, "survival")
	}
	variable := func(name, value string) v1alpha1.EnvVar { return v1alpha1.EnvVar{Name: name, Value: &value} }
	start := func(edit func(*v1alpha1.ServerGroupSpec)) {
		GinkgoHelper()
		group := newPersistentGroup(1)
		group.Spec.Image, group.Spec.Env = itzgImage, []v1alpha1.EnvVar{variable("VERSION", "1.21.4")}
		edit(&group.Spec)
		f.createNetworkWith(group)
		f.startServer(world, 0)
		f.reconcileUntilStable(serverGroupKind, "survival")
	}
	asIs := func(*v1alpha1.ServerGroupSpec) {}
	upgrade := func(spec *v1alpha1.ServerGroupSpec) { spec.Env[0] = variable("VERSION", "26.1.2") }
	annotate := func(key, value string) {
		GinkgoHelper()
		editAndReconcile("survival", func(g *v1alpha1.ServerGroup) { metav1.SetMetaDataAnnotation(&g.ObjectMeta, key, value) })
	}
	grantedGrace := func() int64 {
		GinkgoHelper()
		f.reconcileUntilStable(serverKind, world)
		Expect(get[corev1.Pod](world).DeletionGracePeriodSeconds).NotTo(BeNil(), "the pod is deleted")
		return *get[corev1.Pod](world).DeletionGracePeriodSeconds
	}
	saving := func() *report { return &report{Activity: &agentv1alpha1.GameActivity{Saving: true}} }

	It("is not deleted while it saves, for up to 15 minutes", func() {
		start(asIs)
		f.deleteServer(world)
		for range 14 {
			send(saving())
			f.clock.Step(time.Minute)
		}
		send(saving())
		Expect(get[corev1.Pod](world).DeletionTimestamp).To(BeNil())
		f.clock.Step(time.Minute)
		send(saving())
		Expect(get[corev1.Pod](world).DeletionTimestamp).NotTo(BeNil())
	})

	withSidecar := func(spec *v1alpha1.ServerGroupSpec) {
		spec.Sidecars = []v1alpha1.Container{{Name: "map", Image: "images.test/map:1"}}
	}
	DescribeTable("gets the long grace period unless a hang would then last longer",
		func(edit func(*v1alpha1.ServerGroupSpec), saveTakes time.Duration, want int) {
			start(edit)
			f.deleteServer(world)
			send(saving())
			f.clock.Step(saveTakes)
			f.agents.confirmSave(world)
			send(&report{})
			Expect(grantedGrace()).To(BeEquivalentTo(want))
		},
		Entry("in itzg's image", asIs, time.Second, 900),
		Entry("with a sidecar", withSidecar, time.Second, 60),
		Entry("with a sidecar and a slow save", withSidecar, time.Minute, 900),
		Entry("in another image", func(spec *v1alpha1.ServerGroupSpec) { spec.Image = newImage }, time.Second, 60),
		Entry("with a period of its own", func(spec *v1alpha1.ServerGroupSpec) { spec.TerminationGracePeriodSeconds = 45 }, time.Minute, 45),
	)

	It("ends as quickly as any pod if its game hangs", func() {
		start(asIs)
		f.deleteServer(world)
		send(&report{})
		f.clock.Step(30 * time.Second)
		send(&report{GameState: agentv1alpha1.GameState_GAME_STATE_NOT_ANSWERING, SilentSeconds: 30})
		f.clock.Step(time.Minute)
		Expect(grantedGrace()).To(BeEquivalentTo(60))
	})

	It("is protected from an eviction during its upgrade", func() {
		f.createPersistentGroup()
		f.runServerPod(world)
		sendAndReconcile(&report{
			GameState: agentv1alpha1.GameState_GAME_STATE_STARTING,
			Activity:  &agentv1alpha1.GameActivity{Upgrade: &agentv1alpha1.WorldUpgrade{ProgressAt: timestamppb.New(f.clock.Now())}},
		})
		Expect(naming.OccupancyOf(get[corev1.Pod](world))).To(Equal(naming.Occupied))
	})

	It("keeps running if the copy for a new version does not fit, until the owner confirms", func() {
		start(asIs)
		sendAndReconcile(&report{Disk: &agentv1alpha1.DiskUsage{UsedPercent: 70, LacksRoomForCopy: true}})
		f.editSurvival(upgrade)
		Expect(f.get.terminatingServers()).To(BeEmpty())
		held, confirmation, _ := strings.Cut(f.get.groupCondition("survival", "Progressing"), "confirm-no-copy=")
		Expect(held).To(HavePrefix("True VersionHeld: the change from Minecraft 1.21.4 to 26.1.2"))
		annotate(v1alpha1.AnnotationConfirmNoCopy, "other")
		Expect(f.get.terminatingServers()).To(BeEmpty())
		annotate(v1alpha1.AnnotationConfirmNoCopy, confirmation)
		Expect(f.get.terminatingServers()).To(ConsistOf(world))
	})

	It("takes an edit that needs no copy, although none would fit", func() {
		start(asIs)
		sendAndReconcile(&report{Disk: &agentv1alpha1.DiskUsage{UsedPercent: 70, LacksRoomForCopy: true}})
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.Env = []v1alpha1.EnvVar{variable("MOTD", "no VERSION")} })
		Expect(f.get.terminatingServers()).To(ConsistOf(world))
	})

	It("keeps running if a mount would make its upgrade fail", func() {
		start(func(spec *v1alpha1.ServerGroupSpec) {
			spec.Mounts = []v1alpha1.Mount{{MountPath: "/data/world/datapacks", ConfigMap: v1alpha1.LocalReference{Name: "packs"}}}
		})
		f.editSurvival(upgrade)
		Expect(f.get.terminatingServers()).To(BeEmpty())
		Expect(f.get.groupCondition("survival", "Progressing")).To(MatchRegexp("^True VersionHeld: .*the mount at world/datapacks"))
	})

	It("tells its next pod that it has been Ready", func() {
		start(asIs)
		first := podspec.SpecOf(get[corev1.Pod](world)).Safeguard
		f.editSurvival(upgrade)
		f.reconcileUntilStable(serverKind, world)
		f.agents.confirmSave(world)
		f.reconcile(serverKind, world)
		f.removeServerPod(world)
		f.reconcileAll()
		Expect(podspec.SpecOf(get[corev1.Pod](world)).Safeguard).To(And(HaveField("LastReady", first.Serial), HaveField("Guardians", first.Guardians)))
	})

	It("does not run down its startup deadline during a copy", func() {
		f.createPersistentGroup()
		f.reconcileUntilStable(serverKind, world)
		pod := get[corev1.Pod](world)
		pod.Status.InitContainerStatuses = []corev1.ContainerStatus{{
			Name: naming.ContainerPrepare, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(f.clock.Now())}},
		}}
		Expect(f.Client.Status().Update(f.ctx, pod)).To(Succeed())
		Expect(f.reconcileUntilStable(serverKind, world).RequeueAfter).To(BeNumerically("~", 3*time.Second, 2*time.Second))
		f.reconcileAfter(time.Hour, serverKind, world)
		Expect(f.get.serverStatus(world)).To(And(HaveField("Phase", v1alpha1.ServerPending), HaveField("StartedAt", BeNil())))
		Expect(f.get.serverCondition(world, "Ready")).To(ContainSubstring("The startup deadline is paused"))
	})

	It("is drained quickly before its disk is full, and then waits for room without failing", func() {
		start(asIs)
		full := &agentv1alpha1.DiskUsage{UsedPercent: 99, Full: true}
		send(&report{Online: 1, Disk: full})
		Expect(f.get.serverStatus(world)).To(And(HaveField("Phase", v1alpha1.ServerDraining), HaveField("DrainTimeoutSeconds", BeEquivalentTo(10))))
		Expect(f.takeEvents()).To(ContainSubstring("because its disk is almost full"))
		f.finishDrain(world)
		f.reconcileUntilStable(serverKind, world)
		hold := preflight.Hold{Cause: preflight.HoldDiskFull, Missing: "30 MiB"}
		f.terminateContainer(world, initContainers, naming.ContainerPrepare, corev1.ContainerStateTerminated{ExitCode: preflight.ExitHeld, Message: hold.Encode()})
		f.reconcileAfter(time.Hour, serverKind, world)
		f.reconcileAll()
		Expect(f.get.consecutiveFailures()).To(BeZero())
		Expect(f.get.groupCondition("survival", "StartBlocked")).To(MatchRegexp("^True DiskFull: .*It needs 30 MiB more. Raise spec.storage.size"))
	})

	It("gets a new pod when the owner confirms a hold of the old one", func() {
		f.createPersistentGroup()
		f.reconcileUntilStable(serverKind, world)
		hold := preflight.Hold{Cause: preflight.HoldOtherUUIDs, Confirmation: serverspec.NameUUIDs}
		f.terminateContainer(world, initContainers, naming.ContainerPrepare, corev1.ContainerStateTerminated{ExitCode: preflight.ExitHeld, Message: hold.Encode()})
		f.reconcileAll()
		Expect(f.get.groupCondition("survival", "StartBlocked")).To(MatchRegexp("^True AuthenticationHeld: .*confirm-authentication=NameUUIDs$"))
		annotate(v1alpha1.AnnotationConfirmAuthentication, serverspec.NameUUIDs)
		Expect(f.get.terminatingServers()).To(ConsistOf(world))
	})

	It("is an Error while its game writes nothing to the claim", func() {
		start(asIs)
		sendAndReconcile(&report{Disk: &agentv1alpha1.DiskUsage{UsedPercent: 1, Unused: true}})
		Expect(f.get.groupCondition("survival", "WorldsIntact")).To(MatchRegexp("^False WorldNotOnClaim: .*set server.dataDir"))
		sendAndReconcile(&report{Disk: &agentv1alpha1.DiskUsage{UsedPercent: 1}})
		Expect(get[v1alpha1.ServerGroup]("survival").Status.Conditions).NotTo(ContainElement(HaveField("Type", "WorldsIntact")))
	})

	It("keeps the pod that has its only copy, and is lost if that pod ends", func() {
		start(asIs)
		sendAndReconcile(&report{Disk: &agentv1alpha1.DiskUsage{UsedPercent: 1, Unused: true}})
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.Server.DataDir = "/srv" })
		Expect(f.get.terminatingServers()).To(BeEmpty())
		Expect(f.get.groupCondition("survival", "Progressing")).To(ContainSubstring("its world will be lost when its pod is deleted"))
		Expect(checkRestart(f.Client)).To(MatchError(ContainSubstring("WorldNotOnClaim")))

		f.kubelet.releasePod(get[corev1.Pod](world))
		f.reconcileAll()
		f.reconcileAfter(10*time.Second, serverGroupKind, "survival")
		Expect(f.get.groupStatus("survival").Integrity.Losses).To(ConsistOf(HaveField("Reason", "WorldNotOnClaim")))
	})

	It("takes edits without using its claim if its group asks for resets", func() {
		start(asIs)
		annotate(v1alpha1.AnnotationWorldResets, "true")
		sendAndReconcile(&report{Disk: &agentv1alpha1.DiskUsage{UsedPercent: 1, Unused: true}})
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.Server.DataDir = "/srv" })
		Expect(f.get.terminatingServers()).To(ConsistOf(world))
	})

	DescribeTable("waits for its owner's choice if an earlier group has left another claim", func(hasDefaultClaim bool, reason string) {
		const left = "survival-0-restored-x7k2"
		if hasDefaultClaim {
			f.create(podspec.BuildDataClaim(newPersistentGroup(1), 0))
		}
		f.foreign.createClaim(left, "survival")
		// The API server's times are whole seconds, and the claim must be older than the group.
		time.Sleep(time.Until(get[corev1.PersistentVolumeClaim](left).CreationTimestamp.Add(time.Second)))
		f.createPersistentGroup()
		f.reconcileUntilStable(serverKind, world)
		Expect(f.get.serverCondition(world, "Accepted")).To(And(HavePrefix("False "+reason), ContainSubstring("{ordinal: 0, name: "+left+"}")))
		Expect(f.get.pods(naming.RoleServer)).To(BeEmpty())

		By("still explaining the wait after an edit that does not end it")
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) {
			spec.Storage.ExistingClaims = []v1alpha1.ExistingClaim{{Ordinal: new(int32(0)), Name: "mistyped"}}
		})
		f.reconcileAll()
		Expect(f.get.groupCondition("survival", "StartBlocked")).To(And(HavePrefix("True"), ContainSubstring("mistyped")))

		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) {
			spec.Storage.ExistingClaims = []v1alpha1.ExistingClaim{{Ordinal: new(int32(0)), Name: left}}
		})
		f.reconcileUntilStable(serverKind, world)
		Expect(podspec.WorldClaim(get[corev1.Pod](world))).To(Equal(left))
	},
		Entry("beside the default one", true, "NewerWorldExists"),
		Entry("alone", false, "EarlierWorldExists"),
	)

	DescribeTable("is not lost if its group asks for a reset",
		func(env []v1alpha1.EnvVar, resets string, wantLosses int) {
			start(func(spec *v1alpha1.ServerGroupSpec) { spec.Env = env })
			annotate(v1alpha1.AnnotationWorldResets, resets)
			for _, terrain := range []int64{100 << 20, 1 << 20} {
				sendAndReconcile(&report{Content: &agentv1alpha1.WorldContent{Folder: "f0", Id: "01", TerrainBytes: terrain}})
			}
			Expect(f.get.groupStatus("survival").Integrity.Losses).To(HaveLen(wantLosses))
		},
		Entry("with itzg's variables", []v1alpha1.EnvVar{variable("WORLD", "/maps/arena"), variable("FORCE_WORLD_COPY", "TRUE")}, "", 0),
		Entry("with the annotation", nil, "true", 0),
		Entry("but not with a variable that has no effect", []v1alpha1.EnvVar{variable("FORCE_WORLD_COPY", "TRUE")}, "", 1),
	)
})
