// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"fmt"
	"time"

	"github.com/google/uuid"
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/savedworlds"
)

func newAssignment(ordinal int32, title string, players ...string) *v1alpha1.WorldAssignment {
	return &v1alpha1.WorldAssignment{
		Namespace: f.namespace, Name: naming.PersistentServerName("survival", ordinal),
		Spec: v1alpha1.WorldAssignmentSpec{GroupRef: v1alpha1.GroupReference{Name: "survival"}, Ordinal: &ordinal, Title: title, Players: players},
	}
}

func newPool(replicas, maxAwake int32) *v1alpha1.ServerGroup {
	group := newPersistentGroup(replicas)
	group.Spec.PrivateWorlds = v1alpha1.PrivateWorlds{MaxAwake: maxAwake, AssignedBy: []string{"hub"}}
	return group
}

func createTitledClaim(ordinal int32, title string) {
	GinkgoHelper()
	f.create(podspec.WithTitle(podspec.BuildDataClaim(get[v1alpha1.ServerGroup]("survival"), ordinal), title))
}

func askForWorld(id, title string, players ...string) *agentv1alpha1.PluginRequest {
	return &agentv1alpha1.PluginRequest{Id: id, Request: &agentv1alpha1.PluginRequest_AssignWorld{AssignWorld: &agentv1alpha1.AssignWorld{Group: "survival", Title: title, Players: players}}}
}

var _ = Describe("Private worlds", Label("servergroup", "persistent", "private"), func() {
	const first, second, third = "survival-0", "survival-1", "survival-2"
	var proxy string

	reconcileGroup := func() {
		GinkgoHelper()
		f.reconcileUntilStable(serverGroupKind, "survival")
	}
	world := func(ordinal int) v1alpha1.WorldStatus { return f.get.groupStatus("survival").Worlds[ordinal] }
	expectEnforced := func(prefix string) {
		GinkgoHelper()
		// Only a change of the reason is written at once.
		f.clock.Step(5 * time.Second)
		f.reconcileAndExpect(serverGroupKind, "survival", "AssignmentsEnforced", prefix)
	}
	await := func(worlds ...string) {
		GinkgoHelper()
		report := &agentv1alpha1.ProxyReport{}
		for _, name := range worlds {
			report.Waiting = append(report.Waiting, &agentv1alpha1.WaitingPlayers{Group: "survival", Server: name, Players: 1})
		}
		f.proxies.send(proxy, report)
		reconcileGroup()
	}
	create := func(maxAwake int32, assignments ...client.Object) {
		GinkgoHelper()
		f.clock.SetTime(f.clock.Now().Truncate(time.Second))
		f.createProxyGroup(1, exposeClusterIP())
		proxy = f.get.proxyNames()[0]
		f.proxies.connect(proxy)
		f.create(assignments...)
		f.createGroup(newPool(3, maxAwake))
		reconcileGroup()
	}
	// members returns the players that the agent of the first world is told to admit.
	members := func() []string {
		GinkgoHelper()
		f.reconcileUntilStable(serverKind, first)
		session := f.store.OpenServer(f.store.Server(get[corev1.Pod](first).UID).Pod, &agentv1alpha1.Hello{})
		defer session.Close()
		for {
			order, err := session.Next(f.ctx)
			Expect(err).NotTo(HaveOccurred())
			if settings := order.GetSettings(); settings != nil {
				Expect(settings.GetPrivateWorld()).NotTo(BeNil())
				return settings.GetPrivateWorld().GetPlayers()
			}
		}
	}
	published := func() []*agentv1alpha1.PrivateWorld {
		GinkgoHelper()
		f.reconcileUntilStable(networkKind, "production")
		f.proxies.connect(proxy)
		for {
			order, err := f.proxies.session(proxy).Next(f.ctx)
			Expect(err).NotTo(HaveOccurred())
			if rules := order.GetJoinRules(); rules != nil {
				return rules.GetPrivateWorlds()
			}
		}
	}

	It("starts a world at its first visit, and never one that is unassigned", func() {
		create(2, newAssignment(0, "ada", "Ada"))
		expectEnforced("True AssignmentsValid: assigned worlds: 1, free: 2")
		Expect(f.get.serverNames()).To(BeEmpty())
		Expect(world(0)).To(And(HaveField("State", v1alpha1.WorldAsleep), HaveField("Title", "ada")))
		Expect(published()).To(ConsistOf(And(HaveField("Name", first), HaveField("Players", ConsistOf("Ada")))))

		await(first, second)
		Expect(f.get.serverNames()).To(ConsistOf(first))
		Expect(world(1).State).To(Equal(v1alpha1.WorldUnassigned))
		f.startServer(first, 1)
		Expect(f.get.claim().Annotations).To(HaveKeyWithValue(v1alpha1.AnnotationWorldTitle, "ada"))
		Expect(fmt.Sprint(get[corev1.Pod](first).Spec.InitContainers)).To(ContainSubstring(`"title":"ada"`))
		Expect(members()).To(ConsistOf("Ada"))

		edit(first, func(a *v1alpha1.WorldAssignment) { a.Spec.Players = []string{"Ada", "Ben"} })
		Expect(members()).To(ConsistOf("Ada", "Ben"))
	})

	It("takes back the assignments that an uninstallation has saved, once", func() {
		saved := []v1alpha1.WorldAssignment{*newAssignment(0, "anna", "Anna", "Ben"), *newAssignment(1, "cleo", "Cleo"), *newAssignment(2, "dan", "Dan")}
		Expect(savedworlds.Save(f.ctx, f.Client, saved)).To(Succeed())
		create(2, newAssignment(1, "dan", "Eve"))
		reconcileGroup()
		Expect(get[v1alpha1.WorldAssignment](first).Spec).To(Equal(saved[0].Spec))
		Expect(get[v1alpha1.WorldAssignment](second).Spec.Players).To(ConsistOf("Eve"), "the owner's manifest counts")
		Expect(f.isGone(&v1alpha1.WorldAssignment{}, third)).To(BeTrue(), "a title has one world")

		f.delete(get[v1alpha1.WorldAssignment](first))
		f.restartManager()
		reconcileGroup()
		Expect(f.isGone(&v1alpha1.WorldAssignment{}, first)).To(BeTrue())
	})

	It("admits only the members to a running world while the group lacks privateWorlds", func() {
		create(2, newAssignment(0, "ada", "Ada"))
		await(first)
		f.startServer(first, 1)
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.PrivateWorlds = v1alpha1.PrivateWorlds{} })
		Expect(members()).To(ConsistOf("Ada"))
		f.delete(newAssignment(0, "ada"))
		Expect(members()).To(BeEmpty())
	})

	It("keeps the place of a world that restarts under its player", func() {
		create(1, newAssignment(0, "ada", "Ada"), newAssignment(1, "ben", "Ben"))
		await(first)
		f.startServer(first, 1)
		await(second)
		f.changeSurvivalImage()
		await(first, second)
		f.finishDrain(first)
		Expect(f.get.serverNames()).To(ConsistOf(first))
		Expect(world(1).Delay).To(Equal(v1alpha1.WakeAfterOtherWorld))
	})

	It("stores the UUID of an online player whom staff assign, and refuses a list with commas", func() {
		create(1)
		id := uuid.New()
		f.proxies.send(proxy, &agentv1alpha1.ProxyReport{Roster: []*agentv1alpha1.RosterEntry{{Player: &agentv1alpha1.Player{Name: "Ada", Uuid: id[:]}}}})
		assign := func(title string, players ...string) *agentv1alpha1.CommandResponse {
			GinkgoHelper()
			session := f.proxies.session(proxy)
			Expect(session.Receive(&agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_CommandRequest{CommandRequest: &agentv1alpha1.CommandRequest{
				Id: title, By: &agentv1alpha1.Player{Name: "Mod"}, Request: &agentv1alpha1.CommandRequest_AssignWorld{AssignWorld: askForWorld("", title, players...).GetAssignWorld()},
			}}})).To(Succeed())
			Expect(f.handler.HandleNext(f.ctx)).To(Succeed())
			for {
				order, err := session.Next(f.ctx)
				Expect(err).NotTo(HaveOccurred())
				if answer := order.GetCommandResponse(); answer != nil {
					return answer
				}
			}
		}
		Expect(assign("eve", "Eve,Ben").GetDetail()).To(Equal("separate the players with spaces, not with commas"))
		Expect(assign("ours", "ada", "Ben").GetWorld().GetPlayers()).To(ConsistOf("ada", "Ben"))
		Expect(get[v1alpha1.WorldAssignment](first).Spec.Players).To(ConsistOf(id.String(), "Ben"))
	})

	It("keeps a running world from the players of an assignment that replaces its own", func() {
		create(2, newAssignment(0, "ada", "Ada"))
		await(first)
		f.startServer(first, 1)
		claim := f.get.claim().UID

		f.delete(newAssignment(0, "ada"))
		f.create(newAssignment(0, "eve", "Eve"))
		Expect(members()).To(BeEmpty())
		Expect(published()).To(BeEmpty())
		expectEnforced("False ClaimOfAnotherWorld: WorldAssignment survival-0: claim survival-0-data holds a world whose title differs")
		f.finishDrain(first)
		await(first)
		Expect(f.get.serverNames()).To(BeEmpty())

		By("restoring the first assignment")
		f.delete(newAssignment(0, "eve"))
		f.create(newAssignment(0, "ada", "Ada"))
		await(first)
		f.startServer(first, 1)
		Expect(members()).To(ConsistOf("Ada"))
		Expect(f.get.claim().UID).To(Equal(claim))
	})

	It("keeps a world running that is given the claim of another title, and offers neither claim for deletion", func() {
		create(2, newAssignment(0, "ben", "Ben"), newAssignment(1, "ada", "Ada"))
		await(first)
		f.startServer(first, 1)
		restore := createRestore("adas", func(r *v1alpha1.Restore) { r.Spec.Source.Title, r.Spec.Repository = "ada", testRepository })
		restore.exit(goodResult)
		Expect(restore.reconcile().succeeded()).To(HaveSuffix("{ordinal: 1, name: adas}"))
		expectEnforced("False DuplicateTitle: WorldAssignment survival-1: claim adas already holds the world with the WorldAssignment's title, so a new world is not created. Put {ordinal: 1, name: adas}")
		Expect(claimStates()).To(HaveEach(claims.InService))

		giveFirstOrdinal("adas")
		Expect(f.get.groupCondition("survival", "StartBlocked")).To(ContainSubstring("claim adas holds another world, and the world with the WorldAssignment's title is on claim survival-0-data"))
		Expect(f.isDeleted(serverKind, first)).To(BeFalse())
		Expect(members()).To(ConsistOf("Ben"))
		Expect(published()).To(ConsistOf(HaveField("Title", "ben")))
		Expect(claimStates()).To(HaveEach(claims.InService))
	})

	It("gives a title no second world at another ordinal", func() {
		create(2, newAssignment(1, "ada", "Ada"))
		createTitledClaim(0, "ada")
		await(second)
		Expect(f.get.groupCondition("survival", "AssignmentsEnforced")).To(MatchRegexp("^False DuplicateTitle: .* Write the WorldAssignment with ordinal 0$"))
		Expect(f.get.serverNames()).To(BeEmpty())
	})

	It("creates no pod on the claim of another title, even if the cache is stale", func() {
		create(2, newAssignment(0, "eve", "Eve"), newAssignment(1, "ben", "Ben"))
		await(first, second)
		f.cache.freeze(&corev1.PersistentVolumeClaim{}, &v1alpha1.WorldAssignment{})
		createTitledClaim(0, "ada")
		f.delete(newAssignment(1, "ben"))
		f.reconcile(serverKind, first)
		Expect(f.get.serverCondition(first, "Accepted")).To(HavePrefix("False ClaimOfAnotherWorld"))
		f.reconcile(serverKind, second)
		Expect(f.get.serverCondition(second, "Accepted")).To(HavePrefix("False WorldNotAssigned"))
		Expect(f.get.pods(naming.RoleServer)).To(BeEmpty())
		Expect(f.isGone(&corev1.PersistentVolumeClaim{}, "survival-1-data")).To(BeTrue())
	})

	It("opens no private world to everybody when the group stops being a pool", func() {
		create(2, newAssignment(0, "ada", "Ada"))
		createTitledClaim(0, "ada")
		await(first)
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.PrivateWorlds = v1alpha1.PrivateWorlds{} })
		expectEnforced("False NoPrivateWorlds")
		Expect(f.get.serverNames()).To(ConsistOf(first), "the free ordinals get no claims")
		f.reconcileAndExpect(serverKind, first, "Accepted", "False ClaimOfAnotherWorld: claim survival-0-data holds a private world")
		Expect(f.get.pods(naming.RoleServer)).To(BeEmpty())
	})

	It("reports what keeps an assignment from its world, and wakes nothing for an old proxy or a window", func() {
		create(2, newAssignment(0, "ada", "Eve"), newAssignment(1, "ada", "Ada"), newAssignment(7, "far", "Ben"))
		createTitledClaim(1, "ada")
		expectEnforced("False DuplicateTitle: WorldAssignment survival-0: WorldAssignment survival-1 has the same title")
		f.delete(newAssignment(0, "ada"))
		expectEnforced("False OrdinalOutOfRange")
		f.delete(newAssignment(7, "far"))
		expectEnforced("True AssignmentsValid")
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) {
			spec.Sleep = v1alpha1.Sleep{AfterSeconds: 60, Awake: []v1alpha1.Window{{Schedule: "* * * * *", DurationSeconds: 3600}}}
		})
		Expect(f.get.groupCondition("survival", "FieldsIgnored")).To(HavePrefix("True WorldsArePrivate"))
		Expect(f.get.serverNames()).To(BeEmpty())
	})

	It("lets worlds wait in order for maxAwake, and puts an empty one to sleep for them", func() {
		create(1, newAssignment(0, "ada", "Ada"), newAssignment(1, "ben", "Ben"), newAssignment(2, "cat", "Cat"))
		await(first)
		f.startServer(first, 1)
		await(third)
		f.clock.Step(time.Second)
		await(second, third)
		Expect(f.get.serverNames()).To(ConsistOf(first))
		Expect(world(1)).To(And(HaveField("State", v1alpha1.WorldWaking), HaveField("Delay", v1alpha1.WakeAfterOtherWorld)))
		Expect(f.get.groupStatus("survival").Phase).To(Equal(v1alpha1.GroupReady))

		for range 10 {
			if !f.isGone(serverKind, first) && f.get.serverStatus(first).Phase != v1alpha1.ServerTerminating {
				f.reportAndReconcile(first, 0)
				await(second, third)
				f.clock.Step(3 * time.Second)
			}
		}
		Expect(f.get.retireReason(first)).To(Equal(v1alpha1.RetireSleep))
		Expect(f.get.serverNames()).To(ConsistOf(first), "a world that saves still has its volume")
		f.agents.confirmSave(first)
		f.reconcile(serverKind, first)
		f.removeServerPod(first)
		await(second, third)
		Expect(f.get.serverNames()).To(ConsistOf(third))
	})

	It("gives each world its own attempts, and takes the place of a failed one", func() {
		create(1, newAssignment(0, "ada", "Ada"), newAssignment(1, "ben", "Ben"))
		// fail awaits a world whose pod never runs, until it has failed that often.
		fail := func(ordinal int, failures int32) {
			GinkgoHelper()
			for i := 0; world(ordinal).Failures < failures; i++ {
				Expect(i).To(BeNumerically("<", 40), "%+v", world(ordinal))
				f.clock.Step(6 * time.Minute)
				await(naming.PersistentServerName("survival", int32(ordinal)))
				f.reconcileAll()
			}
		}
		fail(0, 6)
		Expect(world(0).Delay).To(Equal(v1alpha1.WakeFailed))
		Expect(f.get.groupStatus("survival").Phase).To(Equal(v1alpha1.GroupReady))
		Expect(f.get.groupCondition("survival", "SleepReady")).To(HavePrefix("False WakeFailed: the last server of survival-0 has failed"))
		fail(1, 2)
		Expect(world(1).Delay).NotTo(Equal(v1alpha1.WakeFailed))
		Expect(world(0).Failures).To(BeEquivalentTo(6))

		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.PrivateWorlds.MaxAwake = 2 })
		Expect(world(0).Failures).To(BeZero())
	})

	It("puts the title into a backup and onto a restored claim", func() {
		f.createNetwork()
		group := newPool(1, 1)
		group.Spec.Backup = v1alpha1.BackupPolicy{Repository: testRepository}
		f.create(group, newAssignment(0, "ada", "Ada"))
		createTitledClaim(0, "ada")
		f.storage.bindClaim("1Gi")
		reconcileGroup()
		backup := createBackup("one")
		Expect(backup.job().World.Title).To(Equal("ada"))
		Expect(get[v1alpha1.Backup]("one").Annotations).To(HaveKeyWithValue(v1alpha1.AnnotationWorldTitle, "ada"))
		f.delete(get[corev1.Pod](backup.podName()))
		f.delete(backup.object)
		restore := createRestore("again", func(r *v1alpha1.Restore) { r.Spec.Source.Title = "ada" })
		Expect(restore.job().World.Title).To(Equal("ada"))
		Expect(get[corev1.PersistentVolumeClaim]("again").Annotations).To(HaveKeyWithValue(v1alpha1.AnnotationWorldTitle, "ada"))
	})
})

var _ = Describe("A request for a private world", Label("requests", "private"), func() {
	It("gets the world of its title, or else an ordinal that has no claim", func() {
		hub := f.startRequester()
		f.create(newPool(5, 1))
		createTitledClaim(0, "lost")
		By("a cache that shows neither a claim nor the new assignments")
		f.cache.freeze(&v1alpha1.WorldAssignment{})
		unlabelled := podspec.BuildDataClaim(get[v1alpha1.ServerGroup]("survival"), 1)
		unlabelled.Labels = nil
		f.create(unlabelled, newAssignment(2, "cat", "Cat"))

		Expect(f.sendRequest(hub, askForWorld("1", "ada", "Ada", "Ada"))).To(And(HaveField("World.Name", "survival-3"), HaveField("Created", true)))
		Expect(get[v1alpha1.WorldAssignment]("survival-3").OwnerReferences).To(BeEmpty())
		Expect(f.takeEvents()).To(ContainSubstring("a plugin of hub assigned survival-3"))
		Expect(f.sendRequest(hub, askForWorld("2", "ada", "Eve"))).To(And(
			HaveField("World.Name", "survival-3"), HaveField("World.Players", ConsistOf("Ada")), HaveField("Created", false)))
		Expect(f.sendRequest(hub, askForWorld("3", "lost", "Eve")).GetDetail()).To(HavePrefix("claim survival-0-data holds a world with this title"))
		Expect(f.sendRequest(hub, askForWorld("4", "Ben", "Ben")).GetResult()).To(Equal(agentv1alpha1.Result_RESULT_MALFORMED))
		Expect(f.sendRequest(hub, askForWorld("5", "ben", "Ben")).GetWorld().GetName()).To(Equal("survival-4"))
		Expect(f.sendRequest(hub, askForWorld("6", "dan", "Dan")).GetDetail()).To(HavePrefix("all worlds of survival are taken"))

		By("a command in the game")
		staff := f.proxies.open("front-a", "proxy")
		Expect(staff.Receive(&agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_CommandRequest{CommandRequest: &agentv1alpha1.CommandRequest{
			Id: "1", By: &agentv1alpha1.Player{Name: "Mod"}, Request: &agentv1alpha1.CommandRequest_AssignWorld{AssignWorld: askForWorld("", "dan", "Dan").GetAssignWorld()},
		}}})).To(Succeed())
		edit("survival", func(group *v1alpha1.ServerGroup) { group.Spec.Replicas = new(int32(6)) })
		Expect(f.handler.HandleNext(f.ctx)).To(Succeed())
		Expect(get[v1alpha1.WorldAssignment]("survival-5").Annotations).To(HaveKeyWithValue(v1alpha1.AnnotationRequestedBy, "Mod"))

		edit("survival", func(group *v1alpha1.ServerGroup) { group.Spec.PrivateWorlds.AssignedBy = nil })
		Expect(f.sendRequest(hub, askForWorld("7", "ada", "Ada")).GetDetail()).To(HavePrefix("plugins of group hub are not allowed to assign worlds of survival"))
	})
})
