// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/observe/nodes"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// nodeState returns whether a server can move off its leaving node. A world's next pod uses the current spec.
func (o observation) nodeState(
	view nodes.View, group *v1alpha1.ServerGroup, pod *corev1.Pod, volume *corev1.VolumeNodeAffinity,
) model.NodeState {
	if !group.IsEphemeral() && o.Network != nil {
		return view.StateForWorld(pod, podspec.WithScheduling(pod, podspec.ResolveServer(o.Network, group)), volume)
	}
	return view.StateFor(pod, volume)
}
