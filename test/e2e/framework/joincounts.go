// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"fmt"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// JoinCountFormat is the chat line that the server double sends to a joining player. The count is
// saved with the world, so it shows whether the world survived a restart.
const JoinCountFormat = "This world has seen %d joins"

// JoinCounts returns the join counts that a server has sent to a bot, oldest first.
func JoinCounts(bot *mctest.Bot, server string) []int {
	var counts []int
	current := ""
	for _, line := range bot.Lines() {
		joins := 0
		if welcomedBy, ok := strings.CutPrefix(line, mctest.WelcomePrefix); ok {
			current = welcomedBy
		} else if _, err := fmt.Sscanf(line, JoinCountFormat, &joins); err == nil && current == server {
			counts = append(counts, joins)
		}
	}
	return counts
}
