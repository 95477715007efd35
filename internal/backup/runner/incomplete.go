// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"time"
)

// A copy without a receipt may be the rest of a failed backup, or a good one whose receipt is lost. So it
// is removed only if one of these snapshots names it in the tag incompleteKey:
//
//	the copy                  the snapshot that names it
//	an advance pass           itself
//	a pass that was repeated  the receipt of its backup
//	of a failed backup        a failure record, which that backup writes in place of a receipt
//	of a killed backup        each snapshot of the next backup, which learns it from job.Spec.FailedUIDs
const (
	incompleteKey = "incomplete"
	backupUIDKey  = "backup-uid"
	// reportedKey on a receipt names an unconfirmed copy that a backup has warned of. It may repeat.
	reportedKey = "reported"
)

const (
	// maxNamedCopies limits the repetitions of a tag, because Linux allows an argument 128 KiB.
	maxNamedCopies = 1000
	// recordTimeout limits the writing of a failure record. With unlockTimeout, it fits into the pod's
	// grace period.
	recordTimeout = 10 * time.Second
)

// isUnconfirmed reports whether nothing shows if a copy is good.
func (s snapshot) isUnconfirmed() bool {
	return s.isOwn() && !s.isReceipt() && s.receipt == nil && !s.incomplete
}

// abandoned returns the IDs of the copies of failed Backups that the repository does not yet record as
// incomplete.
func (b *backup) abandoned() []string {
	ids := b.earlier.filter(func(s snapshot) bool {
		return s.isUnconfirmed() && slices.Contains(b.Spec.FailedUIDs, s.tag(backupUIDKey))
	}).copyIDs()
	return ids[:min(len(ids), maxNamedCopies)]
}

// incompleteTags names the abandoned copies, and some of this backup.
func (b *backup) incompleteTags(own ...string) []string {
	return repeatedTag(incompleteKey, append(b.abandoned(), own...))
}

// recordFailure lets a later backup remove the passes of this one. Until then they stay, because they may
// be the only recent copies of the world.
func (b *backup) recordFailure(ctx context.Context) {
	if len(b.passes) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), recordTimeout)
	defer cancel()
	b.progress.step("Marking the snapshots as incomplete")
	// The record names itself, so that it is removed with the passes.
	id := rand.Text()
	tags := slices.Concat([]string{ownTag, copyKey + "=" + id}, b.incompleteTags(append(b.passes, id)...))
	if b.writeRecord(ctx, tags, "The snapshots whose tag \"copy\" is listed in \"incomplete\" belong to a failed backup.\n") != nil {
		// The manager names this Backup to the next one.
		b.mayHoldLock = true
	}
}

// reportUnconfirmed warns of the world's unconfirmed copies, unless the newest receipt names all of them.
// An older one may name a copy that was confirmed in between. It returns the tags for this backup's receipt.
func (b *backup) reportUnconfirmed() []string {
	explained := append(b.abandoned(), b.passes...)
	unconfirmed := b.earlier.filter(func(s snapshot) bool { return s.isUnconfirmed() && !slices.Contains(explained, s.tag(copyKey)) })
	receipts := b.earlier.filter(snapshot.isReceipt)
	reported := receipts[:min(len(receipts), 1)].tagValues(reportedKey)
	var ids []string
	var news catalog
	for _, s := range unconfirmed[:min(len(unconfirmed), maxNamedCopies)] {
		id := cmp.Or(s.tag(copyKey), s.ID)
		if ids = append(ids, id); !reported[id] {
			news = append(news, s)
		}
	}
	if len(news) > 0 {
		b.warn("Snapshots of this world have no receipt (%d in all), such as %s. They are kept until you remove them with restic forget, do not count "+
			"for retention, and are restored only by their ID. If you have copied them from another repository, also copy the host %s.",
			len(unconfirmed), news[0], receiptPrefix+b.host)
	}
	return repeatedTag(reportedKey, ids)
}

// describeUnconfirmed returns a sentence with a leading space about the unconfirmed copies, or "".
func (c catalog) describeUnconfirmed() string {
	unconfirmed := c.filter(snapshot.isUnconfirmed)
	if len(unconfirmed) == 0 {
		return ""
	}
	return fmt.Sprintf(" Snapshots without a receipt (%d in all) are restored only by their ID. The newest is %s, of %s.",
		len(unconfirmed), unconfirmed[0], unconfirmed[0].world())
}
