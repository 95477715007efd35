// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"fmt"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/requestrules"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
)

func checkTitle(title string) error {
	if err := requestrules.CheckTitle(title); err != nil {
		return fmt.Errorf("--title: %w", err)
	}
	return nil
}

// ordinalOfTitle returns the ordinal of the private world that --title names. group may be nil.
func ordinalOfTitle(name string, group *v1alpha1.ServerGroup, title string) (*int32, error) {
	if err := checkTitle(title); err != nil {
		return nil, err
	}
	if group == nil {
		return nil, fmt.Errorf("ServerGroup %s does not exist, so the ordinal of --title is unknown; set --ordinal", name)
	}
	world, err := cluster.WorldTitled(group, title)
	return &world.Ordinal, err
}

// titleOfOrdinal returns the title of the private world that has an ordinal now, or "". Both may be nil.
func titleOfOrdinal(group *v1alpha1.ServerGroup, ordinal *int32) string {
	if group == nil || ordinal == nil {
		return ""
	}
	return cluster.World{Group: group, Ordinal: *ordinal}.Status().Title
}

// hasRun reports whether a private world may have a claim. One that was never visited has nothing to back up.
func hasRun(world cluster.World) bool {
	status := world.Status()
	return status.LastStartSeconds > 0 || status.FailedAt != nil
}
