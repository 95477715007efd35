// SPDX-License-Identifier: Apache-2.0

package vitals

import (
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

const (
	// progressInterval limits the reports of progress, because each one causes a status write.
	progressInterval = 15 * time.Second
	// maxSilence is how long an upgrade without progress delays the stop signal.
	maxSilence = 5 * time.Minute
)

// Upgrade collects the evidence about a world upgrade. Its zero value means that there is no upgrade.
type Upgrade struct {
	// Begun is true if the start is known to be an upgrade, even without any progress.
	Begun bool

	chunks                 int
	progressAt, reportedAt time.Time
}

// Advance records progress, which also shows that the start is an upgrade.
func (u *Upgrade) Advance(now time.Time) {
	u.Begun, u.progressAt = true, now
	if u.NeedsEvidence(now) {
		u.reportedAt = now
	}
}

// NeedsEvidence reports whether further progress would change the report.
func (u *Upgrade) NeedsEvidence(now time.Time) bool {
	return u.Begun && !within(u.reportedAt, progressInterval, now)
}

// Report returns nil if there is no upgrade.
func (u *Upgrade) Report() *agentv1alpha1.WorldUpgrade {
	switch {
	case !u.Begun:
		return nil
	case u.reportedAt.IsZero():
		return &agentv1alpha1.WorldUpgrade{}
	}
	return &agentv1alpha1.WorldUpgrade{ProgressAt: timestamppb.New(u.reportedAt)}
}

// countChunks ignores a repeated count, because the game also logs it while its workers hang.
func (u *Upgrade) countChunks(chunks int, now time.Time) {
	if u.Begun = true; chunks != u.chunks {
		u.chunks = chunks
		u.Advance(now)
	}
}

// IsUnderWay reports whether the upgrade has begun to change the world, and has not stalled.
func (u *Upgrade) IsUnderWay(now time.Time) bool { return within(u.progressAt, maxSilence, now) }
