// SPDX-License-Identifier: Apache-2.0

package nodes_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/observe/nodes"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

func memory(amount string) corev1.ResourceList {
	return corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(amount)}
}

// A home cluster often has one large machine beside small ones.
func TestCordonMovesOnlyAWorldThatFitsAnotherNode(t *testing.T) {
	sidecar := []v1alpha1.Container{{Name: "map", Resources: &corev1.ResourceRequirements{Requests: memory("3Gi")}}}
	for name, test := range map[string]struct {
		spec        v1alpha1.ServerGroupSpec
		allocatable corev1.ResourceList
		want        model.NodeState
	}{
		"a small world": {
			v1alpha1.ServerGroupSpec{Resources: &corev1.ResourceRequirements{Requests: memory("2Gi"), Limits: memory("8Gi")}},
			memory("4Gi"), model.NodeDeparting,
		},
		"a large request": {
			v1alpha1.ServerGroupSpec{Resources: &corev1.ResourceRequirements{Requests: memory("8Gi")}},
			memory("4Gi"),
			model.NodeDepartingVolumeBound,
		},
		"a large limit alone": {
			v1alpha1.ServerGroupSpec{Resources: &corev1.ResourceRequirements{Limits: memory("8Gi")}},
			memory("4Gi"),
			model.NodeDepartingVolumeBound,
		},
		"a large sidecar": {
			v1alpha1.ServerGroupSpec{Resources: &corev1.ResourceRequirements{Limits: memory("2Gi")}, Sidecars: sidecar},
			memory("4Gi"), model.NodeDepartingVolumeBound,
		},
		"a node of unknown size": {v1alpha1.ServerGroupSpec{Resources: &corev1.ResourceRequirements{Limits: memory("8Gi")}}, nil, model.NodeDeparting},
	} {
		view := nodes.NewView([]corev1.Node{
			{Name: "large", Spec: corev1.NodeSpec{Unschedulable: true}, Status: corev1.NodeStatus{Allocatable: memory("32Gi")}},
			{Name: "small", Status: corev1.NodeStatus{Allocatable: test.allocatable}},
		}, nil)
		pod := &corev1.Pod{Spec: corev1.PodSpec{NodeName: "large"}}
		next := podspec.WithScheduling(pod, podspec.ResolveServer(&v1alpha1.Network{}, &v1alpha1.ServerGroup{Spec: test.spec}))
		if got := view.StateForWorld(pod, next, nil); got != test.want {
			t.Errorf("%s: the state is %v, want %v", name, got, test.want)
		}
	}
}
