// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"google.golang.org/protobuf/types/known/timestamppb"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

var _ = Describe("Whether players can join", Label("servergroup", "joinable"), func() {
	const world = "survival-0"
	// reportProxy sends the report of a proxy that admits only 26.1.
	reportProxy := func(report *agentv1alpha1.ProxyReport) {
		GinkgoHelper()
		report.SampledAt, report.Protocols, report.Releases = timestamppb.New(f.clock.Now()), []int32{775}, []string{"26.1"}
		proxy := f.proxies.open("front-a", "front-a")
		Expect(proxy.Receive(&agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_Report{Report: report}})).To(Succeed())
	}
	reportGame := func(version string, protocols ...int32) {
		GinkgoHelper()
		f.agents.send(world, &agentv1alpha1.ServerReport{
			GameState: agentv1alpha1.GameState_GAME_STATE_READY, Slots: 50, JoinsOpen: true, Game: &agentv1alpha1.GameVersion{Version: version, Protocols: protocols},
		})
		f.reconcileUntilStable(serverKind, world)
		f.reconcileUntilStable(serverGroupKind, "survival")
	}
	withVersion := func(version string) func(*v1alpha1.ServerGroupSpec) {
		return func(spec *v1alpha1.ServerGroupSpec) { spec.Env = []v1alpha1.EnvVar{{Name: "VERSION", Value: &version}} }
	}
	startWorld := func(version string, protocols ...int32) {
		GinkgoHelper()
		group := newPersistentGroup(1)
		withVersion(version)(&group.Spec)
		sleepSoon(&group.Spec)
		f.createNetworkWith(group)
		reportProxy(&agentv1alpha1.ProxyReport{})
		f.startServer(world, 0)
		reportGame(version, protocols...)
	}
	expectPodWith := func(version string) {
		GinkgoHelper()
		Expect(get[corev1.Pod](world).Spec.Containers[0].Env).To(ContainElement(corev1.EnvVar{Name: "VERSION", Value: version}))
	}
	expectJoinable := func() {
		GinkgoHelper()
		Expect(f.get.groupStatus("survival").Conditions).NotTo(ContainElement(HaveField("Type", BeElementOf("Joinable", "Stalled"))))
	}

	It("names an unsupported game, also while it sleeps, and still starts it", func() {
		startWorld("1.20.1", 763)
		Expect(f.get.groupCondition("survival", "Joinable")).To(
			MatchRegexp(`^False VersionUnsupported: .*26\.1 - 26\.1\.2, and survival-0 runs Minecraft 1\.20\.1 with protocol 763`))
		Expect(f.get.groupCondition("survival", "Stalled")).To(ContainSubstring("VersionUnsupported"))
		awaitRest(v1alpha1.WorldAsleep)
		Expect(metricValues("spawnery_servergroup_unjoinable")).To(Equal(map[string]int{"survival VersionUnsupported": 1}))

		By("adding ViaVersion")
		requestWorld(world)
		f.startServer(world, 0)
		reportGame("1.20.1", 763, 775)
		expectJoinable()
		Expect(publishedDirectory().GetGroups()[0].GetWorldProtocols()).To(HaveExactElements(BeZero()))
	})

	It("tells the proxies the version of a sleeping world until its spec changes", func() {
		startWorld("26.1.2", 775)
		awaitRest(v1alpha1.WorldAsleep)
		f.restartManager()
		f.reconcileAll()
		Expect(publishedDirectory().GetGroups()[0]).To(And(HaveField("WorldProtocols", []int32{775}), HaveField("Game.Version", "26.1.2")))
		f.editSurvival(withVersion("26.2"))
		Expect(publishedDirectory().GetGroups()[0]).To(And(HaveField("WorldProtocols", []int32{0}), HaveField("Game", BeNil())))
	})

	It("holds an unsupported VERSION, and wakes the world with its old one until the owner confirms", func() {
		startWorld("26.1.2", 775)
		pod := get[corev1.Pod](world).UID
		f.editSurvival(withVersion("26.2"))
		f.reconcileAll()
		Expect(get[corev1.Pod](world).UID).To(Equal(pod))
		Expect(f.get.terminatingServers()).To(BeEmpty())
		Expect(f.get.groupCondition("survival", "Progressing")).To(MatchRegexp(`^True VersionHeld: .*starting with 26\.1\.2.*spawnery.cloud/confirm-version=26\.2$`))
		Expect(f.get.groupCondition("survival", "Stalled")).To(ContainSubstring("VersionHeld"))

		awaitRest(v1alpha1.WorldAsleep)
		f.restartManager()
		requestWorld(world)
		f.startServer(world, 0)
		expectPodWith("26.1.2")
		reportGame("26.1.2", 775)
		awaitRest(v1alpha1.WorldAsleep)

		editAndReconcile("survival", func(g *v1alpha1.ServerGroup) {
			metav1.SetMetaDataAnnotation(&g.ObjectMeta, v1alpha1.AnnotationConfirmVersion, "26.2")
		})
		Expect(f.get.groupStatus("survival").Worlds[0].Protocol).To(BeZero())
		requestWorld(world)
		f.startServer(world, 0)
		expectPodWith("26.2")
	})

	It("still holds a VERSION after a refused mode Game", func() {
		startWorld("26.1.2", 775)
		Expect(f.get.groupStatus("survival").LastStart).To(Equal(v1alpha1.GameStart{Version: "26.1.2", Authentication: v1alpha1.AuthenticationProxy}))
		f.editSurvival(withVersion("26.2"))
		for _, mode := range []v1alpha1.Authentication{v1alpha1.AuthenticationGame, ""} {
			f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.Replicas, spec.Server.Authentication = new(int32(2)), mode })
			Expect(f.get.groupCondition("survival", "Progressing")).To(HavePrefix("True VersionHeld"))
			Expect(f.get.terminatingServers()).To(BeEmpty())
		}
	})

	It("starts no world if its image changes with a held VERSION, even before the group has seen the edit", func() {
		startWorld("26.1.2", 775)
		awaitRest(v1alpha1.WorldAsleep)
		requestWorld(world)
		edit("survival", func(g *v1alpha1.ServerGroup) {
			withVersion("99.1")(&g.Spec)
			g.Spec.Image += "-java99"
		})
		f.reconcileAndExpect(serverKind, world, "Accepted", "False VersionHeld")
		f.reconcileAll()
		Expect(f.get.groupCondition("survival", "Accepted")).To(MatchRegexp("^False VersionHeld: .*No world starts"))
		Expect(f.get.pods(naming.RoleServer)).To(BeEmpty())
		f.editSurvival(withVersion("26.1.2"))
		f.startServer(world, 0)
		expectPodWith("26.1.2")
	})

	It("names a server that a proxy cannot reach, unless its agent is silent too", func() {
		startWorld("26.1.2", 775)
		blocked := []*agentv1alpha1.UnreachableServer{{Server: world, Port: 25565}}
		reportProxy(&agentv1alpha1.ProxyReport{Unreachable: blocked})
		f.reconcileAndExpect(serverGroupKind, "survival", "Joinable",
			"False Unreachable: proxies keep failing to connect to Ready servers: front-a to port 25565 of survival-0. Check for a NetworkPolicy")
		f.clock.Step(20 * time.Second)
		reportProxy(&agentv1alpha1.ProxyReport{Unreachable: blocked})
		f.reconcileUntilStable(serverGroupKind, "survival")
		expectJoinable()
	})

	It("is reported for an ExternalServer, which stays Ready", func() {
		startExternal()
		reportProxy(&agentv1alpha1.ProxyReport{Unreachable: []*agentv1alpha1.UnreachableServer{{Server: moddedPod, Port: 9357}}})
		f.reconcileAndExpect(externalKind, modded, "Joinable", "False Unreachable")
		report := readyExternal(3)
		report.Game = &agentv1alpha1.GameVersion{Version: "26.2", Protocols: []int32{776}}
		reportExternal(report)
		f.reconcileAndExpect(externalKind, modded, "Joinable", "False VersionUnsupported")
		f.reconcileAndExpect(externalKind, modded, "Ready", "True")
	})

	It("is not put at risk by an eviction of the world that they wait for", func() {
		startWorld("26.1.2", 775)
		awaitRest(v1alpha1.WorldAsleep)
		requestWorld(world)
		f.reconcileAll()
		Expect(f.get.occupiedPods(naming.RoleServer)).To(ConsistOf(world), "a start may upgrade the world")
		f.startServer(world, 0)
		f.reconcileAll()
		Expect(f.get.occupiedPods(naming.RoleServer)).To(BeEmpty())
		reportProxy(&agentv1alpha1.ProxyReport{Waiting: []*agentv1alpha1.WaitingPlayers{{Group: "survival", Server: world, Players: 1}}})
		f.reconcileAll()
		Expect(f.get.occupiedPods(naming.RoleServer)).To(ConsistOf(world))
	})
})
