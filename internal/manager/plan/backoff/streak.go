// SPDX-License-Identifier: Apache-2.0

// Package backoff counts the failed starts and the crashes of a group's servers. Both delay the next
// start. Only failed starts make the group give up and wait for the user.
package backoff

import (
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
	// LastFailureAt is the time at which the first server of the most recent attempt failed. It is
	// kept when the streak is reset, so that earlier failures are not counted again.
	LastFailureAt time.Time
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
	s := h.Streak
	last := s.LastFailureAt // the latest failure, even one that did not count as a new attempt
	failures := failuresAfter(s.LastFailureAt, h.Servers)
	if h.ObservedGeneration != h.Generation || h.startsOver() {
		return Streak{LastFailureAt: latest(last, failures)}
	}
	for _, at := range failures {
		if succeeded(h, requiredOrdinals, last, at) {
			s = Streak{LastFailureAt: last}
		}
		if s.Failures == 0 || !at.Before(s.delayEnd()) {
			s = Streak{Failures: s.Failures + 1, LastFailureAt: at}
		}
		last = at
	}
	if succeeded(h, requiredOrdinals, last, time.Time{}) {
		return Streak{LastFailureAt: last}
	}
	return s
}

// failuresAfter returns the times of the failed starts after last, in ascending order.
func failuresAfter(last time.Time, servers []model.Server) []time.Time {
	var failures []time.Time
	for i := range servers {
		if at := servers[i].FailedAt; at.After(last) && servers[i].FailedToStart() {
			failures = append(failures, at)
		}
	}
	slices.SortFunc(failures, time.Time.Compare)
	return failures
}

func latest(last time.Time, sorted []time.Time) time.Time {
	if len(sorted) == 0 {
		return last
	}
	return sorted[len(sorted)-1]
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
