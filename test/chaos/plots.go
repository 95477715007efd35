// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// plotCount is more than the group's maxAwake, so that players wait for each other's worlds.
const plotCount = 4

const assignmentManifest = `
apiVersion: spawnery.cloud/v1alpha1
kind: WorldAssignment
metadata: {name: %s}
spec: {groupRef: {name: %s}, ordinal: %d, title: %s, players: [%s]}
`

func plotOwner(ordinal int32) string { return fmt.Sprintf("Owner%d", ordinal) }

// plotOf returns the private world of which a bot is a member.
func plotOf(bot int) string { return naming.PersistentServerName(plots, int32(bot%plotCount)) }

// assignPlots gives each private world an owner, and a share of the bots.
func (b *testbed) assignPlots(ctx context.Context) error {
	for ordinal := range int32(plotCount) {
		name, members := naming.PersistentServerName(plots, ordinal), []string{plotOwner(ordinal)}
		for bot := 1; bot <= botCount; bot++ {
			if plotOf(bot) == name {
				members = append(members, botName(bot))
			}
		}
		title := strings.ToLower(plotOwner(ordinal))
		if err := b.apply(ctx, fmt.Sprintf(assignmentManifest, name, plots, ordinal, title, strings.Join(members, ", "))); err != nil {
			return err
		}
	}
	return nil
}
