// SPDX-License-Identifier: Apache-2.0

package catalogue

import "github.com/spawnery/spawnery-operator/api/v1alpha1"

// sleep returns the entries of the condition for spec.sleep.
func sleep(kind string) []Entry {
	return entries(kind, v1alpha1.ConditionSleepReady,
		isTrue(v1alpha1.ReasonWorldsMaySleep, None, "Empty worlds fall asleep, and players can wake them. The condition is present only if the group sets `spec.sleep`."),
		isFalse(v1alpha1.ReasonInvalidSchedule, Warning, "A window of `sleep.awake` is invalid. The message names the field. All worlds stay awake."),
		isFalse(v1alpha1.ReasonClaimNotUsable, Warning, "A world cannot use the claim that it needs for its next start. If the world is running, it stays awake."),
		isFalse(v1alpha1.ReasonClaimLost, Warning, "The claim of a world was deleted. The next start of its server creates a new world."),
		isFalse(v1alpha1.ReasonWakeFailed, Warning, "A world's most recent server has failed. That world cannot wake until the back-off delay ends, "+
			"but the other worlds can still wake. The `StartBlocked` condition gives the cause."),
		isFalse(v1alpha1.ReasonInvalidAnnotation, Warning, "An `awake.spawnery.cloud/WORLD` annotation does not name a world of the group, or its value is not a timestamp. The annotation is ignored."),
		isFalse(v1alpha1.ReasonStartOutlastsHold, Warning, "The last start of a world took longer than `routing.holdSeconds` of a ProxyGroup, so the player who wakes the world times out before the world is Ready."),
	)
}
