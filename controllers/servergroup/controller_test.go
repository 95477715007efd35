// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

func TestResyncIsDueOncePerInterval(t *testing.T) {
	var tracker resyncTracker
	key := types.NamespacedName{Namespace: "minecraft", Name: "hub"}
	if !tracker.startIfDue(key, now) || tracker.startIfDue(key, now.Add(4*time.Second)) || !tracker.startIfDue(key, now.Add(resyncInterval)) {
		t.Error("want resyncs at 0s and 5s, and none at 4s")
	}
	if got := tracker.untilNext(key, now.Add(resyncInterval+2*time.Second)); got != 3*time.Second {
		t.Errorf("time until the next resync = %v, want 3s", got)
	}
}

func TestLateResyncsDoNotLengthenTheInterval(t *testing.T) {
	var tracker resyncTracker
	key, at := types.NamespacedName{Namespace: "minecraft", Name: "hub"}, now
	for range 10 {
		if at = at.Add(300 * time.Millisecond); !tracker.startIfDue(key, at) {
			t.Fatalf("no resync is due after %s", at.Sub(now))
		}
		at = at.Add(tracker.untilNext(key, at))
	}
	if got := at.Sub(now); got != 10*resyncInterval {
		t.Errorf("ten resyncs took %s, want %s", got, 10*resyncInterval)
	}
}
