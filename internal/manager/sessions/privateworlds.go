// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// titleTimeout limits the wait for a world that was assigned a moment ago.
const titleTimeout = 2 * time.Second

// resolveDestination replaces GROUP/TITLE in a request to move players with the name of that world.
func (s *Store) resolveDestination(ctx context.Context, request Request) {
	if move := request.Cloud.GetMovePlayers(); move != nil {
		move.To = s.resolveTitle(ctx, request.network(), move.GetTo())
	} else if connect := request.Ask.GetConnect(); connect != nil {
		connect.To = s.resolveTitle(ctx, request.network(), connect.GetTo())
	}
}

// resolveTitle returns the name of the private world for a target of the form GROUP/TITLE. It returns any
// other target as it is. A session sends the worlds before any later order, so the proxy knows the result.
func (s *Store) resolveTitle(ctx context.Context, network types.NamespacedName, target string) string {
	group, title, found := strings.Cut(target, "/")
	if !found {
		return target
	}
	timeout := s.clock.NewTimer(titleTimeout)
	defer timeout.Stop()
	for {
		s.mu.RLock()
		current := s.networks[network]
		s.mu.RUnlock()
		for _, world := range current.rules.GetPrivateWorlds() {
			if world.GetTitle() == title && world.GetGroup() == group {
				return world.GetName()
			}
		}
		if !current.directory.isPrivate(group) {
			return target
		}
		select {
		case <-current.rulesReplaced:
		case <-timeout.C():
			return target
		case <-ctx.Done():
			return target
		}
	}
}

// isPrivate reports whether a name is that of a group with private worlds, or of one of its worlds.
func (d *directory) isPrivate(name string) bool {
	return d != nil && slices.ContainsFunc(d.groups, func(group *agentv1alpha1.DirectoryGroup) bool {
		return group.GetPrivateWorlds() && (group.GetName() == name || hasWorld(group, name))
	})
}

// refusePrivate returns the response to a request whose destination is private and does not suit it, or
// nil. The name of a group leads each player to their own world, which would split a party.
func (d *directory) refusePrivate(request Request) *agentv1alpha1.PluginResponse {
	switch party, to := request.Party(); {
	case !d.isPrivate(to):
	case len(request.Ask.GetConnect().GetLabels()) > 0:
		return newAnswer(agentv1alpha1.Result_RESULT_MALFORMED, "labels cannot be used to select a private world; specify the world as GROUP/TITLE, and omit the labels")
	case party != nil && slices.ContainsFunc(d.groups, func(group *agentv1alpha1.DirectoryGroup) bool { return group.GetName() == to }):
		return newAnswer(agentv1alpha1.Result_RESULT_MALFORMED, fmt.Sprintf("the worlds of %s are private; name the party's world as %[1]s/TITLE", to))
	}
	return nil
}
