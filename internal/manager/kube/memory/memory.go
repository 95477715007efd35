// SPDX-License-Identifier: Apache-2.0

// Package memory holds what a controller remembers about each of its objects between reconciles.
package memory

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/spawnery/spawnery-operator/internal/manager/kube/syncmap"
)

// Store has one T for each object. A T belongs to one UID, so a recreated object starts with a zero T.
// The zero value is ready to use.
//
// The reconciles of one name never overlap, so only the fields that watch handlers use need a lock.
type Store[T any] struct {
	entries syncmap.Map[types.NamespacedName, entry[T]]
}

type entry[T any] struct {
	uid    types.UID
	memory *T
}

// Of returns the memory of an object. Only that object's reconcile may call it.
func (s *Store[T]) Of(object client.Object) *T {
	name := client.ObjectKeyFromObject(object)
	known, ok := s.entries.Get(name)
	if !ok || known.uid != object.GetUID() {
		known = entry[T]{object.GetUID(), new(T)}
		s.entries.Set(name, known)
	}
	return known.memory
}

// Find returns the memory of the object that was last reconciled under a name, or nil. It is for watch handlers.
func (s *Store[T]) Find(name types.NamespacedName) *T {
	known, _ := s.entries.Get(name)
	return known.memory
}

// Forget drops the memory of a deleted object.
func (s *Store[T]) Forget(name types.NamespacedName) { s.entries.Delete(name) }

// Reconciler is like reconcile.AsReconciler, and forgets an object that is gone. Every deletion causes
// such a reconcile, also one without a finalizer. A watch handler would be too early, because a reconcile
// that has already read the object could create its memory again.
func Reconciler[T, O any, P interface {
	*O
	client.Object
}](store *Store[T], cache client.Reader, inner func(context.Context, P) (reconcile.Result, error), options ...client.GetOption) reconcile.Reconciler {
	return reconcile.Func(func(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
		object := P(new(O))
		err := cache.Get(ctx, request.NamespacedName, object, options...)
		if err == nil {
			return inner(ctx, object)
		}
		if apierrors.IsNotFound(err) {
			store.Forget(request.NamespacedName)
		}
		return reconcile.Result{}, client.IgnoreNotFound(err)
	})
}
