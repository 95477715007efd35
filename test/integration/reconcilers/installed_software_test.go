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

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

var _ = Describe("The installed software of a group", Label("servergroup", "software"), func() {
	const world, image = "survival-0", "itzg/minecraft-server:latest"
	digest := "@sha256:" + strings.Repeat("a", 64)
	withPaper := func(group *v1alpha1.ServerGroup) *v1alpha1.ServerGroup {
		group.Spec.Image, group.Spec.Env = image, []v1alpha1.EnvVar{{Name: "TYPE", Value: new("PAPER")}}
		return group
	}
	run := func(name, imageID, build string) {
		GinkgoHelper()
		f.runServerPod(name)
		f.kubelet.setPodStatus(name, func(pod *corev1.Pod) { pod.Status.ContainerStatuses[0].ImageID = imageID })
		f.agents.send(name, &agentv1alpha1.ServerReport{
			GameState: agentv1alpha1.GameState_GAME_STATE_READY, Slots: 50, JoinsOpen: true,
			Software: &agentv1alpha1.InstalledSoftware{Name: "Paper", Version: "26.1.2", Build: build, Selection: "s", InstalledAt: f.clock.Now().Unix()},
		})
		f.reconcileUntilStable(serverKind, name)
		f.reconcileUntilStable(serverGroupKind, get[v1alpha1.Server](name).Spec.GroupRef.Name)
	}
	podOf := func(name string) *corev1.Pod {
		GinkgoHelper()
		f.reconcileUntilStable(serverKind, name)
		return get[corev1.Pod](name)
	}
	imageOf := func(name string) string { GinkgoHelper(); return podOf(name).Spec.Containers[0].Image }
	annotate := func(group string, names ...string) int64 {
		GinkgoHelper()
		// The API server's clock gives a group its creation time.
		f.clock.SetTime(f.clock.Now().Add(2*time.Second + max(0, time.Since(f.clock.Now()))))
		editAndReconcile(group, func(g *v1alpha1.ServerGroup) {
			for _, name := range names {
				metav1.SetMetaDataAnnotation(&g.ObjectMeta, name, f.clock.Now().UTC().Format(time.RFC3339))
			}
		})
		return f.clock.Now().Unix()
	}
	replaceWorld := func() {
		GinkgoHelper()
		Expect(f.get.terminatingServers()).To(ConsistOf(world))
		f.reconcileUntilStable(serverKind, world)
		f.agents.confirmSave(world)
		f.reconcile(serverKind, world)
		f.removeServerPod(world)
		f.reconcileUntilStable(serverGroupKind, "survival")
	}

	DescribeTable("goes to each new server of an Ephemeral group",
		func(change func(), wantBuild, wantImage string) {
			f.createNetworkWith(withPaper(newEphemeralGroup()))
			first := f.get.serverNames()[0]
			run(first, "docker.io/itzg/minecraft-server"+digest, "7")
			Expect(f.get.groupStatus("hub").Software).To(And(HaveField("Name", "Paper"), HaveField("Build", "7"), HaveField("Image", image+digest)))
			Expect(f.get.serverNames()).To(HaveLen(1), "a pin replaces no server")
			change()
			f.restartManager()
			editAndReconcile("hub", func(g *v1alpha1.ServerGroup) { g.Spec.Scaling.MinReplicas = new(int32(2)) })
			added := f.get.activeServers()
			next := added[0]
			if next == first {
				next = added[1]
			}
			Expect(podspec.SpecOf(podOf(next)).Install.Build).To(Equal(wantBuild))
			Expect(imageOf(next)).To(Equal(wantImage))
		},
		Entry("that scales up", func() {}, "7", image+digest),
		Entry("that restarts", func() { annotate("hub", v1alpha1.AnnotationRestartedAt) }, "7", image+digest),
		Entry("but not after an update", func() { annotate("hub", v1alpha1.AnnotationUpdateRequestedAt, v1alpha1.AnnotationRestartedAt) }, "", image),
		Entry("but not after an edit of VERSION", func() {
			editAndReconcile("hub", func(g *v1alpha1.ServerGroup) {
				g.Spec.Env = append(g.Spec.Env, v1alpha1.EnvVar{Name: "VERSION", Value: new("1.21.8")})
			})
		}, "", image+digest),
	)

	It("has no pinned image unless its registry has given the digest", func() {
		f.createNetworkWith(withPaper(newPersistentGroup(1)))
		run(world, "docker.io/library/import-2027-01-01"+digest, "7")
		annotate("survival", v1alpha1.AnnotationRestartedAt)
		replaceWorld()
		Expect(imageOf(world)).To(Equal(image))
	})

	It("gives up a pinned image that cannot be pulled", func() {
		f.createNetworkWith(withPaper(newPersistentGroup(1)))
		run(world, "docker.io/itzg/minecraft-server"+digest, "7")
		annotate("survival", v1alpha1.AnnotationRestartedAt)
		replaceWorld()
		Expect(imageOf(world)).To(Equal(image + digest))
		uid := podOf(world).UID
		f.kubelet.setPodStatus(world, func(pod *corev1.Pod) {
			pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
				Name: naming.ContainerServer, Image: image + digest, State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImagePull"}},
			}}
		})
		Expect(imageOf(world)).To(Equal(image))
		Expect(podOf(world).UID).To(Equal(uid))
	})

	It("is not updated by an annotation that has come with the manifest", func() {
		group := withPaper(newPersistentGroup(1))
		group.Annotations = map[string]string{v1alpha1.AnnotationUpdateRequestedAt: time.Now().Add(-time.Hour).Format(time.RFC3339)}
		f.createNetworkWith(group)
		Expect(podspec.SpecOf(podOf(world)).Install.Update).To(BeZero())
	})

	Context("with a repository", func() {
		BeforeEach(func() {
			group := withPaper(newPersistentGroup(1))
			group.Spec.Backup = newBackupPolicy()
			f.createNetworkWith(group)
			run(world, "", "7")
			f.storage.bindClaim("1Gi")
			f.reconcileUntilStable(serverGroupKind, "survival")
		})
		expectUpdateAfterBackup := func(request int64) {
			GinkgoHelper()
			Expect(f.get.terminatingServers()).To(BeEmpty())
			endBackup(unfinishedBackup(), v1alpha1.RunSucceeded)
			replaceWorld()
			Expect(podspec.SpecOf(podOf(world))).To(And(HaveField("Install.Update", request), HaveField("Safeguard.BackedUp", true)))
			run(world, "", "8")
			Expect(f.get.groupStatus("survival").Software).To(And(HaveField("Build", "8"), HaveField("UpdatedFor.Unix()", request)))

			By("restarting without another backup or update")
			annotate("survival", v1alpha1.AnnotationRestartedAt)
			replaceWorld()
			Expect(podspec.SpecOf(podOf(world))).To(And(HaveField("Install.Update", request), HaveField("Safeguard.BackedUp", false)))
		}

		It("is updated on request, after a backup", func() {
			expectUpdateAfterBackup(annotate("survival", v1alpha1.AnnotationUpdateRequestedAt, v1alpha1.AnnotationRestartedAt))
		})

		It("is updated by a scheduled restart, after a backup", func() {
			due := f.clock.Now().UTC().Add(time.Hour + max(0, time.Since(f.clock.Now()))).Truncate(time.Minute)
			f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) {
				spec.ScheduledRestart = v1alpha1.ScheduledRestart{Schedule: due.Format("4 15 * * *"), UpdateSoftware: new(true)}
			})
			for _, now := range []time.Time{due.Add(-5 * time.Minute), due} {
				Expect(backupNames()).To(BeEmpty())
				f.clock.SetTime(now)
				f.reportAndReconcile(world, 0)
				f.reconcileUntilStable(serverGroupKind, "survival")
			}
			expectUpdateAfterBackup(due.Unix())
		})
	})

	It("waits without failing if the game's container finds a change that has no room", func() {
		f.createNetworkWith(withPaper(newPersistentGroup(1)))
		f.reconcileUntilStable(serverKind, world)
		hold := preflight.Hold{Cause: preflight.HoldNoRoomForCopy, Subject: preflight.ModRemoval, Confirmation: serverspec.Digest()}
		f.kubelet.setExited(world, naming.ContainerServer, corev1.ContainerStateTerminated{ExitCode: preflight.ExitHeld, Message: hold.Encode()})
		f.reconcileAfter(time.Hour, serverKind, world)
		f.reconcileAll()
		Expect(f.get.consecutiveFailures()).To(BeZero())
		Expect(f.get.groupCondition("survival", "StartBlocked")).To(And(HavePrefix("True VersionHeld"), HaveSuffix("confirm-no-copy="+hold.Confirmation)))
	})
})
