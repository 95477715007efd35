// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"slices"

	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// planWithStandby plans an ephemeral group and its standby server. A server is stranded if its node
// is leaving and no node could run a replacement. The group then creates one standby server, so
// that a node autoscaler sees a Pending pod. The standby server does not count towards the group's
// size until the group needs another server. It is deleted if the group will not need one.
func (p *Plan) planWithStandby(in Input) {
	if len(in.Stranded)+len(in.Standby) == 0 {
		p.planEphemeral(in)
		return
	}
	standby, without := splitStandby(in)
	usable := len(standby) > 0 && !slices.ContainsFunc(standby, func(s model.Server) bool { return !s.Current() })
	if usable && needsServer(without) {
		p.planEphemeral(in)
	} else {
		p.planEphemeral(without)
		p.planStandby(without, standby)
	}
	if len(in.Stranded) > 0 && len(in.Pending) > 0 {
		// The pending create may be the standby server, which would put the group above its
		// ceiling. Remove nothing until the cache shows it, because no node could replace a
		// stranded server that is removed.
		p.Remove, p.Retire = nil, nil
		p.Overrule("waiting for the new Server to appear")
	}
}

// planStandby creates or deletes the standby server. The input must not contain that server.
func (p *Plan) planStandby(in Input, standby []model.Server) {
	if syncState, _ := model.LeaderSyncState(in.Servers, in.LeaderSince, in.Now); syncState == model.Syncing || in.Channel == model.ChannelDegraded {
		return
	}
	wanted := len(in.Stranded) > 0 && needsServer(withStrandedDeparting(in))
	for i := range standby {
		switch s := &standby[i]; {
		case !wanted:
			p.Remove = append(p.Remove, model.Action{Name: s.Name, Note: s.Name + " was a standby server, and no replacement is needed anymore"})
		case !s.Current():
			p.Remove = append(p.Remove, model.Action{Name: s.Name, Note: s.Name + " is a standby server with an old spec"})
		}
	}
	if wanted && len(standby)+len(p.Create) == 0 && !hasNewServer(in) && p.Gate.State() == model.GateOpen {
		p.Create, p.CreateNote = []Creation{{Standby: true}}, "creating a standby server, because no node can run a replacement"
		p.Summary.Outcome += "; " + p.CreateNote
		p.Note = p.Summary.String()
	}
}

// hasNewServer reports whether a server is being created or is in its first start, and is not on a
// leaving node. Its Pending pod makes a standby server unnecessary.
func hasNewServer(in Input) bool {
	return len(in.Pending) > 0 || slices.ContainsFunc(in.Servers, func(s model.Server) bool {
		return s.Alive() && s.FirstStart() && !slices.Contains(in.Stranded, s.Name)
	})
}

// splitStandby returns the standby servers, and the input without them. A server that has been Ready,
// has failed or is leaving is no longer a standby server.
func splitStandby(in Input) ([]model.Server, Input) {
	var standby, others []model.Server
	for i := range in.Servers {
		if s := &in.Servers[i]; s.Alive() && s.FirstStart() && slices.Contains(in.Standby, s.Name) {
			standby = append(standby, *s)
		} else {
			others = append(others, *s)
		}
	}
	in.Servers = others
	return standby, in
}

// withStrandedDeparting returns a copy of the input in which the stranded servers are
// NodeDeparting, as they will be once another node can run them.
func withStrandedDeparting(in Input) Input {
	in.Servers = slices.Clone(in.Servers)
	for i := range in.Servers {
		if slices.Contains(in.Stranded, in.Servers[i].Name) {
			in.Servers[i].Node = model.NodeDeparting
		}
	}
	return in
}

// needsServer reports whether the group would create a server if there were no backoff.
func needsServer(in Input) bool {
	var trial Plan
	trial.planEphemeral(in)
	return len(trial.Create) > 0
}
