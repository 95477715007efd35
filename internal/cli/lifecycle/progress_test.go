// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

func TestRolloutProgress(t *testing.T) {
	old, starting, ready := member{"old", true}, member{"new", false}, member{"new", true}
	before := groupState{object: &metav1.ObjectMeta{}, members: []member{old}}
	blocked := []metav1.Condition{
		{Type: v1alpha1.ConditionProgressing, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonRollingOut, Message: "0 of 1"},
		{Type: v1alpha1.ConditionScalingLimited, Status: metav1.ConditionTrue, Message: "no room"},
	}
	deferred := []metav1.Condition{{Type: v1alpha1.ConditionProgressing, Reason: v1alpha1.ReasonUpdateDeferred, Message: "until it is empty"}}
	queued := []metav1.Condition{{Type: v1alpha1.ConditionProgressing, Reason: v1alpha1.ReasonRolloutQueued, Message: "its turn after arena"}}
	for name, tt := range map[string]struct {
		annotation, version string
		members             []member
		conditions          []metav1.Condition
		want                progress
	}{
		"the manager has not reacted": {"now", "1", []member{old}, nil, progress{stage: requested}},
		"the rollout is blocked":      {"now", "1", []member{old}, blocked, progress{running, "0 of 1; no room"}},
		"the update is deferred":      {"now", "2", []member{old}, deferred, progress{running, "until it is empty"}},
		"the rollout is queued":       {"now", "2", []member{old}, queued, progress{running, "its turn after arena"}},
		"an old server remains":       {"now", "2", []member{old, ready}, nil, progress{running, "old servers: 1, new and ready: 1"}},
		"the new server is starting":  {"now", "2", []member{starting}, nil, progress{running, "old servers: 0, new and ready: 0"}},
		"all are replaced":            {"now", "2", []member{ready}, nil, progress{done, "Restarted hub."}},
		"the annotation was removed":  {"", "2", []member{old}, nil, progress{undone, "was reverted"}},
	} {
		t.Run(name, func(t *testing.T) {
			object := &metav1.ObjectMeta{Name: "hub", ResourceVersion: tt.version, Annotations: map[string]string{v1alpha1.AnnotationRestartedAt: tt.annotation}}
			got := rolloutProgress(before, groupState{object, "servers", tt.members, 1, tt.conditions}, "1")
			if got.stage != tt.want.stage || !strings.Contains(got.text, tt.want.text) {
				t.Errorf("progress = %+v, want %+v", got, tt.want)
			}
		})
	}
}

func serving(name string, count int32) v1alpha1.Server {
	server := v1alpha1.Server{Status: v1alpha1.ServerStatus{Phase: v1alpha1.ServerReady, Players: &count, Slots: new(int32(10))}}
	server.Name = name
	server.Spec.GroupRef.Name, _, _ = strings.Cut(name, "-")
	return server
}

func TestRestartOfWorldWaitsForThatWorld(t *testing.T) {
	group := &v1alpha1.ServerGroup{Spec: v1alpha1.ServerGroupSpec{Type: v1alpha1.GroupPersistent, Replicas: new(int32(1))}}
	world := serving("survival-0", 0)
	if got := replacementProgress(&world, group, []v1alpha1.Server{serving("survival-1", 0)}); got.stage != running {
		t.Errorf("progress with another world = %+v, want running", got)
	}
	if got := replacementProgress(&world, group, []v1alpha1.Server{world}); got.stage != done {
		t.Errorf("progress with the world = %+v, want done", got)
	}
}

func TestDrainIsRiskyOnlyWithoutSeats(t *testing.T) {
	for name, tt := range map[string]struct {
		change    func(drained, other *v1alpha1.Server)
		wantRisky bool
	}{
		"just enough seats":        {func(_, _ *v1alpha1.Server) {}, false},
		"one seat too few":         {func(_, other *v1alpha1.Server) { *other.Status.Players++ }, true},
		"seats that do not count":  {func(_, other *v1alpha1.Server) { other.Status.PlayableSlots = new(int32(8)) }, true},
		"a closed door":            {func(_, other *v1alpha1.Server) { other.Status.JoinsOpen = new(false) }, true},
		"a retired server":         {func(_, other *v1alpha1.Server) { other.Spec.RetireReason = v1alpha1.RetirePin }, true},
		"no fallback group":        {func(_, other *v1alpha1.Server) { other.Spec.GroupRef.Name = "duels" }, true},
		"no players and no seats":  {func(drained, other *v1alpha1.Server) { *drained.Status.Players, *other.Status.Players = 0, 10 }, false},
		"unknown counts, no seats": {func(drained, other *v1alpha1.Server) { drained.Status.Players, other.Status.Players = nil, nil }, true},
	} {
		t.Run(name, func(t *testing.T) {
			var n network
			n.proxies.Items = []v1alpha1.ProxyGroup{{Spec: v1alpha1.ProxyGroupSpec{Routing: v1alpha1.Routing{FallbackGroups: []string{"hub"}}}}}
			n.servers.Items = []v1alpha1.Server{serving("hub-a", 3), serving("hub-b", 7)}
			tt.change(&n.servers.Items[0], &n.servers.Items[1])
			if got := n.drainRisk(&n.servers.Items[0]); (got != "") != tt.wantRisky {
				t.Errorf("risk = %q, want a risk: %t", got, tt.wantRisky)
			}
		})
	}
}
