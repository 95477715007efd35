// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"strconv"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// createDrill creates a drill of survival-0 as the plugin does, and reconciles it.
func createDrill(name string) run {
	GinkgoHelper()
	drill := podspec.BuildDrill(get[v1alpha1.ServerGroup]("survival"), 0, claims.TitleOf(get[corev1.PersistentVolumeClaim](claimName)))
	drill.Name = name
	f.create(drill)
	return run{drill}.reconcile()
}

// endDrill ends a drill a minute later, and returns the group's entry for its world.
func endDrill(drill run, result job.Result) v1alpha1.WorldDrillStatus {
	GinkgoHelper()
	f.clock.Step(time.Minute)
	drill.exit(result)
	drill.reconcile()
	f.reconcileUntilStable(serverGroupKind, "survival")
	return f.get.groupStatus("survival").Backup.Worlds[0].Drill
}

func restoreNames() []string {
	GinkgoHelper()
	var list v1alpha1.RestoreList
	Expect(f.Client.List(f.ctx, &list, client.InNamespace(f.namespace))).To(Succeed())
	names := make([]string, len(list.Items))
	for i := range list.Items {
		names[i] = list.Items[i].Name
	}
	return names
}

var _ = Describe("A drill", Label("backup"), func() {
	BeforeEach(createStoppedWorld)

	It("mounts no claim, and lets a server, a Backup and a Restore start beside it", func() {
		f.admission.enforcePodSecurity("restricted")
		drill := createDrill("first")
		pod := get[corev1.Pod](drill.podName())
		Expect(pod.Spec.Volumes).To(HaveEach(HaveField("PersistentVolumeClaim", BeNil())))
		Expect(pod.Spec.Containers[0].Args).To(ConsistOf(job.CommandDrill))
		Expect(f.isGone(&corev1.PersistentVolumeClaim{}, "first")).To(BeTrue())
		second := createDrill("second")
		Expect(second.succeeded()).To(HavePrefix("Unknown Queued"))

		f.startServer("survival-0", 0)
		backup := createBackup("nightly")
		Expect(backup.succeeded()).To(HavePrefix("Unknown PodStarting"))
		backup.exit(goodResult)
		backup.expect("True Completed")
		restore := createRestore("rescued")
		Expect(restore.succeeded()).To(HavePrefix("Unknown PodStarting"))

		drill.exit(goodResult)
		drill.expect("True DrillPassed: snapshot abababab (3 files, 2.0 KiB) of 2026-12-01T04:00:00Z was read completely and is intact; nothing was restored")
		Expect(get[v1alpha1.Restore]("first").Status.ClaimName).To(BeEmpty())
		second.expect("Unknown Queued: Restore rescued comes first")
		restore.exit(goodResult)
		second.expect("Unknown PodStarting")
		Expect(second.job()).To(Equal(job.Spec{
			Name: "second", World: job.World{Namespace: f.namespace, Group: "survival", Ordinal: new(int32(0))},
			CapacityBytes: get[v1alpha1.ServerGroup]("survival").Spec.Storage.Size.Value(), LastBackup: goodResult.SnapshotTime,
		}))
	})

	It("gives a repository's claim to a Backup, and then has no result", func() {
		f.foreign.createClaim("repository", "")
		edit("survival", func(g *v1alpha1.ServerGroup) { g.Spec.Backup.Repository.ClaimName = "repository" })
		expectNoServerPod()
		drill := createDrill("early")
		Expect(get[corev1.Pod](drill.podName()).Spec.Containers[0].VolumeMounts).To(ContainElement(
			corev1.VolumeMount{Name: "repository", MountPath: job.RepositoryDir, ReadOnly: true}))
		drill.expect("Unknown PodStarting")
		Expect(createBackup("nightly").succeeded()).To(HavePrefix("Unknown PodStarting"))
		drill.expect("False Interrupted: the drill has no result, because it was canceled so that pod backup-nightly")
		Expect(drill.hasPod()).To(BeFalse())
		f.reconcileUntilStable(serverGroupKind, "survival")
		Expect(f.get.groupCondition("survival", "Restorable")).To(BeEmpty())
	})

	It("runs beside a Backup if the repository's claim is ReadWriteMany", func() {
		claim := podspec.BuildDataClaim(get[v1alpha1.ServerGroup]("survival"), 0)
		claim.Name, claim.Labels, claim.Spec.AccessModes = "repository", nil, []corev1.PersistentVolumeAccessMode{corev1.ReadWriteMany}
		f.create(claim)
		edit("survival", func(g *v1alpha1.ServerGroup) { g.Spec.Backup.Repository.ClaimName = "repository" })
		expectNoServerPod()
		drill := createDrill("early")
		Expect(createBackup("nightly").hasPod()).To(BeTrue())
		drill.expect("Unknown PodStarting")
	})

	It("runs on schedule, is reported by its group, and is deleted when it is old", func() {
		createRestore("real", func(r *v1alpha1.Restore) {
			r.OwnerReferences = podspec.BuildDrill(get[v1alpha1.ServerGroup]("survival"), 0, "").OwnerReferences
		}).exit(goodResult)
		run{get[v1alpha1.Restore]("real")}.expect("True Completed")
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.Backup.DrillSchedule = "weekly" })
		Expect(f.get.groupCondition("survival", "Restorable")).To(HavePrefix(`False InvalidSchedule: spec.backup.drillSchedule "weekly" is invalid`))
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.Backup.DrillSchedule = "0 6 * * 0" })
		Expect(f.get.groupCondition("survival", "Restorable")).To(Equal("False NoDrillYet: survival-0 has not had a drill yet"))

		due := f.get.groupStatus("survival").Backup.NextDrillScheduleTime.UTC()
		f.clock.SetTime(due.Add(13 * time.Hour))
		f.restartManager()
		f.reconcileUntilStable(serverGroupKind, "survival")
		name := "survival-0-drill-" + due.Format("0601021504")
		Expect(f.takeEvents()).To(ContainSubstring("DrillCreated " + name))
		Expect(f.get.groupCondition("survival", "Restorable")).To(HavePrefix("False DrillOverdue"))

		scheduled := run{get[v1alpha1.Restore](name)}.reconcile()
		Expect(endDrill(scheduled, job.Result{Failure: job.SnapshotNotFound})).To(And(HaveField("Result", v1alpha1.DrillNoSnapshot), HaveField("DueSince", BeNil())))
		Expect(endDrill(createDrill("damaged"), job.Result{Failure: job.RepositoryDamaged, Message: "repair it"})).To(HaveField("Result", v1alpha1.DrillFailed))
		Expect(f.get.groupCondition("survival", "Restorable")).To(MatchRegexp("^False DrillFailed: .* with RepositoryDamaged. Drill damaged reports: repair it$"))
		Expect(f.get.groupCondition("survival", "Stalled")).To(BeEmpty())
		Expect(endDrill(createDrill("earlier-claim"), goodResult)).To(HaveField("Result", v1alpha1.DrillNoSnapshot))
		Expect(f.get.groupCondition("survival", "BackedUp")).To(HavePrefix("False NoBackupYet"))
		f.startServer("survival-0", 0)
		endDrill(createBackup("nightly"), goodResult)
		for i := range 2 {
			Expect(endDrill(createDrill("good-"+strconv.Itoa(i)), goodResult)).To(And(
				HaveField("Result", v1alpha1.DrillPassed), HaveField("CompletedAt.Time", BeTemporally("==", f.clock.Now()))))
		}
		Expect(f.get.groupCondition("survival", "Restorable")).To(HavePrefix("True DrillPassed"))
		Expect(restoreNames()).To(ConsistOf("real", "earlier-claim", "good-0", "good-1"))
	})
})
