// SPDX-License-Identifier: Apache-2.0

// Package retirement decides what a request to retire or unretire a Server changes. Plugins, /cloud
// and the kubectl plugin share these rules.
package retirement

import (
	"fmt"
	"slices"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/requestrules"
)

// Request is a value of the annotation v1alpha1.AnnotationRetire.
type Request string

// The valid requests.
const (
	Retire   Request = "true"
	Unretire Request = "false"
)

// State is the part of a Server that a request can change.
type State struct {
	Reason v1alpha1.RetireReason
	// Kept means that the server stays retired when its group's reason ends.
	Kept bool
}

// StateOf returns the current state of a Server.
func StateOf(server *v1alpha1.Server) State {
	return State{Reason: server.Spec.RetireReason, Kept: server.Annotations[v1alpha1.AnnotationKeepRetired] != ""}
}

// Decision is the result of a request.
type Decision struct {
	// Next is the state after the request. It is the current state if nothing changes.
	Next State
	// Denial is set if the request is refused.
	Denial *requestrules.Denial
	// Note explains a result that differs from a plain retirement or its cancellation.
	Note string
}

// Decide returns the result of a request.
func Decide(request Request, server *v1alpha1.Server, group *v1alpha1.ServerGroup) Decision {
	switch request {
	case Retire:
		return retire(server, group)
	case Unretire:
		return unretire(server)
	}
	return Decision{Next: StateOf(server), Denial: &requestrules.Denial{
		Cause: requestrules.Malformed, Message: fmt.Sprintf("the %s annotation must be true or false", v1alpha1.AnnotationRetire),
	}}
}

func retire(server *v1alpha1.Server, group *v1alpha1.ServerGroup) Decision {
	current := StateOf(server)
	subject := requestrules.Server{Name: server.Name, Group: group.Name}
	if group.Spec.Type == v1alpha1.GroupPersistent {
		subject.Size = requestrules.Fixed
	}
	reversible := current.Reason == v1alpha1.RetireConsolidation && group.Spec.Scaling.Consolidation == v1alpha1.ConsolidationReversible
	switch denial := subject.AdmitStaffRetire(); {
	case denial != nil:
		return Decision{Next: current, Denial: denial}
	case isStopping(server) || current.Reason == v1alpha1.RetireRequested:
		return Decision{Next: current, Note: server.Name + " is already retiring or stopping"}
	case current.Reason == v1alpha1.RetireNone || reversible:
		return Decision{Next: State{Reason: v1alpha1.RetireRequested}}
	}
	// The group's reason stays, because maxStaleSeconds, maxUnavailable and node drains depend on it.
	return Decision{Next: State{Reason: current.Reason, Kept: true}, Note: fmt.Sprintf(
		"%s was already retired by its group (%s), and now stays retired even if that reason no longer applies", server.Name, current.Reason)}
}

// unretire cancels only a requested retirement, because a group would retire its server again.
func unretire(server *v1alpha1.Server) Decision {
	current := StateOf(server)
	refuse := func(message string) Decision {
		return Decision{Next: current, Denial: &requestrules.Denial{Cause: requestrules.Unsupported, Message: message}}
	}
	switch {
	case isStopping(server):
		return refuse(server.Name + " is already stopping and cannot be unretired")
	case current.Reason == v1alpha1.RetireNone:
		return Decision{Next: current, Note: server.Name + " is not retired"}
	case current.Reason == v1alpha1.RetireRequested:
		return Decision{}
	case current.Kept:
		return Decision{Next: State{Reason: current.Reason}, Note: fmt.Sprintf(
			"the request to retire %s is canceled, but the group has its own reason to retire the server (%s)", server.Name, current.Reason)}
	}
	return refuse(fmt.Sprintf("%s cannot be unretired: it was retired by its group (%s), and the group would retire it again", server.Name, current.Reason))
}

func isStopping(server *v1alpha1.Server) bool {
	stopping := []v1alpha1.ServerPhase{v1alpha1.ServerDraining, v1alpha1.ServerTerminating, v1alpha1.ServerFailed}
	return server.DeletionTimestamp != nil || slices.Contains(stopping, server.Status.Phase)
}
