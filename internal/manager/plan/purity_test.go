// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"fmt"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
	"k8s.io/utils/dump"
	"pgregory.net/rapid"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/losses"
)

// anyPersistentInput gives the servers of anyInput to a group whose worlds may sleep, shrink or be gone.
func anyPersistentInput(t *rapid.T) Input {
	in := anyInput(t)
	spec, replicas := &in.Group.Spec, rapid.IntRange(1, 8).Draw(t, "replicas")
	spec.Type, spec.Replicas, spec.StoppedOrdinals = v1alpha1.GroupPersistent, new(int32(replicas)), oneOf(t, "stopped", nil, []int32{0})
	spec.Sleep.AfterSeconds = oneOf[int32](t, "sleep", 0, 60)
	in.NextPodProblem = oneOf(t, "dry run", "", "refused")
	for i := range in.Servers {
		in.Servers[i].Name, in.Servers[i].Ordinal = fmt.Sprint(in.Group.Name, "-", i), i
	}
	for i := range replicas {
		in.Group.Status.Worlds = append(in.Group.Status.Worlds, v1alpha1.WorldStatus{Ordinal: new(int32(i)), State: v1alpha1.WorldAwake})
		in.ClaimStates = append(in.ClaimStates, v1alpha1.WorldClaimUsable)
		in.Losses = append(in.Losses, losses.Observed{
			Record: losses.Record{Place: "place", Claim: "claim", Folder: "world", Terrain: 100 << 20},
			Use:    oneOf(t, "use", losses.Wanted, losses.Wanted, losses.Unwanted, losses.Undecided),
			World: losses.World{
				Place: "place", Claim: "claim", State: oneOf(t, "claim", losses.InUse, losses.Gone),
				Running: v1alpha1.WorldContent{Folder: "world", TerrainBytes: oneOf[int64](t, "mebibytes", 1, 100) << 20},
			},
		})
	}
	return in
}

func TestDecidingTwiceGivesEqualPlansAndLeavesTheInputUnchanged(t *testing.T) {
	for name, draw := range map[string]func(*rapid.T) Input{"ephemeral": anyInput, "persistent": anyPersistentInput} {
		t.Run(name, rapid.MakeCheck(func(t *rapid.T) {
			in := draw(t)
			before := dump.ForHash(in)
			first := dump.ForHash(Decide(in))
			if diff := gocmp.Diff(before, dump.ForHash(in)); diff != "" {
				t.Fatalf("the input has changed (-before +after):\n%s", diff)
			}
			if diff := gocmp.Diff(first, dump.ForHash(Decide(in))); diff != "" {
				t.Fatalf("the plans differ (-first +second):\n%s", diff)
			}
		}))
	}
}
