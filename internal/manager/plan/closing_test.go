// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"slices"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/scaling"
)

func TestEmptyServerIsClosedBeforeItIsRemoved(t *testing.T) {
	const name = "hub-empty"
	for cause, arrange := range map[string]func(*Input, *model.Server){
		"low demand": func(in *Input, _ *model.Server) { in.Group.Spec.Scaling.MinReplicas = new(int32(2)) },
		"a pin":      func(in *Input, _ *model.Server) { in.Boosts.Pin = model.Pin{Name: "night", Replicas: 2} },
		"maxReplicas": func(in *Input, _ *model.Server) {
			in.Group.Spec.Scaling.MinReplicas, in.Group.Spec.Scaling.MaxReplicas = nil, 2
		},
		"a node drain": func(in *Input, s *model.Server) {
			in.Group.Spec.Scaling.MinReplicas, s.Node = new(int32(2)), model.NodeDeparting
			in.Servers[1].Counts, in.Servers[2].Counts = model.Fresh(20, now), model.Fresh(20, now)
		},
		"an ended round": func(_ *Input, s *model.Server) { s.RoundEndedAt = now.Add(-time.Hour) },
		"a rollout with WhenEmpty": func(in *Input, s *model.Server) {
			in.Group.Spec.Update.Strategy, s.Spec = v1alpha1.UpdateWhenEmpty, model.SpecOld
		},
	} {
		t.Run(cause, func(t *testing.T) {
			in := inputFor(ephemeralGroup())
			in.Group.Spec.Scaling.MinReplicas = new(int32(3))
			for _, server := range []string{name, "hub-a", "hub-b"} {
				in.Servers = append(in.Servers, idleServer(server, model.SpecCurrent))
			}
			in.Servers[1].Counts, in.Servers[2].Counts = model.Fresh(5, now), model.Fresh(5, now)
			s := &in.Servers[0]
			arrange(&in, s)
			expect := func(admission model.Admission, wantClosed, wantRemoved bool) {
				t.Helper()
				s.Admission = admission
				got := Decide(in)
				closed, removed := slices.Contains(got.Closed, name), model.HasAction(slices.Concat(got.Remove, got.Retire), name)
				if closed != wantClosed || removed != wantRemoved {
					t.Errorf("admission %d: closed = %t, removed = %t, want %t and %t; %s", admission, closed, removed, wantClosed, wantRemoved, got.Note)
				}
			}
			expect(model.AdmissionUnknown, false, true)
			expect(model.AdmissionOpen, true, false)
			in.Trigger = scaling.OnEvent
			expect(model.AdmissionClosing, true, false)
			expect(model.AdmissionClosed, true, true)
			s.Deletion = model.DeletionRequested
			expect(model.AdmissionClosed, true, false)

			// A player got a seat just before the agent closed. A pin and a node drain also remove occupied servers.
			s.Deletion, s.Roster = model.DeletionNone, model.OccupiedRoster()
			expect(model.AdmissionClosed, false, cause == "a pin" || cause == "a node drain")
			if cause == "a pin" && model.HasAction(Decide(in).Remove, name) {
				t.Error("the pin deletes the server that a player is joining")
			}
		})
	}
}
