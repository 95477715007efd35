// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/old"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/record"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/sequence"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
)

// action names what a step does. Each can be repeated, and interrupted at any point.
type action int

const (
	runHook action = iota
	saveManifest
	createObjects
	applyManifest
	emptyClaim
	measureClaim
	archivePod
	stopForMove
	archiveClaim
	copyToClaim
	handOver
	awaitNew
	stopOld
	archiveOld
	takeBack
	packBack
	copyBack
	deleteGroups
	startOld
)

type step struct {
	action action
	// world is the name of a group, or empty.
	world, text string
}

// plan is what a run will do.
type plan struct {
	steps   []step
	sources map[string]source
	// isMoved is true if an earlier run has handed over all worlds.
	isMoved bool
	// before and after are the owner's tasks. final lists what cannot be undone.
	before, final, after []string
}

// planner is pure: it reads the record, the observation and the command, and changes only its plan.
type planner struct {
	*plan
	command
	observed

	records map[string]*record.World
}

func makePlan(r *record.Record, seen observed, c command) (*plan, error) {
	p := planner{&plan{sources: map[string]source{}, isMoved: true}, c, seen, r.Worlds}
	for _, w := range seen.worlds {
		p.sources[w.name] = decide(p.factsOf(w))
		p.isMoved = p.isMoved && w.isHandedOver() && p.sources[w.name] == fromClaim
	}
	if err := sequence.Each(seen.worlds, func(w *world) error { return refusal(p, w) }); err != nil {
		return nil, err
	}
	switch {
	case c.rollback:
		p.planRollback()
	case c.finalize:
		p.after = c.TasksAfterFinalize()
		p.addHooks(finalization)
	default:
		p.planMove()
	}
	return p.plan, nil
}

func (w *world) place() place {
	switch {
	case !w.IsCopied:
		return sameClaim
	case w.old.KeepsFiles:
		return hostFiles
	}
	return podFiles
}

func (p planner) factsOf(w *world) facts {
	r := p.records[w.name]
	return facts{
		place: w.place(), phase: r.Phase, oldHolds: r.OldHolds, choice: p.choiceFor(w.name), goingBack: p.rollback,
		oldRuns: w.old.Runs, oldRan: w.oldRan, newRan: w.now.MayHaveRun(r.CopiedFor),
		isArchived: w.hasOriginal || p.rollback && r.Original.Name != "", isSamePod: w.old.Runs && w.old.Run == r.Original.Run,
		keptOld: r.KeptOld, isReplaced: r.Replaced != "", isRestored: !w.IsCopied && r.Claim != w.Claim && w.old.Claim != r.Claim,
	}
}

func (p *plan) addf(a action, w *world, format string, arguments ...any) {
	next := step{action: a, text: fmt.Sprintf(format, arguments...)}
	if w != nil {
		next.world = w.name
	}
	p.steps = append(p.steps, next)
}

// has takes nil for a step that is not about one world.
func (p *plan) has(a action, w *world) bool {
	return slices.ContainsFunc(p.steps, func(s step) bool { return s.action == a && (w == nil || s.world == w.name) })
}

func (p planner) addHooks(stages ...stage) {
	for _, h := range p.hooks {
		if slices.Contains(stages, h.stage) {
			if p.addf(runHook, nil, "%s", h.text); h.warning != "" {
				p.final = append(p.final, h.warning)
			}
		}
	}
}

func (p planner) oldNames() string { return strings.Join(old.Names(p.Result), ", ") }

func (p planner) needsCopy(w *world) bool { return w.IsCopied && p.sources[w.name] != fromClaim }

// mayRun reports whether a new game runs on the claim, or could start there.
func (p planner) mayRun(w *world) bool {
	return w.isHandedOver() || w.now.Pod != nil || w.IsCopied && p.records[w.name].Phase.HasOwnWorld()
}

// archivesInPlace is false after the hand-over, because a newer game may have converted the world.
func (p planner) archivesInPlace(w *world) bool { return !w.IsCopied && !p.mayRun(w) && !p.skipArchive }

func (p planner) planMove() {
	p.after = append(p.TasksAfter(),
		"Check your buildings and your inventory. To go back: "+p.Migrate("--rollback"), "To remove the old server for good: "+p.Migrate("--finalize"))
	if !p.isMoved {
		p.before = p.TasksBefore()
		p.final = append([]string{"The players are disconnected. A rollback keeps the changes that the new server makes to the world."}, p.Warnings...)
	}
	p.planPreparation()
	for _, w := range p.worlds {
		if w.place() == podFiles && w.old.Runs {
			p.addf(archivePod, w, "Archive the world of %s, which is not on a claim", w.Old.Name)
		}
	}
	p.addf(stopForMove, nil, "Stop %s. The downtime starts here", p.oldNames())
	p.addHooks(afterStop)
	for _, w := range p.worlds {
		p.planCopy(w)
		p.addf(handOver, w, "Hand the claim over to the group %s", w.name)
	}
	p.addf(awaitNew, nil, "Wait for the new server")
}

// planPreparation adds all that can happen while the old server runs.
func (p planner) planPreparation() {
	for _, w := range p.worlds {
		if w.JavaImage != "" && w.edited.Spec.Image == w.Group.Spec.Image {
			p.addf(saveManifest, w, "Lock the image of %s in %s to the old server's Java", w.name, p.manifest)
		}
		// A corrected manifest must not start the new server on an outdated copy.
		if p.needsCopy(w) && p.mayRun(w) {
			p.addf(takeBack, w, "Stop the group %s, and take the claim %s back", w.name, p.records[w.name].Claim)
		}
	}
	p.addf(createObjects, nil, "Create the namespace, Secrets and claims that are missing")
	if p.isMoved {
		p.addHooks(beforeManifest)
	} else {
		p.addHooks(beforeManifest, untilMoved)
	}
	p.addf(applyManifest, nil, "Apply %s", p.manifest)
	for _, w := range p.worlds {
		p.planClaim(w)
	}
}

func (p planner) planClaim(w *world) {
	switch r := p.records[w.name]; {
	case p.needsCopy(w) && r.Phase.WasUsed():
		p.addf(emptyClaim, w, "Archive the claim %s in this directory, and empty it", r.Claim)
		p.final = append(p.final, "The world that is now on the claim "+r.Claim+" remains only in its archive.")
	case p.needsCopy(w):
		p.addf(emptyClaim, w, "Check that the claim %s can be mounted, and remove any unfinished copy", r.Claim)
	case p.archivesInPlace(w):
		p.addf(measureClaim, w, "Check that the claim %s can be read, and that its archive fits in this directory", r.Claim)
	}
}

func (p planner) planCopy(w *world) {
	r := p.records[w.name]
	if exit := p.uncleanExit(w); exit != "" {
		p.before = append(p.before, fmt.Sprintf("%s %s, so its last save may be incomplete.", w.Old.Name, exit))
	}
	switch from := p.sources[w.name]; {
	case p.archivesInPlace(w):
		p.addf(archiveClaim, w, "Archive the claim %s in this directory", r.Claim)
	case from == fromOriginal:
		p.addf(copyToClaim, w, "Copy %s to the claim %s, and check the copy", r.Original.Name, r.Claim)
	case p.needsCopy(w) && w.place() == podFiles:
		p.addf(copyToClaim, w, "Copy the archive to the claim %s, and check the copy", r.Claim)
	case p.needsCopy(w):
		p.addf(copyToClaim, w, "Copy the files of %s to an archive in this directory and to the claim %s, and check the copy", w.Old.Name, r.Claim)
	}
}

// usesLastSave reports whether a move continues with what the old game writes when it stops.
func usesLastSave(w *world, from source) bool {
	return w.place() == hostFiles && from == fromOld || w.place() == sameClaim && !w.isHandedOver()
}

// uncleanExit returns how the stopped old game has ended, if that matters to a move.
func (p planner) uncleanExit(w *world) string {
	if p.EndsMove() || w.old.Runs || !usesLastSave(w, p.sources[w.name]) {
		return ""
	} else if w.old.Run != "" {
		return w.old.Unclean
	}
	return p.records[w.name].Unclean
}

func (p planner) importsInto(w *world) bool {
	return w.place() == hostFiles && p.sources[w.name] != fromOld
}

func (p planner) planRollback() {
	p.before = p.TasksBeforeRollback()
	p.final = []string{"The players are disconnected. A rollback does not undo an upgrade of the world."}
	if p.addHooks(beforeRollback); p.UsesGit() {
		p.after = []string{"In Git, revert the remaining commits that you made for the migration. The annotations that prevent pruning remain until you remove them."}
	}
	if slices.ContainsFunc(p.worlds, p.importsInto) {
		p.addf(stopOld, nil, "Stop %s, in case it has started again", p.oldNames())
	}
	for _, w := range p.worlds {
		p.planReturn(w)
	}
	p.addf(deleteGroups, nil, "Delete the new groups. The claims, the Network and the Secrets stay")
	if p.noStart {
		p.after = setup.Texts{"Edit the old server's files. Then start it: " + p.Migrate("--rollback")}
		return
	}
	p.addf(startOld, nil, "Start %s", p.oldNames())
	p.addHooks(afterRollback)
	p.after = append(p.after, "Join the old server, and check your buildings and your inventory. To move in again: "+p.Migrate())
}

// keepsOldFiles reports whether an archive has all that is worth keeping of the old server's files.
func keepsOldFiles(w *world, r *record.World) bool {
	isUnfinished := r.OldHolds == record.Partial && r.Phase != record.HandedOver
	return w.hasOriginal && !w.oldRan && (r.OldHolds == record.OwnFiles || isUnfinished)
}

func (p planner) planReturn(w *world) {
	r, from := p.records[w.name], p.sources[w.name]
	if p.importsInto(w) && !keepsOldFiles(w, r) {
		p.addf(archiveOld, w, "Archive the files of %s in this directory", w.Old.Name)
	}
	if w.IsCopied && from == fromClaim {
		p.addf(packBack, w, "Stop the group %s, take the claim %s back, and archive it in this directory", w.name, r.Claim)
	} else if w.claim != nil {
		p.addf(takeBack, w, "Take the claim %s back from the group %s", r.Claim, w.name)
	}
	if from == fromOriginal {
		p.addf(copyBack, w, "Copy the old server's own world, in %s, back to %s", r.Original.Name, w.Old.Name)
	} else if p.importsInto(w) {
		p.addf(copyBack, w, "Copy the world back to %s, and keep the files that it replaces", w.Old.Name)
	}
}
