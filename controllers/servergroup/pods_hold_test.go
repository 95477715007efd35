// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

func TestGroupSeesWhyAServerHasNoPod(t *testing.T) {
	for reason, want := range map[string]model.PodState{
		v1alpha1.ReasonClaimNotOurs: model.PodClaimUnavailable, v1alpha1.ReasonClaimOfAnotherWorld: model.PodClaimUnavailable,
		v1alpha1.ReasonWorldNotAssigned: model.PodClaimUnavailable, v1alpha1.ReasonImageAwaitsBackup: model.PodAwaitsBackup,
		v1alpha1.ReasonPodNameConflict: model.PodNameInUse, v1alpha1.ReasonQuotaExceeded: model.PodNone,
	} {
		server := &v1alpha1.Server{}
		server.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionAccepted, Status: metav1.ConditionFalse, Reason: reason}}
		if got := (observation{}).podView(server); got != want {
			t.Errorf("with %s, the pod's state is %v, want %v", reason, got, want)
		}
	}
}
