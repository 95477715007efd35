// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/record"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/sequence"
	manager "github.com/spawnery/spawnery-operator/internal/manager/observe"
)

// findings is what the checks have measured for the steps.
type findings struct {
	// bytes is the size of each world that is copied.
	bytes map[string]int64
}

// checker changes nothing outside the process.
type checker struct {
	*move
	*plan
	findings

	worlds []*world
}

// check runs before the plan is shown, so that no step fails for a cause that was known.
func check(ctx context.Context, m *move, seen observed, p *plan) (findings, error) {
	c := checker{m, p, findings{map[string]int64{}}, seen.worlds}
	var checks []sequence.Func
	for _, s := range p.steps {
		if s.action == runHook && m.hooks.named(s.text).check != nil {
			checks = append(checks, m.hooks.named(s.text).check)
		}
	}
	switch {
	case m.rollback:
		checks = append(checks, sequence.For(checkUpgrade, c.worlds...), sequence.For(c.checkReturn, c.worlds...), sequence.For(c.checkVersion, c.worlds...))
	case !m.finalize:
		checks = slices.Concat([]sequence.Func{checkDirectory}, checks, []sequence.Func{
			sequence.For(c.checkWorld, c.worlds...), c.checkOldHost, c.checkNetwork, c.checkManifest,
		})
	}
	return c.findings, sequence.Run(ctx, checks...)
}

func (c checker) checkWorld(ctx context.Context, w *world) error {
	var checks []func(context.Context, *world) error
	if !c.isMoved {
		checks = append(checks, func(ctx context.Context, w *world) error { return c.old.Check(ctx, w.World) })
	}
	if c.has(copyToClaim, w) {
		checks = append(checks, checkUpgrade, c.checkSource)
	}
	if !w.IsCopied {
		checks = append(checks, c.checkClaimInPlace)
	}
	if w.AssumesOnline && c.recordOf(w).Phase != record.HandedOver {
		checks = append(checks, c.checkOnlineMode)
	}
	if c.has(saveManifest, w) {
		checks = append(checks, c.pinJava)
	}
	return sequence.Each(append(checks, c.checkVariables, c.checkNames), func(check func(context.Context, *world) error) error { return check(ctx, w) })
}

func checkDirectory(context.Context) error {
	file, err := os.CreateTemp(".", ".spawnery-")
	if err != nil {
		return fmt.Errorf("the archives cannot be saved in this directory: %w", err)
	}
	return errors.Join(file.Close(), os.Remove(file.Name()))
}

func checkUpgrade(_ context.Context, w *world) error {
	if server := w.now.Server; server != nil && manager.IsUpgrading(&server.Status) {
		return fmt.Errorf("%s is upgrading its world, and a stop could damage it; wait until it is ready, or run: kubectl spawnery stop %[1]s --force-stop",
			server.Name)
	}
	return nil
}

// checkFreeSpace finds a full disk before the downtime, in which the archive is written.
func (m *move) checkFreeSpace(w *world, bytes int64) error {
	if free, known := m.free("."); known && free < bytes {
		return fmt.Errorf("the files of %s need about %d MiB in this directory, but only %d MiB are free; free some space", w.Old.Name, bytes>>20, free>>20)
	}
	return nil
}
