// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/archive"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/newserver"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/objects"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/record"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/sequence"
	"github.com/spawnery/spawnery-operator/internal/cli/files/remote"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// mover has the actions of a move.
type mover struct{ *actor }

// save writes a new archive, and the same stream to also.
func (m *move) save(w *world, kind string, source archive.Source, also io.Writer) (record.Archive, *archive.Contents, error) {
	var contents *archive.Contents
	name, err := archive.Save(w.name, kind, func(file io.Writer) error {
		var err error
		contents, err = archive.Pack(source, io.MultiWriter(file, also))
		return err
	})
	if err != nil {
		return record.Archive{}, nil, err
	}
	m.note("Saved " + name)
	return record.Archive{Name: name, Digest: contents.Digest(), Run: w.old.Run, Version: contents.Version}, contents, nil
}

// applyManifest starts no server, because no claim is handed over yet.
func (a mover) applyManifest(ctx context.Context) error {
	return sequence.Each(a.newObjects(), func(object *unstructured.Unstructured) error {
		if created, err := a.cluster.Ensure(ctx, object); created || err != nil {
			return err
		}
		live, err := a.cluster.Reread(ctx, object)
		if err != nil || !a.cluster.Owns(live) {
			return err
		}
		a.cluster.Adopt(live)
		return a.cluster.Apply(ctx, object)
	})
}

// emptyClaim lets a copy start with nothing, so that no two worlds are mixed. It archives all but a spare copy.
// A copy of a pod's world is spare only while its archive is here.
func (a mover) emptyClaim(ctx context.Context, w *world) error {
	r := a.recordOf(w)
	claim, err := a.openClaim(ctx, r.Claim, r.SubPath, remote.Write)
	if err != nil {
		return err
	}
	a.claims[w.name] = claim
	names, _, err := claim.List(ctx)
	if isSpare := r.Phase == record.Copying && (w.place() == hostFiles || w.hasOriginal); err == nil && len(names) > 0 && !isSpare {
		var replaced record.Archive
		replaced, _, err = a.save(w, archive.Backup, claim.Files(ctx, a.errOut), io.Discard)
		r.Replaced = replaced.Name
	}
	if err != nil {
		return err
	}
	r.KeptOld, r.Phase = a.choiceFor(w.name) == oldSide || r.KeptOld && r.Phase == record.Copying, record.Copying
	return sequence.Run(ctx, a.cluster.Save, func(ctx context.Context) error { return claim.Empty(ctx, names) })
}

// measureClaim cannot try a claim that only one pod may mount.
func (a mover) measureClaim(ctx context.Context, w *world) error {
	if slices.Contains(w.claim.Spec.AccessModes, corev1.ReadWriteOncePod) {
		return nil
	}
	claim, err := a.openClaim(ctx, w.claim.Name, a.recordOf(w).SubPath, remote.Read)
	if err != nil {
		return err
	}
	defer claim.Close(ctx)
	_, bytes, err := claim.List(ctx)
	return cmp.Or(err, a.checkFreeSpace(w, bytes))
}

// archivePod also keeps a world that the owner has not chosen.
func (a mover) archivePod(ctx context.Context, w *world) error {
	if a.sources[w.name] != fromOld {
		_, _, err := a.save(w, archive.Backup, a.oldFiles(ctx, w), io.Discard)
		return err
	}
	saved, contents, err := a.save(w, archive.World, a.oldFiles(ctx, w), io.Discard)
	if err != nil {
		return err
	}
	if err := a.checkContents(w, contents); err != nil {
		return err
	}
	a.recordOf(w).Original, a.bytes[w.name] = saved, contents.Bytes
	return a.cluster.Save(ctx)
}

// stopOld records the start of the downtime, unless an interrupted run has begun it.
func (a mover) stopOld(ctx context.Context) error {
	if first := a.recordOf(a.worlds[0]); a.worlds[0].old.Runs || first.DownSince.IsZero() && !a.isMoved {
		a.stoppedAt = time.Now()
		first.DownSince = a.stoppedAt.UTC()
	}
	for _, w := range a.worlds {
		if w.place() == podFiles {
			a.recordOf(w).OldHolds = record.Nothing
		}
	}
	if err := a.cluster.Save(ctx); err != nil {
		return err
	}
	exits, err := a.old.Stop(ctx)
	for _, w := range a.worlds {
		if exit := exits[w.Old.Name]; w.old.Runs {
			// --keep accepts only an exit that the plan has shown.
			if a.recordOf(w).Unclean = exit; exit != "" && usesLastSave(w, a.sources[w.name]) {
				err = cmp.Or(err, uncleanError(a.command, w, exit))
			}
		}
	}
	return cmp.Or(err, a.cluster.Save(ctx))
}

func (a mover) archiveInPlace(ctx context.Context, w *world) error {
	var err error
	if a.recordOf(w).Original, _, err = a.save(w, archive.Backup, a.claimFiles(ctx, w), io.Discard); err != nil {
		return err
	}
	return a.cluster.Save(ctx)
}

// copyToClaim reads the old server's files once, for the archive and the claim together.
func (a mover) copyToClaim(ctx context.Context, w *world) error {
	r, claim := a.recordOf(w), a.claims[w.name]
	var contents *archive.Contents
	original := r.Original
	err := claim.Fill(ctx, a.errOut, a.bytes[w.name], func(out io.Writer) error {
		var err error
		if w.place() == hostFiles && a.sources[w.name] == fromOld {
			original, contents, err = a.save(w, archive.World, a.oldFiles(ctx, w), out)
		} else {
			contents, err = archive.Pack(archive.Open(original.Name), out)
		}
		return err
	})
	if err != nil {
		return fmt.Errorf("copying the files to the claim %s: %w", r.Claim, err)
	}
	if original != r.Original {
		r.Original, r.OldHolds, w.oldDigest = original, record.OwnFiles, original.Digest
	}
	return sequence.Run(ctx, a.cluster.Save, func(ctx context.Context) error {
		return cmp.Or(a.checkContents(w, contents), claim.Verify(ctx, contents))
	})
}

// recordOldFiles lets a later run tell whether the old server has run again.
func (a mover) recordOldFiles(ctx context.Context, w *world) error {
	r := a.recordOf(w)
	if r.OldHolds == record.Partial {
		state, err := a.old.Observe(ctx, w.World)
		r.OldRun = state.Run
		return err
	}
	if w.oldDigest == "" {
		contents, err := archive.Survey(a.oldFiles(ctx, w))
		if err != nil {
			return err
		}
		w.oldDigest = contents.Digest()
	}
	// The old server's files are its own from now on. A rollback archives them if no archive has them.
	if r.OldDigest, r.OldHolds = w.oldDigest, record.OwnFiles; r.Original.Digest != r.OldDigest {
		r.Original = record.Archive{}
	}
	return nil
}

// handOver writes the record before the labels, with which the manager starts the server.
func (a mover) handOver(ctx context.Context, w *world) error {
	a.closeClaim(ctx, w)
	newserver.AwaitFilesPods(ctx, a.cluster)
	now, err := newserver.Read(ctx, a.cluster, w.name)
	if err == nil && now.Group == nil {
		err = fmt.Errorf("the ServerGroup %s has been deleted", w.name)
	}
	if err == nil && w.place() == hostFiles {
		err = a.recordOldFiles(ctx, w)
	}
	if err != nil {
		return err
	}
	r := a.recordOf(w)
	if r.Phase, r.Replaced, r.Unclean = record.HandedOver, "", ""; a.has(copyToClaim, w) {
		r.CopiedFor = now.Group.UID
	}
	return sequence.Run(ctx, a.cluster.Save, func(ctx context.Context) error {
		return patchClaim(ctx, a.cluster, r.Claim, objects.Fields{"labels": objects.Fields{naming.LabelManagedBy: naming.ManagedBy, v1alpha1.LabelWorldOf: w.name}})
	}, func(ctx context.Context) error { return newserver.Start(ctx, a.cluster, now.Group) })
}

// awaitNew ends the move with the addresses and the downtime.
func (a mover) awaitNew(ctx context.Context) error {
	var names []string
	for _, w := range a.worlds {
		names = append(names, w.name)
	}
	if err := (newserver.Waiter{Cluster: a.cluster, Say: a.say}).Await(ctx, names, a.edited.Of("ProxyGroup")); err != nil {
		return err
	}
	first := a.recordOf(a.worlds[0])
	downtime := time.Since(first.DownSince).Round(time.Second)
	addresses := newserver.Addresses(ctx, a.cluster, a.Services, slices.Concat(a.edited.Of("ServerGroup"), a.edited.Of("ProxyGroup")))
	a.say("\nThe new server is ready.")
	a.say("Address: " + cmp.Or(strings.Join(addresses, ", "), "none yet; a load balancer can take minutes. To see it: "+a.Kubectl("spawnery", "status")))
	if !a.stoppedAt.IsZero() {
		a.say(fmt.Sprintf("Downtime: %s", downtime))
	} else if !first.DownSince.IsZero() {
		a.say(fmt.Sprintf("Downtime: at most %s, including the interruption", downtime))
	}
	first.DownSince = time.Time{}
	return a.cluster.Save(ctx)
}
