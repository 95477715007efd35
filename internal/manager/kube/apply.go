// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"encoding/json"
	"fmt"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"

	"github.com/spawnery/spawnery-operator/internal/decoding"
)

// ApplyStatus applies the complete status of object, so unset fields are removed. It does nothing
// if status equals previous or the object no longer exists. It returns a Conflict if the object has
// changed since it was read, so that an outdated status cannot overwrite a newer status. After
// a write, object has the new resource version.
func ApplyStatus[S any](ctx context.Context, c client.Client, owner client.FieldOwner, object client.Object, previous, status *S) error {
	if equality.Semantic.DeepEqual(previous, status) {
		return nil
	}
	fields, err := json.Marshal(status)
	if err != nil {
		return fmt.Errorf("render the status of %s: %w", client.ObjectKeyFromObject(object), err)
	}
	kind, err := apiutil.GVKForObject(object, c.Scheme())
	if err != nil {
		return fmt.Errorf("find the kind of %s: %w", client.ObjectKeyFromObject(object), err)
	}
	applied := &statusApply{APIVersion: kind.GroupVersion().String(), Kind: kind.Kind, Status: fields, Metadata: applyMetadata{
		Namespace: object.GetNamespace(), Name: object.GetName(), UID: object.GetUID(), ResourceVersion: object.GetResourceVersion(),
	}}
	err = c.Status().Apply(decoding.WithoutRepair(ctx), applied, owner, client.ForceOwnership)
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("apply the status of %s: %w", client.ObjectKeyFromObject(object), err)
	}
	object.SetResourceVersion(applied.Metadata.ResourceVersion)
	return nil
}

// statusApply is the apply configuration of any status. The response is decoded into it too, which skips
// the spec and the managed fields (sigs.k8s.io/controller-runtime v0.25.2, pkg/client/typed_client.go).
type statusApply struct {
	APIVersion string          `json:"apiVersion"`
	Kind       string          `json:"kind"`
	Metadata   applyMetadata   `json:"metadata"`
	Status     json.RawMessage `json:"status"`
}

type applyMetadata struct {
	Namespace       string    `json:"namespace,omitempty"`
	Name            string    `json:"name"`
	UID             types.UID `json:"uid,omitempty"`
	ResourceVersion string    `json:"resourceVersion,omitempty"`
}

// IsApplyConfiguration implements runtime.ApplyConfiguration.
func (*statusApply) IsApplyConfiguration() {}

// GetAPIVersion tells the client where to send the request.
func (a *statusApply) GetAPIVersion() *string { return &a.APIVersion }

// GetKind tells the client where to send the request.
func (a *statusApply) GetKind() *string { return &a.Kind }

// GetNamespace tells the client where to send the request.
func (a *statusApply) GetNamespace() *string { return &a.Metadata.Namespace }

// GetName tells the client where to send the request.
func (a *statusApply) GetName() *string { return &a.Metadata.Name }

// MergePatch is a client.Patch with the content of a JSON merge patch. A nil value removes a field.
type MergePatch map[string]any

// Type implements client.Patch.
func (MergePatch) Type() types.PatchType { return types.MergePatchType }

// Data implements client.Patch.
func (p MergePatch) Data(client.Object) ([]byte, error) { return json.Marshal(p) }
