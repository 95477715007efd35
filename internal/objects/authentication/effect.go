// SPDX-License-Identifier: Apache-2.0

package authentication

import (
	"cmp"
	"fmt"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// Group is a ServerGroup with the settings that are in effect. They differ from the owner's spec while a
// change is held or refused. Pods are built from it, and every rule that depends on the mode reads it.
type Group struct {
	*v1alpha1.ServerGroup

	// Hold explains which change waits for a confirmation, or is empty.
	Hold string
	// Refusal explains why no server may be created or removed, or is empty.
	Refusal string
	// Record is what the spec was compared with.
	Record Record
}

// GameAuthenticates reports whether the mode in effect is Game.
func (g Group) GameAuthenticates() bool { return g.ServerGroup.GameAuthenticates() }

// RunsAnyVersion reports whether the mode Game is both in effect and accepted as the owner's choice.
func (g Group) RunsAnyVersion() bool { return g.GameAuthenticates() && g.Hold == "" && g.Refusal == "" }

// InEffect compares a group's spec with the record in its status. Both come from one object, so a stale
// cache cannot allow a change.
func InEffect(group *v1alpha1.ServerGroup) Group { return RecordOf(group).InEffect(group) }

// InEffect compares a group's spec with the record. The result shares memory with the group.
func (r Record) InEffect(group *v1alpha1.ServerGroup) Group {
	g := Group{ServerGroup: group, Record: r}
	field, value := r.confirmationOf(group.Spec.Server)
	if r.changesUUIDs(group.Spec.Server) && group.Annotations[v1alpha1.AnnotationConfirmAuthentication] != value {
		return g.held(field, value)
	}
	if g.Refusal = problemOf(group); g.Refusal != "" {
		return g.AsLastStarted()
	}
	return g
}

// AsLastStarted returns the group in the mode of its last game, with the UUIDs that its players have. That
// game keeps running while a spec is refused.
func (g Group) AsLastStarted() Group {
	server := g.Spec.Server
	server.Authentication = g.Record.LastStart.Authentication
	if g.Record.changesUUIDs(server) {
		server = withSource(server, g.Record.Identity)
	}
	return g.with(server)
}

func (g Group) held(field, value string) Group {
	describe := func(meanwhile string) string {
		return fmt.Sprintf("the change of server.%s to %s is held, because it gives every player a new UUID, so they would lose their "+
			"inventories and land claims. %s. Undo the change, or confirm it with: kubectl annotate servergroup %s -n %s --overwrite %s=%[2]s",
			field, value, meanwhile, g.Name, g.Namespace, v1alpha1.AnnotationConfirmAuthentication)
	}
	g = g.with(withSource(g.Spec.Server, g.Record.Identity))
	g.Hold = describe("The worlds keep running, and use the earlier setting when they start")
	cannotForward := g.Spec.Server.Flavor == v1alpha1.FlavorVanilla && g.Record.Identity == v1alpha1.IdentityFromForwarding
	if cannotForward || problemOf(g.ServerGroup) != "" {
		g.Hold = describe("Running servers are kept. No world starts, because the rest of the spec is incompatible with the earlier setting")
		g.Refusal = g.Hold
	}
	return g
}

func (g Group) with(server v1alpha1.GameServer) Group {
	g.ServerGroup = new(*g.ServerGroup)
	g.Spec.Server = server
	return g
}

// confirmationOf returns the field that changes the UUIDs, and its new value. The way back has another
// value, so a confirmation that is left behind does not cover it.
func (r Record) confirmationOf(server v1alpha1.GameServer) (string, string) {
	if r.Identity == v1alpha1.IdentityFromGame || server.Authentication == v1alpha1.AuthenticationGame {
		return "authentication", string(cmp.Or(server.Authentication, v1alpha1.AuthenticationProxy))
	}
	return "forwarding", string(cmp.Or(server.Forwarding, v1alpha1.ForwardingVelocity))
}
