// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/testing/auditlog"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

// handoverLimit is the longest time from a fault of the leader until a group scales again.
const handoverLimit = 20 * time.Second

// leaderFault makes the leader fail. It returns a function that ends the fault.
type leaderFault func(ctx context.Context, leader *corev1.Pod) (end func(context.Context))

var _ = Describe("A standby manager", Label("manager", slowLabel), orderHandover, Ordered, ContinueOnFailure, func() {
	BeforeAll(func(ctx SpecContext) {
		DeferCleanup(func(ctx context.Context) {
			kubectl(ctx, "delete", "poddisruptionbudget", framework.Manager, inSystem, "--ignore-not-found")
			kubectl(ctx, "apply", "-k", operatorOverlay)
			kubectl(ctx, "rollout", "status", managerDeployment, inSystem, timeoutArg)
			managerPod(ctx)
		})
		kubectl(ctx, "apply", "-k", "testdata/standby")
		kubectl(ctx, "rollout", "status", managerDeployment, inSystem, timeoutArg)
	})

	DescribeTable("takes over within 20 seconds and creates nothing twice", func(ctx SpecContext, fault leaderFault) {
		leader := waitForLeaderAndStandby(ctx)
		players := startScenario(ctx)
		names := botNames(minLobbies*seatsPerServer - 1)
		joinBots(ctx, players, names[:3]...)
		Eventually(ctx, cluster.PlayerCount).Should(Equal(3))
		before, oldLease := snapshotUIDs(ctx), managerLease(ctx)
		Expect(framework.HolderPod(oldLease)).To(Equal(leader.Name))

		By("making the leader fail, and filling the lobbies meanwhile")
		endFault := fault(ctx, leader)
		failedAt := time.Now()
		joinBots(ctx, players, names[3:]...)

		// A manager scales for demand only if it holds the lease and all lobbies have reported to it.
		By("waiting for a third lobby")
		waitForServers(ctx, hub, "a third lobby", func(_ []string, all []v1alpha1.Server) bool { return len(all) > minLobbies })
		handover, newLease := time.Since(failedAt), managerLease(ctx)
		Expect(newLease.Spec.HolderIdentity).NotTo(Equal(oldLease.Spec.HolderIdentity))
		electedAt := newLease.Spec.AcquireTime.Time
		AddReportEntry("hand-over", "lease after "+electedAt.Sub(failedAt).Round(100*time.Millisecond).String()+
			", new server after "+handover.Round(100*time.Millisecond).String())

		By("ending the fault")
		endFault(ctx)
		waitForSize(ctx, hub, minLobbies+1)
		after := snapshotUIDs(ctx)
		Expect(before.DeletedOrReplaced(after)).To(BeEmpty())
		expectStableNetwork(ctx, after, players)
		Eventually(ctx, cluster.PlayerCount).Should(Equal(len(names)))

		var created []string
		for _, call := range managerWritesSince(failedAt) {
			if call.Verb == "create" && (call.Resource == "servers" || call.Resource == "pods") {
				created = append(created, call.Resource)
			}
			// The old leader's pod can win the lease again after its manager has restarted.
			if call.Pod == leader.Name && framework.HolderPod(newLease) != leader.Name {
				Expect(call.At).To(BeTemporally("<", electedAt), "the old leader wrote: %s %s", call.Verb, call.URI)
			}
		}
		Expect(created).To(ConsistOf("servers", "pods"))
		Expect(handover).To(BeNumerically("<", handoverLimit))
	},
		Entry("when the leader is killed", leaderFault(killLeader)),
		Entry("when the leader is paused", leaderFault(pauseLeader)),
		Entry("when the leader is cut off", leaderFault(cutOffLeader)),
		Entry("in a rolling update", leaderFault(rollManagers)),
	)

	It("sees changes within 20 seconds after a long outage of the API server", func(ctx SpecContext) {
		leader := waitForLeaderAndStandby(ctx)
		players := startScenario(ctx)
		joinBots(ctx, players, botNames(2)...)
		DeferCleanup(replaceManagerPod, leader.Name)

		By("stopping the API server for a minute")
		controlCluster(ctx, "component", "kill", "kube-apiserver")
		Consistently(ctx, players.Disconnected).WithTimeout(time.Minute).Should(Succeed())
		restartAPIServer(ctx)
		// Kubernetes' own caches would need up to two minutes.
		for _, name := range []string{"kube-controller-manager", "kube-scheduler", "kubelet", "kube-proxy"} {
			controlCluster(ctx, "component", "restart", name)
		}

		// To create the pod, the manager must see the boost and then its own Server.
		By("boosting the lobbies")
		boostedAt := time.Now()
		applyBoost(ctx, 1, boostedAt.Add(time.Hour))
		Eventually(ctx, cluster.Servers).WithArguments(hub).WithTimeout(handoverLimit).
			Should(SatisfyAll(HaveLen(minLobbies+1), HaveEach(HaveField("Status.PodUID", Not(BeEmpty())))))
		AddReportEntry("new pod after", time.Since(boostedAt).Round(100*time.Millisecond))
		waitForSize(ctx, hub, minLobbies+1)
	})
})

func killLeader(_ context.Context, leader *corev1.Pod) func(context.Context) {
	killProcess(string(leader.UID), "manager")
	return func(context.Context) {}
}

func pauseLeader(_ context.Context, leader *corev1.Pod) func(context.Context) {
	pid := findProcess(string(leader.UID), "manager")
	Expect(syscall.Kill(pid, syscall.SIGSTOP)).To(Succeed())
	DeferCleanup(replaceManagerPod, leader.Name)
	return func(ctx context.Context) {
		Expect(syscall.Kill(pid, syscall.SIGCONT)).To(Succeed())
		// The manager restarts inside its container, and keeps its PID.
		Eventually(ctx, cluster.Kubectl).WithArguments("", "logs", leader.Name, inSystem).WithPolling(time.Second).
			Should(MatchRegexp(`leader election lost.*; restarting in place(?s:.*)Attempting to acquire leader lease`), "the resumed manager must restart")
	}
}

// cutOffLeader drops all packets in the network namespace of the leader's pod.
func cutOffLeader(ctx context.Context, leader *corev1.Pod) func(context.Context) {
	// The sandbox keeps the namespace while the manager restarts.
	sandbox := strconv.Itoa(findProcess(string(leader.UID), "pause"))
	nft := func(ctx context.Context, rules string) {
		command := exec.CommandContext(ctx, "nsenter", "--target", sandbox, "--net", "nft", "--file", "-")
		command.Stdin = strings.NewReader(rules)
		output, err := command.CombinedOutput()
		Expect(err).NotTo(HaveOccurred(), "%s", output)
	}
	DeferCleanup(replaceManagerPod, leader.Name)
	nft(ctx, `table inet cut {
	chain incoming { type filter hook input priority 0; policy drop; }
	chain outgoing { type filter hook output priority 0; policy drop; }
}
`)
	return func(ctx context.Context) { nft(ctx, "delete table inet cut\n") }
}

// rollManagers starts a rolling update, and returns when it reaches the leader.
func rollManagers(ctx context.Context, leader *corev1.Pod) func(context.Context) {
	kubectl(ctx, "rollout", "restart", managerDeployment, inSystem)
	Eventually(ctx, cluster.ManagerPods).ShouldNot(ContainElement(
		SatisfyAll(HaveField("Name", leader.Name), HaveField("DeletionTimestamp", BeNil()))))
	return func(ctx context.Context) {
		kubectl(ctx, "rollout", "status", managerDeployment, inSystem, timeoutArg)
	}
}

// replaceManagerPod deletes a pod, so that neither its fault nor its restart back-off affects the
// next spec.
func replaceManagerPod(ctx context.Context, name string) {
	kubectl(ctx, "delete", "pod", name, inSystem, "--grace-period=1", timeoutArg)
}

// waitForLeaderAndStandby waits until two managers are ready on different nodes and one of them
// holds the lease. It returns that one.
func waitForLeaderAndStandby(ctx context.Context) *corev1.Pod {
	GinkgoHelper()
	var leader corev1.Pod
	Eventually(ctx, func(g Gomega) {
		pods, err := cluster.ManagerPods(ctx)
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(pods).To(HaveLen(2))
		g.Expect(pods).To(HaveEach(SatisfyAll(
			HaveField("DeletionTimestamp", BeNil()),
			HaveField("Status.ContainerStatuses", ConsistOf(HaveField("Ready", true))))))
		g.Expect(pods[0].Spec.NodeName).NotTo(Equal(pods[1].Spec.NodeName))
		g.Expect(pods).To(ContainElement(HaveField("Name", framework.HolderPod(managerLease(ctx))), &leader))
	}).Should(Succeed())
	return &leader
}

func managerLease(ctx context.Context) *coordinationv1.Lease {
	GinkgoHelper()
	var lease coordinationv1.Lease
	Expect(cluster.Get(ctx, client.ObjectKey{Namespace: framework.SystemNamespace, Name: framework.Manager}, &lease)).To(Succeed())
	return &lease
}

// managerWritesSince returns the writes of all managers from the audit log. It omits token reviews,
// which store nothing, and the Lease and the events of leader election.
func managerWritesSince(start time.Time) []auditlog.Call {
	GinkgoHelper()
	return slices.DeleteFunc(managerCalls(), func(call auditlog.Call) bool {
		isElection := call.Namespace == framework.SystemNamespace && (call.Resource == "leases" || call.Resource == "events")
		return !strings.HasPrefix(call.Pod, framework.Manager) || call.At.Before(start) ||
			slices.Contains([]string{"get", "list", "watch"}, call.Verb) || call.Resource == "tokenreviews" || isElection
	})
}
