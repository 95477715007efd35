// SPDX-License-Identifier: Apache-2.0

package objects

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/record"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/sequence"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
)

// Creator is the field manager of the objects that a move creates beside the manifest.
const Creator = client.FieldOwner("spawnery-convert")

// applier is the field manager of kubectl apply --server-side.
const applier = "kubectl"

// Owns reports whether a move has created an object. A matching name is no proof.
func (c *Cluster) Owns(live *unstructured.Unstructured) bool {
	uid, isRecorded := c.Record.Created[record.KeyOf(live)]
	return isRecorded && (uid == "" || uid == live.GetUID()) ||
		slices.ContainsFunc(live.GetManagedFields(), func(entry metav1.ManagedFieldsEntry) bool { return entry.Manager == string(Creator) })
}

// Adopt records that an object belongs to a move.
func (c *Cluster) Adopt(live *unstructured.Unstructured) {
	c.Record.Created[record.KeyOf(live)] = live.GetUID()
}

// CheckFree refuses a name that an object of the owner has. It reports whether a move has created the object.
func (c *Cluster) CheckFree(ctx context.Context, ref setup.Ref) (bool, error) {
	live, err := c.Read(ctx, ref)
	if err == nil && !c.Owns(live) {
		return false, fmt.Errorf("the %s %s exists, and no migration has created it; choose another namespace with -n, or rename the old server",
			live.GetKind(), ref.Name)
	}
	return err == nil, client.IgnoreNotFound(err)
}

// Create accepts an object that an earlier run has created, and no other of that name.
func (c *Cluster) Create(ctx context.Context, kind string, object client.Object) error {
	ref := setup.Ref{Kind: kind, Name: object.GetName()}
	if exists, err := c.CheckFree(ctx, ref); exists || err != nil {
		return err
	}
	object.SetNamespace(c.Object(ref).GetNamespace())
	if err := c.Client.Create(ctx, object, Creator); err != nil {
		return fmt.Errorf("creating %s: %w", ref, err)
	}
	c.Record.Created[record.KeyOf(c.Object(ref))] = object.GetUID()
	return nil
}

// Apply acts as kubectl apply --server-side. With that field manager and the annotation, the owner's next
// plain kubectl apply also removes the fields that have left the file.
func (c *Cluster) Apply(ctx context.Context, object *unstructured.Unstructured, options ...client.ApplyOption) error {
	applied := object.DeepCopy()
	applied.SetAnnotations(labels.Merge(object.GetAnnotations(), labels.Set{corev1.LastAppliedConfigAnnotation: setup.ToJSON(object.Object)}))
	err := c.Client.Apply(ctx, client.ApplyConfigurationFromUnstructured(applied), append(options, client.FieldOwner(applier), client.ForceOwnership)...)
	return sequence.Wrapf(err, "applying the %s %s of the manifest", object.GetKind(), object.GetName())
}

// Ensure creates an object of the manifest if it is missing, and reports whether it was.
func (c *Cluster) Ensure(ctx context.Context, object *unstructured.Unstructured) (bool, error) {
	// An interrupted rollback may have deleted the object, which would vanish after the apply.
	if err := c.AwaitDeletion(ctx, object); err != nil {
		return false, err
	}
	if _, err := c.Reread(ctx, object); !apierrors.IsNotFound(err) {
		return false, err
	}
	c.Record.Created[record.KeyOf(object)] = ""
	if err := sequence.Run(ctx, c.Save, func(ctx context.Context) error { return c.Apply(ctx, object) }); err != nil {
		return false, err
	}
	live, err := c.Reread(ctx, object)
	if err != nil {
		return false, err
	}
	c.Adopt(live)
	return true, c.Save(ctx)
}
