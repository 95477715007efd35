// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/archive"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/newserver"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/objects"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/record"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/sequence"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// returner has the actions of a rollback.
type returner struct{ *actor }

func (a returner) stopOld(ctx context.Context) error {
	_, err := a.old.Stop(ctx)
	return err
}

// archiveOld makes the old server's own files the Original, so that --keep GROUP=old can bring them back.
func (a returner) archiveOld(ctx context.Context, w *world) error {
	r, kind := a.recordOf(w), archive.Backup
	if r.OldHolds == record.OwnFiles {
		kind = archive.World
	}
	saved, _, err := a.save(w, kind, a.oldFiles(ctx, w), io.Discard)
	if err != nil {
		return err
	}
	if a.oldKeys[w.name] = saved.Name; kind == archive.World {
		r.Original = saved
	}
	return a.cluster.Save(ctx)
}

// takeBack stops a copied world first, so that no game runs on the claim when the record says that it is no longer in use.
func (a returner) takeBack(ctx context.Context, w *world) error {
	r := a.recordOf(w)
	if w.IsCopied && (r.Phase.HasOwnWorld() || w.now.Pod != nil) {
		if err := newserver.Stop(ctx, a.cluster, w.name); err != nil {
			return err
		}
	}
	// The claim from before a restore has the labels too.
	if err := sequence.Each(slices.Compact([]string{r.Claim, w.Claim}), func(name string) error {
		labels := objects.Fields{naming.LabelManagedBy: nil, v1alpha1.LabelWorldOf: nil}
		return client.IgnoreNotFound(patchClaim(ctx, a.cluster, name, objects.Fields{"labels": labels}))
	}); err != nil {
		return err
	}
	if w.IsCopied && a.sources[w.name] == fromClaim {
		r.Phase = record.Returning
	} else if r.Phase.HasOwnWorld() {
		r.Phase = record.Returned
	}
	r.CopiedFor, r.KeptOld, r.DownSince = "", false, time.Time{}
	return a.cluster.Save(ctx)
}

// packBack needs the Network and the group, which give the copy its user. They may have been deleted.
// A group that is created again does not start, because it no longer has the claim.
func (a returner) packBack(ctx context.Context, w *world) error {
	r, group := a.recordOf(w), a.edited.Find("ServerGroup", w.name).DeepCopy()
	claim := objects.Fields{"ordinal": int64(0), "name": r.Claim}
	if r.SubPath != "" {
		claim["subPath"] = r.SubPath
	}
	err := unstructured.SetNestedSlice(group.Object, []any{claim}, "spec", "storage", "existingClaims")
	if err == nil {
		err = sequence.Run(ctx, sequence.For(a.takeBack, w), sequence.For(func(ctx context.Context, object *unstructured.Unstructured) error {
			_, err := a.cluster.Ensure(ctx, object)
			return err
		}, append(a.edited.Of("Network"), group)...))
	}
	if err != nil {
		return err
	}
	saved, _, err := a.save(w, archive.Return, a.claimFiles(ctx, w), io.Discard)
	if a.returned[w.name] = saved.Name; err != nil || w.place() == hostFiles {
		return err
	}
	// Only the owner can give the old server this world.
	r.Phase, r.OldHolds = record.Returned, record.ReturnedFiles
	return a.cluster.Save(ctx)
}

// copyBack records the mixture before it exists, so that no later run starts a server on it.
func (a returner) copyBack(ctx context.Context, w *world) error {
	r := a.recordOf(w)
	source, holds := archive.Open(r.Original.Name), record.OwnFiles
	state, err := a.old.Observe(ctx, w.World)
	if err == nil && a.sources[w.name] == fromClaim {
		keys := r.Original.Name
		if archive.Size(keys) == 0 {
			keys = a.oldKeys[w.name]
		}
		holds = record.ReturnedFiles
		source, err = archive.WithOldKeys(archive.Open(a.returned[w.name]), archive.Open(keys))
	}
	if err != nil {
		return err
	}
	r.OldHolds, r.OldRun = record.Partial, state.Run
	if err := a.cluster.Save(ctx); err != nil {
		return err
	}
	if err := a.importer.Import(ctx, w.World, source); err != nil {
		return fmt.Errorf("copying the world back: %w", err)
	}
	if r.OldHolds = holds; r.Phase.HasOwnWorld() {
		r.Phase = record.Returned
	}
	return a.cluster.Save(ctx)
}

// deleteGroups returns when no new game runs. It leaves a ProxyGroup that the owner has created.
func (a returner) deleteGroups(ctx context.Context) error {
	return sequence.Run(ctx, sequence.For(func(ctx context.Context, group *unstructured.Unstructured) error {
		live, err := a.cluster.Reread(ctx, group)
		if err == nil && !a.cluster.Owns(live) {
			a.note(fmt.Sprintf("The %s %s stays, because no migration has created it.", group.GetKind(), group.GetName()))
		} else if err == nil {
			err = a.client.Delete(ctx, live, client.PropagationPolicy(metav1.DeletePropagationForeground))
		}
		return sequence.Wrapf(client.IgnoreNotFound(err), "deleting the group %s", group.GetName())
	}, a.edited.Groups()...), sequence.For(a.cluster.AwaitDeletion, a.edited.Groups()...),
		sequence.For(func(ctx context.Context, w *world) error { return newserver.AwaitStop(ctx, a.cluster, w.name) }, a.worlds...))
}
