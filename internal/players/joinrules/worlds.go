// SPDX-License-Identifier: Apache-2.0

package joinrules

import agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"

// indexWorlds returns each world under its name and under GROUP/TITLE.
func indexWorlds(worlds []*agentv1alpha1.PrivateWorld) map[string]*agentv1alpha1.PrivateWorld {
	index := make(map[string]*agentv1alpha1.PrivateWorld, 2*len(worlds))
	for _, world := range worlds {
		index[world.GetName()], index[world.Target()] = world, world
	}
	return index
}

// PrivateWorld returns the assigned world with a name or a GROUP/TITLE, or nil.
func (s *Set) PrivateWorld(target string) *agentv1alpha1.PrivateWorld {
	if s == nil {
		return nil
	}
	return s.worlds[target]
}
