// SPDX-License-Identifier: Apache-2.0

package ordinals

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// selectRemoval selects at most one server to delete. The calls are in order of priority.
// in.Servers is sorted by ordinal, so a loop that keeps its last match finds the highest ordinal.
func (p *Plan) selectRemoval(in *Input, held map[int]int) {
	p.removeSurplus(in, held)
	claimNote := p.changeClaim(in, held)
	p.moveOffNode(in, held)
	correctionNote := p.correct(in, held)
	p.update(in, held)
	p.warnOfUpdate(in, held)
	if p.AwaitsBackup == "" {
		p.Update.Note = cmp.Or(claimNote, correctionNote, p.Update.Note)
	}
	p.resize(in, held)
}

// leavingServer returns the name of a server that is leaving, or "".
func leavingServer(in *Input) string {
	for i := range in.Servers {
		if in.Servers[i].Leaving() {
			return in.Servers[i].Name
		}
	}
	return ""
}

// removeSurplus deletes the highest ordinal that is greater than or equal to replicas.
func (p *Plan) removeSurplus(in *Input, held map[int]int) {
	for i := range slices.Backward(in.Servers) {
		if s := &in.Servers[i]; s.Ordinal >= in.Replicas && held[s.Ordinal] == 1 {
			p.tryStop(in, s, forScaleDown, fmt.Sprintf("ordinal %d is not needed with %d replicas; its claim is kept", s.Ordinal, in.Replicas))
			return
		}
	}
}

// required reports whether s is the only Server of an ordinal below replicas.
func required(in *Input, held map[int]int, s *model.Server) bool {
	return s.Ordinal >= 0 && s.Ordinal < in.Replicas && held[s.Ordinal] == 1
}

// serves reports whether the server is Ready and not leaving.
func serves(s *model.Server) bool {
	return s.Phase == v1alpha1.ServerReady && !s.Leaving()
}

// progress counts how many servers of the required ordinals have the current spec, and how many
// have an old spec. A server without a pod counts as updated.
func progress(in *Input) Update {
	var u Update
	for i := range in.Servers {
		switch s := &in.Servers[i]; {
		case s.Ordinal < 0 || s.Ordinal >= in.Replicas:
		case s.Current():
			u.Updated++
		case s.Leaving():
			u.Leaving++
		default:
			u.Old++
		}
	}
	return u
}

// update deletes the highest ordinal with an old spec, so that it is recreated with the current
// spec.
func (p *Plan) update(in *Input, held map[int]int) {
	next, skipped := nextOutdated(in, held)
	switch {
	case p.AwaitsBackup != "":
	case next == nil && skipped != "":
		p.Update.Note = skipped
	case next == nil && p.Update.Leaving > 0:
		p.Update.Note = leavingServer(in) + " is being removed"
	case next == nil && p.Update.Old > 0 && len(p.Deferred.Servers) == 0:
		p.Update.Note = "the remaining old servers are not Ready; they get the new spec when they are recreated"
	case next == nil:
	case p.Removal != nil:
		p.Update.Note = fmt.Sprintf("%s is waiting for %s, which is being deleted", next.Name, p.Removal.Name)
	default:
		w := p.tryStop(in, next, forUpdate, next.Name+" has an old spec and will be recreated with the new spec; its claim is kept")
		p.Update.Note = cmp.Or(w.note(), next.Name+" is being recreated")
	}
}

// nextOutdated returns the server with the highest ordinal that has an old spec and can be
// recreated, or nil. If another old server was skipped, the returned string explains why.
func nextOutdated(in *Input, held map[int]int) (*model.Server, string) {
	var next *model.Server
	skipped := ""
	for i := range in.Servers {
		s := &in.Servers[i]
		switch w := in.checkAmong(s, forUpdate, stranded); {
		case !required(in, held, s) || !serves(s) || s.Current():
		case in.Deferral.LeavesAlone(s, in.Now):
		case w.found():
			skipped = w.note()
		case !keepsOldSpec(in, s):
			next = s
		}
	}
	return next, skipped
}

// resize recreates the server with the highest ordinal among those whose file system can only grow
// when it is mounted again.
func (p *Plan) resize(in *Input, held map[int]int) {
	if p.hasNext() {
		return
	}
	var next *model.Server
	for i := range in.Servers {
		s := &in.Servers[i]
		if required(in, held, s) && serves(s) && s.Resize == model.ResizePending &&
			(next == nil || !in.checkAmong(s, forResize, stranded).found()) {
			next = s
		}
	}
	if next == nil {
		return
	}
	w := p.tryStop(in, next, forResize, "the volume of "+next.Name+" was expanded and must be remounted to resize the file system; its claim is kept")
	p.Update.Note = cmp.Or(p.Update.Note, w.note())
}
