// SPDX-License-Identifier: Apache-2.0

package catalogue

import (
	"slices"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// startsAndCrashes describes the conditions for the failed starts and the crashes of a ServerGroup.
func startsAndCrashes(kind string) []Entry {
	return slices.Concat(
		entries(kind, v1alpha1.ConditionBackingOff,
			isTrue(v1alpha1.ReasonCrashLoopBackoff, Warning, "A server failed to start. The message gives the time of the next attempt."),
			isTrue(v1alpha1.ReasonDownloadOutage, Warning, "A server failed to start, because a download service was unavailable. "+
				"The group retries until the service is back. The message gives the time of the next attempt."),
			isTrue(v1alpha1.ReasonRepeatedCrashes, Warning, "The replacement of a crashed server has crashed too. The message gives the time of the next start."),
			isFalse(v1alpha1.ReasonNoRecentFailures, None, "The group is not in a back-off, so new servers start without delay."),
			isFalse(v1alpha1.ReasonGaveUp, None, "Six starts in a row failed. Unless slowRetrySeconds is set, the group stops retrying. To retry, restart the group, edit its spec or change its spawnery.cloud/retry annotation."),
		),
		entries(kind, v1alpha1.ConditionCrashing,
			isTrue(v1alpha1.ReasonRepeatedCrashes, Error, "Servers with the current spec have crashed or frozen at least twice after they were Ready. The condition is removed after ten minutes without a crash."),
			// Stalled would also fail the deployment of the fix, because the game must first stay up.
			isTrue(v1alpha1.ReasonRepeatedStops, Outage, "The game has stopped by itself three times in a row, each time soon after it became Ready. "+
				"The condition is removed when the game stays up.").temporary(),
		),
		entries(kind, v1alpha1.ConditionDegraded,
			isTrue(v1alpha1.ReasonCrashLoopBackoff, Error, "Six starts in a row failed."),
			isFalse(v1alpha1.ReasonNoRecentFailures, None, "The group has not reached the limit of failed starts."),
		),
	)
}
