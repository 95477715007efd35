// SPDX-License-Identifier: Apache-2.0

// Package heartbeat says when the manager renews the heartbeat of a Network, and when it counts as silent.
package heartbeat

import (
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

const (
	// Interval is the longest time between two writes of an accepted Network's status.
	Interval = time.Minute
	// Timeout covers an interval, and then a restart of the manager or a change of the leader.
	Timeout = 3 * time.Minute
)

// Wait returns the time until the next heartbeat is due, or 0. A heartbeat from the future is replaced
// at once, because it would hide a later silence.
func Wait(status *v1alpha1.NetworkStatus, now time.Time) time.Duration {
	last := status.LastHeartbeatTime
	if last == nil || last.After(now) {
		return 0
	}
	return max(0, last.Add(Interval).Sub(now))
}

// IsExpected is false under an older manager, and for a Network that is not accepted or is being deleted.
func IsExpected(network *v1alpha1.Network) bool {
	return network.Status.LastHeartbeatTime != nil && network.DeletionTimestamp == nil
}

// IsSilent reports whether the statuses in the Network's namespace are stale.
func IsSilent(network *v1alpha1.Network, now time.Time) bool {
	return IsExpected(network) && now.Sub(network.Status.LastHeartbeatTime.Time) >= Timeout
}
