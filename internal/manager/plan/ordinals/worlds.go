// SPDX-License-Identifier: Apache-2.0

package ordinals

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// recordRecheck is the delay of a step that waits for the group's status. A status write causes no
// reconcile.
const recordRecheck = time.Second

// Worlds says which worlds of a group must run. With the zero value, all of them do.
type Worlds struct {
	// After is how long a world must be without players to fall asleep. It is 0 if no world sleeps.
	After time.Duration
	// Stopped has the ordinals that must not run, and Awaited those that players wait for.
	Stopped, Awaited map[int]bool
	// Requests has, by ordinal, the time until which a user keeps a world awake.
	Requests map[int]time.Time
	// WindowEnd is the time at which the open windows end. It is zero if none is open.
	WindowEnd time.Time
	// AllAwake is a reason that keeps every world awake for an unknown time, or is empty.
	AllAwake v1alpha1.AwakeReason
	// Pods has the ordinals that have a pod, which can outlive its Server.
	Pods map[int]bool
	// Failures is the length of the group's failure streak, including the attempts in a download outage.
	Failures int
	// Records are the records in the group's status, by ordinal.
	Records []World
	Pool    Pool
	// PartlyPublic is true if the group has lost spec.privateWorlds, and still has private worlds.
	PartlyPublic bool
}

func (w *Worlds) sleep() bool { return w.After > 0 }

func (w *Worlds) needRecords() bool {
	return w.sleep() || len(w.Stopped) > 0 || (w.PartlyPublic && len(w.Records) > 0)
}

func (w *Worlds) record(ordinal int) World {
	if ordinal < len(w.Records) {
		return w.Records[ordinal]
	}
	return World{Ordinal: ordinal}
}

// World is what a group remembers about an ordinal. v1alpha1.WorldStatus explains the fields.
type World struct {
	Ordinal                         int
	State                           v1alpha1.WorldState
	Reason                          v1alpha1.AwakeReason
	Delay                           v1alpha1.WakeDelay
	AwakeUntil, StoppedAt, FailedAt time.Time
	LastStart                       time.Duration
	// DiskUsed is in percent.
	DiskUsed int32
	// Only a private world has these fields.
	Title        string
	Failures     int
	Outages      int
	WaitingSince time.Time
}

// WorldPlan lists the steps that let worlds sleep, wake and stop. They apply to any number of worlds at
// once, because none of them takes a world away from a player who may use it.
type WorldPlan struct {
	Retire, Unretire, Remove []model.Action
	// Records has the new record of each ordinal below Replicas. It is empty if all worlds always run.
	Records []World
	// Resting is the number of ordinals below Replicas that need no server.
	Resting int
	// Note explains why a world does not fall asleep or stop although its time has come, or is empty.
	Note string
}

// steps summarizes the actions. It returns "" if there are none.
func (w *WorldPlan) steps() string {
	var steps []string
	add := func(verb string, actions []model.Action) {
		if len(actions) == 1 {
			steps = append(steps, verb+" "+actions[0].Name)
		} else if len(actions) > 1 {
			steps = append(steps, fmt.Sprintf("%s %s and %d more", verb, actions[0].Name, len(actions)-1))
		}
	}
	add("delete", w.Remove)
	add("retire", w.Retire)
	add("unretire", w.Unretire)
	return strings.Join(steps, ", ")
}

// gateFor returns the gate for the creation of one ordinal. Where worlds sleep, only those that have
// failed wait for it, so that one broken world does not keep the others from waking.
func (in *Input) gateFor(ordinal int) model.Gate {
	if in.Worlds.sleep() && in.Worlds.record(ordinal).FailedAt.IsZero() {
		return model.Gate{}
	}
	return in.backoffOf(ordinal).Gate
}

// decideWorlds plans the worlds that sleep or are stopped. It then takes the servers of resting worlds
// out of the input, so that they block no rollout, node move or scheduled restart.
func (p *Plan) decideWorlds(in *Input, held map[int]int, sync model.SyncState) {
	if in.Worlds.needRecords() {
		in.resting = make(map[int]bool, in.Replicas)
		in.limitAwake(held)
		p.Worlds.Records = make([]World, 0, in.Replicas)
		for ordinal := range in.Replicas {
			w := newWorld(in, ordinal, held[ordinal])
			if w.server != nil && in.Channel == model.ChannelHealthy && sync == model.Synced {
				p.stepWorld(in, &w)
			}
			record := w.describe(in)
			p.Worlds.Records = append(p.Worlds.Records, record)
			p.recheckAt(in, record.AwakeUntil)
			if w.rests() || in.crowdedOut[ordinal] {
				in.resting[ordinal] = true
			}
		}
		p.Worlds.Resting = len(in.resting)
		in.Servers = slices.DeleteFunc(in.Servers, func(s model.Server) bool { return in.resting[s.Ordinal] })
	}
	p.keepAwake(in)
}

// keepAwake opens the door of each server that was falling asleep and is needed again. It waits for
// nothing, because a player may be on the way.
func (p *Plan) keepAwake(in *Input) {
	for i := range in.Servers {
		s := &in.Servers[i]
		// A surplus server falls asleep unless it has players, who must be moved by its deletion.
		if s.Retire == v1alpha1.RetireSleep && mayServe(s) && (s.Ordinal < in.Replicas || mayHavePlayers(s)) {
			p.Worlds.Unretire = append(p.Worlds.Unretire, model.Action{Name: s.Name, Note: s.Name + " stays awake, because it is needed again"})
		}
	}
}

// stepWorld plans the next step of a world that has exactly one Server.
func (p *Plan) stepWorld(in *Input, w *world) {
	switch s := w.server; {
	case s.Deletion == model.DeletionRequested:
	case in.Worlds.Pool.isUnassigned(s.Ordinal):
		p.stopWorld(in, s, forUnassigned, "it has no valid WorldAssignment")
	case w.stopped:
		p.stopWorld(in, s, forOwner, "spec.stoppedOrdinals lists it")
	case !in.Worlds.sleep():
	case s.Phase == v1alpha1.ServerFailed:
		p.replaceFailed(in, w)
	case !w.wanted && serves(s):
		p.fallAsleep(in, w)
	}
}

// stopWorld deletes the server of a world that must not run.
func (p *Plan) stopWorld(in *Input, s *model.Server, why Cause, reason string) {
	if blocked := in.checkStop(s, why); blocked.found() {
		p.Worlds.Note = s.Name + " keeps running, although " + reason + ": " + blocked.reason
		return
	}
	p.removeWorld(s, s.Name+" is stopped, because "+reason+"; its claim is kept")
}

// removeWorld deletes a server. The later steps see it as leaving, so none of them selects it again.
func (p *Plan) removeWorld(s *model.Server, note string) {
	p.Worlds.Remove = append(p.Worlds.Remove, model.Action{Name: s.Name, Note: note})
	s.Deletion = model.DeletionRequested
}

// fallAsleep closes the door of an empty world. The Server controller stops the server when its agent
// has confirmed that no player is on the way.
func (p *Plan) fallAsleep(in *Input, w *world) {
	s := w.server
	switch blocked := in.checkStop(s, forSleep); {
	case blocked.found():
		p.Worlds.Note = cmp.Or(p.Worlds.Note, s.Name+" stays awake: "+blocked.reason)
	case w.previous.LastStart == 0 || restartUntil(in, &w.previous, s).After(in.Now):
		// With this record, the next manager would start the world again.
		p.recheckAt(in, in.Now.Add(recordRecheck))
	default:
		p.Worlds.Retire = append(p.Worlds.Retire, model.Action{
			Name: s.Name, Reason: v1alpha1.RetireSleep,
			Note: fmt.Sprintf("%s falls asleep, because it has had no players since %s; its claim is kept", s.Name, model.FormatTime(s.EmptySince)),
		})
		s.Retire = v1alpha1.RetireSleep
	}
}

// replaceFailed deletes a failed server before its retention ends, if its world must run and may try
// again, or if its spec has been replaced. Otherwise the server is kept for diagnosis.
func (p *Plan) replaceFailed(in *Input, w *world) {
	s, backoff := w.server, in.backoffOf(w.server.Ordinal)
	notBefore := extraTimeEnd(in, s)
	switch {
	case in.checkStop(s, forRetry).found(), hasCountedPlayers(s):
	case in.needsRoom:
		p.removeFailed(in, w, "another world can start")
	case !w.wanted && s.Spec == model.SpecCurrent:
	case backoff.Gate.State() != model.GateOpen || in.Now.Before(notBefore):
		p.recheckAt(in, backoff.Gate.OpensAt(), notBefore)
	default:
		p.removeFailed(in, w, "its world can start again")
	}
}

// extraTimeEnd returns the time until which a first start that has missed its deadline may go on. It gets
// the same time again, because a new pod would be just as slow. An edit ends that time only if the game
// cannot be installing or converting its world. A start that seems dead keeps its deadline, because a mod may
// have reported a crash that it survived.
func extraTimeEnd(in *Input, s *model.Server) time.Time {
	edited := s.Spec == model.SpecOld || !in.backoffOf(s.Ordinal).hasFailed()
	interruptible := s.Game != model.GameMayRun && (s.Game != model.GameFailedToStart || s.Spec == model.SpecOld)
	if (!s.MissedStartup && !s.Dead) || (edited && interruptible) {
		return time.Time{}
	}
	started := cmp.Or(s.StartedAt, s.FailedAt)
	return model.Later(s.FailedAt.Add(s.FailedAt.Sub(started)), started.Add(in.Startup))
}

// removeFailed deletes a failed server as soon as the status has counted its failure.
func (p *Plan) removeFailed(in *Input, w *world, purpose string) {
	if s := w.server; w.previous.FailedAt.Before(s.FailedAt) {
		p.recheckAt(in, in.Now.Add(recordRecheck))
	} else {
		p.removeWorld(s, s.Name+" has failed, and is deleted so that "+purpose+"; its claim is kept")
	}
}
