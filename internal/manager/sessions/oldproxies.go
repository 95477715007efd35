// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"slices"

	"google.golang.org/protobuf/proto"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// hideUnsupported changes an order for a proxy that would send anybody to a private world, or log a player
// in to a game that does this itself. That proxy sees a group that is scaled to zero, and servers that it can
// drain but cannot connect to.
func (p *proxy) hideUnsupported(order *agentv1alpha1.Directory) {
	noPrivate, noPassing := !p.supports(agentv1alpha1.CapabilityPrivateWorlds), !p.supports(agentv1alpha1.CapabilityPassThrough)
	if order != nil && (noPrivate || noPassing) {
		hideGroups(order, noPrivate, noPassing)
	}
}

func hideGroups(order *agentv1alpha1.Directory, noPrivate, noPassing bool) {
	private := map[string]bool{}
	order.Groups, order.Servers = slices.Clone(order.GetGroups()), slices.Clone(order.GetServers())
	for i, group := range order.GetGroups() {
		if private[group.GetName()] = noPrivate && group.GetPrivateWorlds(); private[group.GetName()] || noPassing && group.GetGameAuthenticates() {
			order.Groups[i] = &agentv1alpha1.DirectoryGroup{
				Name: group.GetName(), DisplayName: group.GetDisplayName(), Type: group.GetType(), PrivateWorlds: group.GetPrivateWorlds(),
			}
		}
	}
	for i, server := range order.GetServers() {
		if private[server.GetGroup()] || noPassing && server.GetGameAuthenticates() {
			order.Servers[i] = withoutWayIn(server)
		}
	}
}

func withoutWayIn(server *agentv1alpha1.DirectoryServer) *agentv1alpha1.DirectoryServer {
	closed := proto.CloneOf(server)
	closed.Address, closed.SeatAddress, closed.Phase = "", "", ""
	if closed.GetDoor() != agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING {
		closed.Door = agentv1alpha1.AdmissionState_ADMISSION_STATE_CLOSED
	}
	return closed
}

// changesPrivacy reports whether a group has become private or public between two directories. A delta
// would then leave an old proxy with the wrong entries for the servers that have not changed.
func changesPrivacy(before, after *directory) bool {
	return before != nil && before != after && slices.ContainsFunc(after.groups, func(group *agentv1alpha1.DirectoryGroup) bool {
		return group.GetPrivateWorlds() != before.isPrivate(group.GetName())
	})
}
