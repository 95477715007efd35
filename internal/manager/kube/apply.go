// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"encoding/json"
	"fmt"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"
)

// ApplyStatus applies the complete status of object, so unset fields are removed. It does nothing
// if status equals previous or the object no longer exists. It returns a Conflict if the object has
// changed since it was read, so that an outdated status cannot overwrite a newer status. After
// a write, object has the new resource version.
func ApplyStatus[S any](ctx context.Context, c client.Client, owner client.FieldOwner, object client.Object, previous, status *S) error {
	if equality.Semantic.DeepEqual(previous, status) {
		return nil
	}
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(status)
	if err != nil {
		return fmt.Errorf("render the status of %s: %w", client.ObjectKeyFromObject(object), err)
	}
	kind, err := apiutil.GVKForObject(object, c.Scheme())
	if err != nil {
		return fmt.Errorf("find the kind of %s: %w", client.ObjectKeyFromObject(object), err)
	}
	applied := &unstructured.Unstructured{Object: map[string]any{"status": fields}}
	applied.SetGroupVersionKind(kind)
	applied.SetNamespace(object.GetNamespace())
	applied.SetName(object.GetName())
	applied.SetUID(object.GetUID())
	applied.SetResourceVersion(object.GetResourceVersion())
	err = c.Status().Apply(ctx, client.ApplyConfigurationFromUnstructured(applied), owner, client.ForceOwnership)
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("apply the status of %s: %w", client.ObjectKeyFromObject(object), err)
	}
	object.SetResourceVersion(applied.GetResourceVersion())
	return nil
}

// MergePatch is a client.Patch with the content of a JSON merge patch. A nil value removes a field.
type MergePatch map[string]any

// Type implements client.Patch.
func (MergePatch) Type() types.PatchType { return types.MergePatchType }

// Data implements client.Patch.
func (p MergePatch) Data(client.Object) ([]byte, error) { return json.Marshal(p) }
