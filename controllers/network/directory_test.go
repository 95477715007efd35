// SPDX-License-Identifier: Apache-2.0

package network

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

func withCondition(kind string, status metav1.ConditionStatus, message string) func(*v1alpha1.ServerGroup) {
	return func(group *v1alpha1.ServerGroup) {
		group.Status.Conditions = []metav1.Condition{{Type: kind, Status: status, Message: message}}
	}
}

// The directory (the list of groups and servers that proxies receive) contains parts of a
// ServerGroup's status. A change to any other part, such as freeSlots, must not trigger a reconcile
// of the Network.
func TestOnlyDirectoryChangesTriggerReconcile(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*v1alpha1.ServerGroup)
		want   bool
	}{
		"a pin":               {func(g *v1alpha1.ServerGroup) { g.Status.PinnedReplicas = new(int32(0)) }, true},
		"the expiry of a pin": {func(g *v1alpha1.ServerGroup) { g.Status.PinnedUntil = new(metav1.NewTime(now.Add(time.Hour))) }, true},
		"a boost":             {func(g *v1alpha1.ServerGroup) { g.Status.BoostedReplicas = new(int32(2)) }, true},
		"a scaling limit":     {withCondition(v1alpha1.ConditionScalingLimited, metav1.ConditionTrue, "maxReplicas 8 holds back 2 servers"), true},
		"a failed start":      {withCondition(v1alpha1.ConditionBackingOff, metav1.ConditionTrue, "waits"), true},
		"a healthy condition": {withCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, "all serve"), false},
		"ready replicas":      {func(g *v1alpha1.ServerGroup) { g.Status.ReadyReplicas = new(int32(4)) }, false},
		"free seats":          {func(g *v1alpha1.ServerGroup) { g.Status.FreeSlots = new(int32(40)) }, false},
	} {
		t.Run(name, func(t *testing.T) {
			before := &v1alpha1.ServerGroup{ObjectMeta: metav1.ObjectMeta{Name: "lobby"}}
			after := before.DeepCopy()
			tt.change(after)
			if got := directoryEntryChanged().Update(event.UpdateEvent{ObjectOld: before, ObjectNew: after}); got != tt.want {
				t.Errorf("Update() = %t, want %t", got, tt.want)
			}
		})
	}
}

func TestServerEntryChangesArePrompt(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*v1alpha1.ServerStatus)
		want   bool
	}{
		"a closed door":         {func(s *v1alpha1.ServerStatus) { s.JoinsOpen = new(false) }, true},
		"a deregistration":      {func(s *v1alpha1.ServerStatus) { s.Registered = new(false) }, true},
		"a registration":        {func(s *v1alpha1.ServerStatus) { s.WasRegistered = nil }, true},
		"a new address":         {func(s *v1alpha1.ServerStatus) { s.Address = "10.0.0.8:25565" }, true},
		"a new phase":           {func(s *v1alpha1.ServerStatus) { s.Phase = v1alpha1.ServerDraining }, true},
		"a new number of slots": {func(s *v1alpha1.ServerStatus) { s.Slots = new(int32(20)) }, true},
		"a player count":        {func(s *v1alpha1.ServerStatus) { s.Players = new(int32(3)) }, false},
		"a condition":           {func(s *v1alpha1.ServerStatus) { s.Conditions = []metav1.Condition{{Type: "Ready"}} }, false},
	} {
		t.Run(name, func(t *testing.T) {
			open := &v1alpha1.Server{Status: v1alpha1.ServerStatus{Address: "10.0.0.7:25565", Registered: new(true), WasRegistered: new(true)}}
			other := open.DeepCopy()
			tt.change(&other.Status)
			for _, update := range []event.UpdateEvent{{ObjectOld: open, ObjectNew: other}, {ObjectOld: other, ObjectNew: open}} {
				if got := serverEntryChanged().Update(update); got != tt.want {
					t.Errorf("Update() = %t, want %t", got, tt.want)
				}
			}
			if !serverEntryChanged().Delete(event.DeleteEvent{Object: open}) {
				t.Error("Delete() = false for a registered server, want true")
			}
		})
	}
}
