// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"bytes"
	"context"
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/internal/channel/calendar"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
)

// overdueCopies is the number of surplus good copies from which a backup waits longer for its turn
// to remove them. Otherwise a small world would always find the lock of a large one that has the
// same schedule.
const overdueCopies = 3

// imageChangeCopies is the number of copies from before an image change that stay regardless of keep.
// Going back to the old image is an image change too, and copies the world that the new one damaged.
const imageChangeCopies = 3

// maxRemovedCopies is the most good copies that one backup removes, so that their IDs fit into its result.
const maxRemovedCopies = 60

// policy holds what the owner wants to keep.
type policy struct {
	// last is the number of most recent good copies. With 0, all are kept.
	last     int
	calendar calendar.Selector
}

func (b *backup) policy() policy {
	selector, err := b.Spec.Calendar.Selector()
	if err != nil {
		b.warn("No good snapshot is removed, because backup.%v.", err)
	}
	return policy{last: int(b.Spec.Keep), calendar: selector}
}

// selectFrom reports which of a world's good copies the policy keeps.
func (p policy) selectFrom(good catalog) []bool {
	times := make([]time.Time, len(good))
	for i, s := range good {
		times[i] = s.Time
	}
	selected := p.calendar.Select(times)
	for i := range selected {
		selected[i] = selected[i] || p.last == 0 || i < p.last
	}
	return selected
}

// retain removes the world's surplus snapshots after the backup made, and returns the value of
// job.Result.Removed. A failure is only a warning.
func (b *backup) retain(ctx context.Context, all catalog, made snapshot) []string {
	if lost, ok := all.lossBefore(made); ok {
		b.warn("The %s. That older snapshot is kept until you remove it with restic forget. If world data was lost, restore the older snapshot.", lost)
	}
	surplus := all.surplus(made, b.policy()).oldest(maxRemovedCopies)
	if len(surplus) == 0 && !b.unpruned || b.Spec.BeforeImageChange {
		return nil
	}
	err := b.forget(ctx, surplus)
	if err != nil {
		b.warn("Removing old snapshots failed, and the next backup tries again. Details: %v", err)
	}
	// restic removes the snapshots before their data, so they may be gone despite an error.
	left, listErr := b.command(ctx, "list", "snapshots", "--no-lock")
	if err != nil && listErr != nil {
		return nil
	}
	var removed []string
	for _, s := range surplus.good(b.host) {
		if !bytes.Contains(left, []byte(s.ID)) {
			removed = append(removed, s.ID[:job.ShortID])
		}
	}
	return removed
}

// forget removes snapshots. After a check, it also removes the unused data of all worlds.
func (b *backup) forget(ctx context.Context, surplus catalog) error {
	args := []string{"forget", "--quiet"}
	switch {
	case len(surplus) == 0:
		args[0] = "prune"
	case b.checked:
		args = append(args, "--prune")
	}
	for _, s := range surplus {
		args = append(args, s.ID)
	}
	limit := b.Limits.ShortLock
	if len(surplus.good(b.host)) >= overdueCopies {
		limit = b.Limits.OtherBackup
	}
	return b.awaitLock(ctx, limit, func() error {
		b.progress.step("Removing old snapshots")
		_, err := b.command(ctx, args...)
		return err
	})
}

// oldest returns the end of the catalog that has at most that many good copies. A copy that is left
// out keeps its receipt.
func (c catalog) oldest(copies int) catalog {
	for i, s := range slices.Backward(c) {
		if s.receipt == nil {
			continue
		}
		if copies--; copies < 0 {
			return c[i+1:].filter(func(older snapshot) bool {
				return !slices.ContainsFunc(c[:i+1], func(left snapshot) bool { return left.receipt != nil && left.receipt.ID == older.ID })
			})
		}
	}
	return c
}

// surplus returns the snapshots of made's world that are no longer needed: good copies beyond keep,
// earlier copies that are not good, and the receipts of neither a kept nor a newer copy.
func (c catalog) surplus(made snapshot, keep policy) catalog {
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
func (c catalog) keptCopies(made snapshot, keep policy) map[string]bool {
	kept := map[string]bool{made.tag(copyKey): true}
	claims := []string{made.tag(claimUIDKey)}
	good := c.good(made.Hostname)
	selected := keep.selectFrom(good)
	for i, s := range good {
		lastOfItsClaim := !slices.Contains(claims, s.tag(claimUIDKey))
		if lastOfItsClaim {
			claims = append(claims, s.tag(claimUIDKey))
		}
		if selected[i] || lastOfItsClaim || c.protects(s) {
			kept[s.tag(copyKey)] = true
		}
	}
	tagged := good.filter(func(s snapshot) bool { return slices.Contains(s.Tags, imageChangeTag) })
	for _, s := range tagged[:min(len(tagged), imageChangeCopies)] {
		kept[s.tag(copyKey)] = true
	}
	if lost, ok := c.lossBefore(made); ok {
		kept[lost.larger.tag(copyKey)] = true
	}
	return kept
}

func keepsTag(s snapshot) string { return keepsKey + "=" + s.tag(copyKey) }

// protects reports whether a receipt keeps a copy.
func (c catalog) protects(s snapshot) bool {
	tag := keepsTag(s)
	return slices.ContainsFunc(c, func(other snapshot) bool { return other.isReceipt() && slices.Contains(other.Tags, tag) })
}

// keepsTags returns the tags with which the receipt of a new copy with these sizes keeps a much larger
// copy. They also name the copies that earlier receipts keep, because those receipts are removed.
func (c catalog) keepsTags(host string, now sizes) []string {
	good := c.good(host)
	lost, _ := good.findLoss(now)
	var tags []string
	for _, s := range good {
		if s.ID == lost.larger.ID || c.protects(s) {
			tags = append(tags, keepsTag(s))
		}
	}
	return tags
}
