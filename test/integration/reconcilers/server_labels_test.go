// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"context"
	"strconv"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/throttle"
)

func reportMap(server, name string) {
	GinkgoHelper()
	report := &agentv1alpha1.ServerReport{
		GameState: agentv1alpha1.GameState_GAME_STATE_READY, Forwarding: agentv1alpha1.ForwardingState_FORWARDING_STATE_ACTIVE, Slots: 50, JoinsOpen: true,
	}
	if name != "" {
		report.Labels = map[string]string{"map": name}
	}
	f.agents.send(server, report)
	f.reconcile(serverKind, server)
}

// labelsInDirectory returns the labels that a proxy receives for the only server when it connects.
func labelsInDirectory() map[string]string {
	GinkgoHelper()
	servers := serversInDirectory()
	Expect(servers).To(HaveLen(1))
	return servers[0].GetLabels()
}

// serversInDirectory returns the servers that a proxy receives when it connects.
func serversInDirectory() []*agentv1alpha1.DirectoryServer {
	GinkgoHelper()
	f.reconcile(networkKind, "production")
	f.store.SetProxySettings("front-a", &agentv1alpha1.ProxySettings{})
	session := f.proxies.open("front-a", "front-a")
	defer session.Close()
	ctx, cancel := context.WithTimeout(f.ctx, time.Minute)
	defer cancel()
	for {
		order, err := session.Next(ctx)
		Expect(err).NotTo(HaveOccurred(), "the proxy received no directory")
		if directory := order.GetDirectory(); directory != nil {
			return directory.GetServers()
		}
	}
}

var _ = Describe("The labels of a server", Label("server"), func() {
	It("reach the proxies at once, and the status at a limited rate", func() {
		name := f.startHub(newEphemeralGroup(), 0)[0]
		f.cache.statusWrites = 0
		for i := range 14 {
			f.clock.Step(time.Second)
			reportMap(name, strconv.Itoa(i))
		}
		Expect(f.cache.statusWrites).To(BeZero())
		Expect(f.reconcile(serverKind, name).RequeueAfter).To(BeNumerically("~", time.Second, time.Second), "the postponed write")
		Expect(labelsInDirectory()).To(Equal(map[string]string{"map": "13"}))
		f.reconcileAfter(time.Second, serverKind, name)
		Expect(f.get.serverStatus(name).Labels).To(Equal(map[string]string{"map": "13"}))

		By("restarting the manager")
		f.restartManager()
		f.reconcile(serverKind, name)
		Expect(f.get.serverStatus(name).Labels).To(Equal(map[string]string{"map": "13"}))
		Expect(labelsInDirectory()).To(Equal(map[string]string{"map": "13"}))

		By("removing the last label")
		f.clock.Step(throttle.CountInterval)
		reportMap(name, "")
		Expect(f.get.serverStatus(name).Labels).To(BeEmpty())
		Expect(labelsInDirectory()).To(BeEmpty())
	})
})

var _ = Describe("A server with a readiness gate", Label("server"), func() {
	It("counts as starting, explains its wait, and fails at its deadline", func() {
		const detail = "waiting for a plugin to remove the readiness gate map"
		group := newEphemeralGroup()
		group.Spec.Server.ReadinessGates = []string{"map"}
		first := f.startHub(group, 50)[0]
		editAndReconcile("hub", func(group *v1alpha1.ServerGroup) { group.Spec.Scaling.SpareSlots = new(int32(10)) })
		gated := f.get.serversExcept(first)[0]
		f.runServerPod(gated)
		f.markPodNotReady(gated)
		Expect(get[corev1.Pod](gated).Spec.InitContainers).To(ContainElement(
			HaveField("Env", ContainElement(HaveField("Value", ContainSubstring(`"readinessGates":["map"]`))))))
		wait := func(step time.Duration) {
			f.clock.Step(step)
			f.agents.report(first, 50)
			f.agents.send(gated, &agentv1alpha1.ServerReport{
				GameState: agentv1alpha1.GameState_GAME_STATE_STARTING, Detail: detail, Gated: true, Slots: 50, JoinsOpen: true,
			})
			f.reconcileUntilStable(serverKind, gated)
		}
		for range 4 {
			wait(time.Minute)
			f.reconcileUntilStable(serverGroupKind, "hub")
		}
		Expect(f.get.serverNames()).To(ConsistOf(first, gated))
		Expect(f.get.serverCondition(gated, "Ready")).To(And(HavePrefix("False GameNotReady"), HaveSuffix(detail)))

		wait(time.Minute)
		wait(time.Second)
		Expect(f.get.serverCondition(gated, "Ready")).To(And(HavePrefix("False StartupTimeout"), HaveSuffix("(startupDeadlineSeconds): "+detail)))
	})
})
