// SPDX-License-Identifier: Apache-2.0

package ordinals

import (
	"cmp"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// correct deletes a server whose game has crashed or has not started with its old spec, and returns a
// note. The edit may be the remedy, and would otherwise wait for the startup deadline and the retention.
func (p *Plan) correct(in *Input, held map[int]int) string {
	var next *model.Server
	note := ""
	for i := range in.Servers {
		s := &in.Servers[i]
		if !required(in, held, s) || !needsCorrection(in, s) {
			continue
		}
		if w := in.checkAmong(s, correctionCause(s), ofServer|specUntested); w.found() {
			note = w.note()
		} else {
			next = s
		}
	}
	if next == nil || p.hasNext() {
		return note
	}
	problem := " has not started"
	if next.Game == model.GameCrashed {
		problem = " has crashed"
	}
	w := p.tryStop(in, next, correctionCause(next), next.Name+problem+" with its old spec and will be recreated with the new spec; its claim is kept")
	return cmp.Or(w.note(), next.Name+" is being recreated")
}

// needsCorrection leaves out a server on a node that is down, because its pod's status is outdated.
func needsCorrection(in *Input, s *model.Server) bool {
	if s.Phase == v1alpha1.ServerReady || s.Current() || s.Leaving() || s.Outage != model.OutageNone || hasCountedPlayers(s) {
		return false
	}
	switch s.Game {
	case model.GameNotStarted, model.GameMisconfigured:
		return s.ReadySince.IsZero()
	case model.GameFailedToStart, model.GameCrashed:
		return correctionCause(s) == forCorrection || !awaitsRollout(in, s)
	case model.GameMayRun:
	}
	return false
}

// correctionCause is more careful with a game that the kubelet will probably bring back.
func correctionCause(s *model.Server) Cause {
	if s.Game == model.GameCrashed && s.Phase != v1alpha1.ServerFailed {
		return forCrash
	}
	return forCorrection
}

// awaitsRollout reports whether a crashed world keeps its old spec, because deferUpdate or the backup
// before a new image holds it. A crash has left it empty, so UntilEmpty does not.
func awaitsRollout(in *Input, s *model.Server) bool {
	return in.Backups.Holds[s.Name] != "" || (in.Deferral.Until != v1alpha1.UntilEmpty && in.Deferral.LeavesAlone(s, in.Now))
}

func hasCountedPlayers(s *model.Server) bool {
	return s.Counts.State() == model.CountsFresh && s.Counts.Players() > 0
}
