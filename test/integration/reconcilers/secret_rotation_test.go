// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"encoding/json"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// The digests of three successive values of the forwarding secret.
const (
	firstDigest  = "digest-1111"
	secondDigest = "digest-2222"
	thirdDigest  = "digest-3333"
)

var _ = Describe("A change of the forwarding secret", Label("network", "rollout", "secret"), func() {
	var proxy, old string

	BeforeEach(func() {
		f.startProxies(1)
		proxy = f.get.proxyNames()[0]
		reportProxySecrets(proxy, firstDigest)
		group := newEphemeralGroup()
		group.Spec.Scaling.MinReplicas = new(int32(1))
		f.createGroup(group)
		old = f.get.activeServers()[0]
		f.startServer(old, 7)
		reportServerSecrets(old, 7, firstDigest, firstDigest)
		Expect(f.get.serverCondition(old, "ForwardingSecretCurrent")).To(HavePrefix("True SecretInUse"))
		Expect(rotationCondition()).To(HavePrefix("False SecretInUse"))
	})

	// retireOld changes the secret and starts a new server, so that the old server retires.
	retireOld := func() string {
		GinkgoHelper()
		reportProxySecrets(proxy, secondDigest, firstDigest)
		reportServerSecrets(old, 7, firstDigest, secondDigest)
		replacement := f.startReplacement(old)
		reportServerSecrets(replacement, 0, secondDigest, secondDigest)
		f.reconcileUntilStable(serverKind, old)
		Expect(f.get.serverStatus(old).Phase).To(Equal(v1alpha1.ServerRetiring))
		return replacement
	}

	It("replaces the servers when the proxies have the new value, and keeps the proxies", func() {
		f.takeEvents()
		reportServerSecrets(old, 7, firstDigest, secondDigest)
		Expect(rotationCondition()).To(And(HavePrefix("True WaitingForProxies: "+old), ContainSubstring("Proxy "+proxy+" does not have the new value yet")))
		Expect(f.reconcile(serverKind, old).RequeueAfter).To(And(BeNumerically(">", 0), BeNumerically("<=", 5*time.Second)))
		Expect(f.get.activeServers()).To(ConsistOf(old))

		replacement := retireOld()
		Expect(rotationCondition()).To(And(HavePrefix("True SecretOutdated: Secret production-forwarding has changed"), ContainSubstring(old)))
		Expect(f.get.serverCondition(old, "ForwardingActive")).To(HavePrefix("True"), "the old server stays reachable")
		Expect(f.takeEvents()).To(And(ContainSubstring("Normal SecretOutdated"), Not(ContainSubstring("Warning")), Not(ContainSubstring("digest-"))))
		Expect(json.Marshal([]any{get[v1alpha1.Network]("production"), f.get.servers()})).NotTo(ContainSubstring("digest-"))

		f.finishRetirement(old, map[string]int32{replacement: 0})
		Expect(rotationCondition()).To(HavePrefix("False SecretInUse"))
		Expect(f.get.groupCondition("hub", "Progressing")).To(HavePrefix("False Settled"))
		f.reconcileUntilStable(proxyGroupKind, "front")
		Expect(f.get.proxyNames()).To(ConsistOf(proxy))
	})

	It("continues after a restart of the manager", func() {
		replacement := retireOld()
		f.restartManager()
		f.reconcileUntilStable(serverKind, old)
		Expect(rotationCondition()).To(HavePrefix("True SecretOutdated"), "nobody has reported yet")
		reportServerSecrets(replacement, 0, secondDigest, secondDigest)
		reportServerSecrets(old, 7, firstDigest, secondDigest)
		Expect(rotationCondition()).To(HavePrefix("True SecretOutdated"), "the proxy has not reported yet")
		Expect(f.get.retireReason(old)).To(Equal(v1alpha1.RetireChangeover))
	})

	It("returns the old servers to service if it is reverted", func() {
		replacement := retireOld()
		reportProxySecrets(proxy, firstDigest, secondDigest)
		reportServerSecrets(replacement, 0, secondDigest, firstDigest)
		reportServerSecrets(old, 7, firstDigest, firstDigest)
		f.reconcileUntilStable(serverKind, old)
		f.resyncHub()
		Expect(f.get.serverStatus(old).Phase).To(Equal(v1alpha1.ServerReady))
		Expect(f.get.retireReason(replacement)).To(Equal(v1alpha1.RetireChangeover))
	})

	It("also replaces the new servers after a second change", func() {
		replacement := retireOld()
		reportProxySecrets(proxy, thirdDigest, secondDigest, firstDigest)
		reportServerSecrets(replacement, 0, secondDigest, thirdDigest)
		Expect(rotationCondition()).To(And(HavePrefix("True SecretOutdated"), ContainSubstring(old), ContainSubstring(replacement)))
		Expect(f.get.activeServersExcept(old, replacement)).To(HaveLen(1), "a server with the third value is created")
	})

	It("restarts a world", func() {
		f.createGroup(newPersistentGroup(1))
		f.startServer("survival-0", 0)
		reportServerSecrets("survival-0", 0, firstDigest, secondDigest)
		Expect(f.get.terminatingServers()).To(BeEmpty(), "the proxy could not reach the restarted world")
		reportProxySecrets(proxy, secondDigest, firstDigest)
		reportServerSecrets("survival-0", 0, firstDigest, secondDigest)
		Expect(f.get.terminatingServers()).To(ConsistOf("survival-0"))
	})

	It("does not count the seats of a server whose secret a proxy lacks", func() {
		Expect(f.get.groupStatus("hub").FreeSlots).To(HaveValue(BeEquivalentTo(43)))
		reportProxySecrets(proxy, secondDigest)
		reportServerSecrets(old, 7, firstDigest, secondDigest)
		Expect(f.get.serverCondition(old, "ForwardingActive")).To(HavePrefix("False SecretMismatch: proxy " + proxy))
		Expect(rotationCondition()).To(HavePrefix("True SecretMismatch: " + old))
		Expect(f.get.groupStatus("hub").FreeSlots).To(HaveValue(BeZero()))

		By("adding the old value as the key previous")
		reportProxySecrets(proxy, secondDigest, firstDigest)
		reportServerSecrets(old, 7, firstDigest, secondDigest)
		Expect(f.get.groupStatus("hub").FreeSlots).To(HaveValue(BeEquivalentTo(43)))
	})

	DescribeTable("does not count the seats of a server at which a login has failed", func(state agentv1alpha1.ForwardingState, want string) {
		f.proxies.send(proxy, &agentv1alpha1.ProxyReport{ForwardingProblems: []*agentv1alpha1.ForwardingProblem{{Server: old, State: state}}})
		reportServerSecrets(old, 7, firstDigest, firstDigest)
		Expect(f.get.serverCondition(old, "ForwardingActive")).To(HavePrefix(want))
		Expect(f.get.groupStatus("hub").FreeSlots).To(HaveValue(BeZero()))
	},
		Entry("because the game has another secret", agentv1alpha1.ForwardingState_FORWARDING_STATE_WRONG_SECRET, "False SecretRejected"),
		Entry("because the game does not use forwarding", agentv1alpha1.ForwardingState_FORWARDING_STATE_NOT_ACTIVE, "False NotForwarding"),
	)

	It("replaces nothing and counts all seats while a proxy reports no digests", func() {
		reportProxySecrets(proxy)
		reportServerSecrets(old, 7, firstDigest, secondDigest)
		Expect(rotationCondition()).To(And(HavePrefix("True WaitingForProxies"), ContainSubstring("Proxy "+proxy+" is too old")))
		Expect(f.get.activeServers()).To(ConsistOf(old))
		Expect(f.get.groupStatus("hub").FreeSlots).To(HaveValue(BeEquivalentTo(43)))
	})

	It("keeps and counts a server whose agent reports no digests", func() {
		reportProxySecrets(proxy, secondDigest)
		reportServerSecrets(old, 7, "", "")
		Expect(f.get.activeServers()).To(ConsistOf(old))
		Expect(f.get.groupStatus("hub").FreeSlots).To(HaveValue(BeEquivalentTo(43)))
	})

	It("replaces nothing while the Secret has no value", func() {
		reportServerSecrets(old, 7, firstDigest, "")
		Expect(f.get.serverCondition(old, "ForwardingSecretCurrent")).To(HavePrefix("False SecretMissing"))
		Expect(f.get.activeServers()).To(ConsistOf(old))
		Expect(f.get.groupStatus("hub").FreeSlots).To(HaveValue(BeEquivalentTo(43)))
	})
})

// reportProxySecrets sends a proxy report with the digests of its forwarding secrets.
func reportProxySecrets(pod string, digests ...string) {
	GinkgoHelper()
	f.proxies.report(pod, 0)
	f.proxies.send(pod, &agentv1alpha1.ProxyReport{SecretDigests: digests})
}

// reportServerSecrets sends an agent report with the digests of the game's secret and of the mounted
// secret. It then reconciles the Server and its group.
func reportServerSecrets(name string, players int32, used, mounted string) {
	GinkgoHelper()
	f.agents.send(name, &agentv1alpha1.ServerReport{
		GameState: agentv1alpha1.GameState_GAME_STATE_READY, Forwarding: agentv1alpha1.ForwardingState_FORWARDING_STATE_ACTIVE,
		Online: players, Slots: 50, JoinsOpen: true, SecretDigest: used, MountedSecretDigest: mounted,
	})
	f.reconcileUntilStable(serverKind, name)
	f.reconcileUntilStable(serverGroupKind, get[v1alpha1.Server](name).Spec.GroupRef.Name)
}

// rotationCondition reconciles the Network and returns its condition ForwardingSecretRotating.
func rotationCondition() string {
	GinkgoHelper()
	f.reconcileUntilStable(networkKind, "production")
	return f.get.networkCondition("production", "ForwardingSecretRotating")
}
