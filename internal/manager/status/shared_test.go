// SPDX-License-Identifier: Apache-2.0

package status

import (
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
)

func TestObjectKeepsItsTurnUntilItHasCome(t *testing.T) {
	now := time.Date(2026, 9, 18, 20, 0, 0, 0, time.UTC)
	var budget SharedBudget
	for i := range SharedBurst {
		if wait := budget.Reserve(types.UID(strconv.Itoa(i)), now); wait != 0 {
			t.Fatalf("write %d of the burst waits %s", i, wait)
		}
	}
	for range 3 {
		if wait := budget.Reserve("hub", now); wait != SharedSpacing {
			t.Fatalf("wait = %s, want %s", wait, SharedSpacing)
		}
		budget.RecordWrite("hub", now)
	}
	now = now.Add(SharedSpacing)
	if wait := budget.Reserve("hub", now); wait != 0 {
		t.Errorf("wait at its turn = %s, want none", wait)
	}
	budget.RecordWrite("hub", now)
	if wait := budget.Reserve("hub", now); wait != SharedSpacing {
		t.Errorf("wait after its turn = %s, want %s", wait, SharedSpacing)
	}
}

func TestAllowanceRefillsOnceASecond(t *testing.T) {
	start := time.Date(2026, 9, 18, 20, 0, 0, 0, time.UTC)
	var allowance Allowance
	taken := 0
	for step := range 1001 {
		if allowance.Take(start.Add(time.Duration(step) * 10 * time.Millisecond)) {
			taken++
		}
	}
	if want := SharedBurst + 10; taken != want {
		t.Errorf("writes in ten seconds = %d, want %d", taken, want)
	}
}

func TestMergedEventsNameEveryMemberAndKeepTheMessage(t *testing.T) {
	var members []Member
	for i := range 25 {
		members = append(members, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: strings.Repeat("x", 60) + strconv.Itoa(100+i)}})
	}
	recorder := events.NewFakeRecorder(len(members))
	Event{Reason: "Created"}.RecordAll(t.Context(), recorder, &corev1.Pod{}, members, "create 25")
	close(recorder.Events)
	var recorded []string
	for event := range recorder.Events {
		recorded = append(recorded, event)
	}
	all := strings.Join(recorded, "\n") + "\n"
	if got := strings.Count(all, ": create 25\n"); got != 3 {
		t.Errorf("events with the message = %d, want 3:\n%s", got, all)
	}
	for _, member := range members {
		if strings.Count(all, member.GetName()) != 1 {
			t.Errorf("%s is not named exactly once", member.GetName())
		}
	}
}
