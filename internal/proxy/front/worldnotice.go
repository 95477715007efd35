// SPDX-License-Identifier: Apache-2.0

package front

import (
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
)

var worldNotices = map[directory.WorldState]messages.Key{directory.Asleep: messages.MOTDAsleep, directory.Starting: messages.MOTDStarting}

// worldNotice returns what the server list says about the world that a login would lead to.
// It returns "" if that login would not wait for a world, or if the list shows a maintenance.
func worldNotice(view *directory.View, forced []string, now time.Time) messages.Key {
	groups := slices.Concat(forced, view.Settings.GetFallbackGroups())
	switch {
	case maintenanceOf(view, forced, now) != nil:
		return ""
	case (len(forced) > 0 || len(groups) == 1) && view.AllStopped(groups[0]):
		return messages.MOTDStopped
	}
	i := slices.IndexFunc(groups, func(group string) bool {
		return view.HasGroup(group) && !view.Closed(group) && view.Rules.GroupMaintenance(group, now) == nil
	})
	if i < 0 || !view.Group(groups[i]).GetSleeps() || view.MayHaveSeat(groups[i]) {
		return ""
	}
	return worldNotices[view.WorldToWake(groups[i], "", nil, 0).State()]
}
