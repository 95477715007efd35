// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"bytes"
	"context"
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/internal/backup/restic"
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

// removal holds the values of job.Result.Removed and RemovedIncomplete.
type removal struct {
	good       []string
	incomplete int
}

// retain removes the world's surplus snapshots after the backup made. A failure is only a warning.
func (b *backup) retain(ctx context.Context, all catalog, made snapshot) removal {
	if lost, ok := all.lossBefore(made); ok {
		b.warn("The %s. That older snapshot is kept until you remove it with restic forget. If world data was lost, restore the older snapshot.", lost)
	}
	surplus := all.surplus(made, b.policy()).oldest(maxRemovedCopies)
	if prune := b.checked && b.unpruned; len(surplus) == 0 && !prune || b.Spec.BeforeImageChange {
		return removal{}
	}
	confirmed, err := b.forget(ctx, surplus)
	if err != nil {
		b.warn("Removing old snapshots failed, and the next backup tries again. Details: %v", err)
	}
	var removed removal
	for _, s := range b.findRemoved(ctx, surplus, confirmed, err) {
		switch {
		case s.Hostname != b.host:
		case s.incomplete:
			removed.incomplete++
		default:
			removed.good = append(removed.good, s.ID[:job.ShortID])
		}
	}
	return removed
}

// findRemoved returns the snapshots that are gone after forget. It lists the repository unless restic has
// confirmed each removal. Its exit code proves nothing: it removes the snapshots before their data, and 0.18
// succeeds although the storage refuses to remove one.
func (b *backup) findRemoved(ctx context.Context, surplus catalog, confirmed map[string]bool, forgetErr error) catalog {
	if !slices.ContainsFunc(surplus, func(s snapshot) bool { return !confirmed[s.ID] }) {
		return surplus
	}
	left, err := b.command(ctx, "list", "snapshots", "--no-lock")
	if forgetErr != nil && err != nil {
		return nil
	}
	return surplus.filter(func(s snapshot) bool { return !bytes.Contains(left, []byte(s.ID)) })
}

// removedPrefix precedes the ID of a snapshot that the storage has removed (restic/restic v0.18.1,
// cmd/restic/cmd_forget.go). 0.14 prints another form.
const removedPrefix = "removed snapshot/"

// forget removes snapshots, and returns the IDs whose removal restic confirms. After a check, it also removes
// the unused data of all worlds.
func (b *backup) forget(ctx context.Context, surplus catalog) (map[string]bool, error) {
	args := []string{"forget", "--verbose=2"}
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
	confirmed := map[string]bool{}
	return confirmed, b.awaitLock(ctx, limit, func() error {
		b.progress.step("Removing old snapshots")
		_, err := b.restic.Run(ctx, restic.Command{Args: args, OnLine: func(line []byte) {
			if id, ok := bytes.CutPrefix(line, []byte(removedPrefix)); ok {
				confirmed[string(id)] = true
			}
		}})
		return err
	})
}

// oldest leaves out the good copies beyond a number of the oldest ones, and their receipts.
func (c catalog) oldest(copies int) catalog {
	good := c.filter(func(s snapshot) bool { return s.receipt != nil })
	spared := good[:max(0, len(good)-copies)]
	return c.filter(func(s snapshot) bool {
		return !slices.ContainsFunc(spared, func(left snapshot) bool {
			return left.ID == s.ID || s.isReceipt() && left.tag(copyKey) == s.tag(copyKey)
		})
	})
}

// surplus returns the snapshots of made's world that are no longer needed: good copies that the policy
// does not keep, copies that are known to be incomplete, and the receipts of no kept copy.
func (c catalog) surplus(made snapshot, keep policy) catalog {
	kept := c.keptCopies(made, keep)
	return c.filter(func(s snapshot) bool {
		switch s.Hostname {
		case made.Hostname:
			return s.incomplete || s.receipt != nil && !kept[s.tag(copyKey)]
		case receiptPrefix + made.Hostname:
			return s.incomplete || s.isReceipt() && !kept[s.tag(copyKey)]
		}
		return false
	})
}

// keptCopies returns the values of the tag copy that stay.
func (c catalog) keptCopies(made snapshot, keep policy) map[string]bool {
	kept, protected := map[string]bool{made.tag(copyKey): true}, c.protected()
	claims := []string{made.tag(claimUIDKey)}
	// A named copy takes no other copy's place.
	good := c.good(made.Hostname).distinct().filter(func(s snapshot) bool { return s.tag(keptAsKey) == "" })
	selected := keep.selectFrom(good)
	for i, s := range good {
		lastOfItsClaim := !slices.Contains(claims, s.tag(claimUIDKey))
		if lastOfItsClaim {
			claims = append(claims, s.tag(claimUIDKey))
		}
		if selected[i] || lastOfItsClaim || protected[s.tag(copyKey)] {
			kept[s.tag(copyKey)] = true
		}
	}
	tagged := c.good(made.Hostname).filter(func(s snapshot) bool { return slices.Contains(s.Tags, imageChangeTag) }).distinct()
	named := c.good(made.Hostname).filter(func(s snapshot) bool { return s.tag(keptAsKey) != "" })
	for _, s := range slices.Concat(tagged[:min(len(tagged), imageChangeCopies)], named) {
		kept[s.tag(copyKey)] = true
	}
	if lost, ok := c.lossBefore(made); ok {
		kept[lost.larger.tag(copyKey)] = true
	}
	return kept
}

// protected returns the IDs of the copies that a later backup keeps.
func (c catalog) protected() map[string]bool {
	return c.filter(func(s snapshot) bool { return !s.incomplete }).tagValues(keepsKey)
}

// keepsTags returns the tags with which a new copy with these sizes keeps a much larger copy. They also
// name the copies that earlier backups keep, because the snapshots of those backups are removed.
func (c catalog) keepsTags(host string, now sizes) []string {
	lost, _ := c.good(host).findLoss(now)
	protected := c.protected()
	return repeatedTag(keepsKey, c.filter(func(s snapshot) bool {
		return s.Hostname == host && (s.ID == lost.larger.ID || protected[s.tag(copyKey)])
	}).copyIDs())
}
