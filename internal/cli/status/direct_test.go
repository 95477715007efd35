// SPDX-License-Identifier: Apache-2.0

package status

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/overview"
)

func TestAddressAndKeptWorldAreShown(t *testing.T) {
	text := printer{}.text(network(t, func(o *overview.Objects) {
		group := &o.ServerGroups.Items[0].Status
		group.Address = "192.0.2.1:25565"
		group.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionAddressAssigned, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonLoadBalancerPending}}
		o.Servers.Items[0].Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionTemplateCopied, Status: metav1.ConditionFalse, Message: "world was kept"}}
	}))
	for _, want := range []string{", address 192.0.2.1:25565\n", "Warning: ServerGroup hub: LoadBalancerPending", "template: world was kept\n"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing in:\n%s", want, text)
		}
	}
}
