// SPDX-License-Identifier: Apache-2.0

package ordinals

import (
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// Cause is the reason for which a world's server is to stop.
type Cause uint8

// The plan of the group asks with the unexported causes. The others ask through Prospect.
const (
	// forOwner applies to a world that is in spec.stoppedOrdinals.
	forOwner Cause = iota
	// forUnassigned applies to a private world that has lost its assignment.
	forUnassigned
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

	// ForExit replaces the pod of a game that was stopped, if the kubelet would restart it late.
	ForExit
	// ForFreeze replaces the pod of a frozen game.
	ForFreeze
	// ForEviction replaces a pod that the kubelet has ended.
	ForEviction
	// ForFullDisk stops a world while its last save still fits.
	ForFullDisk
	// ForRetention removes a failed server after spec.failedRetentionSeconds.
	ForRetention

	// ForStopCommand and the following causes are the commands of the kubectl plugin.
	ForStopCommand
	ForUninstallCommand
	ForDrainCommand
	ForRestartCommand
	// ForFilesCommand is the --restart flag of a change to the files.
	ForFilesCommand
	// ForImportCommand is that flag if the main world is replaced.
	ForImportCommand

	causeCount
)

// obstacles is a set of things that can keep a server from stopping. The table checks says how each is
// found.
type obstacles uint32

const (
	claimDeleted obstacles = 1 << iota
	offClaim
	claimUnusable
	volumeBound
	startHeld
	gameUpgrades
	gameWrites
	otherLeaving
	backOff
	gaveUp
	specInvalid
	trialFailed
	trialRuns
	otherStarting
	specUnproven
	specUntested
	otherUnready
	notEmpty
	imageNeedsBackup
	backupStarted
	backupQueued
	backupDue

	// onlyCopy has the obstacles with which the end of the pod is the end of the world.
	onlyCopy = claimDeleted | offClaim
	// untried has those of an edit that is not known to start. A world that is down does not wait for them.
	untried = trialFailed | trialRuns
	// stranded has the obstacles that last until the owner acts. Other servers go first meanwhile.
	stranded = onlyCopy | claimUnusable | volumeBound | startHeld
	// staysOnNode has the obstacles that let other servers leave a departing node first.
	staysOnNode = stranded | gameUpgrades | gameWrites
	// ofServer has the obstacles that do not depend on the rest of the group.
	ofServer = stranded | gameUpgrades | gameWrites | notEmpty | imageNeedsBackup | backupStarted | backupQueued | backupDue
	// noReturn has the obstacles that would keep a stopped world down until the owner acts.
	noReturn = stranded | gaveUp | specInvalid
	// ofRestart has what every server waits for if it is recreated at once.
	ofRestart = noReturn | untried | gameUpgrades | gameWrites | otherLeaving | backOff
)

// waitsFor says which obstacles each cause waits for, or which make a command refuse. No server stops
// without asking it, unless a user deletes the Server, its group or its pod.
var waitsFor = map[Cause]obstacles{
	forOwner: onlyCopy | gameUpgrades,
	// Deleting both the assignment and the claim is how an owner deletes a private world.
	forUnassigned: 0,
	forScaleDown:  gameUpgrades | otherLeaving,
	forRetry:      onlyCopy,
	// A Backup that has not started can copy the sleeping world.
	forSleep: stranded | specInvalid | untried | backupStarted,
	// The world is down already, so it does not wait for others to become Ready.
	forCorrection: ofRestart &^ untried,
	// The old spec does start, so the world must not exchange it for one that may not.
	forCrash: ofRestart&^trialRuns | specUntested,
	// The owner may be replacing damaged worlds, and neither a backup nor a save of the old claim would help the new one.
	forClaimChange: ofRestart&^gameWrites | otherStarting,
	forNodeMove:    ofRestart | otherStarting | imageNeedsBackup,
	// These two ignore backupDue, because a frequent schedule would then leave no gap.
	forUpdate: ofRestart | specUnproven | imageNeedsBackup | backupStarted | backupQueued,
	forResize: ofRestart | specUnproven | imageNeedsBackup | backupStarted | backupQueued,
	// A scheduled restart repairs nothing, so it waits longest.
	forSchedule: ofRestart | otherUnready | notEmpty | imageNeedsBackup | backupStarted | backupQueued | backupDue,

	ForExit:     noReturn | trialFailed,
	ForFreeze:   noReturn | trialFailed,
	ForEviction: claimDeleted,
	// A world that cannot come back is still better off than one that is damaged.
	ForFullDisk: onlyCopy | gameUpgrades,
	// The failure clock runs on after the group has given up.
	ForRetention: onlyCopy,

	ForStopCommand:      onlyCopy | gameUpgrades,
	ForUninstallCommand: onlyCopy | gameUpgrades,
	// A drain is the way to take a world off a node that needs maintenance.
	ForDrainCommand:   noReturn&^volumeBound | untried | gameUpgrades,
	ForRestartCommand: noReturn | untried | gameUpgrades,
	// A changed file may be the repair, so these two request a retry.
	ForFilesCommand:  noReturn&^gaveUp | untried | gameUpgrades,
	ForImportCommand: noReturn&^(gaveUp|startHeld) | untried | gameUpgrades,
}

// wait is the obstacle that keeps a server running. The zero value means that the server may stop.
type wait struct {
	obstacle       obstacles
	server, reason string
}

func (w wait) found() bool { return w.obstacle != 0 }

// checkStop returns the first obstacle that keeps a server from stopping for a cause.
func (in *Input) checkStop(s *model.Server, why Cause) wait {
	return in.checkAmong(s, why, waitsFor[why])
}

// checkAmong is checkStop for some of the obstacles. It serves to choose among servers.
func (in *Input) checkAmong(s *model.Server, why Cause, among obstacles) wait {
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
func (p *Plan) tryStop(in *Input, s *model.Server, why Cause, note string) wait {
	w := p.prepareStop(in, s, why)
	if !w.found() {
		p.Removal = &model.Action{Name: s.Name, Note: note}
	}
	return w
}

// prepareStop is checkStop for the server that stops next. It requests the backup that a new image
// needs. A failing repository then stops a rollout, and no world.
func (p *Plan) prepareStop(in *Input, s *model.Server, why Cause) wait {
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
	case w.obstacle&(claimUnusable|startHeld) != 0:
		return w.server + " is not recreated yet: " + w.reason
	case w.obstacle&stranded != 0:
		return w.server + " is not recreated because " + w.reason
	case w.obstacle == imageNeedsBackup:
		return w.server + " keeps running: " + w.reason
	case w.obstacle&(backupStarted|backupQueued) != 0:
		return w.server + " is waiting: " + w.reason + ". To continue immediately, delete that Backup"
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
	case w.obstacle&(backOff|gaveUp|specInvalid|untried) != 0:
		return subject + " is waiting until it can be recreated: " + w.reason
	}
	return w.note()
}
