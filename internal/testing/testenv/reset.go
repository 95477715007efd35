// SPDX-License-Identifier: Apache-2.0

package testenv

import (
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/discovery"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// clusterKinds are the kinds without a namespace that Reset deletes.
var clusterKinds = []string{"Node", "PersistentVolume", "StorageClass"}

// Checkpoint names the objects that Reset keeps.
type Checkpoint struct {
	kinds []schema.GroupVersionKind
	kept  sets.Set[types.UID]
}

// Checkpoint records the objects that exist now.
func (e *Env) Checkpoint(t testing.TB) Checkpoint {
	t.Helper()
	groups, err := discovery.NewDiscoveryClientForConfigOrDie(e.Config).ServerPreferredResources()
	if err != nil {
		t.Fatalf("listing the kinds: %v", err)
	}
	checkpoint := Checkpoint{kept: sets.New[types.UID]()}
	for _, group := range discovery.FilteredBy(discovery.SupportsAllVerbs{Verbs: []string{"list", "delete"}}, groups) {
		for _, resource := range group.APIResources {
			// Endpoints are deprecated, and each request for them logs a warning.
			if resource.Namespaced && resource.Kind != "Endpoints" || slices.Contains(clusterKinds, resource.Kind) {
				checkpoint.kinds = append(checkpoint.kinds, schema.FromAPIVersionAndKind(group.GroupVersion, resource.Kind))
			}
		}
	}
	for _, kind := range checkpoint.kinds {
		for _, object := range e.listOwn(t, kind) {
			checkpoint.kept.Insert(object.UID)
		}
	}
	return checkpoint
}

// Reset lets the next test use this API server, which is much faster than starting another one.
// It deletes the objects in namespaces and those of clusterKinds that are newer than the checkpoint.
// The namespaces themselves stay. No controller may be running.
func (e *Env) Reset(t testing.TB, checkpoint Checkpoint) {
	t.Helper()
	for _, kind := range checkpoint.kinds {
		for _, object := range e.listOwn(t, kind) {
			if !checkpoint.kept.Has(object.UID) {
				e.forceDelete(t, &object)
			}
		}
	}
	e.resetAt = clock.RealClock{}.Now()
}

// listOwn returns the objects of a kind, except those in the namespaces of Kubernetes.
func (e *Env) listOwn(t testing.TB, kind schema.GroupVersionKind) []metav1.PartialObjectMetadata {
	t.Helper()
	var list metav1.PartialObjectMetadataList
	list.SetGroupVersionKind(kind)
	if err := e.Client.List(t.Context(), &list); err != nil {
		t.Fatalf("listing %s objects: %v", kind.Kind, err)
	}
	for i := range list.Items {
		list.Items[i].SetGroupVersionKind(kind)
	}
	return slices.DeleteFunc(list.Items, func(object metav1.PartialObjectMetadata) bool {
		return object.Namespace == metav1.NamespaceDefault || strings.HasPrefix(object.Namespace, "kube-")
	})
}

func (e *Env) forceDelete(t testing.TB, object *metav1.PartialObjectMetadata) {
	t.Helper()
	var err error
	if len(object.Finalizers) > 0 {
		err = e.Client.Patch(t.Context(), object, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`)))
	}
	if err == nil {
		err = e.Client.Delete(t.Context(), object, client.GracePeriodSeconds(0), client.PropagationPolicy(metav1.DeletePropagationBackground))
	}
	if client.IgnoreNotFound(err) != nil {
		t.Fatalf("deleting %s %s: %v", object.Kind, client.ObjectKeyFromObject(object), err)
	}
}
