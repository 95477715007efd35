// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"context"
	"io"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/archive"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/compose"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/installer"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/manifest"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/objects"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/old"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/sequence"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/workload"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
)

// oldServer is all that stops for a move.
type oldServer interface {
	oldGame
	// Stop returns the unclean exits, by the name of the old server.
	Stop(context.Context) (map[string]string, error)
	Start(context.Context) error
	Remove(context.Context) error
}

// oldGame answers questions about one old server, and changes nothing.
type oldGame interface {
	// Origin tells old servers of the same name apart.
	Origin(translate.World) string
	Observe(context.Context, translate.World) (old.State, error)
	// Check fails if the input does not describe what runs.
	Check(context.Context, translate.World) error
	Ask(ctx context.Context, w translate.World, stdout io.Writer, words ...string) error
	Password(context.Context, translate.World, translate.SecretKey) ([]byte, error)
	Export(context.Context, translate.World, archive.Visitor) error
	HowToSet(w translate.World, variable, value string) string
}

// importer replaces the files of a stopped old server.
type importer interface {
	CheckImport(context.Context, translate.World, archive.Source) error
	Import(context.Context, translate.World, archive.Source) error
}

// stage is a place in a plan for the steps that only some old servers need.
type stage int

const (
	// beforeManifest is in every move, and untilMoved at the same place until all worlds are handed over.
	beforeManifest stage = iota
	untilMoved
	afterStop
	beforeRollback
	afterRollback
	finalization
)

// hook is such a step. Its text is unique.
type hook struct {
	stage stage
	text  string
	// check may be nil. warning says what cannot be undone.
	check, run  sequence.Func
	warning     string
	knowsDryRun bool
}

type hooks []hook

func (h hooks) named(text string) hook {
	return h[slices.IndexFunc(h, func(other hook) bool { return other.text == text })]
}

// newMove is the only function that knows which kind of old server the input has.
func newMove(c command, env environment) (*move, error) {
	m := &move{command: c, environment: env, cluster: &objects.Cluster{Client: env.client, Timeout: c.timeout}}
	var err error
	if m.edited, err = manifest.Read(c.manifest, c.Namespace); err != nil {
		return nil, err
	}
	names := strings.Join(old.Names(c.Result), ", ")
	if c.Compose == nil {
		set := &workload.Set{Cluster: m.cluster, Input: c.Writer, Manifest: m.edited, Exec: env.exec, Note: env.note, Log: env.errOut}
		m.old, m.hooks = set, append(workloadHooks(m, set), hook{
			stage: finalization, text: "Delete " + names, run: set.Remove, warning: "Without the old workload, migrate cannot roll back.",
		})
		return m, c.check()
	}
	engine := compose.Engine{Command: c.Compose, Run: env.program, Note: env.note, Log: env.errOut}
	project := &compose.Project{Engine: engine, Input: c.Result, File: c.File, Manifest: c.manifest}
	m.old, m.importer, m.hooks = project, project, hooks{{
		stage: finalization, text: "Stop and remove the containers of " + names, run: project.Remove,
		warning: "Files that are only in the old containers are lost. Folders, volumes and archives stay.",
	}}
	return m, c.check()
}

func workloadHooks(m *move, set *workload.Set) hooks {
	all := hooks{{stage: beforeManifest, text: "Record the old settings for a rollback", check: set.CheckInput, run: set.Annotate}}
	if m.UsesGit() {
		git := installer.GitOps{Cluster: m.cluster, Input: m.Writer, Manifest: m.edited, Committed: m.committed, DryRun: m.dryRun, Out: m.out}
		all = append(all, hook{
			stage: untilMoved, run: git.Detach, knowsDryRun: true,
			text: "Protect the old server and " + setup.Join(m.Kept()) + " against pruning. Check that Git no longer has the old server, or say what to commit",
		}, hook{stage: beforeRollback, text: "Check that Git does not have " + m.manifest + ", or say what to commit", run: git.Reattach, knowsDryRun: true})
	}
	if slices.ContainsFunc(m.Workloads(), func(old setup.Workload) bool { return old.Installer.InRelease }) {
		helm := &installer.Helm{Cluster: m.cluster, Input: m.Writer}
		all = append(all,
			hook{stage: beforeManifest, text: "Hide the release from Helm, so that Helm cannot delete the claim or the namespace", check: helm.Check, run: helm.Detach},
			hook{stage: afterRollback, text: "Return the release to Helm", check: helm.Check, run: helm.Reattach})
	}
	if len(m.Services)+len(m.Repointed) > 0 {
		all = append(all, hook{stage: afterStop, text: "Point the old Services at the new pods", check: set.CheckServices, run: set.PointServices})
	}
	return append(all, hook{stage: afterRollback, text: "Restore the old settings and their field owners", check: set.CheckExists, run: set.Restore})
}
