// SPDX-License-Identifier: Apache-2.0

// Package objects reads and changes the objects of a move's namespace. It records what it creates, and how the
// owner's objects were before a change.
package objects

import (
	"context"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/cli/await"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/record"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/sequence"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
)

// Kinds holds the kind of each setup.Ref.
var Kinds = map[string]schema.GroupVersionKind{
	setup.Secret: corev1.SchemeGroupVersion.WithKind("Secret"), setup.ConfigMap: corev1.SchemeGroupVersion.WithKind("ConfigMap"),
	setup.Claim: corev1.SchemeGroupVersion.WithKind("PersistentVolumeClaim"), setup.Service: corev1.SchemeGroupVersion.WithKind("Service"),
	setup.Namespace: corev1.SchemeGroupVersion.WithKind("Namespace"),
	"deployment":    appsv1.SchemeGroupVersion.WithKind("Deployment"), "statefulset": appsv1.SchemeGroupVersion.WithKind("StatefulSet"),
}

// Cluster is the namespace of a move.
type Cluster struct {
	Client *cluster.Client
	Record *record.Record
	// Timeout limits each wait.
	Timeout time.Duration
}

// Get returns nil for an object that does not exist.
func Get[T any, P interface {
	*T
	client.Object
}](ctx context.Context, c *Cluster, noun, name string) (*T, error) {
	return observe.Get[T, P](ctx, c.Client, noun, client.ObjectKey{Namespace: c.Client.Namespace, Name: name})
}

// Save writes the record.
func (c *Cluster) Save(ctx context.Context) error { return c.Record.Save(ctx, c.Client) }

// Object returns an object that has only its kind and its name.
func (c *Cluster) Object(ref setup.Ref) *unstructured.Unstructured {
	object := &unstructured.Unstructured{}
	object.SetGroupVersionKind(Kinds[ref.Kind])
	if object.SetName(ref.Name); ref.Kind != setup.Namespace {
		object.SetNamespace(c.Client.Namespace)
	}
	return object
}

// Reread returns the cluster's version of an object. After an error, that is empty but not nil.
func (c *Cluster) Reread(ctx context.Context, object client.Object) (*unstructured.Unstructured, error) {
	current, kind := &unstructured.Unstructured{}, object.GetObjectKind().GroupVersionKind()
	current.SetGroupVersionKind(kind)
	return current, sequence.Wrapf(c.Client.Get(ctx, client.ObjectKeyFromObject(object), current), "reading the %s %s", kind.Kind, object.GetName())
}

// Read is Reread for a Ref.
func (c *Cluster) Read(ctx context.Context, ref setup.Ref) (*unstructured.Unstructured, error) {
	return c.Reread(ctx, c.Object(ref))
}

// LacksNamespace allows for an owner who may not read the Namespace itself.
func (c *Cluster) LacksNamespace(ctx context.Context) (bool, error) {
	_, err := c.Read(ctx, setup.Ref{Kind: setup.Namespace, Name: c.Client.Namespace})
	if apierrors.IsForbidden(err) {
		return false, nil
	}
	return apierrors.IsNotFound(err), client.IgnoreNotFound(err)
}

// Until polls for at most the Timeout.
func (c *Cluster) Until(ctx context.Context, what string, holds func(context.Context) (bool, error)) error {
	err := wait.PollUntilContextTimeout(ctx, await.PollInterval, c.Timeout, true, func(context.Context) (bool, error) { return holds(ctx) })
	if wait.Interrupted(err) {
		return fmt.Errorf("stopped waiting for %s", what)
	}
	return err
}

// AwaitDeletion returns at once for an object that is not being deleted.
func (c *Cluster) AwaitDeletion(ctx context.Context, object *unstructured.Unstructured) error {
	return c.Until(ctx, "the deletion of "+object.GetName(), func(ctx context.Context) (bool, error) {
		current, err := c.Reread(ctx, object)
		return current.GetDeletionTimestamp() == nil, client.IgnoreNotFound(err)
	})
}
