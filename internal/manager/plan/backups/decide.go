// SPDX-License-Identifier: Apache-2.0

package backups

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// keepFailed is the number of failed Backups to keep for each world.
const keepFailed = 3

// Plan lists the changes to the Backups of a group.
type Plan struct {
	Create []Creation
	// Delete names old Backups.
	Delete []string
	// Records has the new record of each world, in the order of Input.Worlds.
	Records []Record
	// Holds explains, by server name, why a running server must not stop yet: its next pod would have
	// another image.
	Holds map[string]string
	// Running adds the Backups that are about to be created to Input.Running.
	Running map[string]string
	Summary Summary
	// Recheck is the time at which the plan must be computed again. It is zero if there is none.
	Recheck time.Time

	// OnRequest has, by server name, the Backups that Request may add to Create.
	OnRequest map[string]Creation
}

// Decide plans the backups of all worlds. A world has at most one Backup of the operator that has not
// ended.
func Decide(in Input) Plan {
	plan := Plan{Holds: map[string]string{}, Running: map[string]string{}, OnRequest: map[string]Creation{}}
	maps.Copy(plan.Running, in.Running)
	for i := range in.Worlds {
		world := &in.Worlds[i]
		record := updateRecord(&in, world)
		plan.guardImage(&in, world, &record)
		plan.schedule(&in, world, &record)
		plan.Delete = slices.Concat(plan.Delete, oldest(world, v1alpha1.RunSucceeded, in.Keep), oldest(world, v1alpha1.RunFailed, keepFailed))
		plan.Records = append(plan.Records, record)
	}
	plan.summarize(&in)
	return plan
}

// Request adds the Backup that ends the hold of a server, unless that Backup has to wait. Call it when
// the server is the next to stop, so that the backup is recent when the new image starts.
func (p *Plan) Request(server string) {
	if creation, ok := p.OnRequest[server]; ok && !p.creates(creation.Ordinal) {
		p.Create = append(p.Create, creation)
	}
}

func (p *Plan) creates(ordinal int) bool {
	return slices.ContainsFunc(p.Create, func(c Creation) bool { return c.Ordinal == ordinal })
}

// create adds a Backup, unless the world already has one of the operator that has not ended.
func (p *Plan) create(world *World, name string, trigger v1alpha1.BackupTrigger) {
	if unfinished(world) == nil && !p.creates(world.Ordinal) {
		p.Create = append(p.Create, Creation{Name: name, Ordinal: world.Ordinal, Trigger: trigger})
		p.Running[world.Server] = name
	}
}

// unfinished returns a Backup of the operator that has not ended, or nil.
func unfinished(world *World) *Backup {
	if at := slices.IndexFunc(world.Backups, func(b Backup) bool { return b.Trigger != "" && !b.Phase.Ended() }); at >= 0 {
		return &world.Backups[at]
	}
	return nil
}

// updateRecord adds the Backups that have ended to a world's record. An ordinal that was given another
// claim gets a new record.
func updateRecord(in *Input, world *World) Record {
	record := world.Record
	if record.Claim != world.Claim {
		record = Record{Ordinal: world.Ordinal, Claim: world.Claim, LastSchedule: in.PreviousDue}
	}
	for _, backup := range world.Backups {
		switch {
		case backup.Claim != "" && backup.Claim != world.Claim:
		case backup.Phase == v1alpha1.RunSucceeded:
			record.LastSuccess = latest(record.LastSuccess, backup.CompletedAt)
		case backup.Phase == v1alpha1.RunFailed:
			record.LastFailure = latest(record.LastFailure, backup.CompletedAt)
		}
	}
	switch {
	case world.Ordinal < in.Replicas || world.Pod != PodNone:
		record.StoppedAt = time.Time{}
	case record.StoppedAt.IsZero():
		record.StoppedAt = in.Now.Truncate(time.Second)
	}
	return record
}

func latest(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// schedule creates the Backup for the last due time. The record changes only when the Backup is
// observed, so a failed creation is repeated.
func (p *Plan) schedule(in *Input, world *World, record *Record) {
	if in.Due.IsZero() || !record.LastSuccess.Before(record.DueSince) {
		record.DueSince = time.Time{}
	}
	if !record.LastSchedule.Before(in.Due) {
		return
	}
	// More backups of an unchanged world would only push its older snapshots out of the repository.
	if world.Content == ContentEmpty || (!record.StoppedAt.IsZero() && !record.LastSuccess.Before(record.StoppedAt)) {
		record.LastSchedule = in.Due
		return
	}
	if record.LastSuccess.Before(in.Due) {
		record.DueSince = model.Earliest(record.DueSince, in.Due)
	}
	name := scheduledName(world.Server, in.Due)
	if slices.ContainsFunc(world.Backups, func(b Backup) bool { return b.Name == name }) {
		record.LastSchedule = in.Due
		return
	}
	p.create(world, name, v1alpha1.TriggerSchedule)
}

// oldest returns the names of the operator's Backups in a phase, except for the newest keep.
func oldest(world *World, phase v1alpha1.RunPhase, keep int) []string {
	var names []string
	for _, backup := range newestFirst(world, phase) {
		if backup.Trigger != "" {
			names = append(names, backup.Name)
		}
	}
	return names[min(keep, len(names)):]
}

func newestFirst(world *World, phase v1alpha1.RunPhase) []Backup {
	found := slices.DeleteFunc(slices.Clone(world.Backups), func(b Backup) bool { return b.Phase != phase })
	slices.SortFunc(found, func(a, b Backup) int {
		return cmp.Or(b.CompletedAt.Compare(a.CompletedAt), cmp.Compare(b.Name, a.Name))
	})
	return found
}
