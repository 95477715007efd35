// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// accessTimeout limits the access check of one namespace.
const accessTimeout = 30 * time.Second

// Namespaces lists the namespaces that the manager watches. An empty list means all namespaces.
type Namespaces []string

// Add adds the names in a comma-separated list. It refuses an empty name, because the cache would
// take that to mean all namespaces.
func (n *Namespaces) Add(list string) error {
	for name := range strings.SplitSeq(list, ",") {
		name = strings.TrimSpace(name)
		if len(validation.IsDNS1123Label(name)) > 0 {
			return fmt.Errorf("%q is not a namespace name; specify namespace names separated by commas, or omit the "+
				"flag to watch all namespaces", name)
		}
		if !slices.Contains(*n, name) {
			*n = append(*n, name)
		}
	}
	return nil
}

// Restrict limits a cache to these namespaces. Cluster-scoped kinds are not affected.
func (n Namespaces) Restrict(options cache.Options) cache.Options {
	if len(n) == 0 {
		return options
	}
	options.DefaultNamespaces = map[string]cache.Config{}
	for _, name := range n {
		options.DefaultNamespaces[name] = cache.Config{}
	}
	return options
}

// checkAccess fails if the manager's role is not bound in one of the namespaces. The cache would
// otherwise never sync, and a manager that looks ready would serve none of its namespaces.
func (n Namespaces) checkAccess(ctx context.Context, live client.Reader) error {
	for _, name := range n {
		limited, cancel := context.WithTimeout(ctx, accessTimeout)
		err := live.List(limited, &v1alpha1.NetworkList{}, client.InNamespace(name), client.Limit(1))
		cancel()
		if apierrors.IsForbidden(err) {
			return fmt.Errorf("no access to namespace %s; bind the manager's role there, or remove "+
				"the namespace from --watch-namespaces: %w", name, err)
		}
		if err != nil {
			return fmt.Errorf("list the Networks in namespace %s: %w", name, err)
		}
	}
	return nil
}
