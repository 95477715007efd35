// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"context"
	"fmt"
	"iter"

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

// AnyOnLeavingNode reports whether one of the pods is on a node that exists and is leaving. Unlike
// Nodes, its cost does not depend on the size of the cluster. The reader must be a cache.
func AnyOnLeavingNode(ctx context.Context, reader client.Reader, pods iter.Seq[*corev1.Pod], drainTaints []string) (bool, error) {
	// One variable serves all reads, because a Node is large.
	var node corev1.Node
	for pod := range pods {
		name := pod.Spec.NodeName
		if name == "" || name == node.Name {
			continue
		}
		node = corev1.Node{}
		err := reader.Get(ctx, client.ObjectKey{Name: name}, &node, client.UnsafeDisableDeepCopy)
		if client.IgnoreNotFound(err) != nil {
			return false, fmt.Errorf("read node %s: %w", name, err)
		}
		if nodes.Leaving(&node, drainTaints) {
			return true, nil
		}
	}
	return false, nil
}
