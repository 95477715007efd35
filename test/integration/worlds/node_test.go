// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/testing/kubelet"
)

const (
	nodeName = "node1"
	// volumePrefix is the prefix of spec.volumeName in a bound claim. No PersistentVolume is
	// created.
	volumePrefix = "volume-of-"
)

// fakeNode simulates the scheduler, the kubelet, the volume provisioner and the volume resizer.
type fakeNode struct {
	*trial
	goroutines sync.WaitGroup

	mu          sync.Mutex
	random      *rand.Rand
	agents      map[types.UID]context.CancelFunc
	terminating map[types.UID]bool
	// unreachable keeps deleted pods in the terminating state.
	unreachable bool
	// volumesStuck keeps new pods Pending, as if their volumes did not attach.
	volumesStuck bool
	// resizes is false if volumes never grow, even if their storage class allows it.
	resizes bool
}

func newFakeNode(t *trial, random *rand.Rand) *fakeNode {
	return &fakeNode{trial: t, random: random, resizes: random.IntN(2) == 0, agents: map[types.UID]context.CancelFunc{}, terminating: map[types.UID]bool{}}
}

func (n *fakeNode) setFaults(unreachable, volumesStuck bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.unreachable, n.volumesStuck = unreachable, volumesStuck
}

func (n *fakeNode) currentFaults() (bool, bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.unreachable, n.volumesStuck
}

// randomInt returns a random number in [0, limit).
func (n *fakeNode) randomInt(limit int) int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.random.IntN(limit)
}

func (n *fakeNode) randomSleep(ctx context.Context, limit time.Duration) {
	sleep(ctx, time.Duration(n.randomInt(int(limit))))
}

// sleep waits for d, or until the context is cancelled.
func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

// handlePod starts an added pod and stops a deleted pod, like a kubelet.
func (n *fakeNode) handlePod(ctx context.Context, eventType watch.EventType, pod *corev1.Pod) {
	switch {
	case n.careless != nil && pod.Labels[naming.LabelRole] == string(naming.RoleServer):
		if eventType == watch.Added {
			n.goroutines.Go(func() { n.careless.runPod(ctx, pod) })
		}
	case eventType == watch.Deleted:
		n.stopAgent(pod.UID)
	case pod.DeletionTimestamp != nil:
		n.mu.Lock()
		alreadyTerminating := n.terminating[pod.UID]
		n.terminating[pod.UID] = true
		n.mu.Unlock()
		if !alreadyTerminating {
			n.goroutines.Go(func() { n.terminatePod(ctx, pod) })
		}
	case eventType == watch.Added:
		n.goroutines.Go(func() { n.startPod(ctx, pod) })
	}
}

// startPod schedules a pod, starts it, and connects its agent.
func (n *fakeNode) startPod(ctx context.Context, pod *corev1.Pod) {
	n.randomSleep(ctx, 60*time.Millisecond)
	pods := n.kube.CoreV1().Pods(pod.Namespace)
	if kubelet.Bind(ctx, n.userClient, pod, n.nodeName()) != nil {
		return
	}
	for ctx.Err() == nil {
		n.randomSleep(ctx, 100*time.Millisecond)
		current, err := pods.Get(ctx, pod.Name, metav1.GetOptions{})
		if err != nil || current.UID != pod.UID || current.DeletionTimestamp != nil {
			return
		}
		// A kubelet never leaves a terminal phase (kubernetes/kubernetes v1.37.2, generateAPIPodStatus).
		if isFinished(current) {
			return
		}
		if _, volumesStuck := n.currentFaults(); volumesStuck || current.Spec.NodeName == "" {
			continue
		}
		markStarted(current)
		startedAt := n.clock.Now()
		if _, err := pods.UpdateStatus(ctx, current, metav1.UpdateOptions{FieldManager: userFieldManager}); err != nil {
			continue
		}
		if current.Labels[naming.LabelRole] == string(naming.RoleServer) {
			n.monitor.observeRunning(current.Name, startedAt)
			n.startAgent(ctx, current)
		} else if naming.IsRunPod(current) {
			n.finishRun(ctx, current)
		}
		return
	}
}

// markStarted lets the trial of an edit pass at once.
func markStarted(pod *corev1.Pod) {
	if kubelet.SetReady(pod, "127.0.0.1"); kubelet.IsTrial(pod) {
		kubelet.SetEnded(pod, corev1.ContainerStateTerminated{})
	}
}

// terminatePod removes a deleted pod after a short delay. It waits while the node is unreachable.
func (n *fakeNode) terminatePod(ctx context.Context, pod *corev1.Pod) {
	n.stopAgent(pod.UID)
	n.randomSleep(ctx, 150*time.Millisecond)
	for ctx.Err() == nil {
		if unreachable, _ := n.currentFaults(); !unreachable {
			_ = kubelet.Remove(ctx, n.userClient, pod)
			return
		}
		sleep(ctx, 20*time.Millisecond)
	}
}

// handleClaim binds a new claim. If volumes can grow, it also expands the volume in half of the
// cases.
func (n *fakeNode) handleClaim(ctx context.Context, claim *corev1.PersistentVolumeClaim) {
	requested := claim.Spec.Resources.Requests[corev1.ResourceStorage]
	capacity, bound := claim.Status.Capacity[corev1.ResourceStorage]
	if bound && (capacity.Cmp(requested) >= 0 || !n.resizes || n.randomInt(2) == 0) {
		return
	}
	n.goroutines.Go(func() {
		n.randomSleep(ctx, 200*time.Millisecond)
		claims := n.kube.CoreV1().PersistentVolumeClaims(claim.Namespace)
		updated := claim
		if claim.Spec.VolumeName == "" {
			patch := []byte(`{"spec":{"volumeName":"` + volumePrefix + claim.Name + `"}}`)
			var err error
			updated, err = claims.Patch(ctx, claim.Name, types.MergePatchType, patch, metav1.PatchOptions{FieldManager: userFieldManager})
			if err != nil {
				return
			}
		}
		updated = updated.DeepCopy()
		updated.Status.Phase = corev1.ClaimBound
		updated.Status.AccessModes = updated.Spec.AccessModes
		updated.Status.Capacity = corev1.ResourceList{corev1.ResourceStorage: requested}
		// If the update conflicts, the claim has changed, and its next event repeats the work.
		_, _ = claims.UpdateStatus(ctx, updated, metav1.UpdateOptions{FieldManager: userFieldManager})
	})
}
