// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"context"
	"fmt"
	"maps"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/testing/kubelet"
)

// These steps combine the fakes with reconciles.

// runServerPod creates and runs a Server's pod, and reconciles the Server.
func (f *fixture) runServerPod(name string) {
	GinkgoHelper()
	f.reconcileUntilStable(serverKind, name)
	f.kubelet.runPod(name)
	f.reconcileUntilStable(serverKind, name)
}

// reportAndReconcile reports a server's player count and reconciles the Server.
func (f *fixture) reportAndReconcile(name string, players int32) {
	GinkgoHelper()
	f.agents.report(name, players)
	f.reconcileUntilStable(serverKind, name)
}

// exitAndReconcile makes a server's game exit with this code and reconciles the Server.
func (f *fixture) exitAndReconcile(name string, code int32) {
	GinkgoHelper()
	f.kubelet.exitGame(name, code)
	f.reconcileUntilStable(serverKind, name)
}

// deleteServer deletes and reconciles a Server.
func (f *fixture) deleteServer(name string) {
	GinkgoHelper()
	f.delete(get[v1alpha1.Server](name))
	f.reconcileUntilStable(serverKind, name)
}

// removeServerPod removes a Server's pod and reconciles the Server.
func (f *fixture) removeServerPod(name string) {
	GinkgoHelper()
	f.kubelet.removePod(name)
	f.reconcileUntilStable(serverKind, name)
}

// startServer creates and runs a Server's pod, reports the player count, and expects the phase
// Ready.
func (f *fixture) startServer(name string, players int32) {
	GinkgoHelper()
	f.runServerPod(name)
	f.reportAndReconcile(name, players)
	Expect(f.get.serverStatus(name).Phase).To(Equal(v1alpha1.ServerReady))
}

// runProxies runs all proxy pods and reconciles the ProxyGroup "front".
func (f *fixture) runProxies() {
	GinkgoHelper()
	for _, name := range f.get.proxyNames() {
		f.kubelet.runPod(name)
	}
	f.reconcileUntilStable(proxyGroupKind, "front")
}

// terminateContainer marks a container as terminated and reconciles the Server. Unless
// restartPolicy is Never, the container is in CrashLoopBackOff.
func (f *fixture) terminateContainer(
	name string, statuses func(*corev1.PodStatus) *[]corev1.ContainerStatus,
	container string, termination corev1.ContainerStateTerminated,
) {
	GinkgoHelper()
	f.kubelet.setPodStatus(name, func(pod *corev1.Pod) {
		*statuses(&pod.Status) = []corev1.ContainerStatus{kubelet.Exited(pod, container, termination)}
		pod.Status.Conditions = nil
	})
	f.reconcileUntilStable(serverKind, name)
}

// resyncHub advances the clock by five seconds, the interval of a group's periodic reconcile, and
// reconciles the group "hub".
func (f *fixture) resyncHub() {
	GinkgoHelper()
	f.reconcileAfter(5*time.Second, serverGroupKind, "hub")
}

// advanceHub advances the clock, reports the player counts, and reconciles those Servers and the
// group "hub".
func (f *fixture) advanceHub(step time.Duration, players map[string]int32) {
	GinkgoHelper()
	f.clock.Step(step)
	for name, n := range players {
		f.reportAndReconcile(name, n)
	}
	f.reconcileUntilStable(serverGroupKind, "hub")
}

func initContainers(status *corev1.PodStatus) *[]corev1.ContainerStatus {
	return &status.InitContainerStatuses
}

func mainContainers(status *corev1.PodStatus) *[]corev1.ContainerStatus {
	return &status.ContainerStatuses
}

func (f *fixture) editSurvival(change func(*v1alpha1.ServerGroupSpec)) {
	GinkgoHelper()
	editAndReconcile("survival", func(g *v1alpha1.ServerGroup) { change(&g.Spec) })
}

// markPodNotReady changes only the pod's Ready condition, as the node controller would, and
// reconciles the Server.
func (f *fixture) markPodNotReady(name string) {
	GinkgoHelper()
	f.kubelet.setPodStatus(name, func(pod *corev1.Pod) {
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse}}
	})
	f.reconcileUntilStable(serverKind, name)
}

// assignClaims sets a group's storage.existingClaims and reconciles the group.
func (f *fixture) assignClaims(group string, names map[int32]string) {
	GinkgoHelper()
	editAndReconcile(group, func(g *v1alpha1.ServerGroup) {
		g.Spec.Storage.ExistingClaims = nil
		for ordinal, name := range names {
			g.Spec.Storage.ExistingClaims = append(g.Spec.Storage.ExistingClaims, v1alpha1.ExistingClaim{Ordinal: &ordinal, Name: name})
		}
	})
}

// expectWaitForClaim checks that a Server reports a problem, and has no pod and no deadline.
func (f *fixture) expectWaitForClaim(server, problem string) {
	GinkgoHelper()
	f.reconcileAndExpect(serverKind, server, "Accepted", "False "+problem)
	Expect(f.get.serverStatus(server).StartedAt).To(BeNil(), "the startup deadline has not started")
	Expect(f.isGone(&corev1.Pod{}, server)).To(BeTrue(), "the Server has no pod")
}

// sendRequest sends a plugin's request from a server, lets the handler process it, and returns the
// response.
func (f *fixture) sendRequest(server string, request *agentv1alpha1.PluginRequest) *agentv1alpha1.PluginResponse {
	GinkgoHelper()
	session := f.agents.session(server)
	Expect(session.Receive(&agentv1alpha1.ServerMessage{Message: &agentv1alpha1.ServerMessage_PluginRequest{PluginRequest: request}})).To(Succeed())
	ctx, cancel := context.WithTimeout(f.ctx, 30*time.Second)
	defer cancel()
	Expect(f.handler.HandleNext(ctx)).To(Succeed())
	for {
		order, err := session.Next(ctx)
		Expect(err).NotTo(HaveOccurred(), "the agent received no response")
		if response := order.GetPluginResponse(); response != nil {
			Expect(response.GetId()).To(Equal(request.GetId()))
			return response
		}
	}
}

// finishDrain completes the deletion of a Server: the player leaves, the world is saved, and the
// pod is removed.
func (f *fixture) finishDrain(name string) {
	GinkgoHelper()
	f.reconcileUntilStable(serverKind, name)
	Expect(f.get.serverStatus(name).Phase).To(Equal(v1alpha1.ServerDraining), "the server is drained first")
	f.reportAndReconcile(name, 0)
	f.agents.confirmSave(name)
	f.reconcile(serverKind, name)
	f.removeServerPod(name)
	Expect(f.isGone(serverKind, name)).To(BeTrue())
	f.reconcileUntilStable(serverGroupKind, "survival")
}

func (f *fixture) changeSurvivalImage() {
	GinkgoHelper()
	editAndReconcile("survival", func(g *v1alpha1.ServerGroup) { g.Spec.Image = "ghcr.io/spawnery/purpur:26.4-0.1.0" })
}

// startServerOn is like startServer, on the given node.
func (f *fixture) startServerOn(name, node string, players int32) {
	GinkgoHelper()
	f.reconcileUntilStable(serverKind, name)
	f.kubelet.bind(name, node)
	f.startServer(name, players)
}

func (f *fixture) nodeDrainingCondition() string {
	GinkgoHelper()
	return f.get.groupCondition("hub", "NodeDraining")
}

// resyncHubWithPlayers is like resyncHub, but first reports the player counts so that they are not
// stale.
func (f *fixture) resyncHubWithPlayers(players map[string]int32) {
	GinkgoHelper()
	f.clock.Step(5 * time.Second)
	for name, count := range players {
		f.agents.report(name, count)
	}
	f.reconcileUntilStable(serverGroupKind, "hub")
}

// repeatReport calls report and reconciles the Server every five seconds, for the given duration.
func (f *fixture) repeatReport(name string, duration time.Duration, report func()) {
	GinkgoHelper()
	for end := f.clock.Now().Add(duration); f.clock.Now().Before(end); {
		f.clock.Step(5 * time.Second)
		report()
		f.reconcileUntilStable(serverKind, name)
	}
}

// expectHungServerReplaced checks that a hung server has failed, is drained, and has a replacement.
func (f *fixture) expectHungServerReplaced(name string) {
	GinkgoHelper()
	status := f.get.serverStatus(name)
	Expect(status.Phase).To(Equal(v1alpha1.ServerFailed))
	Expect(formatCondition(status.Conditions, "Ready")).To(HavePrefix("False Unresponsive: The game has not responded to its agent for 5m0s"))
	Expect(status.Registered).To(HaveValue(BeFalse()))
	Expect(status.DrainStartedAt).NotTo(BeNil(), "the proxies move the players")
	Expect(get[corev1.Pod](name).DeletionTimestamp).To(BeNil(), "the pod is kept for debugging")
	f.reconcileAfter(10*time.Second, serverGroupKind, "hub")
	Expect(f.get.serversExcept(name)).To(HaveLen(1), "a replacement is created")
	Expect(f.get.groupStatus("hub").ConsecutiveFailures).To(HaveValue(BeZero()), "the server had started")
}

func (f *fixture) sweepOrphans(c client.Client) error {
	f.sweeper.Client = namespacedClient{c, f.namespace}
	return f.sweeper.Sweep(f.ctx)
}

// reconcileAll reconciles the group "survival" and its Servers, and returns the shortest
// RequeueAfter. It also reports zero players for each Ready server and removes terminating pods.
func (f *fixture) reconcileAll() time.Duration {
	GinkgoHelper()
	var due time.Duration
	for range 4 {
		for _, server := range f.get.servers() {
			if server.Status.Phase == v1alpha1.ServerReady {
				f.agents.report(server.Name, 0)
			}
		}
		due = f.reconcileUntilStable(serverGroupKind, "survival").RequeueAfter
		for _, server := range f.get.servers() {
			requeue := f.reconcileUntilStable(serverKind, server.Name)
			if !f.isGone(serverKind, server.Name) {
				due = result.Soonest(due, requeue.RequeueAfter)
			}
		}
		for _, pod := range f.get.pods(naming.RoleServer) {
			if pod.DeletionTimestamp != nil {
				Expect(client.IgnoreNotFound(f.Client.Delete(f.ctx, &pod, client.GracePeriodSeconds(0)))).To(Succeed())
			}
		}
	}
	return due
}

// advanceUntilFailures advances the clock until status.consecutiveFailures reaches failures, and
// returns the elapsed time.
func (f *fixture) advanceUntilFailures(failures int) time.Duration {
	GinkgoHelper()
	return f.advanceWhile(func() bool { return f.get.consecutiveFailures() < failures })
}

func (f *fixture) advanceWhile(condition func() bool) time.Duration {
	GinkgoHelper()
	start := f.clock.Now()
	for range 50 {
		if !condition() {
			return f.clock.Since(start)
		}
		advanceToNextReconcile()
	}
	Fail(fmt.Sprintf("the condition is still true after 50 steps, with %d consecutive failures", f.get.consecutiveFailures()))
	return 0
}

// startReplacement expects exactly one active Server besides the known ones, starts it, and returns
// its name.
func (f *fixture) startReplacement(known ...string) string {
	GinkgoHelper()
	created := f.get.activeServersExcept(known...)
	Expect(created).To(HaveLen(1), "the rollout creates exactly one new server")
	f.startServer(created[0], 0)
	f.reconcileUntilStable(serverGroupKind, "hub")
	return created[0]
}

// finishRetirement lets the last player leave a retiring server and completes its deletion. The
// other servers keep reporting their counts.
func (f *fixture) finishRetirement(name string, others map[string]int32) {
	GinkgoHelper()
	players := maps.Clone(others)
	players[name] = 0
	f.advanceHub(5*time.Second, players)
	Expect(f.get.serverStatus(name).Phase).To(Equal(v1alpha1.ServerTerminating))
	f.agents.confirmSave(name)
	f.reconcileUntilStable(serverKind, name)
	f.removeServerPod(name)
	Expect(f.isGone(serverKind, name)).To(BeTrue())
	f.reconcileUntilStable(serverGroupKind, "hub")
}

// passTrial ends the pod that tries an edit of a group. It returns false if there is none.
func (f *fixture) passTrial(group *v1alpha1.ServerGroup) bool {
	GinkgoHelper()
	var pod corev1.Pod
	if f.Client.Get(f.ctx, f.key(podspec.TrialName(group)), &pod) != nil || pod.Status.Phase != corev1.PodPending {
		return false
	}
	kubelet.SetEnded(&pod, corev1.ContainerStateTerminated{})
	Expect(f.Client.Status().Update(f.ctx, &pod)).To(Succeed())
	return true
}

// openSearch returns the unfinished listing with which a group looks for earlier worlds, or nil.
func (f *fixture) openSearch(group *v1alpha1.ServerGroup) *v1alpha1.Restore {
	GinkgoHelper()
	var restores v1alpha1.RestoreList
	Expect(f.Client.List(f.ctx, &restores, client.InNamespace(f.namespace))).To(Succeed())
	for i := range restores.Items {
		if search := &restores.Items[i]; podspec.IsSearchOf(search, group) && !search.Status.Phase.Ended() {
			return search
		}
	}
	return nil
}

// answerSearch lets that listing find no world. It returns false if there is none.
func (f *fixture) answerSearch(group *v1alpha1.ServerGroup) bool {
	GinkgoHelper()
	if group.Spec.Backup.Repository.SecretRef.Name == "" {
		return false
	}
	search := f.openSearch(group)
	if search != nil {
		search.Status.Phase = v1alpha1.RunSucceeded
		Expect(f.Client.Status().Update(f.ctx, search)).To(Succeed())
	}
	return search != nil
}
