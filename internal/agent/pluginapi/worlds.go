// SPDX-License-Identifier: Apache-2.0

package pluginapi

import (
	"fmt"
	"slices"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// OfflineWorld is a world of a persistent group that is not among the network's servers.
type OfflineWorld struct {
	// Name is the name that its Server has while it runs.
	Name  string     `json:"name"`
	Group string     `json:"group"`
	State WorldState `json:"state"`
}

// WorldState says whether a player can wake a world.
type WorldState string

const (
	// Asleep means that the world sleeps or is waking. A player who is sent there waits for it.
	Asleep WorldState = "Asleep"
	// Stopped means that the owner has stopped the world.
	Stopped WorldState = "Stopped"
)

func (o *NetworkView) offlineWorlds(group *agentv1alpha1.DirectoryGroup) []OfflineWorld {
	if group.GetPrivateWorlds() {
		return nil
	}
	var worlds []OfflineWorld
	for ordinal := range group.GetMaxServers() {
		state := Asleep
		if slices.Contains(group.GetStoppedOrdinals(), ordinal) {
			state = Stopped
		} else if !group.GetSleeps() {
			continue
		}
		if name := fmt.Sprintf("%s-%d", group.GetName(), ordinal); o.servers[name] == nil {
			worlds = append(worlds, OfflineWorld{name, group.GetName(), state})
		}
	}
	return worlds
}
