// SPDX-License-Identifier: Apache-2.0

// Package job defines what the manager passes to the pod of a Backup or a Restore, and what the pod
// reports back. The pod runs the agent's program in the restic image.
package job

import (
	"time"

	"github.com/spawnery/spawnery-operator/internal/channel/calendar"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
	"github.com/spawnery/spawnery-operator/internal/world/worldmark"
)

// Subcommands of the agent's program. Each reads a Spec from Variable, and writes a Result to the
// container's termination message.
const (
	CommandBackup  = "backup"
	CommandRestore = "restore"
	CommandDrill   = "drill"
)

// CommandProbe is the readiness probe of a backup's pod. It fails while LockMarker exists in ScratchDir,
// which is while the backup waits for a lock on the repository.
const (
	CommandProbe = "probe"
	LockMarker   = "waiting-for-lock"
)

// FetchFlag makes CommandDrill print the files of Spec.Paths as a tar archive. A client runs it with
// pods/exec, and it gets the files from the drill in the same container.
const FetchFlag = "fetch"

// Variable is the environment variable that holds the Spec as JSON.
const Variable = "SPAWNERY_JOB"

// Paths in the pod.
const (
	// WorldDir is where the world is mounted. It is read-only for a backup.
	WorldDir = "/world"
	// RepositoryDir is where the claim of a repository is mounted.
	RepositoryDir = "/repository"
	// ScratchDir is a writable directory for restic's cache and temporary files.
	ScratchDir = "/scratch"
	// RulesDir is where a backup finds the copy of the network's JoinRules. It is empty if there is none.
	RulesDir = "/join-rules"
)

// The files in RulesDir.
const (
	// RulesFile holds the rules. As the only entry of Spec.Paths, it selects the newest rules that have the
	// same origin as those of the snapshot.
	RulesFile = "spawnery-join-rules.json.gz"
	// RulesOriginFile identifies the history of the rules.
	RulesOriginFile = "origin"
)

// StatesFile, as the only entry of Spec.Paths, selects a Listing as JSON.
const StatesFile = "spawnery-snapshots.json"

// Listing describes the good snapshots of a namespace, the newest first.
type Listing struct {
	States []preflight.State `json:"states"`
	// Chosen is the snapshot that the job selects. If there is none, Problem says why.
	Chosen  preflight.State `json:"chosen,omitzero"`
	Problem string          `json:"problem,omitempty"`
}

// World identifies the snapshots of one world in a repository.
type World struct {
	Namespace string `json:"namespace"`
	Group     string `json:"group"`
	// Ordinal is unset for a claim that no ordinal uses. Claim then identifies the world.
	Ordinal *int32 `json:"ordinal,omitempty"`
	Claim   string `json:"claim,omitempty"`
	// Title tells a private world from the earlier ones of its ordinal.
	Title string `json:"title,omitempty"`
}

// Spec describes one backup, restore or drill.
type Spec struct {
	// Name is the name of the Backup or the Restore.
	Name  string `json:"name"`
	World World  `json:"world"`
	// RepositoryOnClaim selects the repository in RepositoryDir instead of RESTIC_REPOSITORY.
	RepositoryOnClaim bool `json:"repositoryOnClaim,omitempty"`

	// Agent is set if a server runs on the world that is backed up.
	Agent *Agent `json:"agent,omitempty"`
	// Software is that of the running server. Without one, the backup reads the record on the claim.
	Software serverspec.Software `json:"software,omitzero"`
	// ClaimUID tells the claim that is backed up from an earlier claim of the same world. The last
	// snapshot of an earlier claim is never removed.
	ClaimUID string `json:"claimUID,omitempty"`
	// Members are the players of a private world. The snapshot records them for a recovery.
	Members []string `json:"members,omitempty"`
	// Keep is the number of this world's snapshots to keep after a backup. With 0, all are kept.
	Keep    int32    `json:"keep,omitempty"`
	Exclude []string `json:"exclude,omitempty"`
	// Calendar selects the snapshots that stay in addition to Keep.
	Calendar calendar.Retention `json:"calendar,omitzero"`
	// DataDir is the path at which the game sees the world's directory.
	DataDir string `json:"dataDir,omitempty"`
	// Level is the level-name of the group's spec, if it has one and no server runs.
	Level string `json:"level,omitempty"`
	// LevelUnset is true if the group's spec has no level-name, and no server runs.
	LevelUnset bool `json:"levelUnset,omitempty"`
	// OtherVolumes lists the paths below DataDir at which the game sees other volumes, relative to it.
	OtherVolumes []string `json:"otherVolumes,omitempty"`
	// BeforeImageChange tags the snapshot, so that it outlasts Keep. Such a backup removes nothing.
	BeforeImageChange bool `json:"beforeImageChange,omitempty"`
	// KeepAs names the snapshot, and exempts it from retention.
	KeepAs string `json:"keepAs,omitempty"`
	// SeriesStart is the time from which another backup's check of the repository also counts for this
	// one. If it is zero, none does.
	SeriesStart time.Time `json:"seriesStart,omitzero"`
	// UID is that of the Backup, whose name may be used again. FailedUIDs are those of the world's failed
	// Backups. A pod that was killed could not record that its snapshots are incomplete.
	UID        string   `json:"uid,omitempty"`
	FailedUIDs []string `json:"failedUIDs,omitempty"`
	// EndedPods names the pods of failed backups that no longer run. They may have left a lock.
	EndedPods []string `json:"endedPods,omitempty"`

	// SnapshotID selects the snapshot to restore. If it is empty, the newest snapshot of World is
	// restored that is not newer than Before.
	SnapshotID string    `json:"snapshotID,omitempty"`
	Before     time.Time `json:"before,omitzero"`
	// CapacityBytes is the size of the claim. Some volumes do not enforce their size.
	CapacityBytes int64 `json:"capacityBytes,omitempty"`
	// Stage makes a restore write to a folder of WorldDir, which holds a world.
	Stage bool `json:"stage,omitempty"`
	// LastBackup is the time of the newest snapshot that a Backup of World has reported. A drill fails
	// if the repository has only older ones.
	LastBackup time.Time `json:"lastBackup,omitzero"`
	// ListWorlds makes a drill list the worlds of World's group, from its ordinal on, and read none.
	ListWorlds bool `json:"listWorlds,omitempty"`
	// Check makes a listing check the repository, and return no worlds.
	Check bool `json:"check,omitempty"`
	// Expected lists the snapshots that a run looks for, by the first ShortID digits of their IDs.
	Expected []string `json:"expected,omitempty"`
	// Paths makes a drill read only these files, and hand them to FetchFlag.
	Paths []string `json:"paths,omitempty"`
}

// Agent is the agent that turns the game's autosave off for a backup.
type Agent struct {
	// Address is the host:port of the agent.
	Address string `json:"address"`
	// Token comes from AgentToken.
	Token string `json:"token"`
}

// Failure is the cause of a failed run. Each value is also a reason of the condition Succeeded.
type Failure string

// The causes of a failed run.
const (
	RepositoryNotConfigured Failure = "RepositoryNotConfigured"
	WrongPassword           Failure = "WrongPassword"
	RepositoryUnreachable   Failure = "RepositoryUnreachable"
	RepositoryAccessDenied  Failure = "RepositoryAccessDenied"
	RepositoryNotFound      Failure = "RepositoryNotFound"
	RepositoryFull          Failure = "RepositoryFull"
	RepositoryLocked        Failure = "RepositoryLocked"
	RepositoryDamaged       Failure = "RepositoryDamaged"
	SnapshotNotFound        Failure = "SnapshotNotFound"
	ClaimTooSmall           Failure = "ClaimTooSmall"
	ClaimNotEmpty           Failure = "ClaimNotEmpty"
	VerificationFailed      Failure = "VerificationFailed"
	WorldEmpty              Failure = "WorldEmpty"
	WorldUnreadable         Failure = "WorldUnreadable"
	AutosaveNotPaused       Failure = "AutosaveNotPaused"
	Interrupted             Failure = "Interrupted"
	ResticFailed            Failure = "ResticFailed"
)

// ShortID is the number of digits of a snapshot's ID that restic prints.
const ShortID = 8

// Result is the outcome of a run. Its JSON is shorter than the 4096 bytes of a termination message,
// and contains no value of the Secret.
type Result struct {
	// Failure is empty if the run succeeded.
	Failure Failure `json:"failure,omitempty"`
	// Message names the cause and the remedy of a failure. After a success, it may hold a warning.
	Message string `json:"message,omitempty"`
	// RepositoryID is set, also after a failure, if the repository was opened.
	RepositoryID string `json:"repositoryID,omitempty"`

	SnapshotID   string    `json:"snapshotID,omitempty"`
	SnapshotTime time.Time `json:"snapshotTime,omitzero"`
	SizeBytes    int64     `json:"sizeBytes,omitempty"`
	AddedBytes   int64     `json:"addedBytes,omitempty"`
	Files        int64     `json:"files,omitempty"`
	// Software is what last ran the world. With Worlds, it is that of the group's newest snapshot.
	Software serverspec.Software `json:"software,omitzero"`
	// RulesOrigin is that of the JoinRules which are stored with the same snapshot, if there are any.
	RulesOrigin string `json:"rules,omitempty"`
	// Content is what a backup has found on the claim.
	Content worldmark.Content `json:"content,omitzero"`
	// EarlierTerrain is v1alpha1.BackupStatus.EarlierTerrainBytes.
	EarlierTerrain int64 `json:"earlier,omitempty"`
	// Removed lists the good snapshots that a backup has removed, by the first ShortID digits of their IDs.
	Removed []string `json:"removed,omitempty"`
	// RemovedIncomplete counts the other snapshots of the world that it has removed.
	RemovedIncomplete int `json:"removedIncomplete,omitempty"`
	// Lost marks the entries of Spec.Expected that are not among the good snapshots. It is set, also after
	// a failure, if the whole list of snapshots was read.
	Lost Marks `json:"lost,omitempty"`
	// Worlds is the result of Spec.ListWorlds. It is nil for any other run.
	Worlds []StoredWorld `json:"worlds,omitzero"`
}

// StoredWorld is the newest snapshot of an ordinal. The keys are short, so that many fit into a Result.
type StoredWorld struct {
	Ordinal    int32    `json:"o"`
	SnapshotID string   `json:"s"`
	Title      string   `json:"t,omitempty"`
	Members    []string `json:"m,omitempty"`
}
