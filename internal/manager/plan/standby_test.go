// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

func TestStandbyServer(t *testing.T) {
	type edit = func(*Input)
	withPendingPod := func(in *Input) {
		in.Servers = append(in.Servers, model.Server{Name: "s", Ordinal: model.NoOrdinal, Phase: v1alpha1.ServerPending, Pod: model.PodObserved, CreatedAt: now})
	}
	withStandby := func(in *Input) { withPendingPod(in); in.Standby = []string{"s"} }
	uncordoned := func(in *Input) { in.Stranded = nil }
	nodeAdded := func(in *Input) { *in = withStrandedDeparting(*in); in.Stranded = nil }
	roomToGrow := func(in *Input) { in.Group.Spec.Scaling.MaxReplicas = 8 }
	backingOff := func(in *Input) {
		in.Group.Status.ConsecutiveFailures, in.Group.Status.LastFailureAt = new(int32(1)), model.ToAPITime(now)
	}
	tests := map[string]struct {
		edits       []edit
		wantCreate  []Creation
		wantRemoved []string
	}{
		"is created at the ceiling":                      {nil, []Creation{{Standby: true}}, nil},
		"is created only once":                           {[]edit{withStandby}, nil, nil},
		"displaces no server before the cache has it":    {[]edit{func(in *Input) { in.Pending = []string{"s"} }}, nil, nil},
		"is not created beside another Pending pod":      {[]edit{roomToGrow, withPendingPod}, nil, nil},
		"is not created during a backoff":                {[]edit{backingOff}, nil, nil},
		"is not created while the channel is degraded":   {[]edit{func(in *Input) { in.Channel = model.ChannelDegraded }}, nil, nil},
		"is deleted after an uncordon":                   {[]edit{withStandby, uncordoned}, nil, []string{"s"}},
		"is deleted after an uncordon below the ceiling": {[]edit{roomToGrow, withStandby, uncordoned}, nil, []string{"s"}},
		"is deleted if its spec is old":                  {[]edit{withStandby, func(in *Input) { in.Servers[2].Spec = model.SpecOld }}, nil, []string{"s"}},
		"is one of the replacements on a new node":       {[]edit{withStandby, nodeAdded}, []Creation{{}}, nil},
		"stays a replacement during a backoff":           {[]edit{withStandby, nodeAdded, backingOff}, nil, nil},
		"replaces an evicted server":                     {[]edit{withStandby, func(in *Input) { in.Servers[1].Phase = v1alpha1.ServerTerminating }}, nil, nil},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			in := drained(playing("a", 5), playing("b", 0))
			in.Stranded, in.Group.Spec.Scaling.MaxReplicas = []string{"a", "b"}, 2
			for _, change := range tt.edits {
				change(&in)
			}
			got := Decide(in)
			if diff := cmp.Diff(tt.wantCreate, got.Create, cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("creates (-want +got):\n%s", diff)
			}
			var removed []string
			for _, action := range got.Remove {
				removed = append(removed, action.Name)
			}
			if diff := cmp.Diff(tt.wantRemoved, removed); diff != "" || len(got.Retire) > 0 {
				t.Errorf("retirements = %v, want none; removals (-want +got):\n%s", got.Retire, diff)
			}
		})
	}
}
