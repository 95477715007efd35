// SPDX-License-Identifier: Apache-2.0

package ordinals_test

import (
	"slices"
	"testing"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
)

func TestWorldThatWaitsWithoutDeadlineLeavesItsPlaceToAnother(t *testing.T) {
	for name, test := range map[string]struct {
		phase  v1alpha1.ServerPhase
		pod    model.PodState
		outage model.Outage
		want   []int
	}{
		"it starts":              {phase: v1alpha1.ServerStarting, pod: model.PodObserved},
		"it waits for a backup":  {phase: v1alpha1.ServerPending, pod: model.PodAwaitsBackup},
		"it waits for its claim": {phase: v1alpha1.ServerPending, pod: model.PodClaimUnavailable, want: []int{1}},
		"its node is down":       {phase: v1alpha1.ServerStarting, pod: model.PodObserved, outage: model.OutageWaiting, want: []int{1}},
	} {
		t.Run(name, func(t *testing.T) {
			in, first := sleepingGroup(3), server(0, test.phase)
			first.Pod, first.Outage = test.pod, test.outage
			in.Servers, in.Worlds.Awaited = []model.Server{first}, map[int]bool{1: true, 2: true}
			in.Worlds.Pool = ordinals.Pool{MaxAwake: 1, Titles: map[int]string{0: "ada", 1: "ben", 2: "cat"}}
			if test.pod == model.PodObserved {
				in.Worlds.Pods = map[int]bool{0: true}
			}
			if got := ordinals.DecidePersistentSize(in).CreateOrdinals; !slices.Equal(got, test.want) {
				t.Errorf("created ordinals = %v, want %v", got, test.want)
			}
		})
	}
}
