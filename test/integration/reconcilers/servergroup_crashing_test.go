// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"context"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
)

// secondChoices returns the servers that a proxy ranks behind the others.
func secondChoices() []string {
	GinkgoHelper()
	var names []string
	for _, server := range serversInDirectory() {
		if directory.Joinable(server) && directory.ForRouting(server).SecondChoice {
			names = append(names, server.GetName())
		}
	}
	return names
}

// nextStanding reconciles a Server, and returns the standing in the next settings for its agent.
func nextStanding(name string) observe.Standing {
	GinkgoHelper()
	f.reconcileUntilStable(serverKind, name)
	ctx, cancel := context.WithTimeout(f.ctx, time.Minute)
	defer cancel()
	for {
		order, err := f.agents.session(name).Next(ctx)
		Expect(err).NotTo(HaveOccurred(), "the agent received no settings")
		if s := order.GetSettings(); s != nil {
			return observe.Standing{Outdated: s.GetOutdated(), Superseded: s.GetSuperseded(), Retiring: s.GetRetiring()}
		}
	}
}

var _ = Describe("A fleet", Label("servergroup", "rollout", "backoff"), func() {
	var group *v1alpha1.ServerGroup
	setImage := func(image string) { editAndReconcile("hub", func(g *v1alpha1.ServerGroup) { g.Spec.Image = image }) }

	BeforeEach(func() {
		f.clock.SetTime(f.clock.Now().Truncate(time.Second))
		group = newEphemeralGroup()
		group.Spec.Update.MinReadySeconds = new(int32(30))
	})

	It("keeps its healthy server and reports a build that crashes, until the undo", func() {
		known := f.startHub(group, 0)
		healthy, players := known[0], map[string]int32{known[0]: 0}
		setImage(newImage)
		for crashes := range 7 {
			f.advanceHub(160*time.Second, players)
			name := f.startReplacement(known...)
			known = append(known, name)
			f.advanceHub(5*time.Second, players)
			if crashes > 0 {
				Expect(secondChoices()).To(ConsistOf(name))
			}
			f.exitAndReconcile(name, 1)
			f.advanceHub(5*time.Second, players)
		}
		Expect(f.get.activeServers()).To(ContainElement(healthy))
		Expect(f.get.retireReason(healthy)).To(BeEmpty())
		Expect(nextStanding(healthy)).To(Equal(observe.Standing{Outdated: true}))

		f.restartManager()
		f.advanceHub(5*time.Second, players)
		Expect(f.get.groupCondition("hub", "Crashing")).To(HavePrefix("True RepeatedCrashes: servers have crashed or frozen 7 times"))
		Expect(f.get.groupCondition("hub", "BackingOff")).To(HavePrefix("True RepeatedCrashes: servers keep crashing, next start at"))
		Expect(f.get.groupCondition("hub", "Stalled")).To(HavePrefix("True ActionRequired: RepeatedCrashes"))
		Expect(f.get.groupCondition("hub", "Degraded")).To(HavePrefix("False"))

		setImage(group.Spec.Image)
		Expect(f.get.groupStatus("hub").Conditions).NotTo(ContainElement(HaveField("Type", BeElementOf("Crashing", "Stalled"))))
		Expect(f.get.groupCondition("hub", "BackingOff")).To(HavePrefix("False"))
	})

	It("has an outage while every server stops before its round has ended", Label("health"), func() {
		known := f.startHub(group, 0)
		for range 3 {
			f.clock.Step(20 * time.Second)
			f.exitAndReconcile(known[len(known)-1], 0)
			f.resyncHub()
			f.advanceHub(30*time.Second, nil)
			known = append(known, f.startReplacement(known...))
		}
		Expect(f.get.groupCondition("hub", "Available")).To(HavePrefix("True"))
		Expect(f.get.health(serverGroupKind, "hub")).To(HavePrefix("InProgress: RepeatedCrashes"))
		f.advanceHub(time.Minute, map[string]int32{known[3]: 0})
		Expect(f.get.health(serverGroupKind, "hub")).To(HavePrefix("Current"))
	})

	It("sends new players to a build that has stayed up, and tells the old games", func() {
		old := f.startHub(group, 1, 1)
		setImage(newImage)
		fresh := f.startReplacement(old...)
		players := map[string]int32{old[0]: 1, old[1]: 1, fresh: 0}
		f.advanceHub(29*time.Second, players)
		Expect(f.get.groupCondition("hub", "Reconciling")).To(ContainSubstring("minReadySeconds"))
		Expect(secondChoices()).To(BeEmpty())

		f.advanceHub(time.Second, players)
		if f.get.retireReason(old[0]) == v1alpha1.RetireNone {
			old[0], old[1] = old[1], old[0]
		}
		Expect(nextStanding(old[0])).To(Equal(observe.Standing{Outdated: true, Superseded: true, Retiring: true}))
		Expect(nextStanding(old[1])).To(Equal(observe.Standing{Outdated: true, Superseded: true}))
		Expect(nextStanding(fresh)).To(BeZero())
		Expect(secondChoices()).To(ConsistOf(old[1]))

		By("undoing the change")
		setImage(group.Spec.Image)
		Expect(nextStanding(old[0])).To(BeZero())
		Expect(secondChoices()).NotTo(ContainElement(BeElementOf(old)))
	})

	DescribeTable("ranks the old servers last", func(trigger func(old []string)) {
		group.Spec.Update.MinReadySeconds, group.Spec.RolloutOnConfigMapChange = new(int32(0)), new(true)
		group.Spec.Mounts = []v1alpha1.Mount{{MountPath: "/files", ConfigMap: v1alpha1.LocalReference{Name: "files"}}}
		old := f.startHub(group, 1, 1)
		// Servers are created with the real time, so the edit of a ConfigMap must not be later than that.
		f.clock.SetTime(get[v1alpha1.Server](old[0]).CreationTimestamp.Time)
		trigger(old)
		f.reconcileUntilStable(serverGroupKind, "hub")
		f.startReplacement(old...)
		Expect(f.get.groupStatus("hub").PreferredServers).To(Equal(v1alpha1.PreferCurrent))
		Expect(secondChoices()).To(ConsistOf(old))
	},
		Entry("after an edit of the group", func([]string) { setImage(newImage) }),
		Entry("after a restart", func([]string) {
			edit("hub", func(g *v1alpha1.ServerGroup) {
				g.Annotations = map[string]string{v1alpha1.AnnotationRestartedAt: "now"}
			})
		}),
		Entry("after an edit of the Network", func([]string) {
			requests := corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("100m")}
			edit("production", func(n *v1alpha1.Network) {
				n.Spec.Defaults = &v1alpha1.NetworkDefaults{Resources: &corev1.ResourceRequirements{Requests: requests}}
			})
		}),
		Entry("after a change of the forwarding secret", func(old []string) {
			for _, name := range old {
				reportServerSecrets(name, 1, firstDigest, secondDigest)
			}
		}),
		Entry("after an edit of a ConfigMap", func(old []string) {
			for _, name := range old {
				f.agents.send(name, &agentv1alpha1.ServerReport{
					GameState: agentv1alpha1.GameState_GAME_STATE_READY, Forwarding: agentv1alpha1.ForwardingState_FORWARDING_STATE_ACTIVE,
					Online: 1, Slots: 50, JoinsOpen: true, ChangedConfigMaps: []string{"files"},
				})
				f.reconcileUntilStable(serverKind, name)
			}
		}),
	)

	It("tries again after a restart", func() {
		f.createNetworkWith(group)
		var known []string
		for range 6 {
			f.advanceHub(160*time.Second, nil)
			name := f.get.serversExcept(known...)[0]
			known = append(known, name)
			f.runServerPod(name)
			f.exitAndReconcile(name, 1)
		}
		f.advanceHub(time.Hour, nil)
		Expect(f.get.groupCondition("hub", "Degraded")).To(HavePrefix("True"))
		editAndReconcile("hub", func(g *v1alpha1.ServerGroup) {
			g.Annotations = map[string]string{v1alpha1.AnnotationRestartedAt: "now"}
		})
		Expect(f.get.serversExcept(known...)).To(HaveLen(1))
		Expect(f.get.groupCondition("hub", "Degraded")).To(HavePrefix("False"))
	})

	It("replaces an empty server whose game does not exit after its round", func() {
		group.Spec.Scaling.MaxReplicas = 1
		name := f.startHub(group, 0)[0]
		f.repeatReport(name, 40*time.Second, func() {
			f.agents.send(name, &agentv1alpha1.ServerReport{
				GameState: agentv1alpha1.GameState_GAME_STATE_READY, Forwarding: agentv1alpha1.ForwardingState_FORWARDING_STATE_ACTIVE, Slots: 50, RoundEnded: true,
			})
		})
		f.reconcileUntilStable(serverGroupKind, "hub")
		Expect(f.get.terminatingServers()).To(ConsistOf(name))
		Expect(f.get.activeServers()).To(HaveLen(1))
	})
})
