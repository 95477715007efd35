// SPDX-License-Identifier: Apache-2.0

package ordinals

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// Deferral holds spec.deferUpdate and its state. The zero value defers nothing.
type Deferral struct {
	Until v1alpha1.UpdateMoment
	// MaxDelay is zero if there is no limit.
	MaxDelay time.Duration
	// Warning is how long players are warned before their server restarts at the latest time.
	Warning time.Duration
	// Sleeps is true if the group has spec.sleep.
	Sleeps bool
	// Since and Announced come from the group's status. Since is zero if no server was old.
	Since     time.Time
	Announced Announcement
}

// Deferred is the state of a deferred update.
type Deferred struct {
	// Since and Announced must be passed back in the next Deferral.
	Since     time.Time
	Announced Announcement
	// Servers names the old servers that keep running, because their moment has not come.
	Servers []string
}

// latest returns the time at which the deferral ends, or the zero time if there is no limit.
func (d *Deferral) latest(now time.Time) time.Time {
	if d.MaxDelay == 0 {
		return time.Time{}
	}
	return cmp.Or(d.Since, now).Add(d.MaxDelay)
}

// endsWithin reports whether the latest time is at most lead away.
func (d *Deferral) endsWithin(lead time.Duration, now time.Time) bool {
	return d.MaxDelay > 0 && !now.Before(d.latest(now).Add(-lead))
}

// awaitsMoment reports whether a server must not be recreated before the latest time.
func (d *Deferral) awaitsMoment(s *model.Server) bool {
	return d.Until != "" && (d.Until != v1alpha1.UntilEmpty || !vacant(s))
}

// LeavesAlone reports whether an old server is neither recreated nor warned now.
func (d *Deferral) LeavesAlone(s *model.Server, now time.Time) bool {
	return d.awaitsMoment(s) && !d.endsWithin(d.Warning, now)
}

// vacant reports whether a server has a fresh count of zero, and no player is on the way to it.
func vacant(s *model.Server) bool {
	return s.Counts.KnownEmpty() && s.Counts.Seated() == 0 && s.Roster.State() != model.RosterOccupied
}

// deferrable reports whether a server runs with an old spec. A change of the claim is not deferred.
func deferrable(in *Input, held map[int]int, s *model.Server) bool {
	return required(in, held, s) && !s.Current() && !s.Leaving() && s.Phase != v1alpha1.ServerFailed && !slices.Contains(in.Claims.Changed, s.Name)
}

// deferUpdate sets p.Deferred, and brings in.Deferral up to date for the later steps. It runs in every
// reconcile, so that the status stays the same while a new leader waits for the player counts.
func (p *Plan) deferUpdate(in *Input, held map[int]int) {
	d := &in.Deferral
	if d.Until == "" {
		return
	}
	d.Since = deferredSince(in, held)
	announced := Announcement{}
	for i := range in.Servers {
		s := &in.Servers[i]
		if !deferrable(in, held, s) || !serves(s) {
			continue
		}
		if d.awaitsMoment(s) && !d.endsWithin(0, in.Now) {
			p.Deferred.Servers = append(p.Deferred.Servers, s.Name)
		}
		if s.Name == d.Announced.Server && d.announcementHolds(in.Now) {
			announced = d.Announced
			p.recheckAt(in, announced.Time, announced.Time.Add(announcementGrace))
		}
	}
	d.Announced, p.Deferred.Announced, p.Deferred.Since = announced, announced, d.Since
	if len(p.Deferred.Servers) > 0 {
		p.Update.Note = deferralNote(in, p.Deferred.Servers)
		p.recheckAt(in, d.latest(in.Now), d.latest(in.Now).Add(-d.Warning))
	}
}

// deferredSince returns the start of the deferral, or the zero time if no server is old. A second edit
// does not move it, so frequent edits cannot postpone an update forever. It is never earlier than the
// creation of the oldest server that waits, which cannot have been old for longer than that.
func deferredSince(in *Input, held map[int]int) time.Time {
	var oldest time.Time
	found := false
	for i := range in.Servers {
		if s := &in.Servers[i]; deferrable(in, held, s) {
			oldest, found = model.Earliest(oldest, s.CreatedAt), true
		}
	}
	if !found {
		return time.Time{}
	}
	return model.Later(cmp.Or(in.Deferral.Since, in.Now), oldest).Truncate(time.Second)
}

// announcementHolds reports whether the announced time is still right for the latest time.
func (d *Deferral) announcementHolds(now time.Time) bool {
	at := d.Announced.Time
	return d.endsWithin(d.Warning, now) && !at.Before(d.latest(now)) && now.Before(at.Add(announcementGrace))
}

// keepsOldSpec reports whether the deferral keeps an old server from being recreated now. After the
// latest time, a server waits only for the warning of its players.
func keepsOldSpec(in *Input, s *model.Server) bool {
	d := &in.Deferral
	warned := d.Warning == 0 || vacant(s) || (d.Announced.Server == s.Name && !in.Now.Before(d.Announced.Time))
	return d.awaitsMoment(s) && (!d.endsWithin(0, in.Now) || !warned)
}

// warnOfUpdate announces the next server that restarts because of the latest time. It announces
// nothing that could not be carried out, so a backup that the new image needs is made first.
func (p *Plan) warnOfUpdate(in *Input, held map[int]int) {
	d := &in.Deferral
	if p.hasNext() || !d.endsWithin(d.Warning, in.Now) {
		return
	}
	next := nextToWarn(in, held)
	if next == nil {
		return
	}
	if w := p.prepareStop(in, next, forUpdate); w.found() {
		p.Update.Note = w.note()
		return
	}
	announced := &p.Deferred.Announced
	if announced.Server != next.Name {
		*announced = Announcement{Server: next.Name, Time: model.Later(d.latest(in.Now), in.Now.Add(d.Warning).Truncate(time.Second))}
	}
	p.recheckAt(in, announced.Time)
	p.Update.Note = fmt.Sprintf("%s restarts at %s because of deferUpdate.maxDelaySeconds, and its players are being warned",
		next.Name, model.FormatTime(announced.Time))
}

// nextToWarn returns the announced server, or else the highest ordinal that could be recreated.
func nextToWarn(in *Input, held map[int]int) *model.Server {
	var next *model.Server
	for i := range in.Servers {
		s := &in.Servers[i]
		switch {
		case !deferrable(in, held, s) || !serves(s) || in.checkAmong(s, forUpdate, stranded).found():
		case s.Name == in.Deferral.Announced.Server:
			return s
		default:
			next = s
		}
	}
	return next
}

// backUpForRestart requests the backup that a scheduled restart waits for. That restart would start a
// deferred image or an update, for which no rollout has requested one.
func (p *Plan) backUpForRestart(w wait) {
	if w.obstacle == imageNeedsBackup {
		p.AwaitsBackup = w.server
	}
}

func deferralNote(in *Input, servers []string) string {
	d := &in.Deferral
	note := servers[0] + " keeps its old spec until it "
	if len(servers) > 1 {
		note = fmt.Sprintf("%s and %d more keep their old spec; each server keeps the old spec until it ", servers[0], len(servers)-1)
	}
	switch {
	case d.Until == v1alpha1.UntilEmpty:
		note += "is empty"
	case d.Sleeps:
		note += "sleeps"
	default:
		note += "is stopped or restarted, because deferUpdate.until is Asleep and the group has no spec.sleep"
	}
	if d.MaxDelay == 0 {
		return note + "; there is no deadline, because deferUpdate.maxDelaySeconds is unset"
	}
	return note + "; the deadline is " + model.FormatTime(d.latest(in.Now))
}
