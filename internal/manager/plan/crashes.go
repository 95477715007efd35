// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"time"

	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backoff"
)

// planCrashes counts the crashes, and completes the gate. Crashes do not delay a world, because the
// kubelet restarts its game with a back-off of its own.
func (p *Plan) planCrashes(in Input) {
	p.Crashes = backoff.CountCrashes(historyOf(in), in.Now)
	if !in.Group.IsEphemeral() || p.Gate.State() == model.GateGivenUp {
		return
	}
	if gate := p.Crashes.Gate(in.Servers, in.Now); gate.OpensAt().After(p.Gate.OpensAt()) {
		p.Gate = gate
	}
}

// CrashesOf reads status.crashSeries.
func CrashesOf(group *v1alpha1.ServerGroup) backoff.Crashes {
	series := &group.Status.CrashSeries
	return backoff.Crashes{
		Count: int(series.Crashes), Replacements: int(series.Replacements),
		LastAt: model.FromAPITime(series.LastCrashAt), LastReadyFor: time.Duration(series.LastReadySeconds) * time.Second,
	}
}

// CrashSeries returns the next status.crashSeries.
func (p *Plan) CrashSeries() v1alpha1.CrashSeries {
	return v1alpha1.CrashSeries{
		Crashes: int32(p.Crashes.Count), Replacements: int32(p.Crashes.Replacements),
		LastCrashAt: model.ToAPITime(p.Crashes.LastAt), LastReadySeconds: int32(p.Crashes.LastReadyFor / time.Second),
	}
}

// hungDownloads returns the times of the matching starts that missed their deadline in a download.
func hungDownloads(group *v1alpha1.ServerGroup, matches func(v1alpha1.Crash) bool) []time.Time {
	var times []time.Time
	for _, crash := range group.Status.RecentCrashes {
		if crash.ExitCode == nil && ptr.Deref(crash.DownloadOutage, false) && matches(crash) {
			times = append(times, crash.Time.Time)
		}
	}
	return times
}
