// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/dustin/go-humanize/english"
	"github.com/spf13/cobra"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/requestrules"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/worlds"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// manyWorlds is the number of sleeping worlds above which wake asks first.
const manyWorlds = 10

// wakeOptions holds the flags of the wake command.
type wakeOptions struct {
	operation

	duration string
	end      bool
}

// NewWakeCommand returns the wake command.
func NewWakeCommand(connection *cluster.Connection) *cobra.Command {
	var o wakeOptions
	cmd := &cobra.Command{
		Use:   "wake WORLD|GROUP [--for DURATION | --end]",
		Short: "Wake a sleeping world, and keep it awake for a while",
		Long: "Wakes one world, or all worlds of a group. The group must have spec.sleep.\n" +
			"Worlds in spec.stoppedOrdinals stay stopped. The command waits until the woken worlds are ready.\n" +
			"The wake request is stored as an annotation of the group, and replaces an earlier\n" +
			"request for the same world. Ctrl-C does not cancel the operation.",
		Example: "  kubectl spawnery wake survival-0 --for 2h\n" +
			"  kubectl spawnery wake survival --for 2d\n" +
			"  kubectl spawnery wake survival-0 --end",
		Args:              cluster.Arguments("WORLD or GROUP"),
		ValidArgsFunction: connection.CompleteNames(0, cluster.Worlds, cluster.ServerGroup),
	}
	flags := cmd.Flags()
	flags.StringVar(&o.duration, "for", "1h", "how long the worlds stay awake, such as 90m, 3h or 2d; at most 7d")
	flags.BoolVar(&o.end, "end", false, "end the wake request, so that the worlds can sleep again")
	flags.BoolVarP(&o.yes, "yes", "y", false, fmt.Sprintf("do not ask for confirmation before more than %d worlds start", manyWorlds))
	cmd.MarkFlagsMutuallyExclusive("for", "end")
	return o.bindWorlds(cmd, connection, o.run)
}

func (o *wakeOptions) run(ctx context.Context, argument string) error {
	length, ok := requestrules.ParseDuration(o.duration)
	if !ok {
		return fmt.Errorf("--for is %q; use a duration such as 90m, 3h or 2d", o.duration)
	}
	selection, err := worlds.Select(ctx, o.Client, argument)
	if err != nil {
		return err
	}
	if o.end {
		return o.endRequests(ctx, selection)
	}
	request := worlds.Request{For: length}
	if err := request.Check(selection); err != nil {
		return err
	}
	o.warnOfLosses(selection)
	if err := o.confirm(ctx, wakeRisk(selection)); err != nil {
		return err
	}
	request.From = time.Now()
	if err := worlds.Wake(ctx, o.Client, selection, request); err != nil {
		return err
	}
	o.Say("Keeping %s awake until %s. To undo: %s", selection.Name(), model.FormatTime(request.Until()), cluster.Hint(o.Cmd, "wake", argument, "--end"))
	woken := selection.Wakeable()
	if skipped := len(selection.Worlds()) - len(woken); skipped > 0 {
		o.Say("Skipped %s.", english.Plural(skipped, "stopped world", ""))
	}
	return o.follow(ctx, "the wake of "+selection.Name(), o.checkWorlds(selection.Group.Name, func(view worldsView) progress {
		return view.wakeAllProgress(woken, time.Now())
	}))
}

func (o *wakeOptions) endRequests(ctx context.Context, selection worlds.Selection) error {
	switch ended, err := worlds.EndWake(ctx, o.Client, selection, time.Now()); {
	case err != nil:
		return err
	case ended == 0:
		o.Say("No request keeps %s awake.", selection.Name())
	default:
		o.Say("Ended %s. %s can sleep when nothing else keeps it awake.", english.Plural(ended, "request", ""), selection.Name())
	}
	return nil
}

// wakeRisk says that a request starts many servers at once, or returns "".
func wakeRisk(selection worlds.Selection) string {
	asleep := len(slices.DeleteFunc(selection.Wakeable(), func(world cluster.World) bool { return !world.IsAtRest() }))
	if asleep <= manyWorlds {
		return ""
	}
	return fmt.Sprintf("This starts %d worlds of %s at once.", asleep, selection.Name())
}

// wakeAllProgress returns the progress of the first world that has failed, or else is not ready.
func (v worldsView) wakeAllProgress(woken []cluster.World, now time.Time) progress {
	var waiting []progress
	for _, world := range woken {
		switch current := v.wakeProgress(world.Ordinal, now); {
		case current.stage == undone, len(woken) == 1:
			return current
		case current.stage != done:
			waiting = append(waiting, current)
		}
	}
	if len(waiting) == 0 {
		return progress{done, fmt.Sprintf("%d worlds of %s are ready.", len(woken), v.group.Name)}
	}
	if waiting[0].stage == running {
		waiting[0].text = fmt.Sprintf("%d of %d worlds are ready; %s", len(woken)-len(waiting), len(woken), waiting[0].text)
	}
	return waiting[0]
}

// wakeProgress does not count a Ready server that the manager may be about to stop. An annotation does
// not change the group's generation, so only the world's status shows that the manager has seen it.
func (v worldsView) wakeProgress(ordinal int32, now time.Time) progress {
	world := v.world(ordinal)
	status, until := world.Status(), worlds.RequestedUntil(world)
	switch {
	case !world.Exists():
		return progress{undone, world.BeyondReplicas()}
	case world.IsStopped():
		return progress{undone, (&cluster.NoServerError{World: world}).Error()}
	case !until.After(now):
		return progress{undone, "the request for " + world.Name() + " ended before the world was ready; repeat it with a longer --for"}
	case status.State == v1alpha1.WorldAsleep, status.AwakeUntil != nil && status.AwakeUntil.Time.Before(until):
		return progress{stage: requested}
	}
	return v.bootProgress(world)
}
