// SPDX-License-Identifier: Apache-2.0

package ordinals

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

const (
	// RestartWindow is how long a scheduled restart may be late. It starts at the due time, and again
	// when a server is restarted.
	RestartWindow = time.Hour
	// announcementGrace is how long an announced restart may be late. After that, players are warned again.
	announcementGrace = time.Minute
)

// Schedule is the state of a group's scheduled restarts. The zero value restarts nothing.
type Schedule struct {
	// Last and Next are the due times before and after now. Last is zero if there was none.
	Last, Next time.Time
	// InProgress is true if servers may still have to restart for Last.
	InProgress bool
	// LastRestart is the last time at which the schedule deleted a server.
	LastRestart   time.Time
	Warning       time.Duration
	OnlyWhenEmpty bool
	// Announced comes from the group's status, so the proxies know it.
	Announced Announcement
	// Blocker explains why the group cannot delete or create servers, or is empty.
	Blocker string
}

// Announcement tells the players of a server when it restarts. The zero value announces nothing.
type Announcement struct {
	Server string
	Time   time.Time
}

// Restarts is the next step of the scheduled restarts.
type Restarts struct {
	// InProgress and Announced must be passed back in the next Schedule.
	InProgress bool
	Announced  Announcement
	// Deletes is true if Plan.Removal is a scheduled restart.
	Deletes bool
	// Missed names the servers that were not restarted for Schedule.Last, and no longer will be.
	Missed []string
	// Note describes the step. It is empty if there is none.
	Note string
}

// restartOnSchedule announces or deletes the next server that has been Ready since before the due
// time. Its replacement becomes Ready after that time, so no other record is needed to restart each
// server once.
func (p *Plan) restartOnSchedule(in *Input, held map[int]int) {
	due := p.dueTime(in, held)
	servers := readyBefore(in, held, due)
	if len(servers) == 0 {
		return
	}
	announced := in.Schedule.Announced
	expiry := announced.Time.Add(announcementGrace)
	at := slices.IndexFunc(servers, func(s model.Server) bool { return s.Name == announced.Server })
	if at >= 0 && !in.Schedule.OnlyWhenEmpty && !announced.Time.Before(due) && in.Now.Before(expiry) {
		p.Restarts.Announced = announced
		p.recheckAt(in, expiry)
	} else {
		at = max(0, slices.IndexFunc(servers, func(s model.Server) bool { return !in.checkAmong(&s, forSchedule, ofServer).found() }))
	}
	next := &servers[at]
	if w := cmp.Or(wait{reason: p.whyNoTurn(in)}, in.checkStop(next, forSchedule)); w.reason != "" {
		p.Restarts.Note = next.Name + " is waiting: " + w.reason
		p.backUpForRestart(w)
		for i := range servers {
			p.recheckAt(in, servers[i].ClearsAt(in.Now), in.Gate.OpensAt())
		}
		return
	}
	p.announceOrDelete(in, next, due)
}

// dueTime returns the due time to work on: the last one while it is in progress, or the next one if
// its warnings have begun. It returns the zero time if there is nothing to do.
func (p *Plan) dueTime(in *Input, held map[int]int) time.Time {
	schedule := &in.Schedule
	if schedule.Next.IsZero() {
		return time.Time{}
	}
	warnFrom := schedule.Next.Add(-schedule.Warning)
	deadline := model.Later(schedule.LastRestart, schedule.Last).Add(RestartWindow)
	p.recheckAt(in, warnFrom, schedule.Next)
	remaining := readyBefore(in, held, schedule.Last)
	if len(remaining) > 0 && schedule.InProgress && (schedule.OnlyWhenEmpty || in.Now.Before(deadline)) {
		p.Restarts.InProgress = true
		p.recheckAt(in, deadline)
		return schedule.Last
	}
	for i := range remaining {
		p.Restarts.Missed = append(p.Restarts.Missed, remaining[i].Name)
	}
	if schedule.OnlyWhenEmpty || in.Now.Before(warnFrom) {
		return time.Time{}
	}
	return schedule.Next
}

// recheckAt makes the plan expire at the earliest of the times that lie in the future.
func (p *Plan) recheckAt(in *Input, times ...time.Time) {
	for _, at := range times {
		if at.After(in.Now) {
			p.Recheck = model.Earliest(p.Recheck, at)
		}
	}
}

// readyBefore returns the required servers that have been Ready since before a time. The one that has
// run longest comes first, so that a frequent schedule leaves none out.
func readyBefore(in *Input, held map[int]int, due time.Time) []model.Server {
	var servers []model.Server
	for i := range in.Servers {
		if s := &in.Servers[i]; required(in, held, s) && serves(s) && s.ReadySince.Before(due) {
			servers = append(servers, *s)
		}
	}
	slices.SortFunc(servers, func(a, b model.Server) int {
		return cmp.Or(a.ReadySince.Compare(b.ReadySince), cmp.Compare(b.Ordinal, a.Ordinal))
	})
	return servers
}

// whyNoTurn explains why this reconcile cannot delete a server for the schedule, or returns "".
func (p *Plan) whyNoTurn(in *Input) string {
	syncState, _ := model.LeaderSyncState(in.Servers, in.LeaderSince, in.Now)
	switch {
	case in.Channel == model.ChannelDegraded:
		return "most agents are unreachable"
	case syncState != model.Synced:
		return "the manager has just started, and not all servers have reported their state"
	case p.Removal != nil:
		return p.Removal.Name + " is being deleted"
	case p.AwaitsBackup != "":
		return p.AwaitsBackup + " is recreated first, after its backup"
	case p.Deferred.Announced.Server != "":
		return p.Deferred.Announced.Server + " is recreated first, for its update"
	}
	return in.Schedule.Blocker
}

// announceOrDelete deletes a server when its time has come. An empty server has no one to warn.
func (p *Plan) announceOrDelete(in *Input, next *model.Server, due time.Time) {
	announced := &p.Restarts.Announced
	if announced.Server == "" {
		*announced = Announcement{Server: next.Name, Time: in.Now.Add(in.Schedule.Warning).Truncate(time.Second)}
		if announced.Time.Before(due) {
			announced.Time = due
		}
	}
	if in.Now.Before(due) || (in.Now.Before(announced.Time) && next.MayHavePlayers(in.Now)) {
		p.Restarts.Note = fmt.Sprintf("%s restarts at %s, and its players are being warned", next.Name, model.FormatTime(announced.Time))
		p.recheckAt(in, announced.Time)
		return
	}
	*announced = Announcement{}
	p.Restarts.Deletes, p.Restarts.Note = true, next.Name+" is being recreated"
	p.Removal = &model.Action{
		Name: next.Name,
		Note: fmt.Sprintf("%s is recreated for the restart that was scheduled for %s; its claim is kept", next.Name, model.FormatTime(due)),
	}
}
