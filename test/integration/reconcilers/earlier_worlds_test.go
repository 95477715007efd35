// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/cli/worlds"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

var _ = Describe("An ordinal without a claim", Label("servergroup", "persistent", "storage"), func() {
	const world = "survival-0"
	group := func() *v1alpha1.ServerGroup { return get[v1alpha1.ServerGroup]("survival") }
	settle := func() {
		GinkgoHelper()
		for range 2 {
			f.reconcileAfter(10*time.Second, serverGroupKind, "survival")
			for _, name := range f.get.serverNames() {
				f.reconcileUntilStable(serverKind, name)
			}
		}
		f.reconcileUntilStable(serverGroupKind, "survival")
	}
	create := func(repository v1alpha1.BackupRepository, replicas int32) {
		GinkgoHelper()
		created := newPersistentGroup(replicas)
		created.Spec.Backup.Repository = repository
		f.createNetworkWith(created)
		settle()
	}
	answer := func(result job.Result) {
		GinkgoHelper()
		search := run{f.openSearch(group())}.reconcile()
		search.exit(result)
		search.reconcile().reconcile()
		settle()
	}
	has := func(ordinal int32) job.Result {
		return job.Result{Worlds: []job.StoredWorld{{Ordinal: ordinal, SnapshotID: goodResult.SnapshotID[:job.ShortID]}}}
	}
	expectWait := func(pattern string) {
		GinkgoHelper()
		Expect(f.get.serverCondition(world, "Accepted")).To(MatchRegexp("^False " + pattern))
		Expect(f.isGone(&corev1.PersistentVolumeClaim{}, claimName)).To(BeTrue(), "no empty claim is created")
	}
	expectStart := func() {
		GinkgoHelper()
		Expect(podspec.WorldClaim(get[corev1.Pod](world))).To(Equal(claimName))
	}
	startAfresh := func() {
		GinkgoHelper()
		Expect(worlds.Acknowledge(f.ctx, f.Client, group(), group().Status.Integrity.Losses)).To(Succeed())
		settle()
	}
	BeforeEach(func() { f.holdsSearches = true })

	It("waits for the world in the repository, also under a new manager, until its owner starts afresh", func() {
		create(testRepository, 1)
		expectWait("CheckingRepository")
		answer(has(0))
		f.restartManager()
		settle()
		expectWait("EarlierWorldExists: .* kubectl spawnery recover survival -n .* kubectl spawnery acknowledge-loss survival-0 -n")
		Expect(f.get.groupCondition("survival", "StartBlocked")).To(MatchRegexp("^True .*kubectl spawnery recover"))
		Expect(f.get.groupCondition("survival", "WorldsIntact")).To(HavePrefix("False EarlierWorldExists"))
		Expect(restoreNames()).To(BeEmpty())

		startAfresh()
		expectStart()
	})

	It("does not wait for the world of another ordinal", func() {
		create(testRepository, 2)
		answer(has(1))
		expectStart()
		Expect(f.get.serverCondition("survival-1", "Accepted")).To(HavePrefix("False EarlierWorldExists"))
	})

	It("keeps trying while the repository cannot be read, and starts if that does not exist yet", func() {
		create(testRepository, 1)
		answer(job.Result{Failure: job.WrongPassword})
		expectWait("RepositoryUnreadable: .*WrongPassword")
		Expect(f.get.groupCondition("survival", "StartBlocked")).To(MatchRegexp("^True .*WrongPassword"))
		Expect(f.openSearch(group())).To(BeNil(), "the next attempt waits")

		f.reconcileAfter(time.Minute, serverGroupKind, "survival")
		settle()
		expectWait("RepositoryUnreadable")
		answer(job.Result{Failure: job.RepositoryNotFound})
		expectStart()
	})

	It("mounts no repository claim that has no volume", func() {
		f.foreign.createClaim("backups", "")
		create(v1alpha1.BackupRepository{SecretRef: testRepository.SecretRef, ClaimName: "backups"}, 1)
		expectStart()
		Expect(restoreNames()).To(BeEmpty())
	})

	It("waits for the world on a claim whose entry was dropped, while the old server runs on", func() {
		f.foreign.createClaim("imported", "survival")
		created := newPersistentGroup(1)
		created.Spec.Storage.ExistingClaims = []v1alpha1.ExistingClaim{{Ordinal: new(int32(0)), Name: "imported"}}
		f.createNetworkWith(created)
		f.startServer(world, 0)
		settle()
		giveFirstOrdinal("")
		f.reportAndReconcile(world, 0)
		f.reconcileAll()
		Expect(f.get.terminatingServers()).To(BeEmpty())
		Expect(f.get.groupCondition("survival", "Progressing")).To(ContainSubstring("claim imported has its earlier world"))
		Expect(f.get.pods(naming.RoleServer)).To(HaveLen(1))

		giveFirstOrdinal("imported")
		f.reconcileAfter(10*time.Second, serverGroupKind, "survival")
		Expect(group().Status.Integrity.Losses).To(BeEmpty())
	})
})
