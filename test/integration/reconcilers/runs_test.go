// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	kstatus "sigs.k8s.io/cli-utils/pkg/kstatus/status"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
)

var commonFailures = []job.Failure{
	job.RepositoryNotConfigured, job.WrongPassword, job.RepositoryUnreachable, job.RepositoryAccessDenied, job.RepositoryNotFound,
	job.RepositoryLocked, job.RepositoryDamaged, job.ResticFailed,
}

var _ = DescribeTableSubtree("The run of", Label("backup"), func(create func(string, v1alpha1.BackupRepository) run, failures ...job.Failure) {
	BeforeEach(createStoppedWorld)
	BeforeEach(expectNoServerPod)

	It("explains why its pod does not start, and gives up", func() {
		r := create("slow", testRepository)
		Expect(r.succeeded()).To(HavePrefix("Unknown PodStarting"))
		// The grace period counts from the pod's creation, by the API server's clock.
		f.clock.SetTime(time.Now().Add(90 * time.Second))
		r.expect("Unknown ClaimNotBound")
		r.setStatus(corev1.PodStatus{Phase: corev1.PodPending, Conditions: []corev1.PodCondition{
			{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Message: "0/2 nodes are available: 2 Insufficient memory."},
		}})
		r.expect("Unknown Unschedulable")
		f.kubelet.schedule(get[corev1.Pod](r.podName()))
		r.setStatus(corev1.PodStatus{Phase: corev1.PodPending, Conditions: []corev1.PodCondition{
			{Type: corev1.PodReadyToStartContainers, Status: corev1.ConditionFalse, LastTransitionTime: metav1.Now()},
		}})
		r.expect("Unknown VolumesNotMounted")
		r.setStatus(resticIn(corev1.PodPending, corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImagePull"}}))
		r.expect("Unknown ImagePullFailed")
		r.setStatus(resticIn(corev1.PodPending, corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{
			Reason: "CreateContainerConfigError", Message: `secret "restic" not found`,
		}}))
		r.expect("Unknown ContainerNotStarted")
		f.clock.Step(15 * time.Minute)
		r.expect("False StartTimeout")
		Expect(r.succeeded()).To(And(ContainSubstring(`secret "restic" not found`), ContainSubstring("repository.secretRef")))
		Expect(r.hasPod()).To(BeFalse())
		Expect(f.takeEvents()).To(ContainSubstring("Warning StartTimeout"))
	})

	It("waits for a missing repository claim, a quota and a policy, for a limited time", func() {
		r := create("refused", v1alpha1.BackupRepository{SecretRef: testRepository.SecretRef, ClaimName: "repository"})
		Expect(r.succeeded()).To(HavePrefix("Unknown ClaimNotFound: claim repository of the repository"))
		f.foreign.createClaim("repository", "")
		f.admission.exhaustPodQuota()
		r.expect("Unknown QuotaExceeded")
		f.admission.limitPodMemory()
		r.expect("Unknown PodRefused")
		f.clock.Step(15 * time.Minute)
		r.expect("False StartTimeout: restic did not start within 15 minutes (PodRefused)")
	})

	It("gives its pod the Network's settings, and names them after a refusal", func() {
		name := get[v1alpha1.ServerGroup]("survival").Spec.NetworkRef.Name
		settings := &v1alpha1.StoragePods{PriorityClassName: "missing"}
		apply := func(n *v1alpha1.Network) { n.Spec.Defaults = &v1alpha1.NetworkDefaults{StoragePods: settings} }
		edit(name, apply)
		r := create("labelled", testRepository)
		Expect(r.succeeded()).To(MatchRegexp("^Unknown PodRefused: .*missing.*defaults.storagePods"))
		settings.PriorityClassName, settings.Labels = "", map[string]v1alpha1.LabelValue{"team": "storage"}
		edit(name, apply)
		r.expect("Unknown PodStarting")
		Expect(get[corev1.Pod](r.podName()).Labels).To(HaveKeyWithValue("team", "storage"))
	})

	It("reports each failure of its pod", func() {
		for _, failure := range append(failures, commonFailures...) {
			r := create(strings.ToLower(string(failure)), testRepository)
			r.exit(job.Result{Failure: failure, Message: "cause and remedy"})
			r.expect("False " + string(failure) + ": cause and remedy")
			Expect(r.hasPod()).To(BeFalse())
		}
		r := create("large", testRepository)
		r.setStatus(resticIn(corev1.PodFailed, corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 137, Reason: "OOMKilled"}}))
		r.expect("False OutOfMemory")
		r = create("long", testRepository)
		r.setStatus(corev1.PodStatus{Phase: corev1.PodFailed, Reason: "DeadlineExceeded"})
		r.expect("False DeadlineExceeded")
	})

	It("waits for its repository, and never gets a second pod", func() {
		f.cache.freeze(&corev1.Pod{})
		first, second := create("first", testRepository), create("second", testRepository)
		Expect(second.succeeded()).To(HavePrefix("Unknown Queued"))
		first.expect("Unknown PodStarting")
		f.cache.unfreeze()
		f.kubelet.runPod(first.podName())
		f.restartManager()
		first.expect("Unknown Running")
		first.expectHealth(kstatus.InProgressStatus)

		f.kubelet.removePod(first.podName())
		f.restartManager()
		first.expect("False Interrupted: pod " + first.podName() + " was deleted")
		first.expectHealth(kstatus.FailedStatus)
		Expect(first.reconcile().hasPod()).To(BeFalse())
		second.expect("Unknown PodStarting")
		second.exit(goodResult)
		second.reconcile().expectHealth(kstatus.CurrentStatus)
	})
},
	Entry("a Backup", func(name string, repository v1alpha1.BackupRepository) run {
		return createBackup(name, func(b *v1alpha1.Backup) { b.Spec.Repository = repository })
	}, job.AutosaveNotPaused, job.WorldEmpty, job.WorldUnreadable, job.RepositoryFull),
	Entry("a Restore", func(name string, repository v1alpha1.BackupRepository) run {
		return createRestore(name, func(r *v1alpha1.Restore) { r.Spec.Repository = repository })
	}, job.SnapshotNotFound, job.ClaimTooSmall, job.ClaimNotEmpty, job.VerificationFailed),
)
