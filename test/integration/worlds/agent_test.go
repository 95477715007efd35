// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"context"
	"os"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/spawnery/spawnery-operator/internal/channel"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/testing/agenttest"
	"github.com/spawnery/spawnery-operator/internal/testing/kubelet"
)

// startAgent starts a fake agent for a running pod, with a real gRPC connection to the manager. One
// in four agents of a fault trial reports a player.
func (n *fakeNode) startAgent(ctx context.Context, pod *corev1.Pod) {
	directory, err := os.MkdirTemp(n.dir, "agent-")
	if err != nil {
		n.monitor.record(time.Now(), "agent of %s: %v", pod.Name, err)
		return
	}
	ctx, cancel := context.WithCancel(ctx)
	n.mu.Lock()
	if n.terminating[pod.UID] {
		n.mu.Unlock()
		cancel()
		return
	}
	n.agents[pod.UID] = cancel
	n.mu.Unlock()
	fake := agenttest.New(n.clock, agenttest.Game{Players: int32(max(0, n.randomInt(4)-2)), Slots: seats})
	if n.hasOwner() {
		fake.ConfirmsClosing = true
		fake.SetGame(agenttest.Game{Slots: seats})
		if err := n.startGame(ctx, pod, fake); err != nil {
			n.monitor.record(time.Now(), "game %s: %v", pod.Name, err)
			return
		}
	}
	n.goroutines.Go(func() {
		for kubelet.MountChannel(ctx, n.userClient, pod, n.operatorNamespace, directory) != nil {
			if sleep(ctx, 50*time.Millisecond); ctx.Err() != nil {
				return
			}
		}
		n.goroutines.Go(func() { n.refreshChannelFiles(ctx, pod, directory) })
		if n.games != nil {
			n.runGame(ctx, pod, directory)
			return
		}
		fake.Run(ctx, directory, channel.Timing{RetryMax: 2 * time.Second})
	})
}

func (n *fakeNode) stopAgent(uid types.UID) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if stop := n.agents[uid]; stop != nil {
		stop()
		delete(n.agents, uid)
	}
}

// refreshChannelFiles keeps the mounted ConfigMap up to date, because a reinstalled operator has a
// new certificate.
func (n *fakeNode) refreshChannelFiles(ctx context.Context, pod *corev1.Pod, directory string) {
	for sleep(ctx, time.Second); ctx.Err() == nil; sleep(ctx, time.Second) {
		config, err := n.kube.CoreV1().ConfigMaps(pod.Namespace).Get(ctx, naming.ChannelConfigMap, metav1.GetOptions{})
		if err == nil {
			_ = kubelet.WriteFiles(directory, config.Data)
		}
	}
}
