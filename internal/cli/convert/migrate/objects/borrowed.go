// SPDX-License-Identifier: Apache-2.0

package objects

import (
	"cmp"
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/record"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/sequence"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// Fields is a part of a merge patch, in which nil removes a key.
type Fields = map[string]any

// Editor is the field manager of each change. Flux does not undo its changes.
const Editor = client.FieldOwner(naming.LastingOwner)

// Borrow records the field owners of an object before its first change, and the values at some paths.
func (c *Cluster) Borrow(ctx context.Context, object client.Object, paths ...[]string) error {
	live, err := c.Reread(ctx, object)
	if err != nil || c.Owns(live) {
		return err
	}
	key := record.KeyOf(live)
	before := cmp.Or(c.Record.Borrowed[key], &record.Borrowed{Owners: live.GetManagedFields()})
	for _, path := range paths {
		if !slices.ContainsFunc(before.Fields, func(field record.Field) bool { return slices.Equal(field.Path, path) }) {
			value, _, _ := unstructured.NestedFieldCopy(live.Object, path...)
			before.Fields = append(before.Fields, record.Field{Path: path, Value: value})
		}
	}
	c.Record.Borrowed[key] = before
	return c.Save(ctx)
}

// Patch changes an object. Restore undoes the change only at the given paths.
func (c *Cluster) Patch(ctx context.Context, object *unstructured.Unstructured, change Fields, undone ...[]string) error {
	if err := c.Borrow(ctx, object, undone...); err != nil {
		return err
	}
	err := c.Client.Patch(ctx, object.DeepCopy(), client.RawPatch(types.MergePatchType, []byte(setup.ToJSON(change))), Editor)
	return sequence.Wrapf(err, "changing the %s %s", object.GetKind(), object.GetName())
}

// Annotate accepts a missing object if it removes the key, and a missing Service, which the manifest brings back.
func (c *Cluster) Annotate(ctx context.Context, key string, value any, refs ...setup.Ref) error {
	return sequence.Each(refs, func(ref setup.Ref) error {
		err := c.Patch(ctx, c.Object(ref), Fields{"metadata": Fields{"annotations": Fields{key: value}}})
		if value == nil || ref.Kind == setup.Service {
			return client.IgnoreNotFound(err)
		}
		return err
	})
}

// Restore gives a borrowed object its earlier values and field owners back. Otherwise a tool that applies on the
// server, such as Helm 4, would report a conflict with the move when it next changes one of the fields.
func (c *Cluster) Restore(ctx context.Context, object *unstructured.Unstructured) error {
	before := c.Record.Borrowed[record.KeyOf(object)]
	if before == nil {
		return nil
	}
	// A write takes over the fields that it changes, so the owners need a write of their own.
	err := sequence.Each([]func(*unstructured.Unstructured, *record.Borrowed) error{restoreValues, restoreOwners},
		func(edit func(*unstructured.Unstructured, *record.Borrowed) error) error {
			return retry.RetryOnConflict(retry.DefaultBackoff, func() error {
				live, err := c.Reread(ctx, object)
				edited := live.DeepCopy()
				if err := cmp.Or(err, edit(edited, before)); err != nil || setup.ToJSON(edited) == setup.ToJSON(live) {
					return err
				}
				return c.Client.Patch(ctx, edited, client.MergeFromWithOptions(live, client.MergeFromWithOptimisticLock{}), Editor)
			})
		})
	if client.IgnoreNotFound(err) != nil {
		return sequence.Wrapf(err, "restoring the %s %s", object.GetKind(), object.GetName())
	}
	return c.Forget(ctx, object)
}

// Forget makes the changes to a borrowed object final.
func (c *Cluster) Forget(ctx context.Context, object *unstructured.Unstructured) error {
	delete(c.Record.Borrowed, record.KeyOf(object))
	return c.Save(ctx)
}

func restoreValues(object *unstructured.Unstructured, before *record.Borrowed) error {
	return sequence.Each(before.Fields, func(field record.Field) error {
		if field.Value == nil {
			unstructured.RemoveNestedField(object.Object, field.Path...)
			return nil
		}
		return unstructured.SetNestedField(object.Object, field.Value, field.Path...)
	})
}

// restoreOwners keeps what other programs have come to own since.
func restoreOwners(object *unstructured.Unstructured, before *record.Borrowed) error {
	owners := slices.DeleteFunc(object.GetManagedFields(), func(entry metav1.ManagedFieldsEntry) bool {
		// Only Services are applied. Those of a move by 0.7.0 also have the name of the plugin.
		return entry.Manager == string(Editor) || object.GetKind() == "Service" && (entry.Manager == applier || entry.Manager == "kubectl-spawnery")
	})
	for _, entry := range before.Owners {
		at := slices.IndexFunc(owners, func(other metav1.ManagedFieldsEntry) bool {
			return other.Manager == entry.Manager && other.Operation == entry.Operation && other.Subresource == entry.Subresource
		})
		var err error
		if at >= 0 {
			owners[at].FieldsV1, err = union(owners[at].FieldsV1, entry.FieldsV1)
		} else if entry.Manager != string(Editor) {
			owners = append(owners, entry)
		}
		if err != nil {
			return err
		}
	}
	if len(owners) == 0 && len(object.GetManagedFields()) > 0 {
		// An empty list would change nothing (kubernetes.io, "Server-Side Apply", "Clearing managedFields").
		owners = []metav1.ManagedFieldsEntry{{}}
	}
	object.SetManagedFields(owners)
	return nil
}

func union(sets ...*metav1.FieldsV1) (*metav1.FieldsV1, error) {
	all := fieldpath.NewSet()
	for _, encoded := range slices.DeleteFunc(sets, func(set *metav1.FieldsV1) bool { return set == nil }) {
		var set fieldpath.Set
		if err := set.FromJSON(encoded.GetRawReader()); err != nil {
			return nil, err
		}
		all = all.Union(&set)
	}
	encoded, err := all.ToJSON()
	return metav1.NewFieldsV1(string(encoded)), err
}
