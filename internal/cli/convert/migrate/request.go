// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/sequence"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/steps"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
)

// Request holds the flags that convert does not have.
type Request struct {
	rollback, finalize, dryRun, yes bool
	committed, skipArchive, noStart bool
	manifest                        string
	keep                            map[string]string
	folders                         []string
	timeout                         time.Duration
}

// EndsMove reports whether the request is a rollback or a finalization.
func (r *Request) EndsMove() bool { return r.rollback || r.finalize }

// AddFlags adds the flags to a command.
func (r *Request) AddFlags(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.BoolVar(&r.dryRun, "dry-run", false, "run the checks and show the plan, but change nothing")
	flags.BoolVar(&r.rollback, "rollback", false, "go back to the old server, with the newest world")
	flags.BoolVar(&r.finalize, "finalize", false, "remove the old containers or workloads")
	flags.BoolVarP(&r.yes, "yes", "y", false, "do not ask for confirmation; this never chooses between two worlds")
	flags.StringToStringVar(&r.keep, "keep", nil,
		"GROUP=old or GROUP=new: the world to continue with; with --rollback, old is the world from before the migration")
	flags.StringVarP(&r.manifest, "manifest", "f", steps.ManifestFile, "the manifest that convert has printed, with your edits")
	flags.StringArrayVar(&r.folders, "folder", nil, "stop unless the Compose file still mounts this folder, as it did for convert")
	flags.BoolVar(&r.committed, "committed", false, "confirm a change in Git that migrate cannot see in the cluster")
	flags.BoolVar(&r.skipArchive, "skip-archive", false, "do not archive a world that stays on its claim, for example because you have a snapshot")
	flags.BoolVar(&r.noStart, "no-start", false, "with --rollback, stop before the old server starts, so that you can edit its files")
	flags.DurationVar(&r.timeout, "timeout", 15*time.Minute, "how long to wait for a server to start or to stop")
	cmd.MarkFlagsMutuallyExclusive("rollback", "finalize")
}

// side names one of the two copies of a world. The values are those of --keep.
type side string

const (
	noSide  side = ""
	oldSide side = "old"
	newSide side = "new"
)

// command is a Request with its input.
type command struct {
	steps.Writer
	Request
}

func (c command) choiceFor(group string) side { return side(c.keep[group]) }

// repeat returns this command line, with the choices that the owner has made.
func (c command) repeat(flags ...string) string {
	for _, name := range slices.Sorted(maps.Keys(c.keep)) {
		flags = append(flags, "--keep", name+"="+c.keep[name])
	}
	for _, flag := range []struct {
		name  string
		isSet bool
	}{{"--rollback", c.rollback}, {"--finalize", c.finalize}, {"--no-start", c.noStart}, {"--committed", c.committed}} {
		if flag.isSet {
			flags = append(flags, flag.name)
		}
	}
	return c.Migrate(flags...)
}

// choosing returns this command line with another choice for a group.
func (c command) choosing(group string, choice side) string {
	keep := map[string]string{}
	maps.Copy(keep, c.keep)
	keep[group], c.keep = string(choice), keep
	return c.repeat()
}

func (c command) check() error {
	for name, choice := range c.keep {
		if side(choice) != oldSide && side(choice) != newSide || !slices.ContainsFunc(c.Worlds, func(w translate.World) bool { return w.Group.Name == name }) {
			return fmt.Errorf("--keep is %s=%s; use GROUP=old or GROUP=new, for a group of the manifest", name, choice)
		}
	}
	if c.timeout <= 0 {
		return fmt.Errorf("--timeout is %s; use a positive duration, such as 15m", c.timeout)
	}
	if c.noStart && !c.rollback {
		return errors.New("--no-start needs --rollback")
	}
	return sequence.Each(c.folders, func(folder string) error {
		if !slices.Contains(c.Folders(), folder) {
			return fmt.Errorf("%s no longer mounts the folder %s; run migrate in the same directory and with the same variables as convert", c.File, folder)
		}
		return nil
	})
}
