// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package operator

import (
	"context"
	"path/filepath"
	"sync"
	"sync/atomic"

	. "github.com/onsi/ginkgo/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/testing/agenttest"
	"github.com/spawnery/spawnery-operator/internal/testing/kubelet"
)

// fakeKubelet acts as the scheduler and the kubelet for one namespace. It starts a fake agent for
// each server pod. It ignores API errors, because the next sync retries.
type fakeKubelet struct {
	client    client.Client
	namespace string
	// clock is the clock of the agents.
	clock *offsetClock
	// mountsDir has one folder for the mounted files of each pod.
	mountsDir string

	// holdPending keeps new pods in the phase Pending.
	holdPending atomic.Bool
	// holdTerminating keeps deleted pods terminating, as on a dead node.
	holdTerminating atomic.Bool

	mu     sync.Mutex
	agents map[types.UID]*runningAgent
	// games holds the state of each game by server name.
	games map[string]agenttest.Game
}

func newFakeKubelet(apiClient client.Client, namespace string, agentClock *offsetClock) *fakeKubelet {
	return &fakeKubelet{
		client: apiClient, namespace: namespace, clock: agentClock, mountsDir: GinkgoTB().TempDir(),
		agents: map[types.UID]*runningAgent{}, games: map[string]agenttest.Game{},
	}
}

// syncPods takes the next step for each pod: it schedules the pod, marks it as running, or starts
// its agent. It removes terminating pods.
func (k *fakeKubelet) syncPods(ctx context.Context) {
	var pods corev1.PodList
	if k.client.List(ctx, &pods, client.InNamespace(k.namespace)) != nil {
		return
	}
	for i := range pods.Items {
		pod := &pods.Items[i]
		switch {
		case pod.DeletionTimestamp != nil:
			k.stopAgent(pod.UID)
			if !k.holdTerminating.Load() {
				_ = kubelet.Remove(ctx, k.client, pod)
			}
		case pod.Spec.NodeName == "":
			k.schedule(ctx, pod)
		case pod.Status.Phase == corev1.PodPending && kubelet.IsTrial(pod):
			kubelet.SetEnded(pod, corev1.ContainerStateTerminated{})
			_ = k.client.Status().Update(ctx, pod)
		case pod.Status.Phase == corev1.PodPending:
			if !k.holdPending.Load() {
				kubelet.SetReady(pod, "127.0.0.1")
				_ = k.client.Status().Update(ctx, pod)
			}
		case pod.Labels[naming.LabelRole] == string(naming.RoleServer):
			k.startAgent(ctx, pod)
		}
	}
}

// schedule binds a pod to the first schedulable node.
func (k *fakeKubelet) schedule(ctx context.Context, pod *corev1.Pod) {
	var nodes corev1.NodeList
	if k.client.List(ctx, &nodes) != nil {
		return
	}
	for i := range nodes.Items {
		if !nodes.Items[i].Spec.Unschedulable {
			_ = kubelet.Bind(ctx, k.client, pod, nodes.Items[i].Name)
			return
		}
	}
}

// updateGame changes the game state that the agent of a server reports.
func (k *fakeKubelet) updateGame(server string, change func(*agenttest.Game)) {
	k.mu.Lock()
	defer k.mu.Unlock()
	game := k.games[server]
	change(&game)
	k.games[server] = game
	for _, agent := range k.agents {
		if agent.server == server {
			agent.SetGame(game)
		}
	}
}

// setPlayers sets the player count that the agent of a server reports.
func (k *fakeKubelet) setPlayers(server string, players int32) {
	k.updateGame(server, func(game *agenttest.Game) { game.Players = players })
}

func (k *fakeKubelet) startAgent(ctx context.Context, pod *corev1.Pod) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.agents[pod.UID] != nil {
		return
	}
	directory := filepath.Join(k.mountsDir, string(pod.UID))
	if kubelet.MountChannel(ctx, k.client, pod, managerNamespace, directory) != nil {
		return
	}
	var group v1alpha1.ServerGroup
	key := client.ObjectKey{Namespace: pod.Namespace, Name: pod.Labels[naming.LabelGroup]}
	if k.client.Get(ctx, key, &group) != nil {
		return
	}
	game := k.games[pod.Name]
	game.Slots = group.Spec.MaxPlayers
	k.games[pod.Name] = game
	k.agents[pod.UID] = runAgent(ctx, agenttest.New(k.clock, game), pod.Name, directory)
}

// agentOf returns the agent of a server. It fails the spec if the server has no agent.
func (k *fakeKubelet) agentOf(server string) *runningAgent {
	GinkgoHelper()
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, agent := range k.agents {
		if agent.server == server {
			return agent
		}
	}
	Fail("server " + server + " has no agent")
	return nil
}

func (k *fakeKubelet) stopAgent(uid types.UID) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if agent := k.agents[uid]; agent != nil {
		agent.stop()
	}
}
