// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"regexp"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/testing/auditlog"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

var _ = Describe("An upgrade of Kubernetes or Minecraft", Label("platforms", slowLabel), func() {
	It("restarts no manager that may wait for the API server", func(ctx SpecContext) {
		setVariable := func(ctx SpecContext, value string) {
			kubectl(ctx, "set", "env", "-n", "spawnery-system", "deployment/spawnery-manager", "LEADER_ELECT_RENEW_DEADLINE"+value)
			kubectl(ctx, "rollout", "status", "-n", "spawnery-system", "deployment/spawnery-manager", timeoutArg)
		}
		DeferCleanup(setVariable, "-")
		setVariable(ctx, "=107s")
		Eventually(ctx, kubectl).WithArguments("get", "lease/spawnery-manager", "-n", "spawnery-system", "-o", "jsonpath={.spec.leaseDurationSeconds}").Should(Equal("128"))
		// A restart inside the container leaves the restart count unchanged, but each process has its own identity.
		holderOfLease := []string{"get", "lease/spawnery-manager", inSystem, "-o", "jsonpath={.spec.holderIdentity}"}
		leader := kubectl(ctx, holderOfLease...)
		Expect(leader).NotTo(BeEmpty())
		players := startScenario(ctx)
		joinBots(ctx, players, "Ada")

		controlCluster(ctx, "component", "kill", "kube-apiserver")
		Consistently(ctx, players.Disconnected).WithTimeout(time.Minute).Should(Succeed())
		restartAPIServer(ctx)

		By("checking that the audit excuses no missing permission, and no later denial")
		call := auditlog.Call{User: managerAccount, Verb: "list", Resource: "persistentvolumeclaims", At: apiServerStarts[0].from.Add(time.Millisecond)}
		missing, later := call, call
		missing.Verb, later.At = "delete", time.Now()
		Expect(cameTooEarly(ctx, call)).To(BeTrue())
		Expect(cameTooEarly(ctx, missing)).To(BeFalse())
		Expect(cameTooEarly(ctx, later)).To(BeFalse())

		applyBoost(ctx, 1, time.Now().Add(time.Hour))
		waitForSize(ctx, hub, minLobbies+1)
		Expect(kubectl(ctx, holderOfLease...)).To(Equal(leader), "the same process must hold the Lease")
		Expect(cluster.ManagerPods(ctx)).To(ConsistOf(HaveField("Status.ContainerStatuses", ConsistOf(HaveField("RestartCount", BeZero())))))
	})

	It("gives no world an unsupported Minecraft until the owner runs the suggested command", func(ctx SpecContext) {
		const group, world = "held", "held-0"
		network := startWorldNetwork(ctx, group, map[string]string{group: guestbookGame + "\n  - {name: VERSION, value: '26.2'}\n  sleep: {afterSeconds: 5}"})
		network.waitForFirstSleep(ctx, group, 0)
		kubectl(ctx, "patch", "servergroup", group, inNetwork, "--type=json", "-p", `[{"op":"replace","path":"/spec/env/3/value","value":"99.1"}]`)
		eventuallyGroup(ctx, group).Should(haveCondition(v1alpha1.ConditionProgressing, v1alpha1.ReasonVersionHeld))

		By("waking the world with its old version")
		Expect(network.players(group).JoinGroup(ctx, timeout, "Ada", group)).To(Equal(world))
		versionOfPod := []string{"get", "pod", world, inNetwork, "-o", `jsonpath={.spec.containers[0].env[?(@.name=="VERSION")].value}`}
		Expect(kubectl(ctx, versionOfPod...)).To(Equal("26.2"))
		eventuallyGroup(ctx, group).Should(HaveField("Status.Worlds", ConsistOf(HaveField("Protocol", framework.MinestomVersion.Protocol))))

		By("confirming the change")
		status, err := spawnery(ctx, "status", group)
		Expect(err).NotTo(HaveOccurred())
		old := podUID(ctx, world)
		Expect(errorOf(spawnery(ctx, "wake", world))).To(Succeed())
		kubectl(ctx, strings.Fields(findIn(status, regexp.MustCompile(`run: kubectl (.*)`)))...)
		waitForNewPod(ctx, world, old)
		Expect(kubectl(ctx, versionOfPod...)).To(Equal("99.1"))
	})
})
