// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/record"
)

// source says which copy of a world continues, or why none can.
type source int

const (
	// fromOld is the old server's files as they are, fromClaim the claim's, and fromOriginal the record's Original.
	fromOld source = iota
	fromClaim
	fromOriginal

	// twoWorlds: both servers may have run, so the owner must choose.
	twoWorlds
	// restartedPod: another pod runs than the one that was archived, so the owner must choose.
	restartedPod
	// stoppedPod: a pod may have run after its world was archived, or none was archived.
	stoppedPod
	// onlyArchived: the chosen world is only in an archive, which cannot be put back.
	onlyArchived
)

// place says where an old server keeps its world.
type place int

const (
	// sameClaim: both servers use the same claim.
	sameClaim place = iota
	// hostFiles: in folders and volumes that outlast a stop.
	hostFiles
	// podFiles: in a pod's own volume, which can be read only while the pod runs.
	podFiles
)

// facts is all that decides which copy of a world continues.
type facts struct {
	place    place
	phase    record.Phase
	oldHolds record.Content
	// oldRan and newRan are true unless that server is known not to have run since the copy.
	oldRuns, oldRan, newRan bool
	// isArchived is true if the record has an Original, and isSamePod if that is of the pod that runs.
	isArchived, isSamePod bool
	// keptOld and isReplaced are from the record. isRestored is true if the group has left the old server's claim.
	keptOld, isReplaced, isRestored bool
	// choice is the owner's, from --keep.
	choice    side
	goingBack bool
}

// decide holds the whole rule. A choice is carried out or refused. It has no effect once it has been carried out,
// so that a repeated command does not discard what was played since.
func decide(f facts) source {
	switch {
	case f.place == sameClaim:
		return decideOnClaim(f)
	case f.choice == newSide && f.phase == record.Copying && f.isReplaced:
		return onlyArchived
	case f.place == podFiles && f.goingBack:
		return decidePodRollback(f)
	case f.place == podFiles:
		return decidePodMove(f)
	case f.choice == noSide:
		return decideFiles(f)
	}
	return decideChoice(f)
}

func decideOnClaim(f facts) source {
	switch {
	case !f.goingBack || f.choice != oldSide || f.phase == record.New:
		return fromClaim
	case f.isRestored:
		return fromOld
	}
	return onlyArchived
}

// oldWorld never is a mixture.
func oldWorld(f facts) source {
	if f.oldHolds == record.Partial {
		return fromOriginal
	}
	return fromOld
}

func decideFiles(f facts) source {
	switch {
	case !f.phase.HasOwnWorld():
		return oldWorld(f)
	case !f.oldRan:
		return fromClaim
	case !f.newRan && f.oldHolds != record.Partial:
		return fromOld
	}
	return twoWorlds
}

// isRepeated reports whether --keep GROUP=old has led to the copy on which the new server runs.
func isRepeated(f facts) bool {
	return !f.goingBack && f.phase == record.HandedOver && f.keptOld && !f.oldRan
}

func decideChoice(f facts) source {
	isBack := f.goingBack && f.phase == record.Returned && f.oldHolds == record.ReturnedFiles
	switch {
	case f.choice == oldSide && isBack:
		return fromOriginal
	case f.choice == oldSide && !isRepeated(f), isBack, !f.phase.WasUsed():
		return oldWorld(f)
	}
	return fromClaim
}

func decidePodRollback(f facts) source {
	switch {
	case f.choice == oldSide && f.isArchived && !f.isSamePod:
		return onlyArchived
	case f.choice != oldSide && f.phase.HasOwnWorld():
		return fromClaim
	}
	return fromOld
}

func decidePodMove(f facts) source {
	if !f.phase.WasUsed() {
		return decidePodCopy(f)
	}
	switch {
	case f.choice == oldSide && !isRepeated(f):
		return decidePodCopy(f)
	case f.choice == noSide && f.oldRan:
		return twoWorlds
	}
	return fromClaim
}

// decidePodCopy takes --keep GROUP=new for the archive, because that would have been the new server's world.
func decidePodCopy(f facts) source {
	switch {
	case f.oldRuns && (!f.isArchived || f.isSamePod || f.choice == oldSide):
		return fromOld
	case f.isArchived && (f.choice == newSide || !f.oldRan):
		return fromOriginal
	case f.oldRuns:
		return restartedPod
	}
	return stoppedPod
}
