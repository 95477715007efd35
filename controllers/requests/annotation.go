// SPDX-License-Identifier: Apache-2.0

package requests

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/retirement"
)

// SetupWithManager registers the controller for the Servers that have the annotation
// v1alpha1.AnnotationRetire.
func (h *Handler) SetupWithManager(mgr ctrl.Manager) error {
	annotated := predicate.NewPredicateFuncs(func(server client.Object) bool {
		_, found := server.GetAnnotations()[v1alpha1.AnnotationRetire]
		return found
	})
	err := ctrl.NewControllerManagedBy(mgr).
		For(&v1alpha1.Server{}, builder.WithPredicates(annotated)).
		WithOptions(kube.ControllerOptions()).
		Named("retirement").
		Complete(reconcile.AsReconciler(mgr.GetClient(), h))
	return kube.Wrap(err, "set up the retirement controller")
}

// Reconcile handles the request in a Server's annotation. One patch applies the result and removes
// the annotation, so a request is handled once, and its sender can see that it was handled.
func (h *Handler) Reconcile(ctx context.Context, server *v1alpha1.Server) (ctrl.Result, error) {
	value, found := server.Annotations[v1alpha1.AnnotationRetire]
	if !found {
		return ctrl.Result{}, nil
	}
	var group v1alpha1.ServerGroup
	err := h.Client.Get(ctx, client.ObjectKey{Namespace: server.Namespace, Name: server.Spec.GroupRef.Name}, &group)
	if err != nil {
		// The group may only be missing from the cache. Otherwise the Server is about to be deleted.
		return retryIfStale(err)
	}
	request := retirement.Request(value)
	decision := retirement.Decide(request, server, &group)
	if err := h.setRetirement(ctx, server, decision.Next, v1alpha1.AnnotationRetire); err != nil {
		return retryIfStale(err)
	}
	switch denial := decision.Denial; {
	case denial != nil:
		refusedEvent.RecordForPart(ctx, h.Events, &group, refusalRef(server, v1alpha1.AnnotationRetire, denial.Cause),
			fmt.Sprintf("a user annotated server %s: %s", server.Name, denial.Message))
	case decision.Next != retirement.StateOf(server):
		eventFor(request).RecordForPart(ctx, h.Events, &group, serverRef(server, "metadata.annotations"),
			fmt.Sprintf("a user requested this for server %s with the %s annotation", server.Name, v1alpha1.AnnotationRetire))
	}
	return ctrl.Result{}, nil
}

// retryIfStale retries quietly after an error that a stale cache explains.
func retryIfStale(err error) (ctrl.Result, error) {
	if apierrors.IsConflict(err) || apierrors.IsNotFound(err) {
		return ctrl.Result{RequeueAfter: result.StaleCacheDelay}, nil
	}
	return ctrl.Result{}, fmt.Errorf("handle the %s annotation: %w", v1alpha1.AnnotationRetire, err)
}
