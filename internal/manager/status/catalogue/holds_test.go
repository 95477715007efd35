// SPDX-License-Identifier: Apache-2.0

package catalogue

import (
	"maps"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

func TestEachReasonOfAServerThatIsNotAcceptedIsClassified(t *testing.T) {
	var reasons []string
	for _, entry := range Conditions() {
		if entry.Kind == "Server" && entry.Type == v1alpha1.ConditionAccepted && entry.Status == metav1.ConditionFalse {
			reasons = append(reasons, entry.Reason)
		}
	}
	slices.Sort(reasons)
	if diff := cmp.Diff(reasons, slices.Sorted(maps.Keys(serverWaits))); diff != "" {
		t.Errorf("serverWaits (-want +got):\n%s", diff)
	}
}
