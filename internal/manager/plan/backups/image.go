// SPDX-License-Identifier: Apache-2.0

package backups

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

const (
	// maxAge is how long after its end a backup still allows a new image. The game may have run since.
	maxAge = time.Hour
	// maxRestoreAge is how long a restored claim that is new to the group counts as equal to its snapshot.
	// An older one may have been played on, for example before its group was created again.
	maxRestoreAge = 24 * time.Hour
	// The delay before the next attempt doubles from firstRetryDelay up to a limit. The limit is lower
	// while the world is down.
	firstRetryDelay      = time.Minute
	maxRetryDelay        = 32 * time.Minute
	maxRetryDelayStopped = 4 * time.Minute
)

// HowToSkip tells the user how to start a new image without a backup.
const HowToSkip = "To continue without a backup, set spec.backup.beforeImageChange to false"

// guardImage sets the software that may start on a world. The Server controller creates no pod with
// other software, so the record is always written before that software runs.
func (p *planner) guardImage(in *Input, world *World, record *Record) {
	wanted := in.Software
	if in.Image != "" {
		wanted.Update = max(wanted.Update, record.Update)
	}
	record.BackedUp = staysBackedUp(in, world, record)
	if needsNoBackup(in, world, record) {
		record.Software = wanted
	}
	if record.Software == wanted || world.Ordinal >= in.Replicas {
		return
	}
	// Any edit of the group starts a new series, so a corrected repository is tried at once.
	last, number := lastNumbered(world, attemptPrefix(world.Server, in.Revision))
	switch allowed := allowsImage(in, world, last); {
	case !allowed && world.Pod != PodNone && needsStop(last):
		// The server is not held. Its next pod waits for a backup of the stopped world.
	case !allowed:
		p.attempt(in, world, last, number)
	case world.Pod != PodOther:
		// While the old server may keep running, the backup can still become too old.
		record.Clearance = Clearance{wanted, true}
	}
}

// staysBackedUp is false once a game has been Ready, unless that is the old one, which stops for the change.
func staysBackedUp(in *Input, world *World, record *Record) bool {
	return record.BackedUp && in.Image != "" && (!world.WasReady || world.Pod == PodStopping)
}

func needsNoBackup(in *Input, world *World, record *Record) bool {
	return in.Image == "" || world.Pod == PodCurrent || (world.Content == ContentEmpty && world.Pod == PodNone) ||
		in.TrustsUnknown && record.Image == "" && !world.SoftwareEdited ||
		// A world that sleeps through many scheduled updates needs one backup for all.
		record.BackedUp && world.Pod == PodNone && record.hasSpecOf(in.Software)
}

func allowsImage(in *Input, world *World, backup Backup) bool {
	safe := backup.Phase == v1alpha1.RunSucceeded && backup.Reason != v1alpha1.ReasonSnapshotLost || backup.Reason == v1alpha1.ReasonWorldEmpty
	return safe && !backup.Obsolete && backup.Claim == world.Claim && in.Now.Before(backup.CompletedAt.Add(maxAge))
}

// needsStop reports whether a Backup failed for a cause that may last as long as the server runs, such
// as an old agent, a game that cannot pause autosave, or a volume that cannot be mounted twice.
func needsStop(backup Backup) bool {
	return backup.Reason == v1alpha1.ReasonAutosaveNotPaused || backup.Reason == v1alpha1.ReasonClaimNotUsable
}

// lastNumbered returns the Backup with the highest number after a prefix and that number, or zero values.
func lastNumbered(world *World, prefix string) (Backup, int) {
	last, number := Backup{}, 0
	for _, backup := range world.Backups {
		suffix, ok := strings.CutPrefix(backup.Name, prefix)
		if n, err := strconv.Atoi(suffix); ok && err == nil && n > number {
			last, number = backup, n
		}
	}
	return last, number
}

// attempt plans the next Backup of a world that needs one. A stopped world is backed up at once, and
// a running world on request.
func (p *planner) attempt(in *Input, world *World, last Backup, number int) {
	next := Creation{Name: attemptPrefix(world.Server, in.Revision) + strconv.Itoa(number+1), Ordinal: world.Ordinal, Trigger: v1alpha1.TriggerImageChange}
	hold := "its world must be backed up before the new image or version starts"
	switch retryAt := last.CompletedAt.Add(retryDelay(world, number)); {
	case unfinished(world) != nil:
		hold += ", and Backup " + unfinished(world).Name + " has not ended"
	case world.Pod == PodNone && number == 1 && needsStop(last):
		// The server has stopped for this attempt, so a delay would only keep the world down.
		p.create(world, next.Name, next.Trigger)
	case last.Phase == v1alpha1.RunFailed && in.Now.Before(retryAt):
		hold += fmt.Sprintf(", and Backup %s failed; the next attempt is at %s. See the BackedUp condition", last.Name, model.FormatTime(retryAt))
		p.Recheck = model.Earliest(p.Recheck, retryAt)
	case world.Pod == PodNone:
		p.create(world, next.Name, next.Trigger)
	default:
		p.OnRequest[world.Server] = next
	}
	p.Holds[world.Server] = hold + ". " + HowToSkip
}

func retryDelay(world *World, failures int) time.Duration {
	delay := firstRetryDelay
	for i := 1; i < failures && delay < maxRetryDelay; i++ {
		delay *= 2
	}
	if world.Pod == PodNone {
		return min(delay, maxRetryDelayStopped)
	}
	return delay
}
