// SPDX-License-Identifier: Apache-2.0

package backoff

import (
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

const (
	// quietPeriod is the time without a crash that ends a series.
	quietPeriod = 10 * time.Minute
	// minUptime is the shortest time for which a server must run after a crash to show that it stays up.
	minUptime = time.Minute
)

// Crashes is a series of crashes and freezes of servers that had the current spec and had been Ready.
// v1alpha1.CrashSeries stores it, and explains the fields.
type Crashes struct {
	Count, Replacements int
	LastAt              time.Time
	LastReadyFor        time.Duration
}

// CountCrashes returns the updated series. A crash is identified by its time, and counted once. Only a
// retry or a change of the pod resets the series, because other edits repair no game.
func CountCrashes(h History, now time.Time) Crashes {
	c := h.Crashes
	for _, s := range crashedAfter(model.Later(c.LastAt, now.Add(-quietPeriod)), h.Servers) {
		if c.Count > 0 && s.ReadySince.After(c.LastAt) {
			c.Replacements++
		}
		c.Count++
		c.LastAt, c.LastReadyFor = s.LastRun.EndedAt, max(0, s.LastRun.EndedAt.Sub(s.ReadySince))
	}
	if c.LastAt.IsZero() {
		return c
	}
	if h.startsOver() || slices.ContainsFunc(h.Servers, func(s model.Server) bool { return s.ConfigChange.NoticedAt.After(c.LastAt) }) {
		c = Crashes{LastAt: c.LastAt}
	}
	if end := c.EndsAt(h.Servers); !end.IsZero() && !now.Before(end) {
		return Crashes{}
	}
	return c
}

// crashedAfter returns the current servers that have crashed after a time, in the order of their crashes.
func crashedAfter(last time.Time, servers []model.Server) []*model.Server {
	var crashed []*model.Server
	for i := range servers {
		if s := &servers[i]; s.Spec == model.SpecCurrent && s.LastRun.Crashed() && s.LastRun.EndedAt.After(last) {
			crashed = append(crashed, s)
		}
	}
	slices.SortStableFunc(crashed, func(a, b *model.Server) int { return a.LastRun.EndedAt.Compare(b.LastRun.EndedAt) })
	return crashed
}

// Repeated reports whether the series has more than one crash.
func (c Crashes) Repeated() bool { return c.Count > 1 }

// EndsAt returns the time at which the series ends unless another server crashes. A slow start must not
// pass for a quiet period, so a current server must also have stayed up, if there is any. The result is
// zero without a series, and while all current servers are starting.
func (c Crashes) EndsAt(servers []model.Server) time.Time {
	if c.LastAt.IsZero() {
		return time.Time{}
	}
	quiet := c.LastAt.Add(quietPeriod)
	ready, since := readyServers(servers)
	switch {
	case ready > 0:
		return model.Later(quiet, since.Add(minUptime))
	case slices.ContainsFunc(servers, func(s model.Server) bool { return s.Alive() && s.Current() }):
		return time.Time{}
	}
	return quiet
}

// TrustedAt returns the time from which the current spec counts as one whose servers stay up. It is
// zero while none of them is Ready. One of them must have been Ready for minReady, and also:
//
//	after one crash:    twice as long as the crashed server, or until the series ends
//	after more crashes: until the series ends
func (c Crashes) TrustedAt(servers []model.Server, minReady time.Duration) time.Time {
	ready, since := readyServers(servers)
	switch {
	case ready == 0:
		return time.Time{}
	case c.Count == 0:
		return since.Add(minReady)
	case c.Repeated():
		return model.Later(since.Add(minReady), c.EndsAt(servers))
	}
	outlived := model.Later(since.Add(2*c.LastReadyFor), model.Later(since, c.LastAt).Add(minUptime))
	return model.Later(since.Add(minReady), model.Earliest(outlived, c.EndsAt(servers)))
}

// Gate delays the next server of an ephemeral group once a replacement has crashed too. The delay
// doubles with each such crash. Each current server that is Ready halves it, so that the rare crashes
// in a large group do not keep that group from growing.
func (c Crashes) Gate(servers []model.Server, now time.Time) model.Gate {
	if c.Replacements == 0 {
		return model.Gate{}
	}
	ready, _ := readyServers(servers)
	doublings := max(0, min(c.Replacements-1, maxDoublings)-ready)
	if end := c.LastAt.Add(firstDelay << doublings); now.Before(end) {
		return model.WaitAfterCrashes(end)
	}
	return model.Gate{}
}

// readyServers counts the current servers that are Ready, and returns the earliest ReadySince.
func readyServers(servers []model.Server) (int, time.Time) {
	count, since := 0, time.Time{}
	for i := range servers {
		if s := &servers[i]; s.Phase == v1alpha1.ServerReady && s.Spec == model.SpecCurrent {
			count, since = count+1, model.Earliest(since, s.ReadySince)
		}
	}
	return count, since
}
