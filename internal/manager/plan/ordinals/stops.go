// SPDX-License-Identifier: Apache-2.0

package ordinals

import (
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// cause is the reason for which a world's server is to stop.
type cause uint8

const (
	// forOwner applies to a world that is in spec.stoppedOrdinals, or has lost its assignment.
	forOwner cause = iota
	forScaleDown
	// forRetry replaces the failed server of a group with spec.sleep.
	forRetry
	forSleep
	// forCorrection replaces a server that has not started with its old spec.
	forCorrection
	// forCrash replaces a server that was Ready with its old spec, and has crashed.
	forCrash
	forClaimChange
	forNodeMove
	forUpdate
	forResize
	forSchedule
)

// obstacles is a set of things that can keep a server from stopping. The table checks says how each is
// found.
type obstacles uint16

const (
	claimDeleted obstacles = 1 << iota
	claimUnusable
	volumeBound
	otherLeaving
	backOff
	specInvalid
	otherStarting
	specUnproven
	specUntested
	otherUnready
	notEmpty
	imageNeedsBackup
	backupStarted
	backupQueued
	backupDue

	// stranded has the obstacles that last until the owner acts. Other servers go first meanwhile.
	stranded = claimDeleted | claimUnusable | volumeBound
	// ofServer has the obstacles that do not depend on the rest of the group.
	ofServer = stranded | notEmpty | imageNeedsBackup | backupStarted | backupQueued | backupDue
	// ofRestart has what every server waits for if it is recreated at once.
	ofRestart = stranded | otherLeaving | backOff | specInvalid
)

// waitsFor says which obstacles each cause waits for. No server stops without asking it.
var waitsFor = [...]obstacles{
	forOwner:     0,
	forScaleDown: otherLeaving,
	forRetry:     claimDeleted,
	// A Backup that has not started can copy the sleeping world.
	forSleep: stranded | specInvalid | backupStarted,
	// The world is down already, so it does not wait for others to become Ready.
	forCorrection: ofRestart,
	// The old spec does start, so the world must not exchange it for one that may not.
	forCrash: ofRestart | specUntested,
	// The owner may be replacing damaged worlds, and a backup of the old claim would not help the new one.
	forClaimChange: ofRestart | otherStarting,
	forNodeMove:    ofRestart | otherStarting | imageNeedsBackup,
	// These two ignore backupDue, because a frequent schedule would then leave no gap.
	forUpdate: ofRestart | specUnproven | imageNeedsBackup | backupStarted | backupQueued,
	forResize: ofRestart | specUnproven | imageNeedsBackup | backupStarted | backupQueued,
	// A scheduled restart repairs nothing, so it waits longest.
	forSchedule: ofRestart | otherUnready | notEmpty | imageNeedsBackup | backupStarted | backupQueued | backupDue,
}

// wait is the obstacle that keeps a server running. The zero value means that the server may stop.
type wait struct {
	obstacle       obstacles
	server, reason string
}

func (w wait) found() bool { return w.obstacle != 0 }

// checkStop returns the first obstacle that keeps a server from stopping for a cause.
func (in *Input) checkStop(s *model.Server, why cause) wait {
	return in.checkAmong(s, why, waitsFor[why])
}

// checkAmong is checkStop for some of the obstacles. It serves to choose among servers.
func (in *Input) checkAmong(s *model.Server, why cause, among obstacles) wait {
	for _, check := range checks {
		if check.obstacle&among&waitsFor[why] == 0 {
			continue
		}
		if reason := check.find(in, s); reason != "" {
			return wait{check.obstacle, s.Name, reason}
		}
	}
	return wait{}
}

// tryStop makes a server the plan's removal, or returns what it waits for.
func (p *Plan) tryStop(in *Input, s *model.Server, why cause, note string) wait {
	w := p.prepareStop(in, s, why)
	if !w.found() {
		p.Removal = &model.Action{Name: s.Name, Note: note}
	}
	return w
}

// prepareStop is checkStop for the server that stops next. It requests the backup that a new image
// needs. A failing repository then stops a rollout, and no world.
func (p *Plan) prepareStop(in *Input, s *model.Server, why cause) wait {
	w := in.checkStop(s, why)
	if w.obstacle == imageNeedsBackup {
		p.AwaitsBackup, p.Update.Note = s.Name, w.note()
	}
	if w.found() {
		p.recheckAt(in, in.Gate.OpensAt())
	}
	return w
}

// hasNext reports whether the server that stops next has been chosen.
func (p *Plan) hasNext() bool { return p.Removal != nil || p.AwaitsBackup != "" }

// note explains in one sentence why the server is not recreated. It returns "" if nothing is in the way.
func (w wait) note() string {
	switch {
	case !w.found():
		return ""
	case w.obstacle == claimUnusable:
		return w.server + " is not recreated yet: " + w.reason
	case w.obstacle&stranded != 0:
		return w.server + " is not recreated because " + w.reason
	case w.obstacle == imageNeedsBackup:
		return w.server + " keeps running: " + w.reason
	case w.obstacle&(backupStarted|backupQueued) != 0:
		return w.server + " is waiting: " + w.reason + ". To go on at once, delete that Backup"
	}
	return w.server + " is waiting: " + w.reason
}

// moveNote is note for a server that moves to another node or claim. The sentence begins with subject.
func (w wait) moveNote(in *Input, subject string) string {
	switch {
	case w.obstacle == otherLeaving:
		return subject + " is waiting for " + leavingServer(in) + ", which is being removed"
	case w.obstacle == otherStarting:
		return subject + " is waiting for " + w.reason
	case w.obstacle&(backOff|specInvalid) != 0:
		return subject + " is waiting until it can be recreated: " + w.reason
	}
	return w.note()
}
