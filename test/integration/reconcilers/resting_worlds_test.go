// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

var _ = Describe("A world without a Server", Label("backup", "sleep"), func() {
	DescribeTable("is healthy, keeps its claim, and is backed up once", func(state v1alpha1.WorldState, change func(*v1alpha1.ServerGroupSpec)) {
		startBackedUpWorlds(1)
		f.editSurvival(change)
		awaitRest(state)
		expectHealthy()
		Expect(claimStates()).To(Equal(map[string]claims.State{claimName: claims.InService}))
		Expect(metricValues("spawnery_waiting_ordinals")).To(BeEmpty())
		Expect(metricValues("spawnery_orphaned_claims")).To(BeEmpty())
		Expect(metricValues("spawnery_servergroup_worlds")).To(Equal(map[string]int{"survival " + string(state): 1}))
		Expect(metricValues("spawnery_servergroup_ceiling_servers")).To(Equal(map[string]int{"survival": 1}))

		By("copying it at the first due time, and at no later one")
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.Backup.Schedule = "0 4 * * *" })
		f.reconcileAfter(25*time.Hour, serverGroupKind, "survival")
		first := unfinishedBackup()
		scheduled := run{get[v1alpha1.Backup](first)}.reconcile()
		Expect(scheduled.job().SeriesStart).To(BeTemporally("==", get[v1alpha1.ServerGroup]("survival").Status.Backup.LastScheduleTime.Time))
		copyRestingWorld(scheduled)
		f.restartManager()
		f.reconcileAfter(72*time.Hour, serverGroupKind, "survival")
		Expect(backupNames()).To(ConsistOf(first))
		Expect(f.get.groupCondition("survival", "BackedUp")).To(MatchRegexp("^True BackedUp: .* have not run since their last backup: 1$"))
		Expect(metricValues("spawnery_world_backup_due_timestamp_seconds")).To(BeEmpty())
		Expect(restoreNames()).To(ConsistOf(HavePrefix("survival-check-")))
		endDrill(run{get[v1alpha1.Restore](restoreNames()[0])}.reconcile(), job.Result{Worlds: []job.StoredWorld{}})

		By("running a Backup by hand, and a drill")
		copyRestingWorld(createBackup("by-hand"))
		drill := createRestore("drill", func(r *v1alpha1.Restore) { r.Spec.Drill = new(true) })
		drill.exit(goodResult)
		drill.expect("True DrillPassed")
		Expect(f.get.serverNames()).To(BeEmpty())
	},
		Entry("while it sleeps", v1alpha1.WorldAsleep, sleepSoon),
		Entry("while it is stopped", v1alpha1.WorldStopped, func(spec *v1alpha1.ServerGroupSpec) { spec.StoppedOrdinals = []int32{0} }),
	)

	DescribeTable("keeps BackedUp, and is backed up once more", func(change func(last string), wantLevel string) {
		startBackedUpWorlds(1)
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.StoppedOrdinals = []int32{0} })
		awaitRest(v1alpha1.WorldStopped)
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.Backup.Schedule = "0 4 * * *" })
		f.reconcileAfter(25*time.Hour, serverGroupKind, "survival")
		first := unfinishedBackup()
		copyRestingWorld(run{get[v1alpha1.Backup](first)})
		change(first)
		f.reconcileUntilStable(serverGroupKind, "survival")
		Expect(f.get.groupCondition("survival", "BackedUp")).To(HavePrefix("True BackedUp"))

		f.reconcileAfter(24*time.Hour, serverGroupKind, "survival")
		second := run{get[v1alpha1.Backup](unfinishedBackup())}.reconcile()
		Expect(second.job().Level).To(Equal(wantLevel))
		copyRestingWorld(second)
		f.reconcileAfter(24*time.Hour, serverGroupKind, "survival")
		Expect(backupNames()).To(ConsistOf(first, second.object.GetName()))
	},
		Entry("after a change of exclude", func(string) {
			f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.Backup.Exclude = []string{"/logs"} })
		}, ""),
		Entry("after a change of level-name", func(string) {
			f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) {
				spec.Server.Properties = map[string]string{"level-name": "creative"}
			})
		}, "creative"),
		Entry("after an upgrade", func(last string) {
			edit(last, func(b *v1alpha1.Backup) { delete(b.Annotations, podspec.AnnotationSelection) })
		}, ""),
	)

	It("does not fall asleep under a Backup, is healthy while it wakes, and is then backed up again", func() {
		startBackedUpWorlds(1)
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.Backup = v1alpha1.BackupPolicy{} })
		warm := createBackup("warm", func(b *v1alpha1.Backup) { b.Spec.Repository = testRepository })
		f.editSurvival(sleepSoon)
		for range 4 {
			f.clock.Step(20 * time.Second)
			f.reconcileAll()
		}
		Expect(f.get.serverStatus("survival-0").Phase).To(Equal(v1alpha1.ServerReady))
		warm.exit(goodResult)
		warm.expect("True Completed")
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) {
			spec.Backup = v1alpha1.BackupPolicy{Repository: testRepository, Schedule: "0 4 * * *"}
		})
		awaitRest(v1alpha1.WorldAsleep)
		f.reconcileAfter(25*time.Hour, serverGroupKind, "survival")
		copyRestingWorld(run{get[v1alpha1.Backup](unfinishedBackup())})

		requestWorld("survival-0")
		expectHealthy()
		f.runServerPod("survival-0")
		f.reconcileAfter(30*time.Second, serverGroupKind, "survival")
		expectHealthy()
		Expect(metricValues("spawnery_servergroup_wakes_total")).To(Equal(map[string]int{"survival": 1}))
		Expect(metricValues("spawnery_servergroup_longest_wake_seconds")).To(Equal(map[string]int{"survival": 30}))
		f.reportAndReconcile("survival-0", 0)
		awaitRest(v1alpha1.WorldAsleep)
		Expect(metricValues("spawnery_servergroup_longest_wake_seconds")).To(BeEmpty())
		f.reconcileAfter(25*time.Hour, serverGroupKind, "survival")
		Expect(backupNames("")).To(HaveLen(1))
	})

	It("is backed up when its image changes, and first if it wakes", func() {
		startBackedUpWorlds(2)
		f.editSurvival(sleepSoon)
		awaitRest(v1alpha1.WorldAsleep)
		f.changeSurvivalImage()
		names := backupNames()
		Expect(names).To(HaveExactElements(HavePrefix("survival-0-image-"), HavePrefix("survival-1-image-")))
		requestWorld("survival-1")
		older, awaited := run{get[v1alpha1.Backup](names[0])}, run{get[v1alpha1.Backup](names[1])}
		older.expect("Unknown Queued: Backup " + names[1] + " comes first")
		copyRestingWorld(awaited)
		f.startServer("survival-1", 1)

		By("waking the other world without a wait, long after its backup")
		copyRestingWorld(older)
		f.clock.Step(48 * time.Hour)
		requestWorld("survival-0")
		f.startServer("survival-0", 1)
		Expect(backupNames()).To(Equal(names))
	})

	It("is not taken by another group, another ordinal or a Restore", func() {
		f.foreign.createClaim("imported", "survival")
		group := newPersistentGroup(1)
		group.Spec.StoppedOrdinals, group.Spec.Backup = []int32{0}, newBackupPolicy()
		group.Spec.Storage.ExistingClaims = []v1alpha1.ExistingClaim{{Ordinal: new(int32(0)), Name: "imported"}}
		f.createNetworkWith(group)
		rival := newPersistentGroup(1)
		rival.Name, rival.Spec.Storage.ExistingClaims = "rival", group.Spec.Storage.ExistingClaims
		f.createGroup(rival)
		f.expectWaitForClaim("rival-0", "ClaimNotOurs: claim imported belongs to ServerGroup survival")
		createRestore("imported").expect("False ClaimExists")

		twice := get[v1alpha1.ServerGroup]("survival")
		twice.Spec.Storage.ExistingClaims = []v1alpha1.ExistingClaim{{Ordinal: new(int32(1)), Name: claimName}}
		Expect(f.Client.Update(f.ctx, twice)).To(MatchError(ContainSubstring("existingClaims")))
	})

	It("leaves a ProxyGroup healthy that has no other fallback", func() {
		f.startProxies(1)
		edit("front", func(g *v1alpha1.ProxyGroup) { g.Spec.Routing.FallbackGroups = []string{"survival"} })
		proxy := f.get.proxyNames()[0]
		f.proxies.connect(proxy)
		f.createGroup(newPersistentGroup(1))
		f.startServer("survival-0", 0)
		f.editSurvival(sleepSoon)
		awaitRest(v1alpha1.WorldAsleep, func() { f.proxies.report(proxy, 0) })
		expectHealthy()
		f.reconcileUntilStable(proxyGroupKind, "front")
		Expect(f.get.health(proxyGroupKind, "front")).To(HavePrefix("Current"))
	})
})

func sleepSoon(spec *v1alpha1.ServerGroupSpec) { spec.Sleep.AfterSeconds = 10 }

// startBackedUpWorlds starts empty servers on bound claims, in a group with beforeImageChange.
func startBackedUpWorlds(replicas int32) {
	GinkgoHelper()
	f.clock.SetTime(f.clock.Now().Truncate(time.Second))
	group := newPersistentGroup(replicas)
	group.Spec.Backup = v1alpha1.BackupPolicy{Repository: testRepository, Keep: 1, BeforeImageChange: new(true)}
	f.createNetworkWith(group)
	for _, name := range f.get.serverNames() {
		f.startServer(name, 0)
		edit(name+"-data", func(claim *corev1.PersistentVolumeClaim) { claim.Spec.VolumeName = f.namespace + name })
		claim := get[corev1.PersistentVolumeClaim](name + "-data")
		claim.Status.Phase = corev1.ClaimBound
		Expect(f.Client.Status().Update(f.ctx, claim)).To(Succeed())
	}
	f.reconcileAll()
}

// awaitRest lets time pass until all worlds of the group "survival" have a state. It calls each step
// once in every round.
func awaitRest(state v1alpha1.WorldState, steps ...func()) {
	GinkgoHelper()
	for round := 0; round < 20 && len(f.get.serverNames()) > 0; round++ {
		f.clock.Step(10 * time.Second)
		for _, step := range steps {
			step()
		}
		for _, server := range f.get.servers() {
			if server.Status.Phase == v1alpha1.ServerRetiring || server.Status.Phase == v1alpha1.ServerDraining {
				f.agents.report(server.Name, 0)
			}
		}
		f.reconcileAll()
	}
	f.reconcileAfter(10*time.Second, serverGroupKind, "survival")
	Expect(f.get.groupStatus("survival").Worlds).To(HaveEach(HaveField("State", state)))
}

func requestWorld(name string) {
	GinkgoHelper()
	editAndReconcile("survival", func(g *v1alpha1.ServerGroup) {
		metav1.SetMetaDataAnnotation(&g.ObjectMeta, v1alpha1.AnnotationAwakePrefix+name, f.clock.Now().Add(time.Minute).Format(time.RFC3339))
	})
}

// copyRestingWorld checks that a Backup starts at once and without an agent, and lets it succeed.
func copyRestingWorld(backup run) {
	GinkgoHelper()
	Expect(backup.reconcile().hasPod()).To(BeTrue(), backup.succeeded())
	Expect(backup.job().Agent).To(BeNil())
	backup.exit(goodResult)
	backup.expect("True Completed")
	f.reconcileUntilStable(serverGroupKind, "survival")
}

// expectHealthy checks the Network and the group "survival", for Flux, Argo CD and the alerts.
func expectHealthy() {
	GinkgoHelper()
	f.reconcileUntilStable(networkKind, "production")
	Expect(f.get.health(networkKind, "production")).To(HavePrefix("Current"))
	Expect(f.get.health(serverGroupKind, "survival")).To(HavePrefix("Current"))
	for _, metric := range []string{"spawnery_servergroup_consecutive_failures", "spawnery_servergroup_degraded", "spawnery_network_channel_degraded"} {
		Expect(metricValues(metric)).To(BeEmpty(), metric)
	}
}
