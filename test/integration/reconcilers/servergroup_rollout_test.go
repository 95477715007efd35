// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"slices"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

var _ = Describe("A ServerGroup rollout", Label("servergroup", "rollout"), func() {
	It("replaces occupied servers one at a time after an image change", func() {
		names := f.startHub(newEphemeralGroup(), 7, 20)
		players := map[string]int32{names[0]: 7, names[1]: 20}
		f.takeEvents()
		edit("hub", func(g *v1alpha1.ServerGroup) { g.Spec.Image = newImage })
		f.reconcile(serverGroupKind, "hub")
		Expect(f.get.groupCondition("hub", "Progressing")).To(Equal(
			"True RollingOut: 0 of 2 servers are up to date; creating the first server with the new spec"))
		Expect(f.takeEvents()).To(And(
			ContainSubstring("Normal RollingOut 0 of 2 servers"),
			MatchRegexp("Normal ServerCreated hub-[a-z0-9]+: a rollout needs a server with the new spec")))
		Expect(f.get.groupStatus("hub").LastDecision).To(HaveSuffix(
			"create 1 for a rollout; rollout: creating the first server with the new spec"))
		Expect(f.takeEvents()).To(BeEmpty(), "each event is recorded once")
		f.reconcileUntilStable(serverGroupKind, "hub")
		Expect(f.get.groupCondition("hub", "Progressing")).To(Equal(
			"True RollingOut: 1 of 3 servers are up to date; waiting for a server with the new spec to become Ready"))
		Expect(updatedReplicas()).To(BeEquivalentTo(1))

		By("replacing the first server")
		third := f.startReplacement(names...)
		players[third] = 0
		Expect(gameImage(third)).To(Equal(newImage))
		Expect(f.get.retireReason(names[0])).To(Equal(v1alpha1.RetireChangeover), "the emptiest server retires first")
		Expect(f.get.retireReason(names[1])).To(BeEmpty(), "servers retire one at a time")
		Expect(f.takeEvents()).To(ContainSubstring("Normal ServerRetired " + names[0] + " has an old spec"))
		Expect(f.get.groupCondition("hub", "Progressing")).To(Equal(
			"True RollingOut: 1 of 3 servers are up to date; 1 server is being removed, and maxUnavailable does not allow more"))
		f.advanceHub(time.Hour, players)
		status := f.get.serverStatus(names[0])
		Expect(status.Phase).To(Equal(v1alpha1.ServerRetiring), "a retirement has no deadline by default")
		Expect(status.Registered).To(HaveValue(BeFalse()), "the server accepts no new players")
		Expect(f.get.groupCondition("hub", "Available")).To(HavePrefix("True"))
		f.finishRetirement(names[0], players)
		delete(players, names[0])

		By("replacing the second server")
		Expect(f.get.retireReason(names[1])).To(Equal(v1alpha1.RetireChangeover))
		Expect(gameImage(names[1])).NotTo(Equal(newImage))
		fourth := f.startReplacement(names[1], third)
		f.finishRetirement(names[1], players)
		Expect(f.get.activeServers()).To(ConsistOf(third, fourth))
		Expect(f.get.groupCondition("hub", "Progressing")).To(HavePrefix("False Settled"))
		Expect(updatedReplicas()).To(BeEquivalentTo(2))
		Expect(f.takeEvents()).To(ContainSubstring("Normal Settled"))
	})

	It("does not start for changes that need no new pod", func() {
		names := f.startHub(newEphemeralGroup(), 5, 0)
		version := f.resourceVersion(serverKind, names[0])
		editAndReconcile("hub", func(g *v1alpha1.ServerGroup) {
			g.Annotations = map[string]string{"example.org/note": "edited"}
			g.Spec.DisplayName, g.Spec.PlayableSlots, g.Spec.Drain.TimeoutSeconds = "Lobby", 40, 600
			g.Spec.StartupDeadlineSeconds, g.Spec.FailedRetentionSeconds = 999, new(int32(60))
			g.Spec.Scaling.MaxReplicas, g.Spec.Update.MaxUnavailable = 6, 3
		})
		Expect(f.get.activeServers()).To(Equal(names))
		Expect(f.resourceVersion(serverKind, names[0])).To(Equal(version))
		Expect(updatedReplicas()).To(BeEquivalentTo(2))
		Expect(f.get.groupCondition("hub", "Progressing")).To(HavePrefix("False Settled"))
	})

	It("starts when the restartedAt annotation changes", func() {
		name := f.startHub(newEphemeralGroup(), 5)[0]
		editAndReconcile("hub", func(g *v1alpha1.ServerGroup) {
			g.Annotations = map[string]string{v1alpha1.AnnotationRestartedAt: "2026-11-30T10:00:00Z"}
		})
		Expect(updatedReplicas()).To(BeEquivalentTo(1), "only the new server is up to date")
		second := f.startReplacement(name)
		Expect(gameImage(second)).To(Equal(gameImage(name)), "the spec has not changed")
		f.finishRetirement(name, map[string]int32{second: 0})
		Expect(f.get.activeServers()).To(Equal([]string{second}))
		Expect(f.get.groupCondition("hub", "Progressing")).To(HavePrefix("False Settled"))
	})

	It("starts when a Network default changes that the group inherits", func() {
		name := f.startHub(newEphemeralGroup(), 5)[0]
		edit("production", func(n *v1alpha1.Network) {
			n.Spec.Defaults = &v1alpha1.NetworkDefaults{Resources: &corev1.ResourceRequirements{
				Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("100m")},
			}}
		})
		f.reconcileUntilStable(serverGroupKind, "hub")
		second := f.startReplacement(name)
		Expect(get[corev1.Pod](second).Spec.Containers[0].Resources.Requests.Cpu().String()).To(Equal("100m"))
		Expect(f.get.retireReason(name)).To(Equal(v1alpha1.RetireChangeover))
	})

	It("retires only empty servers with strategy WhenEmpty", func() {
		group := newEphemeralGroup()
		group.Spec.Update.Strategy = v1alpha1.UpdateWhenEmpty
		names := f.startHub(group, 7, 20)
		players := map[string]int32{names[0]: 7, names[1]: 20}
		setHubImage(newImage)
		players[f.startReplacement(names...)] = 0
		f.advanceHub(time.Hour, players)
		Expect(f.get.retireReason(names[0]) + f.get.retireReason(names[1])).To(BeEmpty())
		Expect(f.get.groupCondition("hub", "Progressing")).To(Equal(
			"True RollingOut: 1 of 3 servers are up to date; waiting for an old server to become empty (strategy WhenEmpty)"))
		Expect(f.get.activeServers()).To(HaveLen(3), "the empty new server is not scaled down during the rollout")
		players[names[1]] = 0
		f.advanceHub(5*time.Second, players)
		Expect(f.get.retireReason(names[1])).To(Equal(v1alpha1.RetireChangeover), "the server is empty")
		Expect(f.get.retireReason(names[0])).To(BeEmpty())
	})

	It("creates another server first to keep minAvailable", func() {
		group := newEphemeralGroup()
		group.Spec.Update = v1alpha1.ServerUpdate{MinAvailable: 2, MaxUnavailable: 4}
		names := f.startHub(group, 7, 20)
		setHubImage(newImage)
		third := f.startReplacement(names...)
		Expect(f.get.retireReason(names[0])).To(Equal(v1alpha1.RetireChangeover), "two other servers accept players")
		Expect(f.get.retireReason(names[1])).To(BeEmpty(), "only one other server would accept players")
		Expect(f.get.groupCondition("hub", "Progressing")).To(HaveSuffix("waiting for a new server to become Ready before retiring " + names[1]))
		f.startReplacement(names[1], third)
		Expect(f.get.retireReason(names[1])).To(Equal(v1alpha1.RetireChangeover))
	})

	It("drains a retired server after maxStaleSeconds", func() {
		group := newEphemeralGroup()
		group.Spec.Update.MaxStaleSeconds = new(int32(600))
		name := f.startHub(group, 7)[0]
		setHubImage(newImage)
		players := map[string]int32{name: 7, f.startReplacement(name): 0}
		f.reconcileUntilStable(serverKind, name)
		f.advanceHub(599*time.Second, players)
		Expect(f.get.serverStatus(name).Phase).To(Equal(v1alpha1.ServerRetiring))
		f.advanceHub(time.Second, players)
		Expect(f.get.serverStatus(name).Phase).To(Equal(v1alpha1.ServerDraining), "the players are moved")
	})

	It("waits while maxReplicas leaves no room for a new server", func() {
		group := newEphemeralGroup()
		group.Spec.Scaling.MaxReplicas = 2
		names := f.startHub(group, 7, 20)
		players := map[string]int32{names[0]: 7, names[1]: 20}
		f.takeEvents()
		setHubImage(newImage)
		f.advanceHub(time.Hour, players)
		Expect(f.get.activeServers()).To(Equal(names), "the rollout waits")
		Expect(f.get.groupCondition("hub", "ScalingLimited")).To(Equal("True MaxReplicasReached: the rollout needs 3 servers, " +
			"maxReplicas allows 2; a new server must start before an old server can retire"))
		Expect(f.get.groupCondition("hub", "Progressing")).To(Equal(
			"True RollingOut: 0 of 2 servers are up to date; there is no room for the first server with the new spec; raise maxReplicas or, if a boost pins the group, the size of that boost"))
		Expect(f.takeEvents()).To(ContainSubstring("Warning MaxReplicasReached the rollout needs 3 servers"))

		By("raising maxReplicas")
		editAndReconcile("hub", func(g *v1alpha1.ServerGroup) { g.Spec.Scaling.MaxReplicas = 3 })
		Expect(f.get.groupCondition("hub", "ScalingLimited")).To(HavePrefix("False WithinLimits"))
		f.startReplacement(names...)
		Expect(f.get.retireReason(names[0])).To(Equal(v1alpha1.RetireChangeover))
	})

	It("waits while a pin leaves no room for a new server", func() {
		names := f.startHub(newEphemeralGroup(), 7, 20)
		f.boostHub("event", v1alpha1.BoostExact, 2, 0)
		setHubImage(newImage)
		Expect(f.get.groupCondition("hub", "ScalingLimited")).To(Equal("True Pinned: the rollout needs 3 servers, " +
			"boost event pins the group to 2; a new server must start before an old server can retire"))
		Expect(f.get.activeServers()).To(Equal(names))
		f.delete(get[v1alpha1.ScaleBoost]("event"))
		f.reconcileUntilStable(serverGroupKind, "hub")
		f.startReplacement(names...)
		Expect(f.get.retireReason(names[0])).To(Equal(v1alpha1.RetireChangeover))
	})

	It("keeps the old servers if the new image fails, and ends when it is reverted", func() {
		name := f.startHub(newEphemeralGroup(), 20)[0]
		players := map[string]int32{name: 20}
		setHubImage(newImage)
		for attempt := range 2 {
			created := f.get.activeServersExcept(name)
			Expect(created).NotTo(BeEmpty())
			broken := slices.DeleteFunc(created, func(n string) bool { return f.get.serverStatus(n).Phase == v1alpha1.ServerFailed })[0]
			f.runServerPod(broken)
			f.exitAndReconcile(broken, 1)
			f.advanceHub(time.Second, players)
			Expect(f.get.groupCondition("hub", "BackingOff")).To(HavePrefix("True CrashLoopBackoff"))
			Expect(f.get.groupCondition("hub", "Progressing")).To(And(
				HavePrefix("True RollingOut: 0 of 1 servers are up to date; servers failed to start, next attempt at "),
				HaveSuffix("; the old servers keep running")))
			if attempt == 0 {
				f.advanceHub(10*time.Second, players)
			}
		}
		f.advanceHub(5*time.Second, players)
		Expect(f.get.retireReason(name)).To(BeEmpty(), "the old server keeps running")

		By("reverting the image")
		setHubImage(newEphemeralGroup().Spec.Image)
		Expect(f.get.groupCondition("hub", "BackingOff")).To(HavePrefix("False NoRecentFailures"))
		Expect(f.get.groupCondition("hub", "Progressing")).To(HavePrefix("False Settled"))
		f.advanceHub(time.Hour, players)
		alive := slices.DeleteFunc(f.get.activeServers(), func(n string) bool { return f.get.serverStatus(n).Phase == v1alpha1.ServerFailed })
		Expect(alive).To(Equal([]string{name}), "no further server is created")
	})

	It("unretires servers when the edit is reverted", func() {
		names := f.startHub(newEphemeralGroup(), 7, 20)
		players := map[string]int32{names[0]: 7, names[1]: 20}
		setHubImage(newImage)
		third := f.startReplacement(names...)
		players[third] = 0
		f.advanceHub(time.Minute, players)
		Expect(f.get.serverStatus(names[0]).Phase).To(Equal(v1alpha1.ServerRetiring))
		setHubImage(newEphemeralGroup().Spec.Image)
		Expect(f.get.retireReason(names[0])).To(BeEmpty())
		Expect(f.get.retireReason(third)).To(Equal(v1alpha1.RetireChangeover), "the new server is now outdated")
		Expect(f.takeEvents()).To(ContainSubstring("Normal ServerTakenBack " + names[0]))
		Expect(f.get.activeServersExcept(append(names, third)...)).To(BeEmpty(), "an unretired server gets no replacement")
		f.advanceHub(5*time.Second, players)
		Expect(f.get.serverStatus(names[0]).Phase).To(Equal(v1alpha1.ServerReady))
		Expect(f.get.activeServers()).To(Equal(names))
		Expect(f.get.servers()).To(HaveLen(3))
	})

	It("respects maxUnavailable while the cache is stale", func() {
		names := f.startHub(newEphemeralGroup(), 7, 20)
		setHubImage(newImage)
		replacement := f.get.activeServersExcept(names...)[0]
		f.runServerPod(replacement)
		f.reportAndReconcile(replacement, 0)
		f.cache.freeze(serverKind)
		for range 3 {
			f.reconcile(serverGroupKind, "hub")
		}
		Expect(f.get.retireReason(names[0])).To(Equal(v1alpha1.RetireChangeover))
		Expect(f.get.retireReason(names[1])).To(BeEmpty(), "the first retirement counts for maxUnavailable before the cache shows it")
		f.cache.unfreeze()
		f.reconcileUntilStable(serverGroupKind, "hub")
		Expect(f.get.retireReason(names[1])).To(BeEmpty())
	})

	It("retires no server until the agents report to a new leader", func() {
		names := f.startHub(newEphemeralGroup(), 7, 20)
		setHubImage(newImage)
		replacement := f.get.activeServersExcept(names...)[0]
		f.runServerPod(replacement)
		f.reportAndReconcile(replacement, 0)
		f.restartManager()
		f.agents.report(replacement, 0)
		f.reconcileUntilStable(serverGroupKind, "hub")
		Expect(f.get.groupCondition("hub", "Progressing")).To(HaveSuffix("waiting for the servers to report to a new leader"))
		Expect(f.get.retireReason(names[0])).To(BeEmpty())
		f.advanceHub(time.Second, map[string]int32{names[0]: 7, names[1]: 20, replacement: 0})
		Expect(f.get.retireReason(names[0])).To(Equal(v1alpha1.RetireChangeover))
	})

	It("retires no server while most agents are unreachable", func() {
		names := f.startHub(newEphemeralGroup(), 20, 7, 3)
		for _, name := range names {
			f.reconcileUntilStable(serverKind, name)
		}
		f.reconcileAfter(20*time.Second, networkKind, "production")
		setHubImage(newImage)
		Expect(f.get.activeServers()).To(Equal(names))
		Expect(f.get.groupCondition("hub", "Progressing")).To(HaveSuffix("most agents are unreachable, so no server is retired"))
	})

	It("pauses without a Network", func() {
		names := f.startHub(newEphemeralGroup(), 7, 20)
		players := map[string]int32{names[0]: 7, names[1]: 20}
		setHubImage(newImage)
		players[f.startReplacement(names...)] = 0
		f.advanceHub(5*time.Second, players)
		f.delete(get[v1alpha1.Network]("production"))
		f.advanceHub(5*time.Second, players)
		Expect(f.get.retireReason(names[0])).To(Equal(v1alpha1.RetireChangeover), "a missing Network does not cancel a retirement")
		Expect(f.get.retireReason(names[1])).To(BeEmpty())
		Expect(f.get.groupStatus("hub").LastDecision).To(ContainSubstring("while Network production is missing or not accepted"))
	})
})

const newImage = "ghcr.io/spawnery/purpur:26.4"

func gameImage(name string) string {
	GinkgoHelper()
	return get[corev1.Pod](name).Spec.Containers[0].Image
}

func setHubImage(image string) {
	GinkgoHelper()
	editAndReconcile("hub", func(g *v1alpha1.ServerGroup) { g.Spec.Image = image })
}

func updatedReplicas() int32 {
	GinkgoHelper()
	return *f.get.groupStatus("hub").UpdatedReplicas
}
