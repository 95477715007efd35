// SPDX-License-Identifier: Apache-2.0

package proxygroup

import (
	"slices"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/shorten"
)

// reportLogins sets the Joinable condition if a proxy that takes new players cannot authenticate them.
func reportLogins(conditions *status.Conditions, observed observation) {
	var failing []string
	for _, pod := range observed.pods {
		if report := pod.state.Report; pod.state.Freshness == sessions.Fresh && report.GetSessionServerFailing() && !report.GetWithdrawn() {
			failing = append(failing, pod.Name)
		}
	}
	if slices.Sort(failing); len(failing) > 0 {
		conditions.False(v1alpha1.ConditionJoinable, v1alpha1.ReasonSessionServerFailing,
			"players cannot log in, because the session server does not give these proxies a valid response: "+shorten.Join(failing, maxListedProblems)+
				". If Mojang's service is down, wait. Otherwise check the cluster's DNS and outbound HTTPS traffic")
	}
}
