// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

var _ = Describe("The trial of an edit", Label("servergroup", "persistent"), func() {
	var trial string
	reconcileGroup := func() {
		GinkgoHelper()
		// One reconcile deletes the trial's pod, and the next stops the world.
		for range 2 {
			f.reconcileUntilStable(serverGroupKind, "survival")
		}
	}
	after := func(step time.Duration) {
		GinkgoHelper()
		f.clock.Step(step)
		f.reportAndReconcile(checkedWorld, 0)
		reconcileGroup()
	}
	accepted := func() string { return f.get.groupCondition("survival", "Accepted") }
	failToPull := func() {
		GinkgoHelper()
		f.kubelet.setWaiting(trial, naming.ContainerServer, "ImagePullBackOff", "manifest unknown")
		reconcileGroup()
	}

	BeforeEach(func() {
		f.holdsTrials = true
		f.startSurvival(0)
		trial = podspec.TrialName(get[v1alpha1.ServerGroup]("survival"))
	})

	It("runs while the world does, and is gone before the world stops", func() {
		f.changeSurvivalImage()
		Expect(get[corev1.Pod](trial).Spec.Volumes).To(HaveEach(HaveField("PersistentVolumeClaim", BeNil())))
		Expect(f.takeEvents()).To(ContainSubstring("TrialCreated"))
		Expect(f.get.groupCondition("survival", "Progressing")).To(ContainSubstring("being tried in pod " + trial))
		Expect(checkRestart(f.Client)).To(MatchError(ContainSubstring("being tried")))
		Expect(f.get.terminatingServers()).To(BeEmpty())

		f.passTrial(get[v1alpha1.ServerGroup]("survival"))
		reconcileGroup()
		Expect(f.isGone(&corev1.Pod{}, trial)).To(BeTrue())
		Expect(f.get.terminatingServers()).To(ConsistOf(checkedWorld))
	})

	It("is not made for a restart, or for an edit that needs nothing new", func() {
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) {
			spec.Env = []v1alpha1.EnvVar{{Name: "MOTD", Value: new("hello")}}
		})
		Expect(f.isGone(&corev1.Pod{}, trial)).To(BeTrue())
		Expect(f.get.terminatingServers()).To(ConsistOf(checkedWorld))
	})

	It("keeps the world and quotes the cause, also on a cordoned node and under a new manager, until the edit is undone", func() {
		image := get[v1alpha1.ServerGroup]("survival").Spec.Image
		f.changeSurvivalImage()
		failToPull()
		Expect(accepted()).To(MatchRegexp("^False TrialFailed: .*manifest unknown"))
		Expect(checkRestart(withoutPodCreation())).To(MatchError(ContainSubstring("manifest unknown")))

		f.nodes.cordon(get[corev1.Pod](checkedWorld).Spec.NodeName)
		f.restartManager()
		after(time.Minute)
		after(time.Hour)
		Expect(f.get.terminatingServers()).To(BeEmpty())
		Expect(naming.OccupancyOf(get[corev1.Pod](checkedWorld))).To(Equal(naming.Vacant), "a node drain may evict the pod")

		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.Image = image })
		Expect(f.isDeleted(&corev1.Pod{}, trial)).To(BeTrue())
		Expect(accepted()).To(HavePrefix("True"))
	})

	It("lets the edit go ahead once the kubelet succeeds", func() {
		f.changeSurvivalImage()
		failToPull()
		f.passTrial(get[v1alpha1.ServerGroup]("survival"))
		reconcileGroup()
		Expect(f.get.terminatingServers()).To(ConsistOf(checkedWorld))
	})

	It("does not keep a world that its owner stops", func() {
		f.changeSurvivalImage()
		failToPull()
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.StoppedOrdinals = []int32{0} })
		Expect(f.get.terminatingServers()).To(ConsistOf(checkedWorld))
	})

	DescribeTable("holds nothing without evidence", func(before, meanwhile func()) {
		before()
		f.changeSurvivalImage()
		meanwhile()
		reconcileGroup()
		Expect(f.get.terminatingServers()).To(ConsistOf(checkedWorld))
	},
		Entry("if no node has room for it", func() {}, func() { f.kubelet.refuseScheduling(trial, "Insufficient memory") }),
		Entry("if no scheduler answers", func() {}, func() { after(time.Minute) }),
		Entry("if it never ends", func() {}, func() {
			f.kubelet.bind(trial, node1)
			after(10 * time.Minute)
			Expect(f.get.terminatingServers()).To(BeEmpty())
			after(10 * time.Minute)
		}),
		Entry("if the quota has room for the world only", func() {
			one := corev1.ResourceList{corev1.ResourcePods: *quantity("1")}
			f.admission.createQuota("full", one, one)
			f.admission.waitForRefusal(newProbePod(), "quota")
		}, func() {}),
	)

	It("is not needed to find that no node matches the new scheduling", func() {
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) {
			spec.Scheduling = &v1alpha1.Scheduling{NodeSelector: map[string]string{"disk": "mistyped"}}
		})
		Expect(accepted()).To(MatchRegexp("^False TrialFailed: .*no node that can mount its claim"))
		Expect(f.get.terminatingServers()).To(BeEmpty())
	})

	It("is not needed to find that a mounted claim is missing", func() {
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) {
			spec.Volumes = []v1alpha1.Volume{{Name: "maps", PersistentVolumeClaim: v1alpha1.ClaimVolume{ClaimName: "mistyped"}}}
			spec.VolumeMounts = []v1alpha1.VolumeMount{{Name: "maps", MountPath: "/maps"}}
		})
		Expect(accepted()).To(MatchRegexp("^False TrialFailed: .*claim mistyped does not exist"))
		Expect(f.get.terminatingServers()).To(BeEmpty())
	})
})
