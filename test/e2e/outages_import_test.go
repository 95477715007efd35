// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// plannedImport replaces a world with a much smaller one, after the manager has learned the first size.
var plannedImport = trialPlan{
	namespace: "planned-import", game: trialWorld, planned: true, staysOpen: true,
	cause: []trialStep{importsWorld(1 << 20), importsWorld(16 << 10)},
}

// importsWorld imports a world with one region file, and waits until the agent has reported its size.
func importsWorld(terrainBytes int) trialStep {
	return func(ctx context.Context, t *outageTrial) error {
		local, err := os.MkdirTemp("", "import")
		if err != nil {
			return err
		}
		defer func() { _ = os.RemoveAll(local) }()
		world := filepath.Join(local, "world")
		err = errors.Join(os.MkdirAll(filepath.Join(world, "region"), 0o755), os.WriteFile(filepath.Join(world, "region", "r.5.5.mca"), make([]byte, terrainBytes), 0o600))
		if err != nil {
			return err
		}
		return t.do(ctx,
			runs("spawnery stop game-0 --yes --wait=false"), awaits("--for=jsonpath={.status.worlds[0].state}=Stopped servergroup/game"),
			runs("spawnery files import game-0 "+world), runs("spawnery start game-0 --wait=false"),
			repeats("kubectl get server game-0 -o jsonpath=({.status.phase},{.status.content.editedBytes})", fmt.Sprintf("(Ready,%d)", terrainBytes)),
		)
	}
}
