// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backoff"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// readPool completes the input for a group with private worlds. Each world counts its own failed starts,
// so that a broken one uses up no attempt of another.
func (p *Plan) readPool(in Input, worlds *ordinals.Worlds) {
	pool := ordinals.Pool{MaxAwake: int(in.Group.Spec.PrivateWorlds.MaxAwake), Titles: in.Sleep.Titles, Backoffs: map[int]ordinals.Backoff{}}
	servers := map[int][]model.Server{}
	for i := range in.Servers {
		servers[in.Servers[i].Ordinal] = append(servers[in.Servers[i].Ordinal], in.Servers[i])
	}
	history := historyOf(in)
	history.ResetRule = backoff.AllFailedReady
	for ordinal, title := range pool.Titles {
		history.Streak, history.Hangs, history.Servers = backoff.Streak{}, nil, servers[ordinal]
		if ordinal < len(worlds.Records) {
			record := &worlds.Records[ordinal]
			if record.Title != title {
				*record = ordinals.World{Ordinal: ordinal, StoppedAt: record.StoppedAt}
			}
			history.Streak = backoff.Streak{Failures: record.Failures, Outages: record.Outages, LastFailureAt: record.FailedAt}
			history.Hangs = hungDownloads(in.Group, func(crash v1alpha1.Crash) bool {
				// A world has one server at a time, so only its last failure can still be counted wrongly.
				return record.Outages == 0 && crash.Time.Time.Equal(record.FailedAt) && crash.Server == naming.PersistentServerName(in.Group.Name, int32(ordinal))
			})
		}
		streak := backoff.CountFailures(history, []int{ordinal})
		if streak.Attempts() > 0 && !worlds.Stopped[ordinal] {
			decision := backoff.DecideBackoff(streak, in.Now).WithSlowRetry(time.Duration(in.Group.Spec.SlowRetrySeconds)*time.Second, in.Now)
			pool.Backoffs[ordinal] = ordinals.Backoff{Failures: streak.Failures, Outages: streak.Outages, Gate: backoff.MayCreate(decision)}
			p.Worlds.MostFailures = max(p.Worlds.MostFailures, streak.Failures)
			worlds.Failures = max(worlds.Failures, streak.Attempts())
		}
	}
	worlds.Pool = pool
}
