// SPDX-License-Identifier: Apache-2.0

package overview

import (
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
)

func TestAHeapAboveTheLimitIsAProblem(t *testing.T) {
	for heap, want := range map[string]bool{"8G": true, "3G": false} {
		var objects Objects
		objects.ServerGroups.Items = []v1alpha1.ServerGroup{{Spec: v1alpha1.ServerGroupSpec{
			Env:       []v1alpha1.EnvVar{{Name: "MEMORY", Value: &heap}},
			Resources: &corev1.ResourceRequirements{Limits: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("4Gi")}},
		}}}
		problems := Build(&objects, time.Now(), cluster.Hints{}).Problems
		if slices.ContainsFunc(problems, func(p Problem) bool { return p.Reason == reasonHeapAboveLimit }) != want {
			t.Errorf("MEMORY=%s: problems = %v, want one about the heap: %t", heap, problems, want)
		}
	}
}
