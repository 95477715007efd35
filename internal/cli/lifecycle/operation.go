// SPDX-License-Identifier: Apache-2.0

// Package lifecycle has the commands that take servers and proxies out of service, and back: retire,
// unretire, drain, restart, update, wake, stop and start. The manager does the work. A command asks for it
// and shows the progress.
package lifecycle

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/waiting"
	"github.com/spawnery/spawnery-operator/internal/cli/await"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/cli/worlds"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
)

// operation is one run of a command.
type operation struct {
	await.Command

	yes, force bool
}

// action carries out a command for the object that its argument names.
type action func(*operation, context.Context, client.Object) error

// bind completes a command that takes one object of the given kinds.
func (o *operation) bind(cmd *cobra.Command, connection *cluster.Connection, act action, kinds ...cluster.Kind) *cobra.Command {
	o.AddFlags(cmd)
	cmd.ValidArgsFunction = connection.CompleteNames(0, kinds...)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := o.Connect(connection); err != nil {
			return err
		}
		object, err := o.Client.Find(cmd.Context(), args[0], kinds...)
		if err != nil {
			return err
		}
		return act(o, cmd.Context(), object)
	}
	return cmd
}

// addStopFlags adds the flags that override approveStop.
func (o *operation) addStopFlags(cmd *cobra.Command) {
	worlds.AddForceFlag(cmd, &o.force)
	cmd.Flags().BoolVarP(&o.yes, "yes", "y", false, "do not ask for confirmation, even if players may be disconnected")
}

// approveStop comes before every stop. It protects the worlds first, and then their players.
func (o *operation) approveStop(ctx context.Context, why ordinals.Cause, servers ...v1alpha1.Server) error {
	if err := o.checkStop(ctx, why, servers...); err != nil {
		return err
	}
	return o.confirmDrains(ctx, servers...)
}

func (o *operation) checkStop(ctx context.Context, why ordinals.Cause, servers ...v1alpha1.Server) error {
	if o.force {
		return nil
	}
	for i := range servers {
		if err := o.checkAfterTrial(ctx, why, &servers[i]); err != nil {
			return err
		}
	}
	return nil
}

// checkAfterTrial waits while the manager tries an edit.
func (o *operation) checkAfterTrial(ctx context.Context, why ordinals.Cause, server *v1alpha1.Server) error {
	for isFirst := true; ; isFirst = false {
		err := worlds.CheckStop(ctx, o.Client, server, why)
		if _, isTried := errors.AsType[worlds.TrialError](err); !isTried {
			return err
		}
		if isFirst {
			o.Say("Waiting until the group's last edit has been tried. To skip that, add --force-stop.")
		}
		if waiting.Sleep(ctx, clock.RealClock{}, time.Second) != nil {
			return err
		}
	}
}

// RiskError ends a command that needs a confirmation, and has no terminal to ask for it.
type RiskError struct{ Risk string }

// Error names the risk, and the flag that accepts it.
func (e *RiskError) Error() string {
	return e.Risk + " Nothing was changed; add --yes to continue anyway"
}

// confirm asks whether to go on despite a risk. An empty risk needs no confirmation.
func (o *operation) confirm(ctx context.Context, risk string) error {
	if risk == "" || o.yes {
		return nil
	}
	if !terminal.IsTerminal(o.Cmd.InOrStdin()) {
		return &RiskError{risk}
	}
	o.Cmd.PrintErr(terminal.ColoursFor(o.Cmd.ErrOrStderr()).Yellow(terminal.Clean(risk)))
	return terminal.Confirm(ctx, o.Cmd.InOrStdin(), o.Cmd.ErrOrStderr())
}

// stage is how far an operation is.
type stage int

const (
	// requested means that the manager has not reacted yet.
	requested stage = iota
	running
	done
	// undone means that the operation will not finish.
	undone
)

// progress is the state of an operation, with a sentence about it.
type progress struct {
	stage stage
	text  string
}

// task returns a task that prints each change of the progress. The name says what is followed.
func (o *operation) task(name string, check func(context.Context) (progress, error)) await.Task {
	var last progress
	poll := func(ctx context.Context) (bool, error) {
		current, err := check(ctx)
		if apierrors.IsForbidden(err) || apierrors.IsUnauthorized(err) {
			return true, fmt.Errorf("%w; %s continues", err, name)
		} else if err != nil {
			current = progress{last.stage, "Retrying after an error: " + err.Error()}
		}
		switch {
		case current.stage == undone:
			return true, errors.New(current.text)
		case current.stage == done && current.text != "":
			o.Say("%s", current.text)
		case current.text != "" && current.text != last.text && ctx.Err() == nil:
			o.Cmd.PrintErrln("  " + terminal.Clean(cluster.HintsOf(o.Cmd.Flags()).Complete(current.text)))
		}
		last.stage, last.text = max(last.stage, current.stage), current.text
		return current.stage == done, nil
	}
	return await.Task{
		Name: name, Watch: cluster.Hint(o.Cmd, "status", "--watch"), Started: time.Now(),
		Poll: poll, Reacted: func() bool { return last.stage != requested },
	}
}

// follow waits for a request that stays in force while no manager runs, unless --wait is false.
func (o *operation) follow(ctx context.Context, name string, check func(context.Context) (progress, error)) error {
	if !o.Wait {
		o.NoteUnconfirmed()
		return nil
	}
	return o.FollowAccepted(ctx, o.task(name, check))
}
