// SPDX-License-Identifier: Apache-2.0

// Package losses decides whether a world was lost, and when that loss ends.
//
//	a loss begins if                         and ends if
//	the claim is gone, or has another UID    the same claim, or a copy of its directory, is back
//	the terrain has more than halved         the terrain returns at once
//	the pod with the only copy has ended     (nothing of its own)
//	an empty world would hide an earlier one the ordinal has a claim again
//
// A new group has no sizes, so its first backup of each world compares with the previous snapshot.
// An ordinal that falls back to its default claim keeps its record, unless it had left an intact world there.
// A restored claim, another claim that the owner chooses, an import and an acknowledgement end any loss.
// A world that grows again, a start and a backup end none.
package losses

import (
	"cmp"
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// regionHeaderBytes is the size of a region file without chunks. A smaller world has no terrain to lose.
const regionHeaderBytes = 8 << 10

// ClaimState describes the claim of an ordinal.
type ClaimState int

const (
	// Gone means that the claim or its volume does not exist, or that it is deleted and no pod keeps it.
	Gone ClaimState = iota
	// Blank means that the claim has no volume yet, or that a Restore is still filling it.
	Blank
	// InUse means that the claim may hold a world.
	InUse
	// Restored means that a Restore has filled the claim.
	Restored
)

// World is what is known about one wanted ordinal now. Its texts are digests.
type World struct {
	// Title is empty unless the world is private.
	Title string
	// Place stands for the name of the claim and the subPath. It is empty while the world changes its claim.
	Place string
	// Chosen is true for a claim of storage.existingClaims.
	Chosen bool

	State ClaimState
	// Claim stands for the UID of the claim.
	Claim     string
	CreatedAt time.Time

	// Running is the measurement of the world's Server, and BackedUp that of its last backup, which began at
	// BackupAt. Both may be zero.
	Running, BackedUp v1alpha1.WorldContent
	BackupAt          time.Time
	// EarlierTerrain is the earlierTerrainBytes of that backup.
	EarlierTerrain int64
	// GroupCreatedAt tells the group's own backups from those of an earlier group with its name.
	GroupCreatedAt time.Time
	// Outdated is true if a pod may still use an earlier subPath.
	Outdated bool
	// Acknowledged is true if the group's annotation names the loss in the record.
	Acknowledged bool
	// Resets is true if the group asks for a world that shrinks.
	Resets bool
	// ReadyServerAt is the creation time of the world's Server, if that has been Ready.
	ReadyServerAt time.Time
	// Mods is the digest of the group's lists of mods, or empty.
	Mods string
	// Pod stands for the UID of the world's pod, or is empty. OffClaim is true if that pod has the only copy of the world.
	Pod      string
	OffClaim bool
	Earlier  Earlier
}

// Use says whether an ordinal should hold a world.
type Use int

const (
	// Undecided means that it is unknown which world belongs to the ordinal. Its record does not change.
	Undecided Use = iota
	// Wanted means that the ordinal should hold a world.
	Wanted
	// Unwanted means that the ordinal is below replicas, and needs no world.
	Unwanted
	// AboveReplicas means that the ordinal keeps only a loss, until the owner acknowledges it.
	AboveReplicas
)

// Observed is the stored record of one ordinal, and what is known about its world now.
type Observed struct {
	Record Record
	Use    Use
	// World describes the claim only if Use is Wanted.
	World World
}

// Decide returns the new record of each ordinal.
func Decide(ordinals []Observed, now time.Time) []Record {
	records := slices.Grow([]Record(nil), len(ordinals))
	for i := range ordinals {
		o := &ordinals[i]
		record := o.Record
		switch {
		case o.Use == Wanted:
			record = Next(record, o.World, now.Truncate(time.Second))
		case o.Use == Unwanted, o.Use == AboveReplicas && (record.Loss == "" || o.World.Acknowledged):
			record = Record{}
		}
		records = append(records, record)
	}
	return records
}

// Next returns the new record of a world. now must be in whole seconds.
func Next(r Record, w World, now time.Time) Record {
	if w.Acknowledged || r.Claim != "" && r.isReplacedBy(w) {
		r = Record{Left: r.leftBehind(w), Afresh: w.Acknowledged}
	}
	since := now
	if r.Loss == v1alpha1.ReasonEarlierWorldExists {
		since, r.Loss, r.LostAt = r.LostAt, "", time.Time{}
	}
	if r.followPlace(w) {
		r.followWorld(w, now)
	}
	if r.followEarlier(w) && r.Loss == "" {
		r.lose(v1alpha1.ReasonEarlierWorldExists, since)
	}
	return r
}

func (r *Record) followWorld(w World, now time.Time) {
	r.followClaim(w, now)
	r.followPod(w, now)
	r.followStarts(w, now)
	content, at := r.takeMeasurement(w, now)
	if content.Folder != "" && w.State >= InUse && (r.Folder != "" || !w.Outdated) {
		r.followContent(content, w.Claim, at)
	}
	r.followRepository(w)
	if w.Resets && r.Loss == v1alpha1.ReasonWorldShrunk {
		r.endLoss(w.Claim)
		r.Terrain = content.TerrainBytes
	}
}

// followPod notices the end of a pod whose game has not used its claim.
func (r *Record) followPod(w World, now time.Time) {
	if r.OffClaim != "" && r.OffClaim != w.Pod && !w.Resets {
		r.lose(v1alpha1.ReasonWorldNotOnClaim, now)
	}
	if r.OffClaim = ""; w.OffClaim {
		r.OffClaim = w.Pod
	}
}

// followStarts remembers what the next start needs to decide about a copy of the world.
func (r *Record) followStarts(w World, now time.Time) {
	r.Mods = cmp.Or(r.Mods, w.Mods)
	switch {
	case !w.ReadyServerAt.IsZero():
		r.LastReady, r.WatchedSince = max(r.LastReady, w.ReadyServerAt.Unix()), 0
	case r.LastReady == 0:
		r.WatchedSince = cmp.Or(r.WatchedSince, now.Unix())
	}
}

// isReplacedBy reports whether the owner has given the ordinal another world.
func (r *Record) isReplacedBy(w World) bool {
	switch {
	case w.Title != r.Title && w.Claim != r.Claim:
		return true
	case w.State < InUse || w.Place == "":
		return false
	case w.Place != r.Place:
		// The empty claim that follows the removal of an entry from existingClaims repairs nothing.
		return w.Chosen || w.State == Restored || w.Claim == r.Left || w.CreatedAt.Before(r.LostAt)
	}
	return w.State == Restored && w.Claim != r.Claim
}

// leftBehind returns Left for the record that succeeds r.
func (r *Record) leftBehind(w World) string {
	switch {
	case !w.Chosen:
		return ""
	case r.Loss != "":
		return r.Left
	}
	return cmp.Or(r.Left, r.Claim)
}

// followPlace begins the record, or moves it to the default claim. It returns false if there is nothing
// to compare the record with.
func (r *Record) followPlace(w World) bool {
	moved := w.Place != "" && w.Place != r.Place
	switch {
	case r.Claim == "" && (w.Place == "" || w.State < InUse):
		return false
	case r.Claim == "":
		r.Place, r.Claim = w.Place, w.Claim
	case moved && w.State < InUse:
		// The other claim holds no world yet, and its name may be mistyped.
		r.Title = w.Title
		return false
	case moved:
		if r.Place, r.Left = w.Place, ""; r.Loss != v1alpha1.ReasonClaimLost {
			r.Claim = w.Claim
		}
		r.LastReady, r.WatchedSince = 0, 0
	}
	r.Title = w.Title
	return true
}

func (r *Record) followClaim(w World, now time.Time) {
	switch {
	case w.State == Gone || w.Claim != r.Claim:
		r.lose(v1alpha1.ReasonClaimLost, now)
	case r.Loss == v1alpha1.ReasonClaimLost:
		r.endLoss(w.Claim)
	}
}

// takeMeasurement returns the newest measurement and its time. A backup counts only once, and only if it began
// after the last report of a Server.
func (r *Record) takeMeasurement(w World, now time.Time) (v1alpha1.WorldContent, time.Time) {
	switch {
	case w.Running.Folder != "":
		r.MeasuredAt = time.Time{}
		return w.Running, now
	case r.MeasuredAt.IsZero():
		r.MeasuredAt = now
	case w.BackupAt.After(r.MeasuredAt):
		r.MeasuredAt = w.BackupAt
		return w.BackedUp, w.BackupAt
	}
	return v1alpha1.WorldContent{}, now
}

func (r *Record) followContent(c v1alpha1.WorldContent, claim string, at time.Time) {
	if r.Loss != "" && !r.isBack(c) {
		r.Regrown = r.Loss == v1alpha1.ReasonWorldShrunk && 2*c.TerrainBytes >= r.Terrain
		return
	}
	r.endLoss(claim)
	switch {
	case r.Folder == "":
		// The last edit may be years old.
	case r.isImport(c), r.isEdit(c):
		r.Terrain = c.EditedBytes
	case c.Folder != r.Folder && (r.ID == "" || c.ID == r.ID):
		// level-name has changed, and the old world is still there. On an emptied volume, the ID changes too.
		r.Terrain = 0
	}
	r.ID, r.Folder, r.Edit, r.Terrain = c.ID, c.Folder, c.Edit, max(r.Terrain, c.TerrainBytes)
	if r.Terrain > max(2*c.TerrainBytes, regionHeaderBytes) {
		r.lose(v1alpha1.ReasonWorldShrunk, at)
	}
}

// followRepository lets the first backup report a world that was lost before the group had records.
func (r *Record) followRepository(w World) {
	if !r.Unchecked || w.BackupAt.IsZero() || w.BackupAt.Before(w.GroupCreatedAt) {
		return
	}
	r.Unchecked = false
	intended := w.Chosen || w.State == Restored || w.BackedUp.Edit != "" || r.Edit != ""
	if !intended && r.Loss == "" && w.EarlierTerrain > regionHeaderBytes {
		r.Terrain = max(r.Terrain, w.EarlierTerrain)
		r.lose(v1alpha1.ReasonWorldShrunk, w.BackupAt)
	}
}

func (r *Record) isImport(c v1alpha1.WorldContent) bool {
	return c.Imported != nil && *c.Imported && c.ID != r.ID
}

func (r *Record) isEdit(c v1alpha1.WorldContent) bool { return c.Edit != "" && c.Edit != r.Edit }

// isBack reports whether a measurement ends the loss. A template can give a new world the size of the old
// one, so size alone does not end the loss of a claim.
func (r *Record) isBack(c v1alpha1.WorldContent) bool {
	switch {
	case r.isImport(c), r.isEdit(c) && r.Terrain > regionHeaderBytes && 2*c.EditedBytes >= r.Terrain:
		return true
	case r.Loss == v1alpha1.ReasonClaimLost:
		return c.ID != "" && c.ID == r.ID
	case r.Loss == v1alpha1.ReasonWorldNotOnClaim:
		return false
	}
	// A copy may be a little older than the last measurement.
	return !r.Regrown && c.TerrainBytes >= r.Terrain-r.Terrain/10
}

// lose keeps the time of an earlier loss, because later snapshots do not have the world either.
func (r *Record) lose(reason string, at time.Time) {
	if r.Loss == "" {
		r.LostAt = at
	}
	r.Loss = reason
}

func (r *Record) endLoss(claim string) {
	r.Claim, r.Loss, r.LostAt, r.Regrown = claim, "", time.Time{}, false
}
