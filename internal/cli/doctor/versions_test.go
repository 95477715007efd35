// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
)

func TestOnlyAnUnsupportedAgentFailsTheCheck(t *testing.T) {
	for agent, want := range map[string]Result{"0.3.0": Warning, "0.1.0": Failed} {
		group := v1alpha1.ServerGroup{Spec: v1alpha1.ServerGroupSpec{Type: v1alpha1.GroupPersistent}}
		group.Status.Conditions = []metav1.Condition{{
			Type: v1alpha1.ConditionProgressing, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonAgentOutdated,
			Message: observe.OutdatedAgents("0.4.0", &group, []observe.Peer{{Pod: "survival-0", Version: agent}}),
		}}
		var found findings
		checkPeers(&Facts{Namespaces: []*Namespace{{ServerGroups: []v1alpha1.ServerGroup{group}}}}, &found)
		if len(found) != 1 || found[0].Result != want || !strings.Contains(found[0].Message, "survival-0") {
			t.Errorf("an agent of %s gives %+v, want one finding with the result %s that names its pod", agent, found, want)
		}
	}
}
