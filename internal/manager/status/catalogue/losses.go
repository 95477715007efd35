// SPDX-License-Identifier: Apache-2.0

package catalogue

import "github.com/spawnery/spawnery-operator/api/v1alpha1"

const earlierWorld = "An ordinal does not get an empty world, because another claim or the group's repository has its earlier one. " +
	"The message has the command that brings that world back, and the one that starts afresh."

// worldsIntact returns the entries of the condition for lost worlds.
func worldsIntact(kind string) []Entry {
	const end = " The condition remains until you restore the world or run `kubectl spawnery acknowledge-loss`. It does not set `Stalled`."
	return entries(kind, v1alpha1.ConditionWorldsIntact,
		isFalse(v1alpha1.ReasonClaimLost, Error, "The claim of a world was deleted or replaced, or has lost its volume."+end),
		isFalse(v1alpha1.ReasonWorldShrunk, Error, "A main world has lost more than half of its terrain, and no command of the kubectl plugin has caused that."+end),
		isFalse(v1alpha1.ReasonWorldNotOnClaim, Error, "A game runs and has written nothing to its claim, so the manager does not end its pod. "+
			"The message names `server.dataDir`. If the pod has ended anyway, the world is lost."+end),
		isFalse(v1alpha1.ReasonEarlierWorldExists, Error, earlierWorld),
	)
}
