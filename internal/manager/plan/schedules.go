// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"time"

	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backups"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/cron"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
)

// Schedules is the input for the backups and the scheduled restarts of a persistent group.
type Schedules struct {
	// Backup, Drill and Restart are nil if the schedule is unset or invalid.
	Backup, Drill, Restart *cron.Schedule
	// Worlds is empty unless the group has spec.backup. Revision is backups.Input.Revision.
	Worlds   []backups.World
	Revision string
	// Update is the group's last request for an update, including a scheduled one that has just become due.
	Update int64
	// Absent, Suspended and Repository are the same fields of backups.Input.
	Absent     []string
	Suspended  []backups.Suspended
	Repository backups.Repository
	// Running names, by server name, a Backup that has not ended, in any repository.
	Running map[string]string
	// Queued has the servers whose Backup in Running has not started.
	Queued map[string]bool
	// Blocker explains why the group cannot delete or create servers, or is empty.
	Blocker string
}

// planBackups plans the Backups of a persistent group, and returns those that keep servers running.
func (p *Plan) planBackups(in Input) ordinals.Backups {
	policy, status := &in.Group.Spec.Backup, &in.Group.Status.Backup
	previous := cron.Position{Last: model.FromAPITime(status.LastScheduleTime), Next: model.FromAPITime(status.NextScheduleTime)}
	if in.Schedules.Backup != nil {
		p.BackupTimes = in.Schedules.Backup.Advance(previous, in.Now)
	}
	previousDrills := cron.Position{Last: model.FromAPITime(status.LastDrillScheduleTime), Next: model.FromAPITime(status.NextDrillScheduleTime)}
	if in.Schedules.Drill != nil {
		p.DrillTimes = in.Schedules.Drill.Advance(previousDrills, in.Now)
	}
	backupInput := backups.Input{
		Now: in.Now, Replicas: int(ptr.Deref(in.Group.Spec.Replicas, 0)), Keep: int(policy.Keep), Calendar: backups.CalendarOf(policy),
		Due: p.BackupTimes.Last, PreviousDue: previous.Last, Revision: in.Schedules.Revision, Worlds: in.Schedules.Worlds,
		Running: in.Schedules.Running, DrillDue: p.DrillTimes.Last, PreviousDrillDue: previousDrills.Last,
		Absent: in.Schedules.Absent, Suspended: in.Schedules.Suspended, Repository: in.Schedules.Repository,
	}
	if in.Schedules.Backup != nil {
		backupInput.PlannedDue, backupInput.NextDue = previous.Next, in.Schedules.Backup.Next
	}
	if policy.GuardsChanges() {
		backupInput.Software, backupInput.TrustsUnknown = backups.SoftwareOf(&in.Group.Spec, in.Schedules.Update), policy.BeforeImageChange == nil
	}
	p.Backups = backups.Decide(backupInput)
	return ordinals.Backups{Holds: p.Backups.Holds, Running: p.Backups.Running, Existing: in.Schedules.Running, Queued: in.Schedules.Queued}
}

// advanceRestarts moves the schedule of the restarts to the current time. A due time counts only while
// it belongs to the schedule, so an edit also ends the restarts that are in progress.
func (p *Plan) advanceRestarts(in Input) ordinals.Schedule {
	if in.Schedules.Restart == nil {
		return ordinals.Schedule{}
	}
	spec, status := &in.Group.Spec.ScheduledRestart, &in.Group.Status.ScheduledRestart
	previous := cron.Position{Last: model.FromAPITime(status.LastScheduleTime), Next: model.FromAPITime(status.NextScheduleTime)}
	if !in.Schedules.Restart.Includes(previous.Last) {
		previous.Last = time.Time{}
	}
	p.RestartTimes = in.Schedules.Restart.Advance(previous, in.Now)
	last := p.RestartTimes.Last
	justDue := last.After(previous.Last) && in.Now.Before(last.Add(ordinals.RestartWindow))
	return ordinals.Schedule{
		Last: last, Next: p.RestartTimes.Next,
		InProgress:    justDue || ptr.Deref(status.InProgress, false),
		LastRestart:   model.FromAPITime(status.LastRestartTime),
		Warning:       time.Duration(ptr.Deref(spec.WarningSeconds, 0)) * time.Second,
		OnlyWhenEmpty: ptr.Deref(spec.OnlyWhenEmpty, false),
		Announced:     ordinals.Announcement{Server: status.AnnouncedServer, Time: model.FromAPITime(status.AnnouncedTime)},
		Blocker:       in.Schedules.Blocker,
	}
}
