// SPDX-License-Identifier: Apache-2.0

package metrics

import (
	"slices"
	"time"

	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

var (
	worldsMetric = perGroup(Gauge, "spawnery_servergroup_worlds",
		"Worlds, by their state in status.worlds. Only groups with spec.sleep, spec.privateWorlds or spec.stoppedOrdinals have this metric and the metrics about waking.",
		enum("state", v1alpha1.WorldAwake, v1alpha1.WorldWaking, v1alpha1.WorldStopping, v1alpha1.WorldFailed, v1alpha1.WorldAsleep, v1alpha1.WorldStopped, v1alpha1.WorldUnassigned))
	wakesMetric       = perGroup(Counter, "spawnery_servergroup_wakes_total", "Number of times that a sleeping world has begun to wake.")
	longestWakeMetric = perGroup(Gauge, "spawnery_servergroup_longest_wake_seconds",
		"Longest time that any world of the group has spent in its current Waking state, or 0 if no world is Waking. The timer restarts when another manager becomes the leader.")
	diskMetric = perGroup(Gauge, "spawnery_servergroup_disk_used_percent",
		"Highest disk usage, in percent, among the running and sleeping worlds of a Persistent group, or 0 if the usage is unknown. Below 90, the value changes in steps of 5.")
)

// beforeWake has the states that a world leaves by a wake.
var beforeWake = []v1alpha1.WorldState{v1alpha1.WorldAsleep, v1alpha1.WorldStopping, v1alpha1.WorldFailed, v1alpha1.WorldUnassigned}

// wakes follows the worlds of a group that are Waking.
type wakes struct {
	count int64
	// since has the beginning of each wake, by ordinal. It is replaced and never changed, because
	// snapshots share it.
	since map[int32]time.Time
}

// RecordWorlds takes the next value of a group's status.worlds. A repeated call counts no wake twice.
func (r *Recorder) RecordWorlds(group *v1alpha1.ServerGroup, next []v1alpha1.WorldStatus, now time.Time) {
	r.update(groupKey{naming.RoleServer, client.ObjectKeyFromObject(group)}, func(past *record) {
		known := past.wakes.since
		past.wakes.since = nil
		for i := range next {
			if next[i].State == v1alpha1.WorldWaking {
				ordinal := ptr.Deref(next[i].Ordinal, 0)
				past.wakes.add(ordinal, model.Earliest(known[ordinal], now))
				before := claims.WorldStatus(group, ordinal).State
				past.wakes.count += oneIf(known[ordinal].IsZero() && slices.Contains(beforeWake, before))
			}
		}
	})
}

func (w *wakes) add(ordinal int32, since time.Time) {
	if w.since == nil {
		w.since = map[int32]time.Time{}
	}
	w.since[ordinal] = since
}

// collectWorlds sends the series about a group's sleeping and stopped worlds.
func collectWorlds(out output, worlds []v1alpha1.WorldStatus, past wakes, now time.Time) {
	if len(worlds) == 0 {
		return
	}
	states, first := map[string]int{}, now
	for i := range worlds {
		states[string(worlds[i].State)]++
	}
	for _, since := range past.since {
		first = model.Earliest(first, since)
	}
	out.setEach(worldsMetric, states)
	out.set(wakesMetric, past.count)
	out.set(longestWakeMetric, int64(now.Sub(first).Seconds()))
}
