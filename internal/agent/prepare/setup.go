// SPDX-License-Identifier: Apache-2.0

package prepare

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/go-logr/logr"

	"github.com/spawnery/spawnery-operator/internal/agent/installer"
	"github.com/spawnery/spawnery-operator/internal/agent/layers"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/lastrun"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

// The functions of this file run in the game's image, with the binary and the files that Run has left in Config.ProgramDir.
const (
	// SpecFile has the part of the spec that they need.
	SpecFile = "spec.json"
	// VariablesCommand is the agent's command for BeginSetUp, and the name of a file with its first result.
	VariablesCommand = "variables"
)

// installProgram leaves out the secrets of the spec, because the game can read the directory.
func (d dataDir) installProgram(directory string, next preflight.Run) error {
	if directory == "" {
		return nil
	}
	whole := d.spec
	spec, err := json.Marshal(serverspec.Spec{
		Ordinal: whole.Ordinal, DataDir: whole.DataDir, MountPoints: whole.GameMounts(), PaperFileFromImage: whole.PaperFileFromImage,
		Itzg: whole.Itzg, Install: whole.Install, Safeguard: whole.Safeguard,
	})
	variables := installer.Variables(whole, next, next.Env())
	err = errors.Join(err, layers.Install(directory), os.WriteFile(filepath.Join(directory, SpecFile), spec, 0o644),
		os.WriteFile(filepath.Join(directory, VariablesCommand), []byte(variables), 0o644))
	for _, name := range []string{installer.Program, installer.Runner} {
		if linkErr := os.Symlink("agent", filepath.Join(directory, name)); !errors.Is(linkErr, fs.ErrExist) {
			err = errors.Join(err, linkErr)
		}
	}
	if err != nil {
		return fmt.Errorf("installing the agent for the game's container: %w", err)
	}
	return nil
}

// BeginSetUp runs at each start of the game's container, if its image loads the itzg.EnvFile. It returns the
// commands that set the image's variables. Config.Environment is that of the game.
func BeginSetUp(ctx context.Context, cfg Config) (string, error) {
	d, err := cfg.open()
	if err != nil {
		return "", err
	}
	defer d.close()
	data := d.root.FS()
	record := lastrun.Load(data)
	if last, hasRun := record.Last(data); hasRun && record.Stage == lastrun.Installed {
		// The container restarts within its pod.
		record = lastrun.Record{Started: last, Earlier: last}
		if last.Game == "" {
			record.Started.Game = lastrun.Observe(data, last.Folder, last).Version
		}
	}
	record.Stage, record.Started.Watched = lastrun.Installing, true
	if err := record.Store(d.root); err != nil {
		logr.FromContextOrDiscard(ctx).Error(err, "could not record the software of the world")
	}
	return installer.Variables(cfg.Spec, record.Started, itzg.ParseEnv(cfg.Environment)), nil
}

// FinishSetUp repeats the check with what the image has really installed, just before the game starts.
func FinishSetUp(ctx context.Context, cfg Config) error {
	return checkAgain(ctx, cfg, func(d dataDir, record lastrun.Record) start {
		// A pack may have set level-name.
		s := d.factsOf(strings.TrimPrefix(path.Clean(datadir.MainWorld(d.root.FS())), d.spec.DataDir+"/"), record.Earlier)
		s.Next = installer.Finished(d.spec.DataDir, record.Started, itzg.ParseEnv(cfg.Environment), d.clock.Now().Unix())
		s.Next.Jars, s.stage = lastrun.Jars(d.root.FS()), lastrun.Installed
		d.excuseLateJars(&s, false)
		return s
	})
}

// CheckImage repeats the check with the ID of the game's image, which is unknown until a container runs it.
func CheckImage(ctx context.Context, cfg Config, id string) error {
	return checkAgain(ctx, cfg, func(d dataDir, record lastrun.Record) start {
		s := d.factsOf(record.Started.Folder, record.Earlier)
		s.Next = record.Started
		s.Next.ImageID = id
		return s
	})
}

// checkAgain makes the copy for a change that Run could not see. It returns a preflight.Hold if the game must not start.
func checkAgain(ctx context.Context, cfg Config, observe func(dataDir, lastrun.Record) start) error {
	d, err := cfg.open()
	if err != nil {
		return err
	}
	defer d.close()
	record := lastrun.Load(d.root.FS())
	s := observe(d, record)
	if s.BackedUp, s.isGuarded = s.BackedUp || record.Guarded, record.Guarded; s.Next.IsKnown() {
		if s.verdict = preflight.Check(s.Facts); s.verdict.Hold.Found() {
			return s.verdict.Hold
		}
		if err := d.protect(ctx, &s); err != nil {
			return err
		}
	}
	for _, confirmation := range record.Started.Used {
		// Run has checked more than this function does.
		if !slices.Contains(s.used(), confirmation) {
			s.verdict.Used = append(s.verdict.Used, confirmation)
		}
	}
	d.recordStart(logr.FromContextOrDiscard(ctx), s)
	return nil
}
