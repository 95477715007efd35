// SPDX-License-Identifier: Apache-2.0

package files

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/files/remote"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

// ListCopies describes the folders with earlier worlds on a world's claim.
func ListCopies(ctx context.Context, cmd *cobra.Command, c *cluster.Client, world string) ([]preflight.State, error) {
	p := &PutBack{cmd: cmd}
	if _, err := p.Open(ctx, c, world); err != nil {
		return nil, err
	}
	return p.Copies(ctx)
}

// Copies is ListCopies for the world of Open.
func (p *PutBack) Copies(ctx context.Context) ([]preflight.State, error) {
	var copies []preflight.State
	err := p.readAnyAgent(ctx, files.Request{Operation: files.States}, func(stream files.Stream) error {
		for copies = nil; ; {
			var state preflight.State
			if err := stream.Receive(&state); err != nil || state.Folder == "" {
				return err
			}
			copies = append(copies, state)
		}
	})
	if err != nil {
		return nil, fmt.Errorf("listing the copies on the claim of %s: %w", p.target.Name, err)
	}
	return copies, nil
}

// UndoFolder returns the value of --undo as a path in the data directory.
func (p *PutBack) UndoFolder() (string, error) { return p.target.Path(p.undo) }

// Approve refuses a stop after which the world would not return, and asks before players are disconnected.
func (p *PutBack) Approve(ctx context.Context) error {
	if p.restart.Wanted {
		return p.restart.Approve(ctx, p.connector.Client, *p.target.World, ordinals.ForImportCommand)
	}
	if server := p.target.Server(); server != "" {
		return fmt.Errorf("%s is running, so nothing was changed; add --restart, which stops the world for the change", server)
	}
	return nil
}

// GoBack replaces the world with a state on its claim. The caller has compared the state's software, if that is known,
// with the group's. origin names the state for the owner.
func (p *PutBack) GoBack(ctx context.Context, state preflight.State, origin string) error {
	world := p.target.World
	request := files.Request{Operation: files.Import, Force: state.Run.IsKnown() || state.Run.Game != "", Version: podspec.SoftwareOfGroup(world.Group).Version}
	var isRestored bool
	err := p.goBack(ctx, request, state.Folder, func(_ files.Request, _, replaced string) {
		isRestored = true
		p.say("Restored %s from %s.", world.Name(), origin)
		if replaced != "" {
			p.sayKept(replaced, "--restart")
		}
	})
	if err != nil && !isRestored && ctx.Err() != nil {
		return fmt.Errorf("%w\nThe restore has not been confirmed. The world is either as it was, or completely restored; repeat the command to make sure", err)
	}
	return err
}

// goBack carries out an Import that swaps the world with a folder. report gets the world's path, and the folder with what was replaced.
func (in *invocation) goBack(ctx context.Context, request files.Request, folder string, report func(request files.Request, world, replaced string)) error {
	var err error
	if request.Replaced, err = in.target.Path(folder); err != nil {
		return err
	}
	if world := in.target.World; world != nil {
		request.Exclude = world.Group.Spec.Backup.Exclude
	}
	return in.checkAndChange(ctx, request, func(s *remote.Session, request files.Request) error {
		if err := requireRevision(ctx, s); err != nil {
			return err
		}
		return s.Call(ctx, request, func(stream files.Stream) error {
			if request.DryRun {
				return stream.Receive(&files.Reply{})
			}
			paths, err := receivePaths(stream, 2)
			if err == nil {
				report(request, paths[0], paths[1])
			}
			return err
		})
	})
}

// sayKept prints the commands for the folder with what a restore has replaced.
func (p *PutBack) sayKept(folder string, flags ...string) {
	world := p.target.World.Name()
	p.say("The replaced files are kept in %s.", folder)
	p.say("To go back: %s", p.hint(append([]string{"restore", world, "--undo", folder}, flags...)...))
	p.say("To free their space: %s", p.hint("files", "rm", "-r", world, folder))
}
