// SPDX-License-Identifier: Apache-2.0

package ordinals

import (
	"cmp"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// world is the state of one ordinal below Replicas in one decision.
type world struct {
	// previous is the record in the group's status.
	previous World
	// held is the number of Servers, including one that the cache does not show yet. server is nil unless
	// there is exactly one in the cache.
	held    int
	server  *model.Server
	servers []model.Server

	stopped, wanted bool
	want            want
	lastStart       time.Duration
}

func newWorld(in *Input, ordinal, held int) world {
	w := world{previous: in.Worlds.record(ordinal), held: held, servers: in.serversOf(ordinal)}
	w.stopped = in.Worlds.Stopped[ordinal] || in.Worlds.Pool.isUnassigned(ordinal)
	if len(w.servers) == 1 {
		w.server = &w.servers[0]
	}
	w.lastStart = lastStart(&w.previous, w.server)
	switch {
	case w.stopped:
	case w.awaitsPool(in):
		w.wanted = w.wantedWithoutPool(in)
	case !in.Worlds.sleep(), held > 1:
		w.wanted = true
	default:
		record := w.previous
		record.LastStart = w.lastStart
		w.want = wantOf(in, &record, w.server)
		if w.want.reason == "" && held > len(w.servers) {
			w.want.reason = v1alpha1.AwakeIdle
		}
		w.wanted = w.want.reason != ""
	}
	return w
}

// lastStart measures a start when its world becomes Awake. A return after a loss of readiness is no
// start, unless no other is known.
func lastStart(previous *World, s *model.Server) time.Duration {
	if s == nil || s.Phase != v1alpha1.ServerReady {
		return previous.LastStart
	}
	wasReady := previous.State == v1alpha1.WorldAwake || previous.State == v1alpha1.WorldStopping || s.Losses > 0 || s.Leaving()
	if previous.LastStart > 0 && wasReady {
		return previous.LastStart
	}
	return max(time.Second, s.ReadySince.Sub(cmp.Or(s.StartedAt, s.ReadySince)))
}

// rests reports whether the group does without the world. A failed server still counts, because it
// must stop a rollout of its spec. So do duplicates, which are reported.
func (w *world) rests() bool {
	s := w.server
	return !w.wanted && w.held <= 1 && (w.stopped || s == nil || (!serves(s) && s.Phase != v1alpha1.ServerFailed))
}

// describe returns the world's new record.
func (w *world) describe(in *Input) World {
	ordinal := w.previous.Ordinal
	record := World{Ordinal: ordinal, Reason: w.want.reason, AwakeUntil: w.want.until, FailedAt: w.failedAt(in), LastStart: w.lastStart}
	gone := w.held == 0 && !in.Worlds.Pods[ordinal]
	switch {
	case !w.stopped && w.server != nil && serves(w.server):
		record.State = v1alpha1.WorldAwake
		if !w.wanted {
			record.Reason, record.AwakeUntil = v1alpha1.AwakeIdle, w.server.EmptySince.Add(in.Worlds.After)
		}
	case w.wanted:
		record.State, record.Delay = v1alpha1.WorldWaking, w.delay(in)
		// Without a delay, the Server is created now.
		gone = gone && record.Delay != ""
	case !gone:
		record.State = w.stateWithServer()
	case w.stopped:
		record.State = v1alpha1.WorldStopped
	default:
		record.State = v1alpha1.WorldAsleep
	}
	if gone {
		// The status has whole seconds, and an earlier time would promise too much.
		record.StoppedAt = cmp.Or(w.previous.StoppedAt, in.Now.Add(time.Second-1).Truncate(time.Second))
	}
	record.DiskUsed = w.diskUsed()
	w.describePrivate(in, &record)
	return record
}

// stateWithServer returns the state of a world that is not needed, and still has a Server or a pod.
func (w *world) stateWithServer() v1alpha1.WorldState {
	if s := w.server; s != nil && s.Phase == v1alpha1.ServerFailed && !s.Leaving() && !w.stopped {
		return v1alpha1.WorldFailed
	}
	return v1alpha1.WorldStopping
}

// diskUsed returns the use of the world's disk that is remembered while it sleeps. A shared disk fills
// and empties without the world, so its use would soon be wrong.
func (w *world) diskUsed() int32 {
	switch s := w.server; {
	case w.stopped, s != nil && s.Disk.Shared:
		return 0
	case s != nil && (s.Disk.UsedPercent > 0 || s.Phase == v1alpha1.ServerReady):
		return s.Disk.UsedPercent
	}
	return w.previous.DiskUsed
}

// failedAt returns the time of the failure that makes the world wait for the back-off, or zero.
func (w *world) failedAt(in *Input) time.Time {
	switch s := w.server; {
	case w.stopped || !in.Worlds.sleep():
	case s != nil && !s.FailedAt.IsZero():
		return s.FailedAt
	case s != nil && s.Phase == v1alpha1.ServerReady:
	case in.backoffOf(w.previous.Ordinal).hasFailed():
		return w.previous.FailedAt
	}
	return time.Time{}
}

// delay says why a world that must run does not start yet.
func (w *world) delay(in *Input) v1alpha1.WakeDelay {
	s := w.server
	switch {
	case s != nil && s.Pod == model.PodAwaitsBackup:
		return v1alpha1.WakeAfterBackup
	case s != nil && s.StartHeld:
		return v1alpha1.WakeFailed
	case s != nil && s.Phase == v1alpha1.ServerFailed:
		return cmp.Or(gateDelay(in.backoffOf(s.Ordinal).Gate), v1alpha1.WakeAfterBackOff)
	case in.needsRoom && w.hasLeftItsPlace():
		return v1alpha1.WakeAfterOtherWorld
	case w.held > 0:
		return ""
	case in.crowdedOut[w.previous.Ordinal]:
		return v1alpha1.WakeAfterOtherWorld
	case in.InvalidSpec != "":
		return v1alpha1.WakeFailed
	}
	return gateDelay(in.gateFor(w.previous.Ordinal))
}

func gateDelay(gate model.Gate) v1alpha1.WakeDelay {
	switch gate.State() {
	case model.GateWaiting:
		return v1alpha1.WakeAfterBackOff
	case model.GateGivenUp:
		return v1alpha1.WakeFailed
	case model.GateOpen:
	}
	return ""
}
