// SPDX-License-Identifier: Apache-2.0

// Package live reads claims and the pods that use them from a cluster. It only gets and lists objects.
package live

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// List lists the claims, Servers and ServerGroups of a namespace, or of all namespaces if namespace
// is empty. Claims are listed first, so that the group of every listed claim appears in the later
// list.
func List(ctx context.Context, reader client.Reader, namespace string, options ...client.ListOption) (claims.Input, error) {
	var claimList corev1.PersistentVolumeClaimList
	var servers v1alpha1.ServerList
	var groups v1alpha1.ServerGroupList
	options = append(options, client.InNamespace(namespace))
	for _, list := range []struct {
		into    client.ObjectList
		name    string
		options []client.ListOption
	}{
		{&claimList, "persistentvolumeclaims", append(options, client.MatchingLabels(naming.ManagedLabels()))},
		{&servers, "servers.spawnery.cloud", options},
		{&groups, "servergroups.spawnery.cloud", options},
	} {
		if err := reader.List(ctx, list.into, list.options...); err != nil {
			return claims.Input{}, fmt.Errorf("listing %s in %s: %w", list.name, DescribeScope(namespace), err)
		}
	}
	return claims.Input{Claims: claimList.Items, Servers: servers.Items, Groups: groups.Items}, nil
}

// DescribeScope describes a namespace for messages. An empty name means all namespaces.
func DescribeScope(namespace string) string {
	if namespace == "" {
		return "any namespace"
	}
	return "namespace " + namespace
}

// Inventory reads and classifies the claims. Its errors are written for users and suggest a remedy.
func Inventory(ctx context.Context, reader client.Reader, namespace string) (claims.Inventory, error) {
	in, err := List(ctx, reader, namespace)
	switch {
	case apimeta.IsNoMatchError(err):
		return claims.Inventory{}, fmt.Errorf("cannot determine which claims are needed, because the Spawnery CRDs are not installed; "+
			"install them, or list all claims that the operator created with \"kubectl get pvc -A -l %s=%s\": %w", naming.LabelManagedBy, naming.ManagedBy, err)
	case apierrors.IsForbidden(err):
		return claims.Inventory{}, fmt.Errorf("missing permissions; bind the ClusterRole view with %s: %w", requiredBinding(namespace), err)
	case err != nil:
		return claims.Inventory{}, err
	}
	inventory := claims.Classify(in)
	if namespace == "" || len(inventory.Claims)+len(inventory.Waiting) > 0 {
		return inventory, nil
	}
	// Listing in a namespace that does not exist returns an empty list, so check that the namespace
	// exists. If the user has no permission to get namespaces, return the empty inventory.
	err = reader.Get(ctx, client.ObjectKey{Name: namespace}, &corev1.Namespace{})
	if apierrors.IsNotFound(err) {
		return claims.Inventory{}, fmt.Errorf("namespace %s does not exist", namespace)
	}
	if err != nil && !apierrors.IsForbidden(err) {
		return claims.Inventory{}, fmt.Errorf("getting namespace %s: %w", namespace, err)
	}
	return inventory, nil
}

func requiredBinding(namespace string) string {
	if namespace == "" {
		return "a ClusterRoleBinding"
	}
	return "a RoleBinding in namespace " + namespace
}
