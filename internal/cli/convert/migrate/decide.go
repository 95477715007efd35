// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// The marks on a world's claim. The steps of 0.6.0 set the two labels too, with the value "true".
const (
	// copying says that the claim has a copy that no server has used, and that may be incomplete.
	copying = v1alpha1.GroupName + "/copying"
	// returned is "true" once a rollback has taken the claim back, and settled once the old server is to continue.
	returned = v1alpha1.GroupName + "/returned"
	settled  = "settled"
	// movedFrom names the old server for which the claim was created.
	movedFrom = v1alpha1.GroupName + "/moved-from"
	// oldDigest identifies the old server's files at the hand-over.
	oldDigest = v1alpha1.GroupName + "/old-digest"
	// copiedFor is the UID of the group that got a new copy. Only that group's status shows whether a game has used it.
	copiedFor = v1alpha1.GroupName + "/copied-for"
	// downSince is the start of the downtime, until the new server is ready.
	downSince = v1alpha1.GroupName + "/down-since"
)

// state is how far the move of one world is. docs/development/migrate.md has the transitions.
type state int

const (
	// absent: the claim does not exist.
	absent state = iota
	// unused: the claim has nothing, or a copy that no server has used.
	unused
	// handedOver: the new server may run on the claim.
	handedOver
	// takenBack: the claim has the new server's world, and the old server does not have it yet.
	takenBack
	// superseded: a server has used the claim, but the old server has its world now, or the owner has chosen the old one.
	superseded
)

// stateOf reads the marks of a claim, which may be nil.
func stateOf(claim *corev1.PersistentVolumeClaim) state {
	switch {
	case claim == nil:
		return absent
	case claim.Labels[v1alpha1.LabelWorldOf] != "":
		return handedOver
	case claim.Labels[returned] == "true":
		return takenBack
	case claim.Labels[copying] != "":
		return unused
	case claim.Labels[returned] != "":
		return superseded
	case claim.Annotations[oldDigest] != "":
		// Someone has removed the labels of the hand-over.
		return takenBack
	}
	return unused
}

// hasOwnWorld reports whether the claim may have progress that the old server lacks.
func (s state) hasOwnWorld() bool { return s == handedOver || s == takenBack }

// side names one of the two copies of a world. The values are those of --keep.
type side string

const (
	undecided side = ""
	oldSide   side = "old"
	newSide   side = "new"
)

// facts is all that decides which copy of a world continues.
type facts struct {
	state state
	// oldRan and newRan are true unless that server is known not to have run since the copy.
	oldRan, newRan bool
	// oldRestarted is true if a world without a claim runs in another pod than the one that was archived.
	oldRestarted bool
	// choice is the owner's, from --keep.
	choice    side
	goingBack bool
}

// decide returns the copy that continues, or undecided if the owner must choose. A choice has no effect once
// it is carried out, so that a repeated command does not discard what was played since.
func decide(f facts) side {
	switch {
	case f.state == superseded && f.choice == newSide && !f.goingBack:
		return newSide
	case f.oldRestarted && f.choice == undecided:
		return undecided
	case !f.state.hasOwnWorld():
		return oldSide
	case f.choice != undecided && (f.oldRan || f.goingBack):
		return f.choice
	case !f.oldRan:
		return newSide
	case !f.newRan:
		return oldSide
	}
	return undecided
}
