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
	p.update(in, held)
	p.warnOfUpdate(in, held)
	p.Update.Note = cmp.Or(claimNote, p.Update.Note)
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

// removeSurplus deletes the highest ordinal that is greater than or equal to replicas, unless
// another server is already leaving.
func (p *Plan) removeSurplus(in *Input, held map[int]int) {
	if leavingServer(in) != "" {
		return
	}
	for i := range in.Servers {
		if s := &in.Servers[i]; s.Ordinal >= in.Replicas && held[s.Ordinal] == 1 {
			p.Removal = &model.Action{
				Name: s.Name,
				Note: fmt.Sprintf("ordinal %d is not needed with %d replicas; its claim is kept", s.Ordinal, in.Replicas),
			}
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
		p.restart(in, next, model.Action{
			Name: next.Name,
			Note: next.Name + " has an old spec and will be recreated with the new spec; its claim is kept",
		}, &p.Update.Note)
	}
}

// nextOutdated returns the server with the highest ordinal that has an old spec and can be
// recreated, or nil. If another old server was skipped, the returned string explains why.
func nextOutdated(in *Input, held map[int]int) (*model.Server, string) {
	var next *model.Server
	skipped := ""
	for i := range in.Servers {
		s := &in.Servers[i]
		switch {
		case !required(in, held, s) || !serves(s) || s.Current():
		case in.Deferral.LeavesAlone(s, in.Now):
		case claimBlocker(in, s) != "":
			skipped = claimBlocker(in, s)
		case s.Node == model.NodeDepartingVolumeBound:
			skipped = s.Name + noteVolumeBound
		case !keepsOldSpec(in, s):
			next = s
		}
	}
	return next, skipped
}

// These messages follow a server's name and explain why it is not recreated.
const (
	noteClaimTerminating = " is not recreated because its claim is being deleted; its world will be lost when its pod is deleted"
	noteVolumeBound      = " is not recreated because its node accepts no new pods and no other node can run it with its volume. " +
		"Uncordon the node, or delete the Server to take its world offline until then"
)

// resize recreates the server with the highest ordinal among those whose file system can only grow
// when it is mounted again.
func (p *Plan) resize(in *Input, held map[int]int) {
	if p.Removal != nil {
		return
	}
	var next *model.Server
	for i := range in.Servers {
		s := &in.Servers[i]
		if required(in, held, s) && serves(s) && s.Resize == model.ResizePending &&
			claimBlocker(in, s) == "" && s.Node != model.NodeDepartingVolumeBound {
			next = s
		}
	}
	if next == nil {
		return
	}
	var note string
	p.restart(in, next, model.Action{
		Name: next.Name,
		Note: "the volume of " + next.Name + " was expanded and must be remounted to resize the file system; its claim is kept",
	}, &note)
	if backupBlocker(in, next.Name) != "" {
		p.Update.Note = cmp.Or(p.Update.Note, note)
	}
}

// restart deletes a server so that it is recreated, unless it has to wait. It writes the outcome to
// note.
func (p *Plan) restart(in *Input, next *model.Server, removal model.Action, note *string) {
	if reason := cmp.Or(restartBlocker(in), backupBlocker(in, next.Name)); reason != "" {
		*note, p.Recheck = next.Name+" is waiting: "+reason, model.Earliest(p.Recheck, in.Gate.OpensAt())
		return
	}
	p.Removal, *note = &removal, next.Name+" is being recreated"
}

// restartBlocker explains why no required ordinal may be restarted now. It returns "" if a restart
// is allowed. For that, the other ordinals must be Ready, and it must be possible to create
// servers.
func restartBlocker(in *Input) string {
	if name := leavingServer(in); name != "" {
		return name + " is being removed"
	}
	if reason := cmp.Or(createBlocker(in), failedWakeBlocker(in)); reason != "" {
		return reason
	}
	for ordinal := range in.requiredOrdinals {
		servers := in.serversOf(ordinal)
		switch {
		case len(servers) == 0:
			return fmt.Sprintf("ordinal %d has no server yet", ordinal)
		case slices.ContainsFunc(servers, func(s model.Server) bool { return s.Phase == v1alpha1.ServerReady }):
			continue
		}
		for i := range servers {
			if reason := blockReason(&servers[i]); reason != "" {
				return reason
			}
		}
	}
	return ""
}

// blockReason explains why a server that is not Ready blocks the restart of other ordinals, or
// returns "". A server with an old spec does not block if it has failed, or waits for its pod name
// or for a node. It may never recover, and its problem does not show that the new spec is broken.
// The same is true of any server whose claim cannot be mounted. A failure with the new spec does
// block.
func blockReason(s *model.Server) string {
	stuck := s.Phase == v1alpha1.ServerFailed || s.Outage == model.OutageWaiting ||
		(s.Phase == v1alpha1.ServerPending && s.Pod == model.PodNameInUse)
	switch {
	case stuck && s.Spec == model.SpecOld, claimUnavailable(s):
		return ""
	case s.Phase == v1alpha1.ServerFailed:
		return fmt.Sprintf("%s has the current spec and failed at %s. Fix or revert the spec; "+
			"a Server that you delete is still recreated with the current spec", s.Name, model.FormatTime(s.FailedAt))
	}
	return s.Name + " must become Ready first"
}

func claimUnavailable(s *model.Server) bool {
	return s.Phase == v1alpha1.ServerPending && s.Pod == model.PodClaimUnavailable
}

// createBlocker explains why a deleted server could not be recreated now. It returns "" if it could
// be recreated.
func createBlocker(in *Input) string {
	switch in.Gate.State() {
	case model.GateWaiting:
		return "servers failed to start, and no server is created before " + model.FormatTime(in.Gate.OpensAt())
	case model.GateGivenUp:
		return "too many starts have failed, and no server is created until you edit the group or change its annotation " + v1alpha1.AnnotationRetry
	case model.GateOpen:
	}
	return in.InvalidSpec
}
