// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"net"
	"slices"
	"strconv"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

func proxyPods(ctx context.Context) []corev1.Pod {
	GinkgoHelper()
	pods, err := cluster.Pods(ctx, naming.RoleProxy)
	Expect(err).NotTo(HaveOccurred())
	return pods
}

// proxyNames returns the names of the network's proxy pods.
func proxyNames(ctx context.Context) ([]string, error) {
	pods, err := cluster.Pods(ctx, naming.RoleProxy)
	names := make([]string, len(pods))
	for i := range pods {
		names[i] = pods[i].Name
	}
	return names, err
}

// otherProxy returns a proxy pod other than the named pod.
func otherProxy(ctx context.Context, name string) corev1.Pod {
	GinkgoHelper()
	others := slices.DeleteFunc(proxyPods(ctx), func(pod corev1.Pod) bool { return pod.Name == name })
	Expect(others).NotTo(BeEmpty(), "%s is the only proxy", name)
	return others[0]
}

// podAddress returns the pod IP and port of a proxy. Use it to reach that specific proxy, because
// the Service may choose any proxy.
func podAddress(proxy corev1.Pod) string {
	return net.JoinHostPort(proxy.Status.PodIP, strconv.Itoa(int(podspec.ProxyPort)))
}

// waitForAddress waits until a ProxyGroup is Ready, and returns the address for players.
func waitForAddress(ctx context.Context, group string) string {
	GinkgoHelper()
	address, err := cluster.WaitForAddress(ctx, group, timeout)
	Expect(err).NotTo(HaveOccurred())
	return address
}

func patchProxyGroup(ctx context.Context, name, patch string) {
	GinkgoHelper()
	kubectl(ctx, "patch", "proxygroup", name, inNetwork, "--type=merge", "-p", patch)
}

func waitForConnectedPlayers(ctx context.Context, want int) {
	GinkgoHelper()
	Eventually(ctx, cluster.ProxyGroup).WithArguments(edge).Should(HaveField("Status.ConnectedPlayers", pointTo(want)))
}
