// SPDX-License-Identifier: Apache-2.0

package boosts_test

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/boosts"
)

func TestEndingUncoversNoOverriddenBoost(t *testing.T) {
	start := time.Date(2026, 9, 18, 20, 0, 0, 0, time.UTC)
	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 0))
		var all []boosts.Boost
		for i, name := range random.Perm(5) {
			mode := v1alpha1.BoostExact
			if i > 0 && random.IntN(2) == 0 {
				mode = v1alpha1.BoostAdd
			}
			all = append(all, boosts.Boost{Name: strconv.Itoa(name), Mode: mode, Replicas: 1 + i, CreatedAt: start.Add(time.Duration(random.IntN(3)) * time.Second)})
		}
		want := boosts.EffectAt(start, v1alpha1.GroupEphemeral, all)
		slices.SortFunc(all, boosts.CompareForEnding)
		for ended := range all {
			if got := boosts.EffectAt(start, v1alpha1.GroupEphemeral, all[ended:]); got != want {
				t.Fatalf("effect after %d deletions of %+v = %+v, want %+v", ended, all, got, want)
			}
		}
	}
}
