// SPDX-License-Identifier: Apache-2.0

package backups

import (
	"cmp"
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/calendar"
)

// defaultKeep is the API's default for backup.keep.
const defaultKeep = 7

// CalendarOf returns the daily, weekly and monthly retention of a policy. It is zero if there is none.
func CalendarOf(policy *v1alpha1.BackupPolicy) calendar.Retention {
	retention := calendar.Retention{Daily: policy.KeepDaily, Weekly: policy.KeepWeekly, Monthly: policy.KeepMonthly}
	if retention == (calendar.Retention{}) && policy.Schedule != "" {
		// Backups on request count towards keep, and must not push out the scheduled ones.
		retention.Daily = cmp.Or(policy.Keep, defaultKeep)
	}
	if retention != (calendar.Retention{}) {
		retention.TimeZone = policy.TimeZone
	}
	return retention
}

// expired returns the names of the operator's Backups that are no longer needed. Nothing removes the
// snapshots of an earlier repository or title, so their Backups stay only while one is among the newest keep.
func expired(world *World, keep int, selector calendar.Selector) []string {
	recent, older := splitOwn(world, v1alpha1.RunSucceeded, keep)
	_, failed := splitOwn(world, v1alpha1.RunFailed, keepFailed)
	for i, last := range recent {
		if len(older) == 0 || i > 0 && recent[i-1].History == last.History {
			continue
		}
		kept := inSlots(world, last.History, selector)
		older = slices.DeleteFunc(older, func(b *Backup) bool { return kept[b] })
	}
	var names []string
	for _, backup := range slices.Concat(older, failed) {
		names = append(names, backup.Name)
	}
	return names
}

// splitOwn returns the newest keep of the operator's Backups in a phase, and the older ones.
func splitOwn(world *World, phase v1alpha1.RunPhase, keep int) ([]*Backup, []*Backup) {
	var own []*Backup
	for i := range world.Backups {
		if backup := &world.Backups[i]; backup.Phase == phase && backup.Trigger != "" {
			own = append(own, backup)
		}
	}
	slices.SortFunc(own, newerFirst)
	keep = min(keep, len(own))
	return own[:keep], own[keep:]
}

// inSlots returns the Backups of the daily, weekly and monthly snapshots. A lost snapshot leaves its
// slot to another, but its Backup stays for as long as the snapshot would have, so the owner sees the loss.
func inSlots(world *World, history History, selector calendar.Selector) map[*Backup]bool {
	var made []*Backup
	for i := range world.Backups {
		if b := &world.Backups[i]; b.History == history && b.Phase == v1alpha1.RunSucceeded && b.Reason != v1alpha1.ReasonSnapshotRemoved {
			made = append(made, b)
		}
	}
	slices.SortStableFunc(made, func(a, b *Backup) int { return b.SnapshotTime.Compare(a.SnapshotTime) })
	stored := slices.DeleteFunc(slices.Clone(made), func(b *Backup) bool { return !b.hasSnapshot() })
	kept := map[*Backup]bool{}
	for _, candidates := range [][]*Backup{made, stored} {
		times := make([]time.Time, len(candidates))
		for i, backup := range candidates {
			times[i] = backup.SnapshotTime
		}
		for i, selected := range selector.Select(times) {
			kept[candidates[i]] = kept[candidates[i]] || selected
		}
	}
	return kept
}
