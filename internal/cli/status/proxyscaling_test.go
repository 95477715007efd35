// SPDX-License-Identifier: Apache-2.0

package status

import (
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/overview"
)

func TestProxyGroupThatScalesExplainsItsSize(t *testing.T) {
	text := printer{}.text(network(t, func(o *overview.Objects) {
		group := &o.ProxyGroups.Items[0]
		group.Spec.Scaling = v1alpha1.ProxyScaling{MinReplicas: 1, MaxReplicas: 4, PlayersPerProxy: 3}
		group.Status.Scaling = v1alpha1.ProxyScalingStatus{DesiredReplicas: 3, Message: "the group runs 3 proxies for up to 9 players"}
	}))
	for _, want := range []string{"2/3 proxies ready", "└── scaling: 1 to 4 proxies, the group runs 3 proxies for up to 9 players\n"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing in:\n%s", want, text)
		}
	}
}
