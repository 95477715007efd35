// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/cli/worlds"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
	"github.com/spawnery/spawnery-operator/internal/objects/gitops"
)

// NewStopCommand returns the stop command.
func NewStopCommand(connection *cluster.Connection) *cobra.Command {
	var o operation
	cmd := &cobra.Command{
		Use:   "stop WORLD",
		Short: "Stop one world, and keep its claim",
		Long: "Adds a world of a Persistent group to the group's spec.stoppedOrdinals. Its players are moved\n" +
			"to the fallback groups, and it saves and stops. No player can wake it. The command asks for confirmation\n" +
			"if the fallback groups have too few free seats, or if the players cannot be moved. Ctrl-C does not cancel the operation.",
		Example:           "  kubectl spawnery stop survival-1",
		Args:              cluster.Arguments("WORLD"),
		ValidArgsFunction: connection.CompleteNames(0, cluster.Worlds),
	}
	o.addStopFlags(cmd)
	return o.bindWorlds(cmd, connection, o.stop)
}

// NewStartCommand returns the start command.
func NewStartCommand(connection *cluster.Connection) *cobra.Command {
	var o operation
	return o.bindWorlds(&cobra.Command{
		Use:   "start WORLD",
		Short: "Let a stopped world run again",
		Long: "Removes a world from its group's spec.stoppedOrdinals, and waits until it is ready. In a group\n" +
			"with spec.sleep, the world then sleeps until a player joins. Ctrl-C does not cancel the operation.",
		Example:           "  kubectl spawnery start survival-1",
		Args:              cluster.Arguments("WORLD"),
		ValidArgsFunction: connection.CompleteNames(0, cluster.Worlds),
	}, connection, o.start)
}

func (o *operation) stop(ctx context.Context, argument string) error {
	world, err := worlds.Find(ctx, o.Client, argument)
	if err != nil {
		return err
	}
	return o.expectSaved(ctx, stops{world.Group.Name, world.Name()}, func() error { return o.stopWorld(ctx, world) })
}

func (o *operation) stopWorld(ctx context.Context, world cluster.World) error {
	server, err := o.serverOf(ctx, world)
	if err != nil {
		return err
	}
	prospect, err := o.approveOwnStop(ctx, world, server)
	if err != nil {
		return err
	}
	changed, err := worlds.Stop(ctx, o.Client, world)
	if err != nil {
		return err
	}
	if prospect.Obstacle(ordinals.ForStopCommand) != "" && o.force {
		// The manager would keep this world running.
		if err := o.deleteServer(ctx, server); err != nil {
			return err
		}
		o.Say("Stopping %s.%s %s", world.Name(), fateOfPlayers(server), consequenceOfForce(prospect))
	} else if changed {
		o.announceStop(world, cmp.Or(server, &v1alpha1.Server{}), prospect)
	}
	return o.followStop(ctx, world)
}

// serverOf returns the Server of a world, or nil.
func (o *operation) serverOf(ctx context.Context, world cluster.World) (*v1alpha1.Server, error) {
	return observe.Get[v1alpha1.Server](ctx, o.Client, "server", client.ObjectKey{Namespace: world.Group.Namespace, Name: world.Name()})
}

// approveOwnStop is approveStop for the stop command. The server may be nil.
func (o *operation) approveOwnStop(ctx context.Context, world cluster.World, server *v1alpha1.Server) (ordinals.Prospect, error) {
	if server == nil {
		return ordinals.Prospect{}, nil
	}
	approve := o.approveStop
	if world.IsStopped() {
		approve = o.checkStop
	}
	if err := approve(ctx, ordinals.ForStopCommand, *server); err != nil {
		return ordinals.Prospect{}, err
	}
	return worlds.ProspectOf(ctx, o.Client, server)
}

func (o *operation) announceStop(world cluster.World, server *v1alpha1.Server, prospect ordinals.Prospect) {
	o.Say("Stopping %s.%s Its claim is kept. To undo: %s", world.Name(), fateOfPlayers(server), cluster.Hint(o.Cmd, "start", world.Name()))
	// The edit of the spec ends the back-off.
	prospect.Gate = model.Gate{}
	if obstacle := prospect.Obstacle(ordinals.ForRestartCommand); obstacle != "" {
		o.Cmd.PrintErrf("Warning: %s cannot start again yet: %s\n", world.Name(), terminal.Clean(obstacle))
	}
	o.warnOfGitOps(world.Group)
}

// followStop waits until the manager has begun the stop, and with --wait until its end.
func (o *operation) followStop(ctx context.Context, world cluster.World) error {
	return o.FollowAccepted(ctx, o.task("the stop of "+world.Name(), o.checkGroup(world.Group.Name, func(view worldsView) progress {
		current := view.stopProgress(world.Ordinal)
		if current.stage == running && !o.Wait {
			return progress{stage: done}
		}
		return current
	})))
}

func (v worldsView) stopProgress(ordinal int32) progress {
	world := v.world(ordinal)
	switch server := v.servers[world.Name()]; {
	case !world.IsStopped():
		return reverted(world)
	case server != nil && server.DeletionTimestamp == nil && v.state.Frozen:
		return v.notAccepted()
	case server != nil:
		return progress{running, describeServer(server)}
	case world.Exists() && world.Status().State != v1alpha1.WorldStopped && world.Status().State != v1alpha1.WorldUnassigned:
		return progress{stage: running}
	}
	return progress{done, world.Name() + " is stopped."}
}

func (o *operation) start(ctx context.Context, argument string) error {
	world, err := worlds.Find(ctx, o.Client, argument)
	if err != nil {
		return err
	}
	o.warnOfLosses(worlds.Selection{Group: world.Group, Ordinal: &world.Ordinal})
	changed, err := worlds.Start(ctx, o.Client, world)
	if err != nil {
		return err
	}
	if changed {
		o.Say("%s is no longer stopped.", world.Name())
		o.warnOfGitOps(world.Group)
	} else {
		o.Say("%s is not stopped.", world.Name())
	}
	return o.followStart(ctx, world)
}

func (o *operation) followStart(ctx context.Context, world cluster.World) error {
	wake := cluster.Hint(o.Cmd, "wake", world.Name())
	return o.follow(ctx, "the start of "+world.Name(), o.checkWorlds(world.Group.Name, func(view worldsView) progress {
		return view.startProgress(world.Ordinal, wake)
	}))
}

// startProgress takes the command line that wakes the world.
func (v worldsView) startProgress(ordinal int32, wake string) progress {
	switch world := v.world(ordinal); {
	case !world.Exists():
		return progress{undone, world.BeyondReplicas()}
	case world.IsStopped():
		return reverted(world)
	case world.Status().State == v1alpha1.WorldAsleep:
		return progress{done, world.Name() + " is asleep, and starts when a player joins. To wake it now: " + wake}
	default:
		return v.bootProgress(world)
	}
}

func reverted(world cluster.World) progress {
	return progress{undone, fmt.Sprintf("the change of spec.stoppedOrdinals for %s was reverted by another command or a tool; if a GitOps tool sets that field, change it in that tool's manifests", world.Name())}
}

func (o *operation) warnOfGitOps(group *v1alpha1.ServerGroup) {
	if gitops.Tracks(group) {
		o.Cmd.PrintErrf("Warning: a GitOps tool or Helm tracks %s, and may undo this. Change spec.stoppedOrdinals in that tool's manifests too.\n", group.Name)
	}
}

func consequenceOfForce(prospect ordinals.Prospect) string {
	switch {
	case prospect.OffClaim:
		return "Its world is not on its claim, so it will be lost."
	case prospect.Claim == model.ClaimTerminating:
		return "Its claim is being deleted, so its world will be lost."
	}
	return "This interrupts its world upgrade. If the world does not start again, restore a backup."
}
