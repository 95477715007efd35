// SPDX-License-Identifier: Apache-2.0

// Package evictions delays the replacement of pods that their nodes keep evicting or rejecting.
package evictions

import (
	"fmt"
	"maps"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

const (
	// freeReplacements covers a reboot, which can end one pod and reject the next.
	freeReplacements = 2
	delayStep        = 15 * time.Second
	maxDelay         = time.Minute
	// seriesGap is the time without an eviction that ends a series.
	seriesGap = 30 * time.Minute
)

// Backoff counts the evictions of each owner. The count is in memory, so a new leader starts again.
// The zero value is ready to use, and it is safe for concurrent use.
type Backoff struct {
	mu     sync.Mutex
	series map[types.NamespacedName]series
}

type series struct {
	count int
	// last is when the latest eviction was noticed.
	last  time.Time
	pod   types.UID
	cause string
}

// Record counts a pod if the platform has ended it. A pod that existed at the previous eviction does not
// count, so a node that takes many pods with it counts once. The pod may be nil.
func (b *Backoff) Record(owner types.NamespacedName, pod *corev1.Pod, now time.Time) {
	if pod == nil || pod.DeletionTimestamp != nil || !podstatus.EndedByPlatform(pod) {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	maps.DeleteFunc(b.series, func(_ types.NamespacedName, s series) bool { return now.Sub(s.last) >= seriesGap })
	previous := b.series[owner]
	if pod.UID == previous.pod || pod.CreationTimestamp.Unix() < previous.last.Unix() {
		return
	}
	if b.series == nil {
		b.series = map[types.NamespacedName]series{}
	}
	b.series[owner] = series{previous.count + 1, now, pod.UID, fmt.Sprintf("%s on node %s: %s", pod.Name, pod.Spec.NodeName, podstatus.DescribeEnd(pod))}
}

// Check returns a wait if the owner must not create a pod yet.
func (b *Backoff) Check(owner types.NamespacedName, now time.Time) result.Outcome {
	b.mu.Lock()
	defer b.mu.Unlock()
	s := b.series[owner]
	until := s.last.Add(min(time.Duration(s.count-freeReplacements)*delayStep, maxDelay))
	if s.count <= freeReplacements || !now.Before(until) {
		return result.Continue()
	}
	return result.Wait(until.Sub(now), v1alpha1.ReasonPodEvicted, fmt.Sprintf(
		"%d pods in a row were evicted or rejected, most recently %s. The next pod is created at %s. "+
			"Check the node's free resources, and the pod's requests and limits",
		s.count, s.cause, model.FormatTime(until)))
}
