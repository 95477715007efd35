// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"syscall"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

// managerPod waits until there is only one manager pod, and returns it. An earlier pod may still
// be terminating.
func managerPod(ctx context.Context) corev1.Pod {
	GinkgoHelper()
	var pods []corev1.Pod
	Eventually(ctx, func() (int, error) {
		var err error
		pods, err = cluster.ManagerPods(ctx)
		return len(pods), err
	}).Should(Equal(1), "number of manager pods")
	return pods[0]
}

func forceDeleteManagerPod(ctx context.Context, name string) {
	GinkgoHelper()
	kubectl(ctx, "delete", "pod", name, inSystem, "--grace-period=0", "--force", "--wait=false")
}

// waitForLeader waits until a manager pod other than old is the leader, and returns its name.
func waitForLeader(ctx context.Context, old string) string {
	GinkgoHelper()
	leader, err := cluster.WaitForLeader(ctx, old, timeout)
	Expect(err).NotTo(HaveOccurred())
	return leader
}

// killManager kills the manager and waits until a new manager is the leader. The killed manager
// cannot release its lease, so the new manager has to wait until the lease expires.
func killManager(ctx context.Context) {
	GinkgoHelper()
	By("killing the manager")
	pod := managerPod(ctx)
	killProcess(string(pod.UID), "manager")
	// Delete the pod too. Otherwise the kubelet would restart the container in the same pod, with a
	// growing back-off.
	forceDeleteManagerPod(ctx, pod.Name)
	waitForLeader(ctx, pod.Name)
}

// managerFault injects a failure of the manager. A scenario calls it in the middle of an operation,
// when the manager has the most state to lose.
type managerFault func(ctx context.Context)

// managerFaults returns the table entries that run a scenario without and with a killed manager.
// The second entry asserts all that the first does, so only it runs by default.
func managerFaults() []TableEntry {
	return []TableEntry{
		Entry("while the manager runs", Label(slowLabel), managerFault(func(context.Context) {})),
		Entry("when the manager is killed", managerFault(killManager)),
	}
}

// forgetCrashes ends the series of crashes that earlier specs have caused, which lasts ten minutes.
func forgetCrashes(ctx context.Context) {
	GinkgoHelper()
	kubectl(ctx, "annotate", "servergroups", "--all", inNetwork, "--overwrite", "spawnery.cloud/retry="+CurrentSpecReport().StartTime.String())
}

// killProcess sends SIGKILL to a program in a pod, like the kernel's out-of-memory killer.
func killProcess(podUID, program string) {
	GinkgoHelper()
	Expect(syscall.Kill(findProcess(podUID, program), syscall.SIGKILL)).To(Succeed())
}

func findProcess(podUID, program string) int {
	GinkgoHelper()
	pid, err := framework.FindProcess(podUID, program)
	Expect(err).NotTo(HaveOccurred())
	return pid
}
