// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"fmt"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// rollingOut returns the input for a group in a rollout.
func rollingOut(servers int) Input {
	in := inputFor(ephemeralGroup())
	in.Group.Spec.Scaling.MaxReplicas = int32(2 * servers)
	in.LeaderSince = now.Add(-time.Hour)
	for i := range servers {
		s := playing(fmt.Sprint("hub-", i), i%50)
		if i%3 == 0 {
			s.Spec = model.SpecOld
		}
		in.Servers = append(in.Servers, s)
	}
	return in
}

// BenchmarkDecide measures the planning of a group during a rollout, without API calls.
func BenchmarkDecide(b *testing.B) {
	for _, servers := range []int{10, 30, 100, 1000} {
		b.Run(fmt.Sprint(servers, " servers"), func(b *testing.B) {
			in := rollingOut(servers)
			b.ReportAllocs()
			for b.Loop() {
				_ = Decide(in)
			}
		})
	}
}

func TestDecisionAllocatesNothingForEachServer(t *testing.T) {
	const limit = 80
	in := rollingOut(1000)
	if got := testing.AllocsPerRun(10, func() { _ = Decide(in) }); got > limit {
		t.Errorf("a decision for 1,000 servers allocates %.0f objects, want at most %d", got, limit)
	}
}
