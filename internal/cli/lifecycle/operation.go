// SPDX-License-Identifier: Apache-2.0

// Package lifecycle has the commands that take servers and proxies out of service: retire, unretire,
// drain and restart. The manager does the work. A command asks for it and shows the progress.
package lifecycle

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
)

const (
	pollInterval = 500 * time.Millisecond
	// managerTimeout is how long the manager may take to react. It covers a change of the leader.
	managerTimeout = 30 * time.Second
)

var errNoManager = errors.New("the manager has not reacted")

// operation is one run of a command.
type operation struct {
	wait, yes bool
	timeout   time.Duration

	cmd    *cobra.Command
	client *cluster.Client
	clock  clock.Clock
}

// action carries out a command for the object that its argument names.
type action func(*operation, context.Context, client.Object) error

// bind completes a command that takes one object of the given kinds.
func (o *operation) bind(cmd *cobra.Command, connection *cluster.Connection, act action, kinds ...cluster.Kind) *cobra.Command {
	o.cmd, o.clock = cmd, clock.RealClock{}
	cmd.Flags().BoolVar(&o.wait, "wait", true, "show the progress until it is done")
	cmd.Flags().DurationVar(&o.timeout, "timeout", 0, "stop waiting and fail after this time; 0 means no limit")
	cmd.ValidArgsFunction = connection.CompleteNames(0, kinds...)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if o.timeout < 0 {
			return fmt.Errorf("--timeout is %s; use a positive duration, or 0 for no limit", o.timeout)
		}
		var err error
		if o.client, err = connection.Connect(); err != nil {
			return err
		}
		object, err := o.client.Find(cmd.Context(), args[0], kinds...)
		if err != nil {
			return err
		}
		return act(o, cmd.Context(), object)
	}
	return cmd
}

func (o *operation) addYesFlag(cmd *cobra.Command) {
	cmd.Flags().BoolVarP(&o.yes, "yes", "y", false, "do not ask if players may be disconnected")
}

// say prints a result.
func (o *operation) say(format string, arguments ...any) {
	_, _ = fmt.Fprintln(o.cmd.OutOrStdout(), terminal.Clean(fmt.Sprintf(format, arguments...)))
}

// confirm asks whether to go on despite a risk. An empty risk needs no confirmation.
func (o *operation) confirm(ctx context.Context, risk string) error {
	if risk == "" || o.yes {
		return nil
	}
	if !terminal.IsTerminal(o.cmd.InOrStdin()) {
		return fmt.Errorf("%s Nothing was changed; add --yes to go on anyway", risk)
	}
	o.cmd.PrintErrf("%s\nGo on? [y/N] ", terminal.ColoursFor(o.cmd.ErrOrStderr()).Yellow(terminal.Clean(risk)))
	answers := make(chan string, 1)
	go func() {
		line, _ := bufio.NewReader(o.cmd.InOrStdin()).ReadString('\n')
		answers <- strings.ToLower(strings.TrimSpace(line))
	}()
	select {
	case answer := <-answers:
		if answer == "y" || answer == "yes" {
			return nil
		}
	case <-ctx.Done():
	}
	return errors.New("canceled; nothing was changed")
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

// follow polls until the operation is done, and prints each change. The name says what is followed,
// such as "the drain of hub-x7k2". The error is errNoManager if the manager never reacted.
func (o *operation) follow(ctx context.Context, name string, check func(context.Context) (progress, error)) error {
	start, limited := o.clock.Now(), ctx
	if o.timeout > 0 {
		var cancel context.CancelFunc
		limited, cancel = context.WithTimeout(ctx, o.timeout)
		defer cancel()
	}
	var last progress
	for limited.Err() == nil {
		current, err := check(limited)
		if apierrors.IsForbidden(err) || apierrors.IsUnauthorized(err) {
			return fmt.Errorf("%w; %s goes on", err, name)
		} else if err != nil {
			current = progress{last.stage, "Retrying after an error: " + err.Error()}
		}
		if finished, err := o.show(limited, last, current); finished {
			return err
		}
		last.stage, last.text = max(last.stage, current.stage), current.text
		if last.stage == requested && o.clock.Since(start) >= managerTimeout {
			break
		}
		select {
		case <-limited.Done():
		case <-o.clock.After(pollInterval):
		}
	}
	return o.explainStop(ctx, name, last.stage)
}

// show prints a change of the progress. It reports whether the operation has ended, and how.
func (o *operation) show(ctx context.Context, last, current progress) (bool, error) {
	switch {
	case current.stage == undone:
		return true, errors.New(current.text)
	case current.stage == done && current.text != "":
		o.say("%s", current.text)
	case current.text != "" && current.text != last.text && ctx.Err() == nil:
		o.cmd.PrintErrln("  " + terminal.Clean(cluster.HintsOf(o.cmd.Flags()).Complete(current.text)))
	}
	return current.stage == done, nil
}

func (o *operation) explainStop(ctx context.Context, name string, reached stage) error {
	switch {
	case ctx.Err() != nil:
		return fmt.Errorf("stopped waiting, but %s goes on; to follow it: %s", name, cluster.Hint(o.cmd, "status", "--watch"))
	case reached == requested:
		return errNoManager
	}
	return fmt.Errorf("timed out after %s, but %s goes on; to follow it: %s", o.timeout, name, cluster.Hint(o.cmd, "status", "--watch"))
}

// followAccepted is follow for a request that stays in force while no manager runs.
func (o *operation) followAccepted(ctx context.Context, name string, check func(context.Context) (progress, error)) error {
	if !o.wait {
		return nil
	}
	err := o.follow(ctx, name, check)
	if errors.Is(err, errNoManager) {
		return fmt.Errorf("%w, and %s starts when it does; to check the manager: %s", err, name, cluster.Hint(o.cmd, "doctor"))
	}
	return err
}
