// SPDX-License-Identifier: Apache-2.0

package evictions

import (
	"strconv"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

func TestOnlyRepeatedEvictionsDelayAPod(t *testing.T) {
	var backoff Backoff
	owner, now := types.NamespacedName{Name: "hub"}, time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	for i, step := range []struct {
		after, age  time.Duration
		wantSeconds int
	}{
		{0, time.Hour, 0},
		{0, time.Hour, 0},
		{0, time.Hour, 0}, // one node with three pods
		{time.Second, 0, 0},
		{time.Second, 0, 15},
		{time.Minute, 0, 30},
		{time.Minute, 0, 45},
		{time.Minute, 0, 60},
		{time.Minute, 0, 60},
		{seriesGap, 0, 0},
	} {
		now = now.Add(step.after)
		pod := &corev1.Pod{Status: corev1.PodStatus{Phase: corev1.PodFailed, Reason: "Evicted"}}
		pod.UID, pod.CreationTimestamp = types.UID(strconv.Itoa(i)), metav1.NewTime(now.Add(-step.age))
		backoff.Record(owner, pod, now)
		backoff.Record(owner, pod, now)
		if got, want := backoff.Check(owner, now).Result(0).RequeueAfter, time.Duration(step.wantSeconds)*time.Second; got != want {
			t.Errorf("delay after eviction %d = %s, want %s", i, got, want)
		}
	}
}
