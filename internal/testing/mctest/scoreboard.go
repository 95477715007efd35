// SPDX-License-Identifier: Apache-2.0

package mctest

import "fmt"

// runScoreboard imitates three forms of the command scoreboard. A world has one score for each player,
// whatever the objective, and loses it unless it is saved.
func (w *world) runScoreboard(arguments string) string {
	w.mu.Lock()
	defer w.mu.Unlock()
	var player, objective string
	var score int
	matches := func(format string, values ...any) bool {
		_, err := fmt.Sscanf(arguments, format, values...)
		return err == nil
	}
	switch {
	case matches("objectives add %s dummy", &objective):
		return "Added the objective " + objective
	case matches("players set %s %s %d", &player, &objective, &score):
		if w.level.Scores == nil {
			w.level.Scores = map[string]int{}
		}
		w.level.Scores[player], w.changed = score, true
	case !matches("players list %s", &player):
		return unknownCommand + "scoreboard " + arguments
	}
	return fmt.Sprintf("%s has the score %d", player, w.level.Scores[player])
}
