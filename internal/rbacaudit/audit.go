// SPDX-License-Identifier: Apache-2.0

// Package rbacaudit lists the manager's permissions with a reason for each. Tests compare this list
// with the roles that are generated from the RBAC markers.
package rbacaudit

import (
	"cmp"
	"fmt"
	"slices"

	rbacv1 "k8s.io/api/rbac/v1"
)

// Scope indicates whether a permission applies to the whole cluster or to one namespace.
type Scope string

const (
	// Cluster covers all namespaces and cluster-scoped resources.
	Cluster Scope = "ClusterRole"
	// OwnNamespace covers only the namespace that the manager or the notifier runs in.
	OwnNamespace Scope = "Role"
)

// Permission is an RBAC rule that the manager needs.
type Permission struct {
	// Scope is where the rule applies.
	Scope Scope
	// Group is the API group, or empty for the core group.
	Group string
	// Resource is the resource or resource/subresource.
	Resource string
	// Names restricts the rule to these objects. If empty, it covers all objects.
	Names []string
	// Verbs are the allowed verbs.
	Verbs []string
	// Reason explains why the manager needs the rule, and why other verbs are omitted.
	Reason string
}

// Grant is a single verb on a single resource. Permissions are expanded into grants so that they
// can be compared. Name is empty if the grant covers all objects.
type Grant struct {
	Scope                       Scope
	Group, Resource, Name, Verb string
}

// String formats the grant with the resource in kubectl's notation.
func (g Grant) String() string { return fmt.Sprintf("%s: %s", g.Scope, g.Action()) }

// Action describes the grant without its scope.
func (g Grant) Action() string {
	resource := g.Resource
	if g.Group != "" {
		resource += "." + g.Group
	}
	if g.Name != "" {
		resource += " " + g.Name
	}
	return g.Verb + " " + resource
}

// Grants expands permissions into a sorted list of unique grants.
func Grants(permissions []Permission) []Grant {
	var grants []Grant
	for _, p := range permissions {
		for _, name := range namesOrWildcard(p.Names) {
			for _, verb := range p.Verbs {
				grants = append(grants, Grant{p.Scope, p.Group, p.Resource, name, verb})
			}
		}
	}
	return sortUnique(grants)
}

// RoleGrants expands the rules of a role into a sorted list of unique grants.
func RoleGrants(scope Scope, rules []rbacv1.PolicyRule) []Grant {
	var permissions []Permission
	for _, rule := range rules {
		for _, group := range rule.APIGroups {
			for _, resource := range rule.Resources {
				permissions = append(permissions, Permission{
					Scope: scope, Group: group, Resource: resource,
					Names: rule.ResourceNames, Verbs: rule.Verbs,
				})
			}
		}
	}
	return Grants(permissions)
}

// Without returns the grants that are not in excluded.
func Without(grants, excluded []Grant) []Grant {
	var rest []Grant
	for _, grant := range grants {
		if !slices.Contains(excluded, grant) {
			rest = append(rest, grant)
		}
	}
	return rest
}

func namesOrWildcard(names []string) []string {
	if len(names) == 0 {
		return []string{""}
	}
	return names
}

func sortUnique(grants []Grant) []Grant {
	slices.SortFunc(grants, func(a, b Grant) int {
		return cmp.Or(
			cmp.Compare(a.Scope, b.Scope), cmp.Compare(a.Group, b.Group),
			cmp.Compare(a.Resource, b.Resource), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Verb, b.Verb),
		)
	})
	return slices.Compact(grants)
}
