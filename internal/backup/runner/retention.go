// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"fmt"
	"slices"
)

// overdueCopies is the number of surplus good copies from which a backup waits longer for its turn
// to remove them. Otherwise a small world would always find the lock of a large one that has the
// same schedule.
const overdueCopies = 3

// imageChangeCopies is the number of copies from before an image change that stay regardless of keep.
// Going back to the old image is an image change too, and copies the world that the new one damaged.
const imageChangeCopies = 3

// retain removes the world's surplus snapshots after the backup made. A failure is only a warning.
func (r *run) retain(ctx context.Context, all catalog, made snapshot) {
	if larger, ok := all.muchLarger(made); ok {
		r.warnings = append(r.warnings, fmt.Sprintf("The world has %s, but had %s in snapshot %s. "+
			"That snapshot is kept until you remove it with restic forget. Restore it if the world was lost.",
			formatBytes(made.bytes()), formatBytes(larger.bytes()), larger))
	}
	surplus := all.surplus(made, int(r.Spec.Keep))
	if len(surplus) == 0 || r.Spec.BeforeImageChange {
		return
	}
	args := []string{"forget", "--prune", "--quiet"}
	for _, s := range surplus {
		args = append(args, s.ID)
	}
	limit := r.Limits.ShortLock
	if len(surplus.good(made.Hostname)) >= overdueCopies {
		limit = r.Limits.OtherBackup
	}
	err := r.awaitLock(ctx, limit, func() error {
		r.progress.step("Removing old snapshots")
		_, err := r.command(ctx, args...)
		return err
	})
	if err != nil {
		r.warnings = append(r.warnings, fmt.Sprintf("Removing old snapshots failed, and the next backup tries again. Details: %v", err))
	}
}

// surplus returns the snapshots of made's world that are no longer needed: good copies beyond keep,
// earlier copies that are not good, and the receipts of neither a kept nor a newer copy.
func (c catalog) surplus(made snapshot, keep int) catalog {
	kept := c.keptCopies(made, keep)
	return c.filter(func(s snapshot) bool {
		if s.isReceipt() {
			return s.Hostname == receiptPrefix+made.Hostname && !kept[s.tag(copyKey)]
		}
		// A newer copy without a receipt may belong to a backup that is still running.
		settled := s.receipt != nil || s.Time.Before(made.Time)
		return s.isOwn() && s.Hostname == made.Hostname && settled && !kept[s.tag(copyKey)]
	})
}

// keptCopies returns the values of the tag copy that stay.
func (c catalog) keptCopies(made snapshot, keep int) map[string]bool {
	kept := map[string]bool{made.tag(copyKey): true}
	claims := []string{made.tag(claimUIDKey)}
	good := c.good(made.Hostname)
	for i, s := range good {
		lastOfItsClaim := !slices.Contains(claims, s.tag(claimUIDKey))
		if lastOfItsClaim {
			claims = append(claims, s.tag(claimUIDKey))
		}
		if keep == 0 || i < keep || lastOfItsClaim || c.protects(s) {
			kept[s.tag(copyKey)] = true
		}
	}
	tagged := good.filter(func(s snapshot) bool { return slices.Contains(s.Tags, imageChangeTag) })
	for _, s := range tagged[:min(len(tagged), imageChangeCopies)] {
		kept[s.tag(copyKey)] = true
	}
	if larger, ok := c.muchLarger(made); ok {
		kept[larger.tag(copyKey)] = true
	}
	return kept
}

func keepsTag(s snapshot) string { return keepsKey + "=" + s.tag(copyKey) }

// protects reports whether a receipt keeps a copy.
func (c catalog) protects(s snapshot) bool {
	tag := keepsTag(s)
	return slices.ContainsFunc(c, func(other snapshot) bool { return other.isReceipt() && slices.Contains(other.Tags, tag) })
}

// keepsTags returns the tags with which the receipt of a new copy of that size keeps a much larger
// copy. They also name the copies that earlier receipts keep, because those receipts are removed.
func (c catalog) keepsTags(host string, bytes int64) []string {
	good := c.good(host)
	larger, _ := good.overTwice(bytes)
	var tags []string
	for _, s := range good {
		if s.ID == larger.ID || c.protects(s) {
			tags = append(tags, keepsTag(s))
		}
	}
	return tags
}
