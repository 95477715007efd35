// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/worlds"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
	"github.com/spawnery/spawnery-operator/internal/manager/starts"
)

// Restart lets another command stop a world for its work. It edits no spec: it deletes the Server, and the
// command's files pod holds back the next one. That pod expires, so the world returns even if the command dies.
type Restart struct {
	// Wanted is the value of --restart.
	Wanted bool

	operation operation
}

// Work is what a command does while a world is stopped.
type Work struct {
	Cause ordinals.Cause
	// Shortage is what a dry run of the work has found, and may be nil.
	Shortage *files.Shortage
	// Run creates the files pod, calls stop, does the work, and deletes the pod.
	Run func(stop func() error) error
}

// after returns a Server with the disk that its agent would report after the work. Without a shortage, the work may be
// what brings a lost mod back.
func (w Work) after(server v1alpha1.Server) v1alpha1.Server {
	disk := &server.Status.Disk
	if disk.LostMods = ""; w.Shortage != nil {
		disk.LacksRoomForCopy, disk.LostMods, disk.Copies = new(true), w.Shortage.LostMods, starts.CopiesToAPI(w.Shortage.Copies)
	}
	return server
}

// AddFlags adds --restart, --yes and --force-stop.
func (r *Restart) AddFlags(cmd *cobra.Command) {
	r.operation.Cmd, r.operation.Wait = cmd, true
	cmd.Flags().BoolVar(&r.Wanted, "restart", false, "stop the world first, and start it again afterwards")
	r.operation.addStopFlags(cmd)
}

// Approve makes the checks of Around and asks its question, before a long preparation. Around then does not ask again.
func (r *Restart) Approve(ctx context.Context, c *cluster.Client, world cluster.World, cause ordinals.Cause) error {
	r.operation.Client = c
	err := r.operation.approveWork(ctx, world, Work{Cause: cause})
	r.operation.yes = r.operation.yes || err == nil
	return err
}

func (o *operation) approveWork(ctx context.Context, world cluster.World, work Work) error {
	server, err := o.serverOf(ctx, world)
	if server == nil {
		return err
	}
	return o.approveStop(ctx, work.Cause, work.after(*server))
}

// Around stops a world for some work, and waits until it has started again. A world that an owner has
// stopped, before or meanwhile, stays stopped.
func (r *Restart) Around(ctx context.Context, c *cluster.Client, world cluster.World, work Work) error {
	o := &r.operation
	o.Client = c
	err := o.approveWork(ctx, world, work)
	if err != nil {
		return err
	}
	var stopped bool
	err = work.Run(func() error {
		return o.expectSaved(ctx, stops{world.Group.Name, world.Name()}, func() error {
			var err error
			stopped, err = o.interrupt(ctx, world, work)
			return err
		})
	})
	if err != nil {
		if stopped && !world.IsStopped() {
			o.Say("%s starts again by itself. To follow it: %s", world.Name(), cluster.Hint(o.Cmd, "status", "--watch"))
		}
		return err
	}
	if world.Group, err = o.readGroup(ctx, world.Group.Name); err != nil {
		return err
	}
	if world.IsStopped() {
		o.Say("%s stays stopped, because spec.stoppedOrdinals lists it. To start it: %s", world.Name(), cluster.Hint(o.Cmd, "start", world.Name()))
		return nil
	}
	if err := o.followStart(ctx, world); err != nil {
		return fmt.Errorf("the files were changed, but %s is not ready: %w", world.Name(), err)
	}
	return nil
}

// interrupt deletes the Server of a world, and reports whether it did. It checks again, because the
// confirmation can take any time.
func (o *operation) interrupt(ctx context.Context, world cluster.World, work Work) (bool, error) {
	if err := worlds.Retry(ctx, o.Client, world); err != nil {
		return false, err
	}
	server, err := o.serverOf(ctx, world)
	if server == nil {
		return false, err
	}
	if err := o.checkStop(ctx, work.Cause, work.after(*server)); err != nil {
		return false, err
	}
	if err := o.deleteServer(ctx, server); err != nil {
		return false, err
	}
	o.Say("Stopping %s until the change is done.%s", world.Name(), fateOfPlayers(server))
	return true, o.follow(ctx, "the stop of "+world.Name(), func(ctx context.Context) (progress, error) { return o.checkDrain(ctx, server) })
}
