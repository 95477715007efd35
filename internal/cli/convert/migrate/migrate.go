// SPDX-License-Identifier: Apache-2.0

// Package migrate carries out a move, its rollback and its finalization. Each run reads the record of what was done,
// observes what runs, makes a plan, checks it, and carries it out. Every step can be repeated.
package migrate

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/compose"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/manifest"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/objects"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/record"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/sequence"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/steps"
	"github.com/spawnery/spawnery-operator/internal/cli/podexec"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
)

// environment is all that a move reaches outside the process.
type environment struct {
	client  *cluster.Client
	exec    podexec.Runner
	program compose.Program
	// free returns the free bytes of a directory, if they are known.
	free func(directory string) (int64, bool)
	// in is nil without a terminal.
	in          io.Reader
	out, errOut io.Writer
}

// move is one run of the command.
type move struct {
	command
	environment

	cluster *objects.Cluster
	edited  *manifest.Manifest
	old     oldServer
	// importer is nil if the old server cannot get files back.
	importer importer
	hooks    hooks
}

// Run carries out a request.
func Run(cmd *cobra.Command, c *cluster.Client, w steps.Writer, request Request) error {
	c.Namespace = w.Namespace
	env := environment{client: c, exec: podexec.NewRunner(c), free: freeBytes, out: cmd.OutOrStdout(), errOut: cmd.ErrOrStderr()}
	if env.program = compose.OnHost(env.errOut); terminal.IsTerminal(cmd.InOrStdin()) {
		env.in = cmd.InOrStdin()
	}
	if err := run(cmd.Context(), command{w, request}, env); err != nil {
		return errors.New(terminal.CleanLines(cluster.HintsOf(cmd.Flags()).In(w.Namespace).Complete(err.Error())))
	}
	return nil
}

func run(ctx context.Context, c command, env environment) error {
	m, err := newMove(c, env)
	if err != nil {
		return err
	}
	seen, p, err := m.observeAndPlan(ctx)
	if err != nil {
		return err
	}
	findings, err := check(ctx, m, seen, p)
	if err != nil {
		return err
	}
	m.show(p)
	if m.dryRun {
		defer m.say("\nNothing was changed, because this is a dry run.")
		return m.preview(ctx, p)
	}
	if err := m.confirm(ctx, seen, p); err != nil {
		return err
	}
	if err := act(ctx, m, seen, p, findings); err != nil && m.EndsMove() {
		return fmt.Errorf("%w\nTo continue: %s", err, m.repeat())
	} else if err != nil {
		return fmt.Errorf("%w\nTo continue: %s\nTo go back:  %s", err, m.repeat(), m.Migrate("--rollback"))
	}
	_, err = io.WriteString(m.out, steps.Bullets("Next:", p.after))
	return err
}

func (m *move) observeAndPlan(ctx context.Context) (observed, *plan, error) {
	var err error
	if m.cluster.Record, err = record.Load(ctx, m.client, m.Namespace); err != nil {
		return observed{}, nil, err
	}
	seen, err := observe(ctx, m)
	if err != nil {
		return observed{}, nil, err
	}
	p, err := makePlan(m.cluster.Record, seen, m.command)
	return seen, p, err
}

// preview says what the owner will have to commit.
func (m *move) preview(ctx context.Context, p *plan) error {
	return sequence.Each(p.steps, func(s step) error {
		if s.action == runHook && m.hooks.named(s.text).knowsDryRun {
			return m.hooks.named(s.text).run(ctx)
		}
		return nil
	})
}

func (e environment) say(text string) { _, _ = fmt.Fprintln(e.out, terminal.CleanLines(text)) }

func (e environment) note(text string) { _, _ = fmt.Fprintln(e.errOut, "  "+terminal.Clean(text)) }

func (m *move) show(p *plan) {
	m.say(fmt.Sprintf("Plan for the namespace %s at %s:", m.Namespace, m.client.Config.Host))
	for i, s := range p.steps {
		m.say(fmt.Sprintf("%3d. %s", i+1, s.text))
	}
	_, _ = io.WriteString(m.out, steps.Bullets("Before you continue:", p.before)+steps.Bullets("This cannot be undone:", p.final))
}

func (m *move) confirm(ctx context.Context, seen observed, p *plan) error {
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
	// Either server may have run while the question was open. The checks have added to the record, so that stays.
	checked := m.cluster.Record
	defer func() { m.cluster.Record = checked }()
	now, next, err := m.observeAndPlan(ctx)
	if err != nil || !maps.Equal(next.sources, p.sources) || !slices.EqualFunc(now.worlds, seen.worlds, func(a, b *world) bool {
		return a.old.Runs == b.old.Runs && a.old.Run == b.old.Run && a.oldDigest == b.oldDigest && a.isHandedOver() == b.isHandedOver()
	}) {
		return errors.Join(errors.New("a server has started or stopped since the plan was made, so nothing was changed; run the command again"), err)
	}
	return nil
}
