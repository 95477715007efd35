// SPDX-License-Identifier: Apache-2.0

package uninstall

import (
	"context"
	"fmt"
	"slices"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/installation"
	"github.com/spawnery/spawnery-operator/internal/objects/leaderversion"
)

const (
	managerName = "spawnery-manager"
	managerRole = "spawnery-manager-role"
	crdKind     = "CustomResourceDefinition"
)

// The names of the ClusterRoles in config/rbac and config/namespaced.
var (
	managerRoles = []string{managerRole, "spawnery-manager-cluster", "spawnery-manager-namespaced"}
	userRoles    = []string{"spawnery-viewer", "spawnery-editor", "spawnery-booster", "spawnery-admin", "spawnery-metrics-reader"}
)

// existing returns those of the objects that exist.
func (s *survey) existing(ctx context.Context, c client.Reader, objects ...object) ([]object, error) {
	var found []object
	for _, o := range objects {
		kind := o.GroupVersionKind()
		err := c.Get(ctx, client.ObjectKeyFromObject(o), o)
		o.SetGroupVersionKind(kind)
		if err == nil {
			found = append(found, o)
		} else if err := s.optional(err, kind.Kind); err != nil {
			return nil, fmt.Errorf("reading %s: %w", describe(o), err)
		}
	}
	return found, nil
}

func (s *survey) readOwn(ctx context.Context, c *cluster.Client) error {
	account := managerName
	if s.manager != nil {
		account = s.manager.Account()
	}
	objects, err := s.bindingsOf(ctx, c, rbacv1.Subject{Kind: rbacv1.ServiceAccountKind, Namespace: s.namespace, Name: account})
	if err != nil {
		return err
	}
	s.own, err = s.existing(ctx, c, append(objects,
		reference(builtin(rbacv1.GroupName, "Role"), s.namespace, managerRole),
		reference(core("ServiceAccount"), s.namespace, managerName),
		reference(core("Service"), s.namespace, installation.ChannelService),
		reference(core("Service"), s.namespace, "spawnery-metrics"),
		reference(builtin("policy", "PodDisruptionBudget"), s.namespace, managerName),
		reference(builtin("coordination.k8s.io", "Lease"), s.namespace, leaderversion.LeaseName),
	)...)
	if s.manager != nil {
		s.own = append(s.own, deploymentOf(s.manager))
	}
	return err
}

// bindingsOf returns the bindings that give one of the manager's roles to this account alone.
func (s *survey) bindingsOf(ctx context.Context, c client.Reader, account rbacv1.Subject) ([]object, error) {
	var bindings []object
	matches := func(role rbacv1.RoleRef, subjects []rbacv1.Subject) bool {
		return slices.Contains(managerRoles, role.Name) && slices.Equal(subjects, []rbacv1.Subject{account})
	}
	var clusterWide rbacv1.ClusterRoleBindingList
	if err := s.optional(c.List(ctx, &clusterWide), "ClusterRoleBinding"); err != nil {
		return nil, fmt.Errorf("listing ClusterRoleBindings: %w", err)
	}
	for _, binding := range clusterWide.Items {
		if matches(binding.RoleRef, binding.Subjects) {
			bindings = append(bindings, reference(builtin(rbacv1.GroupName, "ClusterRoleBinding"), "", binding.Name))
		}
	}
	for _, namespace := range slices.Compact(slices.Sorted(slices.Values(append([]string{s.namespace}, s.watched...)))) {
		var local rbacv1.RoleBindingList
		if err := s.optional(c.List(ctx, &local, client.InNamespace(namespace)), "RoleBinding"); err != nil {
			return nil, fmt.Errorf("listing RoleBindings: %w", err)
		}
		for _, binding := range local.Items {
			if matches(binding.RoleRef, binding.Subjects) {
				bindings = append(bindings, reference(builtin(rbacv1.GroupName, "RoleBinding"), namespace, binding.Name))
			}
		}
	}
	return bindings, nil
}

func (s *survey) readShared(ctx context.Context, c *cluster.Client) error {
	if s.sharedWith = s.otherUsers(ctx, c); s.sharedWith != "" {
		return nil
	}
	crds, err := list(ctx, c, nil, builtin("apiextensions.k8s.io", crdKind))
	if err := s.optional(err, crdKind); err != nil {
		return err
	}
	objects := []object{
		reference(builtin("admissionregistration.k8s.io", "ValidatingAdmissionPolicyBinding"), "", "spawnery-claims"),
		reference(builtin("admissionregistration.k8s.io", "ValidatingAdmissionPolicy"), "", "spawnery-claims"),
	}
	for _, name := range slices.Concat(managerRoles, userRoles) {
		objects = append(objects, reference(builtin(rbacv1.GroupName, "ClusterRole"), "", name))
	}
	objects, err = s.existing(ctx, c, objects...)
	s.shared = append(where(crds, func(crd object) bool { return schema.ParseGroupResource(crd.Name).Group == v1alpha1.GroupName }), objects...)
	return err
}

// otherUsers says who else needs the shared objects, or may need them.
func (s *survey) otherUsers(ctx context.Context, c client.Reader) string {
	if s.Gap != "" {
		return string(s.Gap) + ", so other managers may use them"
	}
	for _, manager := range s.Managers {
		if manager != s.manager {
			return "the manager in namespace " + manager.Namespace + " uses them"
		}
	}
	if len(s.watched) == 0 {
		return ""
	}
	all, err := listNetworks(ctx, c, nil)
	if err != nil {
		return "other namespaces may use them (" + err.Error() + ")"
	}
	for _, o := range all {
		if !slices.Contains(s.watched, o.Namespace) {
			return describe(o) + " is outside the watched namespaces and needs these shared objects"
		}
	}
	return ""
}
