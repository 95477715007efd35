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
	// The delay before the next attempt doubles from firstRetryDelay up to a limit. The limit is lower
	// while the world is down.
	firstRetryDelay      = time.Minute
	maxRetryDelay        = 32 * time.Minute
	maxRetryDelayStopped = 4 * time.Minute
)

// HowToSkip tells the user how to start a new image without a backup.
const HowToSkip = "To go on without a backup, set spec.backup.beforeImageChange to false"

// guardImage sets the image that may start on a world. The Server controller creates no pod with
// another image, so the record is always written before that image runs.
func (p *Plan) guardImage(in *Input, world *World, record *Record) {
	if in.Image == "" || world.Pod == PodCurrent || (world.Content == ContentEmpty && world.Pod == PodNone) {
		record.Image = in.Image
	}
	if record.Image == in.Image || world.Ordinal >= in.Replicas {
		return
	}
	last, number := lastAttempt(in, world)
	if !allowsImage(in, world, last) {
		p.attempt(in, world, last, number)
	} else if world.Pod != PodOther {
		// While the old server may keep running, the backup can still become too old.
		record.Image = in.Image
	}
}

func allowsImage(in *Input, world *World, backup Backup) bool {
	return backup.Phase == v1alpha1.RunSucceeded && backup.Claim == world.Claim && in.Now.Before(backup.CompletedAt.Add(maxAge))
}

// lastAttempt returns the last Backup for the current spec and its number, or zero values. Any edit of
// the group starts a new series, so a corrected repository is tried at once.
func lastAttempt(in *Input, world *World) (Backup, int) {
	last, number := Backup{}, 0
	for _, backup := range world.Backups {
		suffix, ok := strings.CutPrefix(backup.Name, attemptPrefix(world.Server, in.Revision))
		if n, err := strconv.Atoi(suffix); ok && err == nil && n > number {
			last, number = backup, n
		}
	}
	return last, number
}

// attempt plans the next Backup of a world that needs one. A stopped world is backed up at once, and
// a running world on request.
func (p *Plan) attempt(in *Input, world *World, last Backup, number int) {
	next := Creation{Name: attemptPrefix(world.Server, in.Revision) + strconv.Itoa(number+1), Ordinal: world.Ordinal, Trigger: v1alpha1.TriggerImageChange}
	hold := "its world is backed up before the new image starts"
	switch retryAt := last.CompletedAt.Add(retryDelay(world, number)); {
	case unfinished(world) != nil:
		hold += ", and Backup " + unfinished(world).Name + " has not ended"
	case last.Phase == v1alpha1.RunFailed && in.Now.Before(retryAt):
		hold += fmt.Sprintf(", and Backup %s failed; the next attempt is at %s. See the condition BackedUp", last.Name, model.FormatTime(retryAt))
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
