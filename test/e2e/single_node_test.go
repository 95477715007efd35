// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

// cpuHogs runs 24 busy loops, and requests half of two cores.
const cpuHogs = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: hogs, namespace: default}
spec:
  replicas: 4
  selector: {matchLabels: {app: hogs}}
  template:
    metadata: {labels: {app: hogs}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: loops
        image: spawnery.test/double:shell
        command: [/bin/sh, -c, "for i in 1 2 3 4 5 6; do while :; do :; done & done; wait"]
        resources: {requests: {cpu: 250m}}
`

// The first spec is also a benchmark. It asserts that everything recovers without a manual step, and no time.
var _ = Describe("A single node", Label("platforms", slowLabel, ownTargetLabel), func() {
	It("recovers from each incident, beside a plain Deployment", func(ctx SpecContext) {
		n := startSingleNode(ctx)
		n.expectHealth(ctx)
		table := []string{fmt.Sprintf("%-24s %14s %14s %14s %14s", "incident", "exposed world", "sleeping world", "lobby", "Deployment")}
		for _, incident := range []struct {
			name  string
			cause func(context.Context) [4]float64
		}{
			{"kubelet eviction", n.evict},
			{"drain and uncordon", n.drain},
			{"orderly reboot", n.reboot},
			{"kill during a backup", n.killDuringBackup},
			{"worst of six stalls", n.stall},
		} {
			By(incident.name)
			row := incident.cause(ctx)
			table = append(table, fmt.Sprintf("%-24s %14.1f %14.1f %14.1f %14.1f", incident.name, row[0], row[1], row[2], row[3]))
			GinkgoWriter.Println(table[len(table)-1])
			n.expectHealth(ctx)
		}
		AddReportEntry("seconds until a player joins again", strings.Join(table, "\n"))
	})

	It("keeps its containers and players while other pods saturate its CPU", func(ctx SpecContext) {
		n := startSingleNode(ctx)
		n.playDuring(ctx, func() {
			ours := func() []string {
				return append(runningContainers(ctx, inSystem), runningContainers(ctx, inNetwork, "-l", naming.LabelManagedBy)...)
			}
			before := ours()
			Expect(len(before)).To(BeNumerically(">", len(n.sides)))
			DeferCleanup(kubectl, "delete", "deployment/hogs", "-n", "default")
			apply(ctx, cpuHogs)
			kubectl(ctx, "rollout", "status", "deployment/hogs", "-n", "default", timeoutArg)
			Consistently(ctx, ours).WithTimeout(10 * time.Minute).WithPolling(30 * time.Second).Should(ContainElements(before))
		})
	})
})

// evict counts from the end of each game. The sleeping world has no pod, so its time is that of a wake.
func (n *singleNode) evict(ctx context.Context) [4]float64 {
	limit := `{"limits":{"ephemeral-storage":"` + framework.StorageLimit + `"}}`
	patchGroup(ctx, exposedWorld, `{"spec":{"resources":`+limit+`}}`)
	patchGroup(ctx, foyer, `{"spec":{"scaling":{"maxReplicas":2},"resources":`+limit+`}}`)
	kubectl(ctx, "set", "resources", "deployment/"+plainGame, inNetwork, "--limits=ephemeral-storage="+framework.StorageLimit)
	pods := map[string]string{}
	for side, label := range map[string]string{exposedWorld: naming.LabelGroup, foyer: naming.LabelGroup, plainGame: "plain"} {
		Eventually(ctx, func(g Gomega) {
			var found corev1.PodList
			g.Expect(cluster.List(ctx, &found, client.MatchingLabels{label: side})).To(Succeed())
			g.Expect(found.Items).To(HaveLen(1))
			g.Expect(podstatus.Available(&found.Items[0])).To(BeTrue())
			g.Expect(found.Items[0].Spec.Containers[0].Resources.Limits).To(HaveKey(corev1.ResourceEphemeralStorage))
			pods[side] = string(found.Items[0].UID)
		}).Should(Succeed(), side)
	}
	return n.timeToJoin(ctx, func(side string) {
		if uid := pods[side]; uid != "" {
			Expect(cluster.ProvokeEviction(ctx, uid, "double")).To(Succeed())
		}
	})
}

// drain counts from the uncordon.
func (n *singleNode) drain(ctx context.Context) [4]float64 {
	drained := make(chan error, 1)
	n.playDuring(ctx, func() {
		waitUntilProtected(ctx, exposedWorld, exposedWorld+"-0")
		waitUntilProtected(ctx, sleepingWorld, sleepingWorld+"-0")
		waitUntilProtected(ctx, foyer, waitForSize(ctx, foyer, 1)[0])
		go func() { drained <- drainNode(ctx, onlyNode, "", "--timeout=5m") }()
		Eventually(ctx, runningContainers).WithArguments("-n", "kube-system", "-l", "k8s-app=kube-dns").WithPolling(time.Second).Should(BeEmpty())

		By("making agents and proxies reconnect without DNS")
		killProcess(string(managerPod(ctx).UID), "manager")
		Consistently(ctx, drained).WithTimeout(30 * time.Second).ShouldNot(Receive())
	})
	Eventually(ctx, drained).Should(Receive(Succeed()))
	Expect(runningContainers(ctx, "--all-namespaces")).To(BeEmpty())
	kubectl(ctx, "uncordon", onlyNode)
	return n.timeToJoin(ctx, nil)
}

func (n *singleNode) reboot(ctx context.Context) [4]float64 {
	Expect(cluster.ShutDown(ctx, testCluster(), onlyNode)).To(Succeed())
	return n.boot(ctx)
}

func (n *singleNode) killDuringBackup(ctx context.Context) [4]float64 {
	backup := &frozenBackup{namespace: framework.Namespace, server: exposedWorld + "-0"}
	backup.start(ctx)
	controlCluster(ctx, "node", "stop", "1")
	return n.boot(ctx)
}

// boot counts from the start of the node's components.
func (n *singleNode) boot(ctx context.Context) [4]float64 {
	controlCluster(ctx, "node", "start", "1")
	return n.timeToJoin(ctx, nil)
}

// stall returns the longest times after the end of a stall.
func (n *singleNode) stall(ctx context.Context) [4]float64 {
	var worst [4]float64
	manager := runningContainers(ctx, inSystem)
	DeferCleanup(controlCluster, "component", "resume", "kube-apiserver")
	for range 6 {
		waitForWorld(ctx, sleepingWorld, 0, v1alpha1.WorldAsleep)
		controlCluster(ctx, "component", "pause", "kube-apiserver")
		time.Sleep(20 * time.Second)
		controlCluster(ctx, "component", "resume", "kube-apiserver")
		for side, seconds := range n.timeToJoin(ctx, nil) {
			worst[side] = max(worst[side], seconds)
		}
	}
	Expect(runningContainers(ctx, inSystem)).To(And(HaveLen(1), Equal(manager)), "the kubelet must not restart the manager")
	return worst
}
