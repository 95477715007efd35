// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/archive"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/installer"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/newserver"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/record"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/files/remote"
	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

// checkSource opens each file. A pod's world is measured when it is archived, which also precedes the downtime.
func (c checker) checkSource(ctx context.Context, w *world) error {
	if c.sources[w.name] == fromOriginal {
		contents, err := checkOriginal(c.recordOf(w))
		if err != nil {
			return err
		}
		c.bytes[w.name] = contents.Bytes
		return c.checkContents(w, contents)
	} else if w.place() == podFiles {
		return nil
	}
	var contents archive.Contents
	err := c.old.Export(ctx, w.World, contents.List)
	// Docker's copy of a volume breaks off at a file that the running game shortens.
	if err != nil && (!w.old.Runs || !contents.HasWorld || !slices.ContainsFunc(w.Old.Folders, func(f setup.Folder) bool { return f.Path == "" })) {
		return err
	}
	c.bytes[w.name] = contents.Bytes
	return cmp.Or(c.checkContents(w, &contents), c.checkFreeSpace(w, contents.Bytes))
}

func checkOriginal(r *record.World) (*archive.Contents, error) {
	contents, err := archive.Survey(archive.Open(r.Original.Name))
	if err == nil && contents.Digest() != r.Original.Digest {
		err = errors.New("its files have changed since it was written")
	}
	if err != nil {
		return nil, fmt.Errorf("reading %s: %w; replace it with a good copy, or keep the other world", r.Original.Name, err)
	}
	return contents, nil
}

// checkContents keeps an empty volume or a wrong folder from becoming the new server's world.
func (m *move) checkContents(w *world, contents *archive.Contents) error {
	if !contents.HasWorld {
		return fmt.Errorf("the files of %s contain no world: no level.dat, no region file, and nothing in the folder world; "+
			"check that %s names the folder or the volume that the server really uses, and the name of its Compose project", w.Old.Name, m.File)
	}
	wanted := claimSpec(w, *w.edited.Spec.Storage.Size)
	size, r := wanted.Resources.Requests.Storage(), m.recordOf(w)
	if w.claim != nil {
		size = w.claim.Spec.Resources.Requests.Storage()
		otherClass := wanted.StorageClassName != nil && setup.ToJSON(wanted.StorageClassName) != setup.ToJSON(w.claim.Spec.StorageClassName)
		isUnused := !r.Phase.WasUsed() && r.Replaced == ""
		if isUnused && (otherClass || size.Cmp(*wanted.Resources.Requests.Storage()) < 0) {
			return fmt.Errorf("the claim %s of an earlier attempt is smaller than the manifest says, or has another StorageClass. No server has used it. "+
				"Delete it, and run migrate again: %s", r.Claim, m.Kubectl("delete", "pvc", r.Claim))
		}
	}
	if contents.Bytes > size.Value() {
		return fmt.Errorf("the files of %s have %d MiB, but the claim %s has only %s; raise storage.size in %s, or expand the claim if it exists",
			w.Old.Name, contents.Bytes>>20, r.Claim, size, m.manifest)
	}
	return nil
}

// checkClaimInPlace asks whether the manager would accept an existing claim after the move's own changes.
func (c checker) checkClaimInPlace(_ context.Context, w *world) error {
	claim := w.claim.DeepCopy()
	if claim != nil {
		claim.Labels = labels.Merge(claim.Labels, labels.Set{naming.LabelManagedBy: naming.ManagedBy, v1alpha1.LabelWorldOf: w.name})
		if slices.Contains(installer.KeptFromHelm(c.Result), w.claimRef()) {
			claim.Annotations = labels.Merge(claim.Annotations, labels.Set{installer.KeepPolicy: "keep"})
		}
		if w.Old.DeletesClaims {
			claim.OwnerReferences = nil
		}
	}
	for _, problem := range []claims.Problem{claims.MountOf(w.edited, 0).Check(claim), claims.CheckVolume(claim)} {
		if problem.Found() {
			return errors.New(problem.Message)
		}
	}
	return nil
}

func (m *move) openClaim(ctx context.Context, name, subPath string, access remote.Access) (*newserver.Claim, error) {
	return newserver.OpenClaim(ctx, remote.Connector{Client: m.client, Run: m.exec, Note: m.note}, name, subPath, access)
}

// claimFiles opens the claim only if the files are needed.
func (m *move) claimFiles(ctx context.Context, w *world) archive.Source {
	return func(visit archive.Visitor) error {
		claim, err := m.openClaim(ctx, m.recordOf(w).Claim, m.recordOf(w).SubPath, remote.Read)
		if err != nil {
			return err
		}
		defer claim.Close(ctx)
		return claim.Files(ctx, m.errOut)(visit)
	}
}

// checkReturn takes the size of the move's archive for that of the claim, because measuring a large claim takes minutes.
func (c checker) checkReturn(ctx context.Context, w *world) error {
	r, copies := c.recordOf(w), int64(0)
	// The unpacked files count if the old folder is here. A folder elsewhere may be on another disk.
	isHere := slices.ContainsFunc(w.Old.Folders, func(f setup.Folder) bool { return f.Target == setup.DataDir && filepath.IsLocal(f.Path) })
	for _, takesSpace := range []bool{c.has(packBack, w), c.has(archiveOld, w), c.has(copyBack, w) && isHere} {
		if takesSpace {
			copies++
		}
	}
	if copies > 0 {
		if err := cmp.Or(checkDirectory(ctx), c.checkFreeSpace(w, copies*archive.Size(r.Original.Name))); err != nil {
			return err
		}
	}
	if !c.has(copyBack, w) {
		return nil
	} else if c.sources[w.name] == fromClaim {
		return c.importer.CheckImport(ctx, w.World, c.claimFiles(ctx, w))
	}
	if _, err := checkOriginal(r); err != nil {
		return err
	}
	return c.importer.CheckImport(ctx, w.World, archive.Open(r.Original.Name))
}

// checkVersion keeps an older game from opening a world that the new server has converted.
func (c checker) checkVersion(ctx context.Context, w *world) error {
	r, from := c.recordOf(w), c.sources[w.name]
	switch {
	case !r.Phase.WasUsed(), w.old.Runs && !c.has(copyBack, w):
		return nil
	case from == fromClaim:
		r.Version = c.versionOn(ctx, w, claims.Mount{Claim: r.Claim, SubPath: r.SubPath})
	case w.place() == sameClaim:
		r.Version = c.versionOn(ctx, w, claims.MountOf(w.Group, 0))
	case from == fromOriginal || r.OldHolds != record.ReturnedFiles:
		return nil
	}
	if c.noStart {
		return nil
	}
	return c.refuseDowngrade(w, r)
}

func (c checker) refuseDowngrade(w *world, r *record.World) error {
	change := preflight.VersionChange{From: r.Version, To: protocol.FindVersion(w.old.Env.Version())}
	remedy := "To start the old server on that version, " + c.old.HowToSet(w.World, itzg.VersionVariable, change.From)
	if change.To == "" && w.old.Env.InstallsPack() && w.old.Env.Unpinned() == "" {
		change.To, remedy = r.Original.Version, "Give the old server the new server's modpack, roll back with --no-start, and start it yourself."
	}
	if !change.IsDowngrade() {
		return nil
	}
	if w.place() == hostFiles {
		remedy += "\nTo return to the world from before the migration: " + c.choosing(w.name, oldSide)
	}
	return fmt.Errorf("the world is from Minecraft %s, but %s runs %s, which cannot open it. Nothing was changed.\n%s", change.From, w.Old.Name, change.To, remedy)
}

// versionOn goes by the group's spec if the claim cannot be read, because a broken cluster is a reason to roll back.
func (c checker) versionOn(ctx context.Context, w *world, mount claims.Mount) string {
	claim, err := c.openClaim(ctx, mount.Claim, mount.SubPath, remote.Read)
	var version string
	if err == nil {
		defer claim.Close(ctx)
		version, err = claim.Version(ctx, w.now.IsReady() && mount.Claim == c.recordOf(w).Claim)
	}
	if err != nil {
		c.note(fmt.Sprintf("The world's version is taken from the group, because the claim %s cannot be read: %v", mount.Claim, err))
		for _, variable := range cmp.Or(w.now.Group, w.edited).Spec.Env {
			if variable.Name == itzg.VersionVariable {
				version = protocol.FindVersion(ptr.Deref(variable.Value, ""))
			}
		}
	}
	return version
}
