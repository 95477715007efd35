// SPDX-License-Identifier: Apache-2.0

package files

import (
	"context"
	"fmt"
	"path"

	"github.com/spf13/cobra"

	"github.com/spawnery/spawnery-operator/internal/cli/files/remote"
	"github.com/spawnery/spawnery-operator/internal/cli/files/worldsource"
	"github.com/spawnery/spawnery-operator/internal/files"
)

func importCommand(in *invocation) (*cobra.Command, action) {
	cmd := &cobra.Command{
		Use:   "import TARGET ZIP_OR_FOLDER",
		Short: "Replace the world with one from this machine",
		Long: "Finds the world in a zip or a folder, at any depth, with Bukkit's Nether and End beside it. The world\n" +
			"is replaced whole or not at all. The old one stays in replaced-worlds/, so the claim needs room for both.",
		Example: "  kubectl spawnery files import survival castle.zip --restart",
		Args:    arguments(0, "TARGET", "ZIP_OR_FOLDER"),
	}
	in.restart.AddFlags(cmd)
	choice := cmd.Flags().String("world", "", "the world's folder in ZIP_OR_FOLDER, if that has several")
	return cmd, func(ctx context.Context, args []string) error {
		world, err := worldsource.Open(args[0], *choice)
		if err != nil {
			return err
		}
		defer world.Close()
		request := files.Request{Operation: files.Import, Sources: []files.Entry{world.Total}}
		return in.change(ctx, request, func(s *remote.Session) error { return in.importWorld(ctx, s, request, source{world.Total, world.Pack}) })
	}
}

func (in *invocation) importWorld(ctx context.Context, s *remote.Session, request files.Request, world source) error {
	var paths []string
	var outcome string
	err := s.Call(ctx, request, func(stream files.Stream) error {
		_, err := receivePaths(stream, 0)
		if err != nil {
			return err
		}
		outcome = "\nThe old world is unchanged."
		if err := in.send(stream, []source{world}, []string{files.ImportedWorld}); err != nil {
			return err
		}
		outcome = "\nThe server has the whole old world or the whole new one. To be sure, import again."
		paths, err = receivePaths(stream, 2)
		return err
	})
	if err != nil {
		return fmt.Errorf("%w%s", err, outcome)
	}
	in.say("Imported %s into %s/ of %s.", amount(world.Entry), paths[0], in.target.Name)
	if old := paths[1]; old != "" {
		back := []string{"files", "import", in.target.Name, path.Base(old)}
		if in.target.World != nil {
			back = append(back, "--restart")
		}
		in.say("The old world is kept in %s.", old)
		in.say("To go back: %s && %s", in.hint("files", "get", in.target.Name, old), in.hint(back...))
		in.say("To free its space: %s", in.hint("files", "rm", "-r", in.target.Name, old))
	}
	return nil
}
