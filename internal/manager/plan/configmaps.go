// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// maxConfigChanges is the number of different changes that a note names.
const maxConfigChanges = 3

// withConfigChanges adds the changed ConfigMaps to the note of a rollout.
func withConfigChanges(note string, servers []model.Server) string {
	var changes []string
	for i := range servers {
		if change := servers[i].ConfigChange.Note; change != "" && len(changes) < maxConfigChanges && !slices.Contains(changes, change) {
			changes = append(changes, change)
		}
	}
	if note == "" || len(changes) == 0 {
		return note
	}
	return note + " (" + strings.Join(changes, "; ") + ")"
}

// nameConfigChanges adds a server's changed ConfigMaps to the note of its retirement or deletion.
func (p *Plan) nameConfigChanges(servers []model.Server) {
	for _, actions := range [][]model.Action{p.Retire, p.Remove} {
		for i := range actions {
			if at := slices.IndexFunc(servers, func(s model.Server) bool { return s.Name == actions[i].Name }); at >= 0 {
				actions[i].Note = withConfigChanges(actions[i].Note, servers[at:at+1])
			}
		}
	}
}
