// SPDX-License-Identifier: Apache-2.0

// Package migrate carries out a move, its rollback and its clean-up. It keeps no journal: each run observes
// the cluster and the owner's files, decides which copy of each world continues, and runs repeatable actions.
package migrate

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/steps"
	"github.com/spawnery/spawnery-operator/internal/cli/podexec"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
)

// Request holds the flags that convert does not have.
type Request struct {
	rollback, finalize, dryRun, yes bool
	committed, skipArchive, noStart bool
	manifest                        string
	keep                            map[string]string
	folders                         []string
	timeout                         time.Duration
}

// EndsMove reports whether the request is a rollback or a finalization.
func (r *Request) EndsMove() bool { return r.rollback || r.finalize }

// AddFlags adds the flags to a command.
func (r *Request) AddFlags(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.BoolVar(&r.dryRun, "dry-run", false, "run the checks and show the plan, but change nothing")
	flags.BoolVar(&r.rollback, "rollback", false, "go back to the old server, with the newest world")
	flags.BoolVar(&r.finalize, "finalize", false, "remove the old containers or workloads")
	flags.BoolVarP(&r.yes, "yes", "y", false, "do not ask for confirmation; this never chooses between two worlds")
	flags.StringToStringVar(&r.keep, "keep", nil, "GROUP=old or GROUP=new: the world to continue with if both servers have run")
	flags.StringVarP(&r.manifest, "manifest", "f", steps.ManifestFile, "the manifest that convert has printed, with your edits")
	flags.StringArrayVar(&r.folders, "folder", nil, "stop unless the Compose file still mounts this folder, as it did for convert")
	flags.BoolVar(&r.committed, "committed", false, "confirm a change in Git that migrate cannot see in the cluster")
	flags.BoolVar(&r.skipArchive, "skip-archive", false, "do not archive a world that stays on its claim, for example because you have a snapshot")
	flags.BoolVar(&r.noStart, "no-start", false, "with --rollback, stop before the old server starts, so that you can edit its files")
	flags.DurationVar(&r.timeout, "timeout", 15*time.Minute, "how long to wait for a server to start or to stop")
	cmd.MarkFlagsMutuallyExclusive("rollback", "finalize")
}

// move is one run of the command.
type move struct {
	steps.Writer
	Request

	client *cluster.Client
	exec   podexec.Runner
	// program runs a program on this machine. Its stdin may be nil.
	program func(ctx context.Context, words []string, stdin io.Reader, stdout io.Writer) error
	// free returns the free bytes of a directory, if they are known.
	free func(directory string) (int64, bool)
	// in is nil without a terminal.
	in          io.Reader
	out, errOut io.Writer

	// documents is the text of the manifest, and objects its content.
	documents []string
	objects   []*unstructured.Unstructured
	worlds    []*world
	// answers holds the files to save, with what only the running old server can tell.
	answers  map[string]string
	releases []release
	// downSince is zero if no downtime is open. isMeasured is true if this run has begun it.
	downSince  time.Time
	isMeasured bool
}

// Run carries out a request.
func Run(cmd *cobra.Command, c *cluster.Client, w steps.Writer, request Request) error {
	c.Namespace = w.Namespace
	m := &move{Writer: w, Request: request, client: c, exec: podexec.NewRunner(c), out: cmd.OutOrStdout(), errOut: cmd.ErrOrStderr()}
	m.program, m.free = m.runProgram, freeBytes
	if terminal.IsTerminal(cmd.InOrStdin()) {
		m.in = cmd.InOrStdin()
	}
	if err := m.run(cmd.Context()); err != nil {
		return errors.New(terminal.CleanLines(cluster.HintsOf(cmd.Flags()).In(w.Namespace).Complete(err.Error())))
	}
	return nil
}

// action can be repeated, and interrupted at any point.
type action struct {
	text string
	run  func(context.Context) error
}

// plan is what a run will do.
type plan struct {
	// before and after are the owner's tasks. final lists what cannot be undone.
	before, final, after []string
	actions              []action
	// previews are the functions of the actions that change nothing. A dry run calls them.
	previews []func(context.Context) error
}

func (p *plan) addf(run func(context.Context) error, format string, arguments ...any) {
	p.actions = append(p.actions, action{fmt.Sprintf(format, arguments...), run})
}

func (m *move) run(ctx context.Context) error {
	check, build, again := m.checkMove, m.planMove, m.repeat()
	switch {
	case m.rollback:
		check, build = m.checkRollback, m.planRollback
	case m.finalize:
		check, build, again = m.checkFinalize, m.planFinalize, m.Migrate("--finalize")
	}
	if err := inOrder(ctx, m.readManifest, m.checkFlags, m.observe, check); err != nil {
		return err
	}
	p := build()
	m.show(p)
	if m.dryRun {
		defer m.say("\nNothing was changed, because this is a dry run.")
		return inOrder(ctx, p.previews...)
	}
	if err := m.confirm(ctx); err != nil {
		return err
	}
	for i, a := range p.actions {
		m.say("[%d/%d] %s", i+1, len(p.actions), a.text)
		if err := inOrder(ctx, a.run); err != nil {
			if m.rollback || m.finalize {
				return fmt.Errorf("%w\nTo continue: %s", err, again)
			}
			return fmt.Errorf("%w\nTo continue: %s\nTo go back:  %s", err, again, m.Migrate("--rollback"))
		}
	}
	_, err := io.WriteString(m.out, steps.Bullets("Next:", p.after))
	return err
}

// repeat returns the command line of this move or rollback, with the choices that the owner has made.
func (m *move) repeat(flags ...string) string {
	for _, name := range slices.Sorted(maps.Keys(m.keep)) {
		flags = append(flags, "--keep", name+"="+m.keep[name])
	}
	if m.rollback {
		flags = append(flags, "--rollback")
	}
	if m.noStart {
		flags = append(flags, "--no-start")
	}
	if m.committed {
		flags = append(flags, "--committed")
	}
	return m.Migrate(flags...)
}

// inOrder stops at the first error, and after Ctrl-C.
func inOrder(ctx context.Context, all ...func(context.Context) error) error {
	return each(all, func(run func(context.Context) error) error {
		if ctx.Err() != nil {
			return errors.New("interrupted")
		}
		return run(ctx)
	})
}

// each stops at the first error.
func each[T any](items []T, do func(T) error) error {
	for _, item := range items {
		if err := do(item); err != nil {
			return err
		}
	}
	return nil
}

// bind returns the function of an action.
func bind[T any](do func(context.Context, T) error, items ...T) func(context.Context) error {
	return func(ctx context.Context) error { return each(items, func(item T) error { return do(ctx, item) }) }
}

func (m *move) checkFlags(context.Context) error {
	for name, choice := range m.keep {
		if side(choice) != oldSide && side(choice) != newSide || !slices.ContainsFunc(m.worlds, func(w *world) bool { return w.name == name && w.IsCopied }) {
			return fmt.Errorf("--keep is %s=%s; use GROUP=old or GROUP=new, for a group whose world is copied", name, choice)
		}
	}
	if m.timeout <= 0 {
		return fmt.Errorf("--timeout is %s; use a positive duration, such as 15m", m.timeout)
	}
	if m.noStart && !m.rollback {
		return errors.New("--no-start needs --rollback")
	}
	return each(m.folders, func(folder string) error {
		if !slices.Contains(m.Folders(), folder) {
			return fmt.Errorf("%s no longer mounts the folder %s; run migrate in the same directory and with the same variables as convert", m.File, folder)
		}
		return nil
	})
}

func (m *move) say(format string, arguments ...any) {
	_, _ = fmt.Fprintln(m.out, terminal.CleanLines(fmt.Sprintf(format, arguments...)))
}

func (m *move) note(text string) { _, _ = fmt.Fprintln(m.errOut, "  "+terminal.Clean(text)) }

func (m *move) show(p *plan) {
	m.say("Plan for the namespace %s at %s:", m.Namespace, m.client.Config.Host)
	for i, a := range p.actions {
		m.say("%3d. %s", i+1, a.text)
	}
	_, _ = io.WriteString(m.out, steps.Bullets("Before you continue:", p.before)+steps.Bullets("This cannot be undone:", p.final))
}

func (m *move) confirm(ctx context.Context) error {
	switch {
	case m.yes:
		m.say("")
		return nil
	case m.in == nil:
		return errors.New("there is no terminal to ask for confirmation, so nothing was changed; add --yes")
	}
	if err := terminal.Confirm(ctx, m.in, m.out); err != nil {
		return err
	}
	// Either server may have run while the question was open.
	sides := func() string {
		var text strings.Builder
		for _, w := range m.worlds {
			fmt.Fprint(&text, w.state, w.keep, w.oldRuns)
		}
		return text.String()
	}
	before := sides()
	if err := m.observe(ctx); err != nil || sides() == before {
		return err
	}
	return errors.New("a server has started or stopped since the plan was made, so nothing was changed; run the command again")
}

func exists(file string) bool {
	_, err := os.Lstat(file)
	return err == nil
}
