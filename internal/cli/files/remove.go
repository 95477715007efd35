// SPDX-License-Identifier: Apache-2.0

package files

import (
	"context"
	"math"

	"github.com/spf13/cobra"

	"github.com/spawnery/spawnery-operator/internal/cli/files/remote"
	"github.com/spawnery/spawnery-operator/internal/files"
)

func removeCommand(in *invocation) (*cobra.Command, action) {
	cmd := &cobra.Command{
		Use:   "rm TARGET PATH...",
		Short: "Remove files or folders",
		Long: "Permanently removes the paths. If one of them is missing or in use, nothing is removed.\n" +
			"A folder with a world or a dimension is moved to replaced-worlds/ instead. Remove it there to free its space.\n" +
			"The command works even if the disk is full.\n" +
			"A mod is removed only while the game is stopped. The world is then copied before its next start.",
		Example: "  kubectl spawnery files rm survival mods/broken.jar --restart",
		Args:    arguments(math.MaxInt, "TARGET", "PATH"),
	}
	in.restart.AddFlags(cmd)
	recursive := cmd.Flags().BoolP("recursive", "r", false, "also remove folders, with all their files")
	ignoreMissing := cmd.Flags().Bool("ignore-not-found", false, "ignore paths that do not exist")
	return cmd, func(ctx context.Context, args []string) error {
		request, err := in.request(files.Remove, args...)
		if err != nil {
			return err
		}
		request.Folder, request.IgnoreMissing = *recursive, *ignoreMissing
		return in.change(ctx, request, func(s *remote.Session) error {
			var reply files.Reply
			if err := s.Call(ctx, request, func(stream files.Stream) error { return stream.Receive(&reply) }); err != nil {
				return err
			}
			for _, name := range reply.Paths {
				in.say("Removed %s from %s.", name, in.target.Name)
			}
			for _, name := range reply.Kept {
				in.say("Moved %s of %s to %s, because it holds terrain.", name, in.target.Name, reply.Aside)
			}
			if len(reply.Kept) > 0 {
				in.sayWayBack(reply.Aside, reply.Kept[0])
			} else if len(reply.Paths) == 0 {
				in.say("None of these paths exists in %s.", in.target.Name)
			}
			return nil
		})
	}
}
