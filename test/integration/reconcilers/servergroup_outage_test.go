// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

var _ = Describe("A download outage", Label("servergroup", "backoff", "recovery"), func() {
	const (
		world = "survival-0"
		// These are lines of itzg/mc-image-helper 1.84.0.
		request = "[mc-image-helper] 20:00:00.000 ERROR : 'mcopy' command failed. Version is 1.84.0: HTTP request of https://downloads.example/a.jar failed with "
		down    = request + "503 Service Unavailable: Extracting filename\n"
		missing = request + "404 Not Found: Extracting filename\n"
	)
	BeforeEach(func() { f.clock.SetTime(f.clock.Now().Truncate(time.Second)) })

	// nextLobby waits for the longest pause, and runs the pod of the Server that the group then creates.
	nextLobby := func() string {
		GinkgoHelper()
		known := f.get.serverNames()
		f.reconcileAfter(160*time.Second, serverGroupKind, "hub")
		created := f.get.serversExcept(known...)
		Expect(created).To(HaveLen(1))
		f.runServerPod(created[0])
		return created[0]
	}
	// stopPruned ends the pods of the failed Servers that the group has deleted.
	stopPruned := func(output string) {
		GinkgoHelper()
		f.reconcileUntilStable(serverGroupKind, "hub")
		for _, name := range f.get.terminatingServers() {
			f.reconcileUntilStable(serverKind, name)
			if output != "" {
				f.kubelet.setExited(name, naming.ContainerServer, corev1.ContainerStateTerminated{ExitCode: 137, Message: output})
				f.reconcileUntilStable(serverKind, name)
			}
			f.removeServerPod(name)
		}
		f.reconcileUntilStable(serverGroupKind, "hub")
	}
	failLobby := func(output string) {
		GinkgoHelper()
		name := nextLobby()
		f.kubelet.setExited(name, naming.ContainerServer, corev1.ContainerStateTerminated{ExitCode: 1, Message: output})
		f.reconcileUntilStable(serverKind, name)
		stopPruned("")
	}
	expectRecovery := func(group, server string) {
		GinkgoHelper()
		f.startServer(server, 0)
		f.reconcileUntilStable(serverGroupKind, group)
		Expect(f.get.groupStatus(group)).To(And(HaveField("Phase", v1alpha1.GroupReady), HaveField("OutageAttempts", BeZero())))
	}

	It("delays a lobby, also under a new manager, and keeps one failed Server", func() {
		f.createNetwork()
		f.create(newEphemeralGroup())
		for range 8 {
			failLobby(down)
			f.restartManager()
			f.resyncHub()
			Expect(f.get.servers()).To(HaveLen(1))
			Expect(f.get.groupCondition("hub", "BackingOff")).To(HavePrefix("True DownloadOutage: a download service was unavailable"))
		}
		status := f.get.groupStatus("hub")
		Expect(status).To(And(HaveField("ConsecutiveFailures", HaveValue(BeZero())), HaveField("OutageAttempts", BeEquivalentTo(8))))
		Expect(status.RecentCrashes).To(HaveEach(HaveField("Cause", v1alpha1.CrashDownloadFailed)))
		Expect(f.get.groupCondition("hub", "StartBlocked")).To(And(HavePrefix("True GameExited"), ContainSubstring("keeps retrying")))
		expectRecovery("hub", nextLobby())
	})

	It("does not keep a lobby with a wrong address from giving up", func() {
		f.createNetwork()
		f.create(newEphemeralGroup())
		for _, output := range []string{missing, missing, missing, down, down, missing, missing, missing} {
			failLobby(output)
		}
		Expect(f.get.groupCondition("hub", "Degraded")).To(HavePrefix("True CrashLoopBackoff: 6 attempts in a row failed"))
	})

	It("is not counted through the startup deadline, once the stopped pod shows the download", func() {
		// The API server dates a pod's grace period by the real clock. It must not have ended at the deletion.
		f.clock.SetTime(f.clock.Now().Add(-2 * time.Hour))
		f.restartManager()
		f.createNetwork()
		f.create(newEphemeralGroup())
		for range 8 {
			name := nextLobby()
			f.reconcileAfter(5*time.Minute, serverKind, name)
			stopPruned("[init] Starting the Minecraft server...\nDownloading mojang_26.3.jar\n")
			Expect(f.get.groupStatus("hub").ConsecutiveFailures).To(HaveValue(BeEquivalentTo(1)))
		}
		expectRecovery("hub", nextLobby())
	})

	It("may last longer than six retentions of a world's failed pod", func() {
		f.createNetworkWith(newPersistentGroup(1))
		for range 7 {
			f.runServerPod(world)
			f.terminateContainer(world, mainContainers, naming.ContainerServer,
				corev1.ContainerStateTerminated{ExitCode: 1, Message: down, FinishedAt: metav1.NewTime(f.clock.Now())})
			f.reconcileUntilStable(serverGroupKind, "survival")
			Expect(f.get.serverStatus(world).Phase).To(Equal(v1alpha1.ServerFailed))
			Expect(f.get.groupStatus("survival").ConsecutiveFailures).To(HaveValue(BeZero()))
			f.clock.Step(time.Hour)
			f.reconcileAll()
		}
		expectRecovery("survival", world)
	})

	DescribeTable("that has used up a world's deadline", func(earlier string, wantFailures int) {
		f.createNetworkWith(newPersistentGroup(1))
		f.runServerPod(world)
		f.clock.Step(4 * time.Minute)
		f.kubelet.setPodStatus(world, func(pod *corev1.Pod) {
			game := &pod.Status.ContainerStatuses[0]
			game.RestartCount = 1
			game.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{ExitCode: 1, Message: earlier, FinishedAt: metav1.NewTime(f.clock.Now())}
		})
		f.reconcileAfter(time.Minute, serverKind, world)
		f.reconcileUntilStable(serverGroupKind, "survival")
		Expect(f.get.serverCondition(world, "Ready")).To(HavePrefix("False StartupTimeout"))
		Expect(f.get.groupStatus("survival").ConsecutiveFailures).To(HaveValue(BeEquivalentTo(wantFailures)))
		Expect(f.get.terminatingServers()).To(BeEmpty())
	}, Entry("is not counted", down, 0), Entry("differs from a wrong address", missing, 1))
})
