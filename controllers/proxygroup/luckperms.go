// SPDX-License-Identifier: Apache-2.0

package proxygroup

import (
	"cmp"
	"fmt"
	"slices"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// reportLuckPerms sets the LuckPermsConnected condition from the worst report of an up-to-date
// proxy. The previous condition is kept while no such proxy has a result.
func reportLuckPerms(conditions *status.Conditions, group *v1alpha1.ProxyGroup, observed observation) {
	const condition, unanswered = v1alpha1.ConditionLuckPermsConnected, "join permissions and commands that depend on LuckPerms are refused"
	if observed.Network == nil {
		conditions.Keep(condition)
		return
	}
	secret := observed.Network.Spec.LuckPerms.SecretRef.Name
	if secret == "" {
		return
	}
	reports := observed.luckPermsReports(group)
	if len(reports) == 0 {
		conditions.Keep(condition)
		return
	}
	// The states are numbered by severity. Comparing the causes keeps the message stable.
	worst := slices.MaxFunc(reports, func(a, b *agentv1alpha1.LuckPermsStatus) int {
		return cmp.Or(cmp.Compare(a.GetState(), b.GetState()), cmp.Compare(a.GetCause(), b.GetCause()))
	})
	cause := shorten.Bytes(worst.GetCause(), maxProblemLength)
	switch worst.GetState() {
	case agentv1alpha1.LuckPermsState_LUCK_PERMS_STATE_CONNECTED:
		conditions.True(condition, v1alpha1.ReasonLuckPermsConnected, "the proxies get permissions and events from LuckPerms")
	case agentv1alpha1.LuckPermsState_LUCK_PERMS_STATE_NO_EVENTS:
		conditions.False(condition, v1alpha1.ReasonLuckPermsNoEvents, fmt.Sprintf("changes in LuckPerms take up to ten seconds to apply, because "+
			"its event stream does not work: %s; update the REST API, and turn off buffering in any reverse proxy "+
			"in front of the API", cause))
	case agentv1alpha1.LuckPermsState_LUCK_PERMS_STATE_KEY_REFUSED:
		conditions.False(condition, v1alpha1.ReasonLuckPermsKeyRefused, fmt.Sprintf(
			"%s, because the LuckPerms REST API refuses the key: %s; set \"key\" in Secret %s to one of the API's LUCKPERMS_REST_AUTH_KEYS", unanswered, cause, secret))
	case agentv1alpha1.LuckPermsState_LUCK_PERMS_STATE_SECRET_INVALID:
		conditions.False(condition, v1alpha1.ReasonLuckPermsSecretInvalid, fmt.Sprintf(
			"%s, because the proxies cannot use Secret %s: %s; create or correct the Secret", unanswered, secret, cause))
	case agentv1alpha1.LuckPermsState_LUCK_PERMS_STATE_UNSPECIFIED:
		conditions.Keep(condition)
	case agentv1alpha1.LuckPermsState_LUCK_PERMS_STATE_UNREACHABLE:
		fallthrough
	default: // A newer proxy can report other problems.
		conditions.False(condition, v1alpha1.ReasonLuckPermsUnreachable, fmt.Sprintf(
			"%s, because the LuckPerms REST API does not work: %s; check the API, its database, and \"url\" in Secret %s", unanswered, cause, secret))
	}
}

// luckPermsReports returns the LuckPerms status of each up-to-date proxy with a fresh report.
func (o observation) luckPermsReports(group *v1alpha1.ProxyGroup) []*agentv1alpha1.LuckPermsStatus {
	desired := podspec.ProxyDigest(podspec.ResolveProxy(o.Network, group))
	var reports []*agentv1alpha1.LuckPermsStatus
	for _, pod := range o.pods {
		if pod.Annotations[naming.AnnotationPodHash] == desired && pod.state.Freshness == sessions.Fresh {
			reports = append(reports, pod.state.Report.GetLuckPerms())
		}
	}
	return reports
}
