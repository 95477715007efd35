// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/manager/observe/nodes"
)

// Nodes returns a view of the cluster's nodes. drainTaints are additional taint keys that mark a
// node as leaving. The reader must be a cache.
func Nodes(ctx context.Context, reader client.Reader, drainTaints []string) (nodes.View, error) {
	var list corev1.NodeList
	// Skip the deep copy, because the view is read-only and a cluster can have thousands of nodes.
	if err := reader.List(ctx, &list, client.UnsafeDisableDeepCopy); err != nil {
		return nodes.View{}, fmt.Errorf("list nodes: %w", err)
	}
	return nodes.NewView(list.Items, drainTaints), nil
}

// NodeLeaving reports whether one node is leaving. It is false for a node that does not exist. Unlike
// Nodes, its cost does not depend on the size of the cluster. The reader must be a cache.
func NodeLeaving(ctx context.Context, reader client.Reader, name string, drainTaints []string) (bool, error) {
	if name == "" {
		return false, nil
	}
	var node corev1.Node
	if err := reader.Get(ctx, client.ObjectKey{Name: name}, &node, client.UnsafeDisableDeepCopy); client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("read node %s: %w", name, err)
	}
	return nodes.Leaving(&node, drainTaints), nil
}
