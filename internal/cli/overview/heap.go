// SPDX-License-Identifier: Apache-2.0

package overview

import (
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

const reasonHeapAboveLimit = "HeapAboveLimit"

// NetworkOf returns the Network of a group, or nil.
func NetworkOf(group *v1alpha1.ServerGroup, networks []v1alpha1.Network) *v1alpha1.Network {
	for i := range networks {
		if networks[i].Namespace == group.Namespace && networks[i].Name == group.Spec.NetworkRef.Name {
			return &networks[i]
		}
	}
	return nil
}

// checkHeap needs the Networks, because the memory limit may be a default.
func (b *builder) checkHeap(group *v1alpha1.ServerGroup, networks []v1alpha1.Network) {
	if problem := podspec.GameOf(NetworkOf(group, networks), group).HeapProblem(); problem != "" {
		b.report(KindServerGroup, group, group.Name, warning(reasonHeapAboveLimit, problem))
	}
}
