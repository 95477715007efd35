// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/worlds"
)

// undoTimeout limits the start of a world after a failure or Ctrl-C.
const undoTimeout = 15 * time.Second

// Restart lets another command stop a world for its work.
type Restart struct {
	// Wanted is the value of --restart.
	Wanted bool

	operation operation
}

// AddFlags adds --restart and --yes.
func (r *Restart) AddFlags(cmd *cobra.Command) {
	r.operation.Cmd, r.operation.Wait = cmd, true
	cmd.Flags().BoolVar(&r.Wanted, "restart", false, "stop the world first, and start it again afterwards")
	r.operation.addYesFlag(cmd)
}

// Around stops a world, runs work, and starts the world again, also after a failure. A world that the
// owner has stopped stays stopped.
func (r *Restart) Around(ctx context.Context, c *cluster.Client, world cluster.World, work func() error) error {
	o, argument := &r.operation, "server/"+world.Name()
	o.Client = c
	err := o.stop(ctx, argument)
	if err == nil {
		err = work()
	}
	switch {
	case world.IsStopped():
		o.Say("%s was stopped before, and stays stopped. To start it: %s", world.Name(), cluster.Hint(o.Cmd, "start", world.Name()))
		return err
	case err == nil && ctx.Err() == nil:
		return o.start(ctx, argument)
	}
	return errors.Join(err, o.undoStop(ctx, argument))
}

func (o *operation) undoStop(ctx context.Context, argument string) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), undoTimeout)
	defer cancel()
	world, err := worlds.Find(ctx, o.Client, argument)
	var changed bool
	if err == nil {
		changed, err = worlds.Start(ctx, o.Client, world)
	}
	if err != nil {
		return fmt.Errorf("the world may still be stopped (%w); to start it: kubectl spawnery start %s", err, argument)
	}
	if changed {
		o.Say("%s is no longer stopped.", world.Name())
	}
	return nil
}
