// SPDX-License-Identifier: Apache-2.0

// Package backoff counts the failed starts and the crashes of a group's servers. Both delay the next
// start. Only failed starts make the group give up and wait for the user, and not even those if a download
// service was unavailable.
package backoff

import (
	"cmp"
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// Streak is a series of failed attempts without a success in between. It is stored in the group's
// status.
type Streak struct {
	// Failures is the number of failed attempts.
	Failures int
	// Outages is the number of attempts since the last counted one that failed because a download service
	// was unavailable. They only add to the delay.
	Outages int
	// LastFailureAt is the time at which the first server of the most recent attempt failed. It is
	// kept when the streak is reset, so that earlier failures are not counted again.
	LastFailureAt time.Time
	// LastHangAt is the latest missed deadline that is known to be a hung download. A reset keeps it too.
	LastHangAt time.Time
}

// Attempts returns the number of attempts that delay the next one.
func (s Streak) Attempts() int { return s.Failures + s.Outages }

func (s Streak) resetAt(last time.Time) Streak {
	return Streak{LastFailureAt: last, LastHangAt: s.LastHangAt}
}

// with adds a failed start, unless it belongs to the attempt that started the current delay.
func (s Streak) with(failed *model.Server) Streak {
	switch {
	case s.Attempts() > 0 && failed.FailedAt.Before(s.delayEnd()):
		return s
	case failed.LastRun.DownloadOutage:
		s.Outages++
	default:
		s.Failures, s.Outages = s.Failures+1, 0
	}
	s.LastFailureAt = failed.FailedAt
	return s
}

// without turns a counted failure into an outage for each new hang. Servers that hung together count once.
func (s Streak) without(hangs []time.Time) Streak {
	for _, at := range slices.SortedFunc(slices.Values(hangs), time.Time.Compare) {
		if !at.After(s.LastHangAt) {
			continue
		}
		uncounted := s.Outages > 0 && at.Equal(s.LastFailureAt)
		if s.Failures > 0 && !uncounted && !at.Before(s.LastHangAt.Add(firstDelay)) {
			s.Failures, s.Outages = s.Failures-1, s.Outages+1
		}
		s.LastHangAt = at
	}
	return s
}

// ResetRule selects the event that resets a streak.
type ResetRule uint8

const (
	// AnyCurrentReady resets the streak when a server with the current spec becomes Ready after the
	// last failure. Ephemeral groups use it, because their servers are interchangeable.
	AnyCurrentReady ResetRule = iota
	// AllRequiredReady resets the streak when all required ordinals are Ready at the same time. All
	// are needed, because one healthy ordinal does not prove that another has recovered.
	AllRequiredReady
	// AllFailedReady resets the streak when no ordinal that has failed is left that is not Ready. Groups
	// whose worlds sleep use it, because their ordinals may never run at the same time.
	AllFailedReady
)

// History is the input of CountFailures and CountCrashes.
type History struct {
	Streak  Streak
	Crashes Crashes
	// ObservedGeneration is the generation that the streak belongs to. Generation is the group's
	// current generation.
	ObservedGeneration int64
	Generation         int64
	// ObservedRetry is the last handled value of the retry annotation. Retry is its current value.
	// Both may be empty.
	ObservedRetry, Retry string
	// ObservedPodHash is the digest of the pod that the counts belong to. PodHash is the current
	// digest. Each is empty if it is unknown.
	ObservedPodHash, PodHash string
	ResetRule                ResetRule
	Servers                  []model.Server
	// Hangs are the times of failed starts that hung in a download. The kubelet reveals a game's output only
	// when its pod stops, so such a start has been counted by then.
	Hangs []time.Time
}

// startsOver reports whether the user has asked for a retry, or new pods differ, as after a restart.
func (h *History) startsOver() bool {
	podChanged := h.ObservedPodHash != "" && h.PodHash != "" && h.PodHash != h.ObservedPodHash
	return podChanged || (h.Retry != "" && h.Retry != h.ObservedRetry)
}

// CountFailures returns the updated streak. Each failure is identified by the server's
// status.failedAt and counted once. Failures during a backoff delay belong to the attempt that
// started the delay. A new generation, a restart or a retry resets the streak.
// requiredOrdinals are the ordinals that AllRequiredReady and AllFailedReady wait for. If it is
// empty, AllRequiredReady never resets the streak.
func CountFailures(h History, requiredOrdinals []int) Streak {
	hangs := slices.Clone(h.Hangs)
	for i := range h.Servers {
		// The download has ended with an error only after the deadline.
		if s := &h.Servers[i]; s.MissedStartup && s.LastRun.DownloadOutage && s.LastRun.EndedAt.After(s.FailedAt) {
			hangs = append(hangs, s.FailedAt)
		}
	}
	return countStarts(h, requiredOrdinals).without(hangs)
}

func countStarts(h History, requiredOrdinals []int) Streak {
	s := h.Streak
	last := s.LastFailureAt // the latest failure, even one that did not count as a new attempt
	for _, failed := range failedAfter(s.LastFailureAt, h.Servers) {
		if succeeded(h, requiredOrdinals, last, failed.FailedAt) {
			s = s.resetAt(last)
		}
		s, last = s.with(failed), failed.FailedAt
	}
	if h.ObservedGeneration != h.Generation || h.startsOver() || succeeded(h, requiredOrdinals, last, time.Time{}) {
		return s.resetAt(last)
	}
	return s
}

// failedAfter returns the servers that failed to start after last, in the order of their failures.
func failedAfter(last time.Time, servers []model.Server) []*model.Server {
	var failed []*model.Server
	for i := range servers {
		if s := &servers[i]; s.FailedAt.After(last) && s.FailedToStart() {
			failed = append(failed, s)
		}
	}
	slices.SortFunc(failed, func(a, b *model.Server) int {
		return cmp.Or(a.FailedAt.Compare(b.FailedAt), cmp.Compare(a.Name, b.Name))
	})
	return failed
}

// succeeded reports whether there was a success between the failures at last and next. A zero next
// means that there is no later failure.
func succeeded(h History, requiredOrdinals []int, last, next time.Time) bool {
	switch h.ResetRule {
	case AnyCurrentReady:
		return slices.ContainsFunc(h.Servers, func(s model.Server) bool {
			between := s.ReadySince.After(last) && (next.IsZero() || s.ReadySince.Before(next))
			return between && s.Spec == model.SpecCurrent
		})
	case AllRequiredReady:
		return next.IsZero() && len(requiredOrdinals) > 0 && allReady(h.Servers, requiredOrdinals)
	case AllFailedReady:
		return next.IsZero() && allReady(h.Servers, requiredOrdinals)
	}
	return false
}

func allReady(servers []model.Server, required []int) bool {
	ready := make(map[int]bool, len(servers))
	for i := range servers {
		if servers[i].Phase == v1alpha1.ServerReady {
			ready[servers[i].Ordinal] = true
		}
	}
	return !slices.ContainsFunc(required, func(ordinal int) bool { return !ready[ordinal] })
}
