// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/newserver"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/objects"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/sequence"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
)

// actor carries out a plan.
type actor struct {
	*move
	*plan
	findings

	worlds []*world
	// claims are open from before the downtime until the hand-over.
	claims map[string]*newserver.Claim
	// returned and oldKeys name the archives that this rollback has written of each claim, and of the old server's files.
	returned, oldKeys map[string]string
	// stoppedAt is zero unless this run has begun the downtime.
	stoppedAt time.Time
}

func act(ctx context.Context, m *move, seen observed, p *plan, found findings) error {
	a := &actor{move: m, plan: p, findings: found, worlds: seen.worlds, claims: map[string]*newserver.Claim{}}
	a.returned, a.oldKeys = map[string]string{}, map[string]string{}
	defer func() {
		for _, w := range a.worlds {
			a.closeClaim(ctx, w)
		}
	}()
	if err := a.begin(ctx); err != nil {
		return err
	}
	for i, s := range p.steps {
		m.say(fmt.Sprintf("[%d/%d] %s", i+1, len(p.steps), s.text))
		if err := sequence.Run(ctx, a.funcOf(s)); err != nil {
			return err
		}
	}
	return nil
}

// begin saves what the observation has added to the record. Without the namespace, no move has begun.
func (a *actor) begin(ctx context.Context) error {
	if isNew, err := a.cluster.LacksNamespace(ctx); isNew || err != nil {
		return err
	}
	return sequence.Run(ctx, a.cluster.Save, sequence.For(func(ctx context.Context, w *world) error { return removeMarks(ctx, a.cluster, w) }, a.worlds...))
}

func (a *actor) funcOf(s step) sequence.Func {
	in, back := mover{a}, returner{a}
	if s.action == runHook {
		return a.hooks.named(s.text).run
	}
	if at := slices.IndexFunc(a.worlds, func(w *world) bool { return w.name == s.world }); at >= 0 {
		return sequence.For(map[action]func(context.Context, *world) error{
			saveManifest: func(context.Context, *world) error { return a.edited.Save() },
			emptyClaim:   in.emptyClaim, measureClaim: in.measureClaim, archivePod: in.archivePod, archiveClaim: in.archiveInPlace,
			copyToClaim: in.copyToClaim, handOver: in.handOver,
			archiveOld: back.archiveOld, takeBack: back.takeBack, packBack: back.packBack, copyBack: back.copyBack,
		}[s.action], a.worlds[at])
	}
	return map[action]sequence.Func{
		createObjects: creator{a.move, a.worlds}.create, applyManifest: in.applyManifest, stopForMove: in.stopOld, awaitNew: in.awaitNew,
		stopOld: back.stopOld, deleteGroups: back.deleteGroups, startOld: a.old.Start,
	}[s.action]
}

func (a *actor) closeClaim(ctx context.Context, w *world) {
	if claim := a.claims[w.name]; claim != nil {
		claim.Close(ctx)
		delete(a.claims, w.name)
	}
}

// patchClaim changes the metadata of a claim.
func patchClaim(ctx context.Context, c *objects.Cluster, name string, metadata objects.Fields) error {
	return c.Patch(ctx, c.Object(setup.Ref{Kind: setup.Claim, Name: name}), objects.Fields{"metadata": metadata})
}
