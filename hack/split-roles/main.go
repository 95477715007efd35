// SPDX-License-Identifier: Apache-2.0

// Command split-roles splits the manager's ClusterRole into one for cluster-scoped resources and one
// for namespaced resources. A manager that watches only named namespaces is bound to these two.
//
//	split-roles config/rbac/role.yaml config/namespaced/cluster/roles.yaml
package main

import (
	"fmt"
	"os"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/internal/rbacaudit"
)

func main() {
	if err := run(os.Args[1], os.Args[2]); err != nil {
		fmt.Fprintln(os.Stderr, "split-roles:", err)
		os.Exit(1)
	}
}

func run(source, target string) error {
	role, err := readClusterRole(source)
	if err != nil {
		return err
	}
	cluster, namespaced := *role, *role
	cluster.Name, namespaced.Name = "spawnery-manager-cluster", "spawnery-manager-namespaced"
	cluster.Rules, namespaced.Rules = split(role.Rules)
	documents := []string{"# Generated from " + source + " by make manifests.\n"}
	for _, part := range []rbacv1.ClusterRole{cluster, namespaced} {
		document, err := yaml.Marshal(part)
		if err != nil {
			return fmt.Errorf("encoding %s: %w", part.Name, err)
		}
		documents = append(documents, string(document))
	}
	if err := os.WriteFile(target, []byte(strings.Join(documents, "---\n")), 0o644); err != nil {
		return fmt.Errorf("writing the roles: %w", err)
	}
	return nil
}

func readClusterRole(file string) (*rbacv1.ClusterRole, error) {
	content, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("reading the roles: %w", err)
	}
	for document := range strings.SplitSeq(string(content), "\n---\n") {
		var role rbacv1.ClusterRole
		if err := yaml.Unmarshal([]byte(document), &role); err != nil {
			return nil, fmt.Errorf("parsing %s: %w", file, err)
		}
		if role.Kind == "ClusterRole" {
			return &role, nil
		}
	}
	return nil, fmt.Errorf("%s has no ClusterRole", file)
}

// split returns the cluster-scoped rules and the namespaced rules. One rule can have both kinds,
// because controller-gen merges rules that have the same verbs.
func split(rules []rbacv1.PolicyRule) ([]rbacv1.PolicyRule, []rbacv1.PolicyRule) {
	var cluster, namespaced []rbacv1.PolicyRule
	for _, rule := range rules {
		for _, group := range rule.APIGroups {
			for _, resource := range rule.Resources {
				part := rule
				part.APIGroups, part.Resources = []string{group}, []string{resource}
				if rbacaudit.IsClusterScoped(group, resource) {
					cluster = append(cluster, part)
				} else {
					namespaced = append(namespaced, part)
				}
			}
		}
	}
	return cluster, namespaced
}
