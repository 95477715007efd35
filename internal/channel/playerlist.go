// SPDX-License-Identifier: Apache-2.0

package channel

import (
	"slices"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// maxOmittedLists is the number of reports in a row that may omit their players. The next list
// repairs the manager's copy if it has dropped a report as outdated.
const maxOmittedLists = 5

// playerList remembers the players that an agent's session has sent. Most reports repeat them, and
// decoding them is most of what a report costs the manager.
type playerList struct {
	names   []string
	omitted int
}

// omitIfUnchanged replaces the players of a report with same_players, if the session has sent them.
func (l *playerList) omitIfUnchanged(report *agentv1alpha1.ServerReport) {
	players := report.GetPlayers()
	hasName := func(player *agentv1alpha1.Player, name string) bool { return player.GetName() == name }
	if len(players) > 0 && l.omitted < maxOmittedLists && slices.EqualFunc(players, l.names, hasName) {
		report.Players, report.SamePlayers = nil, true
		l.omitted++
		return
	}
	l.names, l.omitted = l.names[:0], 0
	for _, player := range players {
		l.names = append(l.names, player.GetName())
	}
}
