// SPDX-License-Identifier: Apache-2.0

package operator

import (
	"context"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"

	. "github.com/onsi/ginkgo/v2"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/rpc"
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
	agents map[types.UID]*fakeAgent
	// games holds the state of each game by server name.
	games map[string]gameState
}

func newFakeKubelet(apiClient client.Client, namespace string, agentClock *offsetClock) *fakeKubelet {
	return &fakeKubelet{
		client: apiClient, namespace: namespace, clock: agentClock, mountsDir: GinkgoTB().TempDir(),
		agents: map[types.UID]*fakeAgent{}, games: map[string]gameState{},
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
				_ = k.client.Delete(ctx, pod, client.GracePeriodSeconds(0))
			}
		case pod.Spec.NodeName == "":
			k.schedule(ctx, pod)
		case pod.Status.Phase == corev1.PodPending:
			if !k.holdPending.Load() {
				markRunning(pod)
				_ = k.client.Status().Update(ctx, pod)
			}
		case pod.Labels[podspec.LabelRole] == string(podspec.RoleServer):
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
			target := corev1.ObjectReference{Kind: "Node", Name: nodes.Items[i].Name}
			_ = k.client.SubResource("binding").Create(ctx, pod, &corev1.Binding{Target: target})
			return
		}
	}
}

// markRunning sets a pod's status to Running, with all containers ready.
func markRunning(pod *corev1.Pod) {
	running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	pod.Status.Phase = corev1.PodRunning
	pod.Status.PodIP = "127.0.0.1"
	pod.Status.PodIPs = []corev1.PodIP{{IP: "127.0.0.1"}}
	pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
	for _, container := range pod.Spec.Containers {
		pod.Status.ContainerStatuses = append(pod.Status.ContainerStatuses, corev1.ContainerStatus{
			Name: container.Name, State: running, Ready: true,
		})
	}
}

// updateGame changes the game state that the agent of a server reports.
func (k *fakeKubelet) updateGame(server string, change func(*gameState)) {
	k.mu.Lock()
	defer k.mu.Unlock()
	game := k.games[server]
	change(&game)
	k.games[server] = game
	for _, agent := range k.agents {
		if agent.server == server {
			agent.setGame(game)
		}
	}
}

func (k *fakeKubelet) startAgent(ctx context.Context, pod *corev1.Pod) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.agents[pod.UID] != nil {
		return
	}
	directory, err := k.mountChannelFiles(ctx, pod)
	if err != nil {
		return
	}
	var group v1alpha1.ServerGroup
	key := client.ObjectKey{Namespace: pod.Namespace, Name: pod.Labels[podspec.LabelGroup]}
	if k.client.Get(ctx, key, &group) != nil {
		return
	}
	game := k.games[pod.Name]
	game.slots = group.Spec.MaxPlayers
	k.games[pod.Name] = game
	k.agents[pod.UID] = &fakeAgent{server: pod.Name, clock: k.clock, game: game}
	k.agents[pod.UID].start(ctx, directory)
}

// agentOf returns the agent of a server. It fails the spec if the server has no agent.
func (k *fakeKubelet) agentOf(server string) *fakeAgent {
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

// mountChannelFiles writes the namespace's channel ConfigMap and a token that is bound to the pod
// into a new directory, and returns the directory.
func (k *fakeKubelet) mountChannelFiles(ctx context.Context, pod *corev1.Pod) (string, error) {
	var configMap corev1.ConfigMap
	if err := k.client.Get(ctx, client.ObjectKey{Namespace: pod.Namespace, Name: podspec.ChannelConfigMap}, &configMap); err != nil {
		return "", err
	}
	request := &authenticationv1.TokenRequest{Spec: authenticationv1.TokenRequestSpec{
		Audiences:         []string{podspec.TokenAudience},
		ExpirationSeconds: new(int64(600)),
		BoundObjectRef:    &authenticationv1.BoundObjectReference{Kind: "Pod", APIVersion: "v1", Name: pod.Name, UID: pod.UID},
	}}
	account := &corev1.ServiceAccount{}
	account.Namespace, account.Name = pod.Namespace, pod.Spec.ServiceAccountName
	if err := k.client.SubResource("token").Create(ctx, account, request); err != nil {
		return "", err
	}
	directory, err := os.MkdirTemp(k.mountsDir, pod.Name)
	if err != nil {
		return "", err
	}
	files := map[string]string{
		podspec.ChannelEndpointKey: configMap.Data[podspec.ChannelEndpointKey],
		podspec.ChannelCAKey:       configMap.Data[podspec.ChannelCAKey],
		"serverName":               rpc.ServiceName + "." + managerNamespace + ".svc",
		"token":                    request.Status.Token,
	}
	for name, content := range files {
		if err := os.WriteFile(filepath.Join(directory, name), []byte(content), 0o600); err != nil {
			return "", err
		}
	}
	return directory, nil
}
