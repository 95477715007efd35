// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// AssignmentsUnavailable explains why no private world runs or is assigned while the kind is missing.
const AssignmentsUnavailable = "the manager cannot read WorldAssignments; apply the CRDs and the manager's role of this version"

// Assignments reads the kind WorldAssignment, which may be missing at first. The zero value is for a kind
// that is available.
type Assignments struct{ lateKind }

// FindAssignments is like FindExternalServers.
func FindAssignments(ctx context.Context, mgr ctrl.Manager, namespaces []string, clk clock.WithTicker) (Assignments, error) {
	kind, err := findKind(ctx, mgr, &kindSearch{plural: "WorldAssignments", empty: &v1alpha1.WorldAssignmentList{}, namespaces: namespaces, clock: clk})
	return Assignments{kind}, err
}

// Get returns the assignment of a world, or nil.
func (a Assignments) Get(ctx context.Context, reader client.Reader, world client.ObjectKey) (*v1alpha1.WorldAssignment, error) {
	if !a.Available() {
		return nil, nil
	}
	var assignment v1alpha1.WorldAssignment
	if err := reader.Get(ctx, world, &assignment); err != nil {
		return nil, Wrap(client.IgnoreNotFound(err), "read the assignment of %s", world.Name)
	}
	return &assignment, nil
}

// ListWithClaims returns the assignments of a group, and the claims of its namespace. Both share memory
// with the cache and must not be modified.
func (a Assignments) ListWithClaims(
	ctx context.Context, reader client.Reader, group *v1alpha1.ServerGroup,
) ([]v1alpha1.WorldAssignment, []corev1.PersistentVolumeClaim, error) {
	var assignments v1alpha1.WorldAssignmentList
	var claims corev1.PersistentVolumeClaimList
	var err error
	if a.Available() {
		err = reader.List(ctx, &assignments, client.InNamespace(group.Namespace), client.UnsafeDisableDeepCopy)
	}
	if err == nil {
		err = reader.List(ctx, &claims, client.InNamespace(group.Namespace), client.UnsafeDisableDeepCopy)
	}
	own := slices.DeleteFunc(assignments.Items, func(item v1alpha1.WorldAssignment) bool { return item.Spec.GroupRef.Name != group.Name })
	return own, claims.Items, Wrap(err, "list the assignments and claims of group %s", group.Name)
}

// Groups returns the names of the groups that the assignments of a namespace refer to.
func (a Assignments) Groups(ctx context.Context, reader client.Reader, namespace string) ([]string, error) {
	if !a.Available() {
		return nil, nil
	}
	var list v1alpha1.WorldAssignmentList
	err := reader.List(ctx, &list, client.InNamespace(namespace), client.UnsafeDisableDeepCopy)
	names := sets.New[string]()
	for i := range list.Items {
		names.Insert(list.Items[i].Spec.GroupRef.Name)
	}
	return sets.List(names), Wrap(err, "list the assignments of namespace %s", namespace)
}

// WithTitle returns a group's assignments that have a title. Only the API server can select them.
func (Assignments) WithTitle(ctx context.Context, live client.Reader, group *v1alpha1.ServerGroup, title string) ([]v1alpha1.WorldAssignment, error) {
	var list v1alpha1.WorldAssignmentList
	err := live.List(ctx, &list, client.InNamespace(group.Namespace), client.MatchingFields{byGroup: group.Name, "spec.title": title})
	return list.Items, Wrap(err, "look for a title in group %s", group.Name)
}

// Source returns a watch of the kind, which starts as soon as the kind is available.
func (a Assignments) Source(informers cache.Cache, enqueue handler.EventHandler) source.Source {
	return a.delay(source.Kind[client.Object](informers, &v1alpha1.WorldAssignment{}, enqueue))
}
