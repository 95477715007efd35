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
// node as leaving. Frequent callers must pass a cache.
func Nodes(ctx context.Context, reader client.Reader, drainTaints []string) (nodes.View, error) {
	var list corev1.NodeList
	// Skip the deep copy, because the view is read-only and a cluster can have thousands of nodes.
	if err := reader.List(ctx, &list, client.UnsafeDisableDeepCopy); err != nil {
		return nodes.View{}, fmt.Errorf("list nodes: %w", err)
	}
	return nodes.NewView(list.Items, drainTaints), nil
}
