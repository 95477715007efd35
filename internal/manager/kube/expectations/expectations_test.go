// SPDX-License-Identifier: Apache-2.0

package expectations

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"k8s.io/apimachinery/pkg/types"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

var now = time.Date(2026, 9, 18, 20, 0, 0, 0, time.UTC)

func TestCreateIsPendingUntilCached(t *testing.T) {
	var tracker Tracker
	tracker.ExpectCreate("hub-abcd", now)
	tracker.ExpectCreate("hub-aaaa", now)

	got := tracker.Observe(nil, now.Add(time.Second)).Creates
	if diff := cmp.Diff([]string{"hub-aaaa", "hub-abcd"}, got); diff != "" {
		t.Errorf("pending with an empty cache (-want +got):\n%s", diff)
	}
	got = tracker.Observe([]CachedObject{{Name: "hub-abcd", UID: "1"}}, now.Add(2*time.Second)).Creates
	if diff := cmp.Diff([]string{"hub-aaaa"}, got); diff != "" {
		t.Errorf("pending after the cache shows hub-abcd (-want +got):\n%s", diff)
	}
}

func TestCanceledCreateIsNotPending(t *testing.T) {
	var tracker Tracker
	tracker.ExpectCreate("hub-abcd", now)
	tracker.CancelCreate("hub-abcd")
	if got := tracker.Observe(nil, now).Creates; len(got) != 0 {
		t.Errorf("pending = %v, want nothing", got)
	}
}

func TestDeleteIsPendingUntilCached(t *testing.T) {
	alive := []CachedObject{{Name: "hub-abcd", UID: "1"}}
	tests := map[string]struct {
		cached []CachedObject
		want   int
	}{
		"still alive in the cache": {alive, 1},
		"terminating in the cache": {[]CachedObject{{Name: "hub-abcd", UID: "1", Deleting: true}}, 0},
		"not in the cache":         {nil, 0},
		"recreated with the same name": {
			[]CachedObject{{Name: "hub-abcd", UID: "2"}}, 0,
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			var tracker Tracker
			tracker.ExpectDelete("1", now)
			if got := len(tracker.Observe(test.cached, now.Add(time.Second)).Deletes); got != test.want {
				t.Errorf("%d deletes pending, want %d", got, test.want)
			}
		})
	}
}

func TestRetirementIsPendingUntilCached(t *testing.T) {
	cached := func(reason v1alpha1.RetireReason) []CachedObject {
		return []CachedObject{{Name: "hub-abcd", UID: "1", Retire: reason}}
	}
	tests := map[string]struct {
		written v1alpha1.RetireReason
		cached  []CachedObject
		want    map[types.UID]v1alpha1.RetireReason
	}{
		"not shown yet":            {v1alpha1.RetirePin, cached(""), map[types.UID]v1alpha1.RetireReason{"1": v1alpha1.RetirePin}},
		"shown":                    {v1alpha1.RetirePin, cached(v1alpha1.RetirePin), nil},
		"another reason shown":     {v1alpha1.RetirePin, cached(v1alpha1.RetireChangeover), map[types.UID]v1alpha1.RetireReason{"1": v1alpha1.RetirePin}},
		"unretired, not shown yet": {v1alpha1.RetireNone, cached(v1alpha1.RetirePin), map[types.UID]v1alpha1.RetireReason{"1": v1alpha1.RetireNone}},
		"unretired and shown":      {v1alpha1.RetireNone, cached(""), nil},
		"no longer in the cache":   {v1alpha1.RetirePin, nil, nil},
		"terminating in the cache": {v1alpha1.RetirePin, []CachedObject{{Name: "hub-abcd", UID: "1", Deleting: true}}, nil},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			var tracker Tracker
			tracker.ExpectRetire("1", test.written, now)
			got := tracker.Observe(test.cached, now.Add(time.Second))
			if diff := cmp.Diff(test.want, got.Retires, cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("pending (-want +got):\n%s", diff)
			}
			if (len(test.want) > 0) != got.ExpiresAt.Equal(now.Add(TTL)) {
				t.Errorf("Until = %v, want the end of the lifetime only if a write is pending", got.ExpiresAt)
			}
		})
	}
}

func TestLastRetireWriteWins(t *testing.T) {
	var tracker Tracker
	cached := []CachedObject{{Name: "hub-abcd", UID: "1"}}
	tracker.ExpectRetire("1", v1alpha1.RetirePin, now)
	tracker.ExpectRetire("1", v1alpha1.RetireNone, now)
	if got := tracker.Observe(cached, now).Retires; len(got) != 0 {
		t.Errorf("pending = %v after unretiring, want none", got)
	}
	tracker.ExpectRetire("1", v1alpha1.RetirePin, now)
	tracker.CancelRetire("1")
	if got := tracker.Observe(cached, now).Retires; len(got) != 0 {
		t.Errorf("pending = %v after a rejection, want none", got)
	}
	tracker.ExpectRetire("1", v1alpha1.RetirePin, now)
	if got := tracker.Observe(cached, now.Add(TTL)).Retires; len(got) != 0 {
		t.Errorf("pending = %v after the lifetime, want none", got)
	}
}

func TestPendingWritesExpire(t *testing.T) {
	var tracker Tracker
	tracker.ExpectCreate("hub-abcd", now)
	tracker.ExpectDelete("1", now)
	cached := []CachedObject{{Name: "hub-zzzz", UID: "1"}}
	late := tracker.Observe(cached, now.Add(TTL))
	if len(late.Creates) != 0 || len(late.Deletes) != 0 {
		t.Errorf("pending = %+v after the lifetime, want none", late)
	}
}

func TestPendingReportsEarliestExpiry(t *testing.T) {
	var tracker Tracker
	tracker.ExpectCreate("hub-abcd", now)
	tracker.ExpectDelete("gone", now.Add(time.Second))
	cached := []CachedObject{{Name: "hub-efgh", UID: "gone"}}
	if got := tracker.Observe(cached, now.Add(2*time.Second)).ExpiresAt; !got.Equal(now.Add(TTL)) {
		t.Errorf("Until = %v, want the expiry of the create", got)
	}
	tracker.CancelCreate("hub-abcd")
	tracker.CancelDelete("gone")
	if got := tracker.Observe(cached, now.Add(2*time.Second)); !got.ExpiresAt.IsZero() || len(got.Deletes) != 0 {
		t.Errorf("pending = %+v after both writes were rejected, want none", got)
	}
}
