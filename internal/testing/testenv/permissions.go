// SPDX-License-Identifier: Apache-2.0

package testenv

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// permissionsTimeout is reached only if a permission never takes effect.
const permissionsTimeout = time.Minute

// ServiceAccountUser returns the user name of a ServiceAccount.
func ServiceAccountUser(namespace, name string) string {
	return "system:serviceaccount:" + namespace + ":" + name
}

// WaitForPermissions waits until a user has every rule of the roles that are bound to the user's
// name. Call it after a change of roles or bindings, which the authorizer reads from a cache.
// It does not wait for a permission to end. An aggregated role needs its controller to run.
//
// The administrator sends the reviews, so the audit log gets no call by the user.
func (e *Env) WaitForPermissions(ctx context.Context, user string) error {
	bindings, err := e.bindingsOf(ctx, user)
	if err != nil {
		return err
	}
	for _, binding := range bindings {
		rules, err := e.rulesOf(ctx, binding)
		if err != nil {
			return fmt.Errorf("reading the role of binding %s: %w", binding.Name, err)
		}
		for _, rule := range rules {
			for _, request := range requestsFor(rule, binding.Namespace) {
				request.User = user
				if err := e.waitUntilAllowed(ctx, request); err != nil {
					return fmt.Errorf("waiting until binding %s gives %s the rule %s: %w", binding.Name, user, &rule, err)
				}
			}
		}
	}
	return nil
}

// bindingsOf returns the bindings that name a user. A ClusterRoleBinding is returned as a
// RoleBinding without a namespace.
func (e *Env) bindingsOf(ctx context.Context, user string) ([]rbacv1.RoleBinding, error) {
	var namespaced rbacv1.RoleBindingList
	var clusterWide rbacv1.ClusterRoleBindingList
	for _, list := range []client.ObjectList{&namespaced, &clusterWide} {
		if err := e.Client.List(ctx, list); err != nil {
			return nil, fmt.Errorf("listing bindings: %w", err)
		}
	}
	bindings := namespaced.Items
	for _, binding := range clusterWide.Items {
		bindings = append(bindings, rbacv1.RoleBinding(binding))
	}
	isUser := func(subject rbacv1.Subject) bool {
		if subject.Kind == rbacv1.ServiceAccountKind {
			return ServiceAccountUser(subject.Namespace, subject.Name) == user
		}
		return subject.Kind == rbacv1.UserKind && subject.Name == user
	}
	bindings = slices.DeleteFunc(bindings, func(binding rbacv1.RoleBinding) bool { return !slices.ContainsFunc(binding.Subjects, isUser) })
	if len(bindings) == 0 {
		return nil, fmt.Errorf("no binding names the user %s", user)
	}
	return bindings, nil
}

func (e *Env) rulesOf(ctx context.Context, binding rbacv1.RoleBinding) ([]rbacv1.PolicyRule, error) {
	if binding.RoleRef.Kind == "Role" {
		var role rbacv1.Role
		err := e.Client.Get(ctx, client.ObjectKey{Namespace: binding.Namespace, Name: binding.RoleRef.Name}, &role)
		return role.Rules, err
	}
	var role rbacv1.ClusterRole
	if err := e.Client.Get(ctx, client.ObjectKey{Name: binding.RoleRef.Name}, &role); err != nil {
		return nil, err
	}
	return e.aggregatedRules(ctx, role)
}

// aggregatedRules returns the rules that a ClusterRole has once its aggregation is complete.
func (e *Env) aggregatedRules(ctx context.Context, role rbacv1.ClusterRole) ([]rbacv1.PolicyRule, error) {
	if role.AggregationRule == nil {
		return role.Rules, nil
	}
	var rules []rbacv1.PolicyRule
	for _, labels := range role.AggregationRule.ClusterRoleSelectors {
		selector, err := metav1.LabelSelectorAsSelector(&labels)
		if err != nil {
			return nil, err
		}
		var parts rbacv1.ClusterRoleList
		if err := e.Client.List(ctx, &parts, client.MatchingLabelsSelector{Selector: selector}); err != nil {
			return nil, err
		}
		for _, part := range parts.Items {
			partRules, err := e.aggregatedRules(ctx, part)
			if err != nil {
				return nil, err
			}
			rules = append(rules, partRules...)
		}
	}
	return rules, nil
}

// requestsFor returns every request that a rule allows in a namespace, or in the whole cluster if
// the namespace is empty.
func requestsFor(rule rbacv1.PolicyRule, namespace string) []authorizationv1.SubjectAccessReviewSpec {
	names := rule.ResourceNames
	if len(names) == 0 {
		names = []string{""}
	}
	var requests []authorizationv1.SubjectAccessReviewSpec
	for _, verb := range rule.Verbs {
		for _, group := range rule.APIGroups {
			for _, path := range rule.Resources {
				resource, subresource, _ := strings.Cut(path, "/")
				for _, name := range names {
					requests = append(requests, authorizationv1.SubjectAccessReviewSpec{ResourceAttributes: &authorizationv1.ResourceAttributes{
						Namespace: namespace, Verb: verb, Group: group, Resource: resource, Subresource: subresource, Name: name,
					}})
				}
			}
		}
		// Only a ClusterRoleBinding grants URLs.
		if namespace != "" {
			continue
		}
		for _, url := range rule.NonResourceURLs {
			requests = append(requests, authorizationv1.SubjectAccessReviewSpec{
				NonResourceAttributes: &authorizationv1.NonResourceAttributes{Verb: verb, Path: url},
			})
		}
	}
	return requests
}

func (e *Env) waitUntilAllowed(ctx context.Context, request authorizationv1.SubjectAccessReviewSpec) error {
	return wait.PollUntilContextTimeout(ctx, 20*time.Millisecond, permissionsTimeout, true, func(ctx context.Context) (bool, error) {
		review := &authorizationv1.SubjectAccessReview{Spec: request}
		err := e.Client.Create(ctx, review)
		return review.Status.Allowed, err
	})
}
