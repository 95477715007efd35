// SPDX-License-Identifier: Apache-2.0

package files

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"strings"

	"github.com/spf13/cobra"

	"github.com/spawnery/spawnery-operator/internal/cli/files/remote"
	"github.com/spawnery/spawnery-operator/internal/cli/files/worldsource"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

func importCommand(in *invocation) (*cobra.Command, action) {
	cmd := &cobra.Command{
		Use:   "import TARGET ZIP_OR_FOLDER",
		Short: "Replace the world with one from this machine",
		Long: "Finds the world in a zip, a .tar.gz, a .tar or a folder, at any depth. If Bukkit's dimension\n" +
			"folders are next to it, they are imported too. The world is replaced completely or not at all.\n" +
			"Worlds that plugins have created are not changed. The old world is moved to\n" +
			"replaced-worlds/, so the claim needs room for the old and the new world.\n" +
			"--undo brings the old world back. To go back to before an update, use the restore command.",
		Example: "  kubectl spawnery files import survival castle.zip --restart\n" +
			"  kubectl spawnery files import survival arena.tar.gz --into arena --restart\n" +
			"  kubectl spawnery files import survival --undo replaced-worlds/2026-12-31-202041 --restart",
	}
	in.restart.AddFlags(cmd)
	options := worldsource.Options{Warn: in.note}
	cmd.Flags().StringVar(&options.World, "world", "", "the world's folder in ZIP_OR_FOLDER, if it contains several worlds")
	cmd.Flags().StringVar(&options.Encoding, "encoding", "", "the encoding of names in a zip that are not UTF-8, such as cp866 or Shift_JIS (default cp437)")
	into := cmd.Flags().String("into", "", "the folder on the server to create or replace (default: the main world)")
	force := cmd.Flags().Bool("force", false, "import even if the world is a single dimension, is from a newer version, or has the name of another world")
	undo := cmd.Flags().String("undo", "", "restore the world from this folder of replaced-worlds/, instead of importing ZIP_OR_FOLDER")
	cmd.MarkFlagsMutuallyExclusive("undo", "world")
	cmd.Args = func(cmd *cobra.Command, args []string) error {
		if *undo != "" {
			return arguments(0, "TARGET")(cmd, args)
		}
		if cmd.Flags().Changed("undo") {
			return errors.New("the value of --undo is empty; name a folder of replaced-worlds/")
		}
		return arguments(0, "TARGET", "ZIP_OR_FOLDER")(cmd, args)
	}
	return cmd, func(ctx context.Context, args []string) error {
		request, err := in.request(files.Import, *into)
		if err != nil {
			return err
		}
		if request.Force = *force; !cmd.Flags().Changed("into") {
			request.Paths = nil
		}
		if world := in.target.World; world != nil {
			request.Version = podspec.SoftwareOfGroup(world.Group).Version
		}
		if *undo != "" {
			return in.goBack(ctx, request, *undo, func(request files.Request, world, replaced string) {
				in.say("Moved the world in %s back to %s/ of %s.", request.Replaced, world, in.target.Name)
				in.sayReplaced(request, replaced)
			})
		}
		world, err := worldsource.Open(args[0], options)
		if err != nil {
			return err
		}
		defer world.Close()
		return in.importWorld(ctx, request, world)
	}
}

// checkVersion uses the version that the game reports if the spec has none. A newer world is then only a warning,
// because an image may install the version of its world.
func (in *invocation) checkVersion(request files.Request, saved string) error {
	if world := in.target.World; world != nil && protocol.FindVersion(request.Version) == "" {
		if request.Version = world.Group.Status.Game.Version; protocol.IsNewer(saved, request.Version) {
			in.note(fmt.Sprintf("Warning: the world is from Minecraft %s, and the server reports %s. "+
				"It can load the world only if it is updated first.", saved, request.Version))
			return nil
		}
	}
	return request.CheckVersion(saved, in.note)
}

// converts reports whether the next start would convert an imported main world, and so needs a copy of it.
func (in *invocation) converts(request files.Request, saved string) bool {
	target := in.target.World
	return target != nil && len(request.Paths) == 0 && protocol.IsNewer(cmp.Or(request.Version, target.Group.Status.Game.Version), saved)
}

// importWorld first makes the checks that need no pod, because some claims cannot be read before the stop.
func (in *invocation) importWorld(ctx context.Context, request files.Request, world *worldsource.World) error {
	if world.Total.IsDimension && len(request.Paths) == 0 && !request.Force {
		return fmt.Errorf("%s: %w", world.Total.Name, files.ErrLoneDimension)
	}
	if err := in.checkVersion(request, world.Version); err != nil {
		return err
	}
	request.Sources, request.Converts = []files.Entry{world.Total}, in.converts(request, world.Version)
	return in.checkAndChange(ctx, request, func(s *remote.Session, request files.Request) error {
		if err := requireRevision(ctx, s); err != nil {
			return err
		}
		var paths []string
		var outcome string
		err := s.Call(ctx, request, func(stream files.Stream) error {
			_, err := receivePaths(stream, 0)
			if err != nil || request.DryRun {
				return err
			}
			outcome = "\nThe old world is unchanged."
			if err := in.send(stream, []source{{Entry: world.Total, pack: world.Pack}}, []string{files.ImportedWorld}); err != nil {
				return err
			}
			outcome = "\nThe server has either the complete old world or the complete new one. To make sure that it has the new world, import again."
			if paths, err = receivePaths(stream, 2); err == nil {
				in.say("Imported %s into %s/ of %s.", amount(world.Total), paths[0], in.target.Name)
				in.sayReplaced(request, paths[1])
			}
			return err
		})
		if err != nil {
			return fmt.Errorf("%w%s", err, outcome)
		}
		return nil
	})
}

func (in *invocation) sayReplaced(request files.Request, replaced string) {
	if replaced == "" {
		return
	}
	which := "The old world"
	if request.Replaced != "" {
		which = "The world that it replaces"
	}
	in.say("%s is kept in %s.", which, replaced)
	if strings.HasPrefix(path.Clean(request.Replaced), serverspec.CopyDir) {
		in.say("If that world ran with other software, set that in the group before you go back to it.")
	}
	in.sayWayBack(replaced, cmp.Or(request.Paths...))
}

// sayWayBack prints the commands for a folder of replaced-worlds. into is empty for the main world.
func (in *invocation) sayWayBack(replaced, into string) {
	undo := []string{"files", "import", in.target.Name, "--undo", replaced}
	if into != "" {
		undo = append(undo, "--into", into)
	}
	if in.target.World != nil {
		undo = append(undo, "--restart")
	}
	in.say("To go back: %s", in.hint(undo...))
	in.say("To free its space: %s", in.hint("files", "rm", "-r", in.target.Name, replaced))
}
