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
	"github.com/spawnery/spawnery-operator/internal/cli/worlds"
	"github.com/spawnery/spawnery-operator/internal/manager/health"
	"github.com/spawnery/spawnery-operator/internal/world/worldmark"
)

var _ = Describe("A lost world", Label("servergroup", "persistent", "storage"), func() {
	const mebibyte = 1 << 20
	// reasons returns the reasons of the group's Errors.
	reasons := func() []string {
		GinkgoHelper()
		f.clock.Step(10 * time.Second)
		f.reconcileUntilStable(serverGroupKind, "survival")
		objects := health.Objects{ServerGroups: []v1alpha1.ServerGroup{*get[v1alpha1.ServerGroup]("survival")}}
		var found []string
		for _, problem := range health.Assess(objects, f.clock.Now())[&objects.ServerGroups[0]] {
			if problem.IsError() && problem.Condition == v1alpha1.ConditionWorldsIntact {
				found = append(found, problem.Reason)
			}
		}
		return found
	}
	measure := func(id string, terrain int64) []string {
		GinkgoHelper()
		f.clock.Step(time.Second)
		f.agents.send("survival-0", &agentv1alpha1.ServerReport{
			GameState: agentv1alpha1.GameState_GAME_STATE_READY, Slots: 50, JoinsOpen: true,
			Content: &agentv1alpha1.WorldContent{Folder: "f0", Id: id, TerrainBytes: terrain},
		})
		f.reconcileUntilStable(serverKind, "survival-0")
		return reasons()
	}
	stop := func() {
		GinkgoHelper()
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.StoppedOrdinals = []int32{0} })
		awaitRest(v1alpha1.WorldStopped)
	}
	deleteClaim := func() {
		GinkgoHelper()
		edit(claimName, func(claim *corev1.PersistentVolumeClaim) { claim.Finalizers = nil })
		f.delete(get[corev1.PersistentVolumeClaim](claimName))
	}
	editStatus := func(change func(*v1alpha1.WorldIntegrity)) {
		GinkgoHelper()
		group := get[v1alpha1.ServerGroup]("survival")
		change(&group.Status.Integrity)
		Expect(f.Client.Status().Update(f.ctx, group)).To(Succeed())
	}
	BeforeEach(func() {
		startBackedUpWorlds(1)
		Expect(measure("01", 100*mebibyte)).To(BeEmpty())
	})

	It("is an Error across a start and a restart of the manager, until it is acknowledged, and blocks no deployment", func() {
		stop()
		deleteClaim()
		Expect(reasons()).To(ConsistOf("ClaimLost"))
		Expect(f.get.groupCondition("survival", "WorldsIntact")).To(MatchRegexp(
			`kubectl spawnery restore survival-0 --before \S+Z -n .* kubectl spawnery acknowledge-loss survival-0 -n \S+$`))

		f.restartManager()
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.StoppedOrdinals = nil })
		Expect(reasons()).To(ConsistOf("ClaimLost"))
		f.startServer("survival-0", 0)
		Expect(measure("02", 100*mebibyte)).To(ConsistOf("ClaimLost"))
		Expect(f.get.health(serverGroupKind, "survival")).To(HavePrefix("Current"))

		group := get[v1alpha1.ServerGroup]("survival")
		Expect(worlds.Acknowledge(f.ctx, f.Client, group, group.Status.Integrity.Losses)).To(Succeed())
		Expect(reasons()).To(BeEmpty())
		Expect(measure("02", mebibyte)).To(ConsistOf("WorldShrunk"), "the annotation does not cover a later loss")
	})

	It("is reported again when replicas includes its ordinal again, unless it was acknowledged", func() {
		scale := func(replicas int32) []string {
			GinkgoHelper()
			f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.Replicas, spec.StoppedOrdinals = &replicas, nil })
			return reasons()
		}
		stop()
		deleteClaim()
		Expect(reasons()).To(ConsistOf("ClaimLost"))
		Expect(scale(0)).To(BeEmpty())
		Expect(scale(1)).To(ConsistOf("ClaimLost"))
		Expect(scale(0)).To(BeEmpty())

		group := get[v1alpha1.ServerGroup]("survival")
		Expect(worlds.Acknowledge(f.ctx, f.Client, group, group.Status.Integrity.Losses)).To(Succeed())
		Expect(reasons()).To(BeEmpty())
		Expect(f.get.groupStatus("survival").Integrity.Losses).To(BeEmpty())
		Expect(scale(1)).To(BeEmpty())
	})

	It("is found by the backup of a stopped world, and ends with a restore", func() {
		stop()
		backup, result := createBackup("manual"), goodResult
		result.Content = worldmark.Content{Folder: "f0", ID: "01", TerrainBytes: mebibyte}
		endDrill(backup, result)
		// The start is the creation of the pod, which does not follow the fake clock.
		stored := get[v1alpha1.Backup]("manual")
		stored.Status.StartedAt = stored.Status.CompletedAt
		Expect(f.Client.Status().Update(f.ctx, stored)).To(Succeed())
		Expect(reasons()).To(ConsistOf("WorldShrunk"))

		restore := createRestore("back")
		giveFirstOrdinal("back")
		Expect(reasons()).To(ConsistOf("WorldShrunk"))
		endDrill(restore, goodResult)
		Expect(reasons()).To(BeEmpty())
	})

	It("is found by the first backup of a group that was created again, and only once", func() {
		backup, result := createBackup("manual"), goodResult
		result.Content, result.EarlierTerrain = worldmark.Content{Folder: "f0", ID: "01", TerrainBytes: 100 * mebibyte}, 900*mebibyte
		endDrill(backup, result)
		stored := get[v1alpha1.Backup]("manual")
		stored.Status.StartedAt = stored.Status.CompletedAt
		Expect(f.Client.Status().Update(f.ctx, stored)).To(Succeed())
		Expect(reasons()).To(ConsistOf("WorldShrunk"))

		group := get[v1alpha1.ServerGroup]("survival")
		Expect(worlds.Acknowledge(f.ctx, f.Client, group, group.Status.Integrity.Losses)).To(Succeed())
		Expect(reasons()).To(BeEmpty())
		edit("survival", func(group *v1alpha1.ServerGroup) { group.Annotations = nil })
		Expect(reasons()).To(BeEmpty())
	})

	It("is not reported for a claim without its label, a copied status, or a claim above replicas", func() {
		stop()
		labels := f.get.claim().Labels
		edit(claimName, func(claim *corev1.PersistentVolumeClaim) { claim.Labels = nil })
		Expect(reasons()).To(BeEmpty())
		edit(claimName, func(claim *corev1.PersistentVolumeClaim) { claim.Labels = labels })

		editStatus(func(copied *v1alpha1.WorldIntegrity) {
			copied.GroupUID, copied.Records = "another", []string{"." + worldmark.Digest(claimName) + ".0ther0....0.."}
		})
		Expect(reasons()).To(BeEmpty())

		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.Replicas, spec.StoppedOrdinals = new(int32(0)), nil })
		Expect(reasons()).To(BeEmpty())
		deleteClaim()
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.Replicas = new(int32(1)) })
		Expect(reasons()).To(BeEmpty())
	})

	DescribeTable("does not end the Errors of its backups and drills", func(remove func()) {
		stop()
		group, missed := get[v1alpha1.ServerGroup]("survival"), metav1.NewTime(f.clock.Now())
		group.Status.Backup.MissedOrdinals, group.Status.Backup.MissedSince = []int32{0}, &missed
		group.Status.Backup.Worlds[0].Drill = v1alpha1.WorldDrillStatus{Result: v1alpha1.DrillFailed, Reason: v1alpha1.ReasonRepositoryDamaged, CompletedAt: &missed}
		Expect(f.Client.Status().Update(f.ctx, group)).To(Succeed())
		expectErrors := func() {
			GinkgoHelper()
			reasons()
			Expect(health.Backups(get[v1alpha1.ServerGroup]("survival"), f.clock.Now())).To(ConsistOf(Satisfy(health.Problem.IsError)))
			Expect(f.get.groupCondition("survival", "Restorable")).To(HavePrefix("False DrillFailed"))
		}
		remove()
		expectErrors()
		giveFirstOrdinal("")
		expectErrors()
	},
		Entry("with a mistyped claim", func() { giveFirstOrdinal("mistyped") }),
		Entry("with a deleted claim", deleteClaim),
		Entry("with a claim that is being restored", func() { createRestore("back"); giveFirstOrdinal("back") }),
	)

	It("is reported after an upgrade only if the earlier manager knew of it", func() {
		forget := func(integrity *v1alpha1.WorldIntegrity) { *integrity = v1alpha1.WorldIntegrity{} }
		stop()
		editStatus(forget)
		Expect(reasons()).To(BeEmpty())
		deleteClaim()
		Expect(reasons()).To(ConsistOf("ClaimLost"))
		editStatus(forget)
		Expect(reasons()).To(ConsistOf("ClaimLost"))
	})
})
