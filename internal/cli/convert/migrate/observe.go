// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/archive"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/newserver"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/objects"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/old"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/record"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/sequence"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
)

// observed is what runs now.
type observed struct {
	worlds []*world
	hooks  hooks
}

// world is a translate.World with the group of the owner's manifest, and the state of both servers.
type world struct {
	translate.World

	name string
	// edited is the group in the manifest.
	edited *v1alpha1.ServerGroup
	old    old.State
	now    newserver.State
	// claim is the one in the record. It is nil if it does not exist.
	claim *corev1.PersistentVolumeClaim
	// oldRan is true unless the old server is known not to have run since its files were last copied.
	oldRan bool
	// oldDigest is that of the stopped old server's files, or "" if they were not read.
	oldDigest string
	// hasOriginal is true if the record's Original is in this directory.
	hasOriginal bool
}

func (w *world) isHandedOver() bool {
	return w.claim != nil && w.claim.Labels[v1alpha1.LabelWorldOf] != ""
}

func (w *world) claimRef() setup.Ref { return setup.Ref{Kind: setup.Claim, Name: w.Claim} }

// observer also brings the record up to date with what the owner has done since the last run. It does not save it.
type observer struct{ *move }

func observe(ctx context.Context, m *move) (observed, error) {
	seen := observed{hooks: m.hooks}
	err := sequence.Each(m.Worlds, func(converted translate.World) error {
		w := &world{World: converted, name: converted.Group.Name, edited: &v1alpha1.ServerGroup{}}
		seen.worlds = append(seen.worlds, w)
		o := observer{m}
		return sequence.Each([]func(context.Context, *world) error{o.readServers, o.findRecord, o.followGroup, o.findClaim, o.compareFiles},
			func(read func(context.Context, *world) error) error { return read(ctx, w) })
	})
	return seen, err
}

func (m *move) recordOf(w *world) *record.World { return m.cluster.Record.Worlds[w.name] }

func (m *move) oldFiles(ctx context.Context, w *world) archive.Source {
	return func(visit archive.Visitor) error { return m.old.Export(ctx, w.World, visit) }
}

func (o observer) readServers(ctx context.Context, w *world) error {
	err := o.edited.Decode("ServerGroup", w.name, w.edited)
	if err == nil {
		w.now, err = newserver.Read(ctx, o.cluster, w.name)
	}
	if err == nil {
		w.old, err = o.old.Observe(ctx, w.World)
	}
	return err
}

func (o observer) findRecord(ctx context.Context, w *world) error {
	origin := o.old.Origin(w.World)
	if r := o.recordOf(w); r != nil && r.Origin != origin {
		// Without its claim, an earlier move of the same name is over.
		if claim, err := objects.Get[corev1.PersistentVolumeClaim](ctx, o.cluster, "claim", r.Claim); err != nil {
			return err
		} else if claim == nil {
			delete(o.cluster.Record.Worlds, w.name)
		}
	}
	if o.recordOf(w) == nil {
		found, err := readMarks(ctx, o.move, w)
		if err != nil {
			return err
		}
		found.Origin = cmp.Or(found.Origin, origin)
		o.cluster.Record.Worlds[w.name] = found
	}
	r := o.recordOf(w)
	if r.Answers == nil {
		r.Answers = map[string]string{}
	}
	if r.Origin == origin {
		return nil
	}
	correction := o.Kubectl("patch", "configmap", setup.RecordName, "-p", setup.ToJSON(objects.Fields{"data": objects.Fields{record.OriginKey(w.name): origin}}))
	if !o.cluster.Record.IsStored(w.name) {
		correction = o.Kubectl("annotate", "pvc", w.Claim, "--overwrite", movedFrom+"="+origin)
	}
	return fmt.Errorf("the claim %s was created for %s, not for %s; choose another namespace with -n, or rename the old server.\n"+
		"If both are the same server, run: %s", r.Claim, r.Origin, origin, correction)
}

// followGroup finds the claim that has the world now, because a restore gives the group another one.
func (o observer) followGroup(ctx context.Context, w *world) error {
	r, named := o.recordOf(w), claims.MountOf(w.edited, 0)
	current := claims.Mount{Claim: r.Claim, SubPath: r.SubPath}
	switch {
	case w.now.Group != nil:
		if err := o.adoptGroup(ctx, w); err != nil {
			return err
		}
		current = claims.MountOf(w.now.Group, 0)
	case r.Phase == record.HandedOver && named.Claim != w.Claim:
		current = named
	case !w.IsCopied && !w.old.IsFenced && !r.Phase.HasOwnWorld():
		// The old server is in charge again, and may have got another claim.
		current = claims.MountOf(w.Group, 0)
	}
	if current.Claim != r.Claim {
		r.CopiedFor = ""
	}
	r.Claim, r.SubPath = current.Claim, current.SubPath
	return nil
}

// adoptGroup accepts a group that runs on the move's claim, even if the owner or a GitOps tool has created it again.
func (o observer) adoptGroup(ctx context.Context, w *world) error {
	live, err := o.cluster.Reread(ctx, o.edited.Find("ServerGroup", w.name))
	if err != nil {
		return err
	}
	r, claim := o.recordOf(w), claims.MountOf(w.now.Group, 0).Claim
	if claim != r.Claim && (r.Phase == record.New || !o.cluster.Owns(live) && claim != claims.MountOf(w.edited, 0).Claim) {
		return fmt.Errorf("the ServerGroup %s exists and does not use the claim %s; choose another namespace with -n, or rename the old server", w.name, r.Claim)
	}
	o.cluster.Adopt(live)
	return nil
}

// findClaim keeps every mode away from the objects of another world.
func (o observer) findClaim(ctx context.Context, w *world) error {
	var err error
	r := o.recordOf(w)
	if w.claim, err = objects.Get[corev1.PersistentVolumeClaim](ctx, o.cluster, "claim", r.Claim); err != nil {
		return err
	} else if w.claim == nil {
		// The owner has deleted the claim, so no world is left to decide about.
		if r.Phase, r.CopiedFor = record.New, ""; w.IsCopied && w.now.Group == nil {
			r.Claim, r.SubPath = w.Claim, claims.MountOf(w.Group, 0).SubPath
		}
		return nil
	}
	if owner := w.claim.Labels[v1alpha1.LabelWorldOf]; owner != "" && owner != w.name {
		return fmt.Errorf("the claim %s belongs to the ServerGroup %s; choose another namespace with -n, or rename the old server", r.Claim, owner)
	}
	if w.IsCopied && r.Claim == w.Claim {
		if _, err := o.cluster.CheckFree(ctx, w.claimRef()); err != nil {
			return err
		}
	}
	if w.isHandedOver() && r.Phase != record.HandedOver {
		// Someone else has set the label, so a game may have run.
		r.Phase, r.CopiedFor = record.HandedOver, ""
	}
	return o.checkDeletion(w)
}

// checkDeletion stops every mode, because a claim that is being deleted lasts only as long as its last pod.
func (o observer) checkDeletion(w *world) error {
	switch {
	case w.claim.DeletionTimestamp == nil:
		return nil
	case w.now.Pod != nil:
		return fmt.Errorf("the claim %s is being deleted, so a stop would lose its world. %s", w.claim.Name, claims.Rescue(o.Namespace, w.now.Pod.Name))
	}
	return fmt.Errorf("the claim %s is being deleted, and its files are lost when its last pod stops; copy any that you need, and wait until the claim is gone",
		w.claim.Name)
}

// compareFiles finds out whether the old server has run since the hand-over.
func (o observer) compareFiles(ctx context.Context, w *world) error {
	r := o.recordOf(w)
	w.hasOriginal, w.oldRan = archive.Size(r.Original.Name) > 0, true
	switch {
	case w.old.Runs:
	case !w.old.KeepsFiles:
		w.oldRan = !w.old.IsFenced
	case r.OldHolds == record.Partial:
		w.oldRan = w.old.Run != "" && w.old.Run != r.OldRun
	case r.Phase.HasOwnWorld():
		contents, err := archive.Survey(o.oldFiles(ctx, w))
		if err != nil {
			// After a finalization, nothing is left to remove, and the volumes stay.
			if w.oldRan = false; o.finalize && errors.Is(err, old.ErrNoContainer) {
				return nil
			}
			return err
		}
		w.oldDigest = contents.Digest()
		w.oldRan = w.oldDigest != r.OldDigest
	}
	return nil
}
