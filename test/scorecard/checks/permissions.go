// SPDX-License-Identifier: Apache-2.0

package checks

import (
	"fmt"
	"slices"

	"github.com/operator-framework/api/pkg/manifests"
	olm "github.com/operator-framework/api/pkg/operators/v1alpha1"
	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/spawnery/spawnery-operator/internal/rbacaudit"
)

const managerAccount = "spawnery-manager"

// claimVerbs lacks delete and update, because the manager must never remove a world. The list is
// repeated here so that a change to rbacaudit alone does not pass.
var claimVerbs = []string{"create", "get", "list", "patch", "watch"}

// Permissions checks that the CSV grants exactly the permissions in rbacaudit, only to the manager,
// and exactly five verbs on claims.
func Permissions(bundle *manifests.Bundle) []string {
	var problems []string
	for _, permission := range allPermissions(bundle) {
		if permission.ServiceAccountName != managerAccount {
			problems = append(problems, fmt.Sprintf("permissions are granted to the account %q, want only %s", permission.ServiceAccountName, managerAccount))
		}
		for _, rule := range permission.Rules {
			for _, url := range rule.NonResourceURLs {
				problems = append(problems, "granted and not required: the URL "+url)
			}
		}
	}
	granted, required := Grants(bundle), requiredGrants()
	for _, grant := range rbacaudit.Without(required, granted) {
		problems = append(problems, fmt.Sprintf("required and not granted: %s", grant))
	}
	for _, grant := range rbacaudit.Without(granted, required) {
		problems = append(problems, fmt.Sprintf("granted and not required: %s", grant))
	}
	var verbs []string
	for _, grant := range granted {
		if grant.Resource == "persistentvolumeclaims" {
			verbs = append(verbs, grant.Verb)
		}
	}
	if !slices.Equal(verbs, claimVerbs) {
		problems = append(problems, fmt.Sprintf("the verbs on claims are %v, want exactly %v", verbs, claimVerbs))
	}
	return problems
}

// Grants returns what OLM grants for a bundle, sorted. All grants are cluster-wide, because OLM
// turns Roles into ClusterRoles for an operator that watches all namespaces.
func Grants(bundle *manifests.Bundle) []rbacaudit.Grant {
	var rules []rbacv1.PolicyRule
	for _, permission := range allPermissions(bundle) {
		rules = append(rules, permission.Rules...)
	}
	return rbacaudit.RoleGrants(rbacaudit.Cluster, rules)
}

func requiredGrants() []rbacaudit.Grant {
	permissions := rbacaudit.Required()
	for i := range permissions {
		permissions[i].Scope = rbacaudit.Cluster
	}
	return rbacaudit.Grants(permissions)
}

func allPermissions(bundle *manifests.Bundle) []olm.StrategyDeploymentPermissions {
	install := bundle.CSV.Spec.InstallStrategy.StrategySpec
	return slices.Concat(install.Permissions, install.ClusterPermissions)
}
