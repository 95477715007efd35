// SPDX-License-Identifier: Apache-2.0

// Package backups decides which Backups and drills a persistent group creates and deletes, and which
// image may start on each of its worlds.
package backups

import (
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/calendar"
)

// Input is the observed state of a group that has spec.backup.
type Input struct {
	Now      time.Time
	Replicas int
	// Keep is the number of successful Backups to keep for each world.
	Keep int
	// Calendar selects the successful Backups that stay in addition.
	Calendar calendar.Retention
	// Due is the last time at which the schedule was due, and PreviousDue is its value in the group's
	// status. They are zero if there is no such time.
	Due, PreviousDue time.Time
	// PlannedDue is the next due time in the group's status, or zero. It is before Due if no manager has
	// acted on it.
	PlannedDue time.Time
	// NextDue returns the schedule's first time after a time. It is nil without a valid schedule.
	NextDue func(time.Time) time.Time
	// DrillDue and PreviousDrillDue are Due and PreviousDue for the schedule of drills.
	DrillDue, PreviousDrillDue time.Time
	// Software is the group's. It is zero if beforeImageChange is false.
	Software
	// TrustsUnknown is true if a world whose last software is unknown needs no backup. Its prepare container
	// copies it if the software has changed.
	TrustsUnknown bool
	// Revision identifies the group's current spec and request for an update in the names of Backups.
	Revision string
	// Worlds is sorted by ordinal.
	Worlds []World
	// Running names, by server name, a Backup that has not ended, in any repository.
	Running map[string]string
	// Absent names the worlds that are wanted, and are not in Worlds because their claim is lost or unusable.
	Absent []string
	// Suspended has the wanted worlds that have a record, and are not in Worlds for whatever reason.
	Suspended []Suspended
	// Repository is what the runs have found out about the repository.
	Repository Repository
}

// World is an ordinal that has a claim.
type World struct {
	Ordinal int
	// Server is the name that the ordinal's Server has, if it exists.
	Server string
	// Claim is the claim that the ordinal's pod mounts, or that its next pod would mount.
	Claim, ClaimUID string
	// Title is that of the private world on the claim, and Members is a digest of its players.
	Title, Members string
	// Selection is a digest of the settings that decide what a backup copies.
	Selection string
	// Repository is the key of the group's repository.
	Repository string
	// RestoredAt is the time at which a Restore created the claim, or zero.
	RestoredAt time.Time
	Content    Content
	Pod        Pod
	// WasReady is true if the game of that pod has been Ready.
	WasReady bool
	// SoftwareEdited is true if the Record has no software, and the next pod is known to change the world for good.
	SoftwareEdited bool
	// Resting is true if the ordinal has no Server, and may sleep or is stopped. StoppedAt is from
	// status.worlds, and may be zero.
	Resting   bool
	StoppedAt time.Time
	// Edited is true while the owner can change its files.
	Edited bool
	// Record is the world's entry in the group's status, or the zero value.
	Record Record
	// Backups are the Backups of the ordinal or the claim that name no repository of their own.
	Backups []Backup
	// Drills are the drills of the ordinal's newest snapshot in the group's repository.
	Drills []Drill
}

// Suspended is a world that cannot be backed up for now.
type Suspended struct {
	Server string
	Record Record
}

// Content indicates whether a claim may hold a world.
type Content uint8

const (
	// ContentWorld means that the claim may hold a world.
	ContentWorld Content = iota
	// ContentEmpty means that no game has run on the claim yet.
	ContentEmpty
)

// Pod describes the server pod on a world.
type Pod uint8

const (
	// PodNone means that the world has no pod.
	PodNone Pod = iota
	// PodCurrent means that the pod has the group's current spec and its last request for an update.
	PodCurrent
	// PodOther means that the pod may have another image.
	PodOther
	// PodStopping means that the pod may have another image, and that its Server is deleted.
	PodStopping
)

// Record is what a group remembers about a world. v1alpha1.WorldBackupStatus explains the fields, and
// v1alpha1.BackupPolicyStatus explains MissedSince.
type Record struct {
	Clearance

	Ordinal                                int
	Claim, ClaimUID, Title, Repository     string
	LastSuccess, LastFailure, LastSchedule time.Time
	DueSince, MissedSince, StoppedAt       time.Time
	Drill                                  DrillRecord
}

// Failing reports whether the last backup that ended has failed.
func (r *Record) Failing() bool { return r.LastFailure.After(r.LastSuccess) }

// Backup is a Backup object.
type Backup struct {
	Name string
	// Trigger is empty unless the operator created the Backup.
	Trigger v1alpha1.BackupTrigger
	Phase   v1alpha1.RunPhase
	// Claim is empty until the Backup has found its claim.
	Claim string
	// Obsolete is true if the Backup used another repository, another title, or an earlier claim with the
	// same name. It is also true if a restore would choose a later snapshot of another claim.
	Obsolete bool
	// Members is the digest of the players that its snapshot records.
	Members string
	// Selection is the World.Selection with which it ran. It is empty if that is unknown.
	Selection string
	// StartedAt and CompletedAt come from the manager's clock, as the due times do.
	StartedAt, CompletedAt time.Time
	// SnapshotTime comes from the clock of the Backup's node.
	SnapshotTime time.Time
	// History is the same for the Backups whose snapshots compete for the slots of Input.Calendar.
	History History
	// Message is the reason and the message of the condition Succeeded.
	Message string
	// Reason is the reason alone. Warning is the warning of a successful Backup, if it has one.
	Reason, Warning string
}

// History identifies the snapshots of one world among those of its ordinal. It outlasts a change of the claim.
type History struct{ RepositoryID, Title string }

// describes reports whether the Backup says something about the world in the group's repository.
func (b *Backup) describes(world *World) bool {
	return !b.Obsolete && (b.Claim == "" || b.Claim == world.Claim)
}

// Creation describes a Backup to create.
type Creation struct {
	Name    string
	Ordinal int
	Trigger v1alpha1.BackupTrigger
	// Title is set only for a drill.
	Title string
}
