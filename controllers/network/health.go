// SPDX-License-Identifier: Apache-2.0

package network

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
)

// reportHealth sets the condition Reconciling or Stalled, which tools such as Flux read, from the
// Network's other conditions.
func reportHealth(conditions *status.Conditions) {
	if _, known := conditions.Get(v1alpha1.ConditionNamespacePrepared); !conditions.Summarize() && !known {
		conditions.Reconciling(metav1.Condition{Reason: v1alpha1.ReasonNamespaceNotPrepared, Message: "the manager has no certificate yet"})
	}
}
