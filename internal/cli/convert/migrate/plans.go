// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"context"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
)

// The plans are pure: they depend only on the input, the flags and what observe has found.

func (m *move) worldsWhere(holds func(*world) bool) []*world {
	return slices.DeleteFunc(slices.Clone(m.worlds), func(w *world) bool { return !holds(w) })
}

func (w *world) needsCopy() bool { return w.IsCopied && w.keep == oldSide }

// mayRun reports whether a new game runs on the claim, or could start there.
func (w *world) mayRun() bool { return w.state.hasOwnWorld() || w.pod != nil }

// isMoved reports whether an earlier run has handed over all worlds.
func (m *move) isMoved() bool {
	return !slices.ContainsFunc(m.worlds, func(w *world) bool { return w.state != handedOver || w.needsCopy() })
}

func (m *move) oldNames() []string {
	var names []string
	for _, old := range m.Workloads() {
		names = append(names, old.Name)
	}
	return names
}

func (m *move) planMove() *plan {
	p := &plan{after: append(m.TasksAfter(),
		"Check your buildings and your inventory. To go back: "+m.Migrate("--rollback"), "To remove the old server for good: "+m.Migrate("--finalize"))}
	if !m.isMoved() {
		p.before = m.TasksBefore()
		p.final = append([]string{"The players are disconnected. A rollback keeps the changes that the new server makes to the world."}, m.Warnings...)
	}
	m.planPreparation(p)
	if m.Compose == nil {
		for _, w := range m.worldsWhere(func(w *world) bool { return w.IsCopied && w.oldRuns }) {
			p.addf(bind(m.archivePod, w), "Archive the world of %s, which is not on a claim", w.Old.Name)
		}
	}
	p.addf(m.stopForMove, "Stop %s. The downtime starts here", strings.Join(m.oldNames(), ", "))
	if len(m.Services)+len(m.Repointed) > 0 {
		p.addf(m.pointServices, "Point the old Services at the new pods")
	}
	for _, w := range m.worlds {
		m.planWorld(p, w)
	}
	p.addf(m.awaitNew, "Wait for the new server")
	return p
}

// planPreparation adds all that can happen while the old server runs.
func (m *move) planPreparation(p *plan) {
	for _, w := range m.worldsWhere(func(w *world) bool { return w.pinned != "" }) {
		p.addf(m.saveManifest, "Set the image of %s in %s to %s, which has the old server's Java", w.name, m.manifest, w.pinned)
	}
	// A corrected manifest must not start the new server on an outdated copy.
	for _, w := range m.worldsWhere(func(w *world) bool { return w.needsCopy() && w.mayRun() }) {
		p.addf(bind(m.takeBack, w), "Stop the group %s, and take the claim %s back", w.name, w.Claim)
	}
	p.addf(m.createObjects, "Create the namespace, Secrets and claims that are missing")
	if m.Compose == nil {
		m.planDetachment(p)
	}
	p.addf(m.applyManifest, "Apply %s", m.manifest)
	for _, w := range m.worlds {
		switch {
		case w.needsCopy() && (w.state.hasOwnWorld() || w.state == superseded):
			p.addf(bind(m.emptyClaim, w), "Archive the claim %s in this directory, and empty it", w.Claim)
			p.final = append(p.final, "The world that is now on the claim "+w.Claim+" remains only in its archive.")
		case w.needsCopy():
			p.addf(bind(m.emptyClaim, w), "Check that the claim %s can be mounted, and remove any unfinished copy", w.Claim)
		case m.archivesInPlace(w):
			p.addf(bind(m.checkAccess, w), "Check that the claim %s can be read, and that its archive fits in this directory", w.Claim)
		}
	}
}

func (m *move) planDetachment(p *plan) {
	p.addf(bind(m.record, m.Workloads()...), "Record the old settings for a rollback")
	if m.UsesGit() && !m.isMoved() {
		p.addf(bind(m.protect, m.Workloads()...), "Protect the old server and %s against pruning", setup.Join(m.Kept()))
		p.addf(m.awaitRemovalFromGit, "Check that Git no longer manages the old server, or say what to commit")
		p.previews = append(p.previews, m.awaitRemovalFromGit)
	}
	if len(m.releases) > 0 {
		p.addf(m.hideReleases, "Hide the release from Helm, so that Helm cannot delete the claim or the namespace")
	}
	for _, w := range m.worldsWhere(func(w *world) bool { return w.Old.DeletesClaims }) {
		p.addf(bind(m.keepClaims, w), "Make %s keep its claims", w.Old.Ref())
	}
}

// archivesInPlace is false after the hand-over, because a newer game may have converted the world.
func (m *move) archivesInPlace(w *world) bool {
	return !w.IsCopied && !w.mayRun() && !m.skipArchive
}

func (m *move) planWorld(p *plan, w *world) {
	if m.archivesInPlace(w) {
		p.addf(func(ctx context.Context) error { return m.archiveClaim(ctx, w, backupArchive) }, "Archive the claim %s in this directory", w.Claim)
	}
	if w.needsCopy() && m.Compose != nil {
		p.addf(bind(m.archiveOld, w), "Archive the files of %s in this directory", w.Old.Name)
		if !w.oldRuns && w.state == absent {
			p.before = append(p.before, "Docker shows no running container for "+w.Old.Name+". If it runs under another project name, set COMPOSE_PROJECT_NAME, or the copy can be damaged.")
		}
	}
	if w.needsCopy() {
		p.addf(bind(m.copyToClaim, w), "Copy the files to the claim %s", w.Claim)
	}
	p.addf(bind(m.handOver, w), "Hand the claim over to the group %s", w.name)
}

func (m *move) planRollback() *plan {
	p := &plan{before: m.TasksBeforeRollback(), final: []string{"The players are disconnected. A rollback does not undo an upgrade of the world."}}
	returning := m.worldsWhere(func(w *world) bool { return m.Compose != nil && w.keep == newSide })
	if m.UsesGit() {
		p.addf(m.awaitManifestLeavingGit, "Check that Git does not have %s, or say what to commit", m.manifest)
		p.previews = append(p.previews, m.awaitManifestLeavingGit)
		p.after = []string{"In Git, revert the remaining commits that you made for the migration. The annotations that prevent pruning remain until you remove them."}
	}
	if len(returning) > 0 {
		p.addf(m.stopOld, "Stop %s, in case it has started again", strings.Join(m.oldNames(), ", "))
	}
	for _, w := range m.worldsWhere(func(w *world) bool { return w.state != absent }) {
		m.planReturn(p, w)
	}
	p.addf(m.deleteGroups, "Delete the new groups. The claims, the Network and the Secrets stay")
	if m.noStart {
		p.after = []string{"Edit the old server's files. Then start it: " + m.Migrate("--rollback")}
		return p
	}
	p.addf(m.startOld, "Start %s", strings.Join(m.oldNames(), ", "))
	if m.Compose == nil {
		p.addf(m.releaseOld, "Remove the record of the migration, and return any release to Helm")
	}
	return p
}

func (m *move) planReturn(p *plan, w *world) {
	if !w.IsCopied || w.keep == oldSide {
		p.addf(bind(m.takeBack, w), "Take the claim %s back from the group %s", w.Claim, w.name)
		return
	}
	p.addf(bind(m.packBack, w), "Stop the group %s, take the claim %s back, and archive it in this directory", w.name, w.Claim)
	if m.Compose == nil {
		return
	}
	p.addf(bind(m.copyBack, w), "Copy the world back to %s, and keep the files that it replaces", w.Old.Name)
	if w.folder() == "" {
		p.before = append(p.before, "Copying with Docker does not delete existing files, so outdated files can remain. If "+w.Old.Name+" has run since the migration, "+
			"first move its worlds and mods to another folder, and add --keep "+w.name+"=new. Do the same if you have removed, reset or upgraded a world or a mod.")
	}
}

func (m *move) planFinalize() *plan {
	p := &plan{after: m.TasksAfterFinalize()}
	names := strings.Join(m.oldNames(), ", ")
	if m.Compose == nil {
		p.final = []string{"Without the old workload, migrate cannot roll back."}
		p.addf(bind(m.deleteWorkload, m.Workloads()...), "Delete %s", names)
		return p
	}
	p.final = []string{"Files that are only in the old containers are lost. Folders, volumes and archives stay."}
	p.addf(m.removeContainers, "Stop and remove the containers of %s", names)
	return p
}
