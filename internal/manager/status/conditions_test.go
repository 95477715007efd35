// SPDX-License-Identifier: Apache-2.0

package status

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

var (
	before = time.Date(2026, 9, 18, 20, 0, 0, 0, time.UTC)
	now    = before.Add(time.Minute)
)

func previous() []metav1.Condition {
	return []metav1.Condition{
		{Type: "Accepted", Status: metav1.ConditionTrue, Reason: "Accepted", LastTransitionTime: metav1.NewTime(before)},
		{Type: "Available", Status: metav1.ConditionFalse, Reason: "TooFew", Message: "1 of 2", LastTransitionTime: metav1.NewTime(before)},
	}
}

func TestTransitionTimeChangesOnlyWithStatus(t *testing.T) {
	set := NewConditions(previous(), 7, now)
	set.True("Accepted", "Accepted", "still")
	set.True("Available", "Enough", "2 of 2")
	for kind, want := range map[string]time.Time{"Accepted": before, "Available": now} {
		got, ok := set.Get(kind)
		if !ok || !got.LastTransitionTime.Time.Equal(want) {
			t.Errorf("%s: LastTransitionTime = %v, want %v", kind, got.LastTransitionTime, want)
		}
		if got.ObservedGeneration != 7 {
			t.Errorf("%s: ObservedGeneration = %d, want 7", kind, got.ObservedGeneration)
		}
	}
}

func TestTransitionsIgnoreMessageChanges(t *testing.T) {
	set := NewConditions(previous(), 1, now)
	set.True("Accepted", "Accepted", "another sentence")
	set.False("Available", "NoneAtAll", "0 of 2")
	set.False("Degraded", "NoRecentFailures", "")
	var got []string
	for _, transition := range set.Transitions() {
		got = append(got, transition.Old.Reason+"->"+transition.New.Reason)
	}
	want := []string{"TooFew->NoneAtAll", "->NoRecentFailures"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("transitions (-want +got):\n%s", diff)
	}
}

func TestKeepCopiesConditionUnchanged(t *testing.T) {
	set := NewConditions(previous(), 9, now)
	set.Keep("Available")
	set.Keep("NeverThere")
	if diff := cmp.Diff(previous()[1:], set.List()); diff != "" {
		t.Errorf("kept (-want +got):\n%s", diff)
	}
}

func TestListIsSortedAndHasLatestValues(t *testing.T) {
	set := NewConditions(nil, 1, now)
	set.False("Ready", "No", "")
	set.True("Accepted", "Yes", strings.Repeat("x", maxMessage+1))
	set.True("Ready", "Yes", "")
	var got []string
	for _, c := range set.List() {
		got = append(got, c.Type+"="+string(c.Status))
		if len(c.Message) > maxMessage {
			t.Errorf("%s has a message of %d bytes, want at most maxMessage", c.Type, len(c.Message))
		}
	}
	if diff := cmp.Diff([]string{"Accepted=True", "Ready=True"}, got); diff != "" {
		t.Errorf("list (-want +got):\n%s", diff)
	}
}

func TestListSharesThePreviousSliceOnlyIfNothingChanged(t *testing.T) {
	old := previous()
	set := NewConditions(old, 0, now)
	set.False("Available", "TooFew", "1 of 2")
	set.Keep("Accepted")
	if list := set.List(); &list[0] != &old[0] {
		t.Error("List() copied unchanged conditions")
	}
	set.False("Available", "TooFew", "0 of 2")
	if list := set.List(); list[1].Message != "0 of 2" || old[1].Message != "1 of 2" {
		t.Errorf("new message = %q and previous message = %q, want 0 of 2 and 1 of 2", list[1].Message, old[1].Message)
	}
}
