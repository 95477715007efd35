// SPDX-License-Identifier: Apache-2.0

package proxygroup

import (
	"fmt"
	"net/netip"
	"slices"

	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/lockout"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
)

// reportLogins sets the Joinable condition if players get no server, or if a proxy that takes new players
// cannot authenticate them. The second comes earlier in a login, so it replaces the first.
func reportLogins(conditions *status.Conditions, group *v1alpha1.ProxyGroup, observed observation) {
	switch verdict := decideLockout(group, observed); verdict.State {
	case lockout.LockedOut:
		conditions.False(v1alpha1.ConditionJoinable, v1alpha1.ReasonLoginsRefused, fmt.Sprintf(
			"several players have logged in and got no server, while nobody has joined or played. %s. To see each refusal, run: kubectl spawnery logs %s -n %s",
			describeRefusal(verdict.Last), group.Name, group.Namespace))
	case lockout.Unconfirmed:
		conditions.Keep(v1alpha1.ConditionJoinable)
	case lockout.Open:
	}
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

func decideLockout(group *v1alpha1.ProxyGroup, observed observation) lockout.Verdict {
	in := lockout.Input{Logins: observed.logins, ProxyGroup: group.Name, Now: observed.now}
	if before := apimeta.FindStatusCondition(group.Status.Conditions, v1alpha1.ConditionJoinable); before != nil && before.Reason == v1alpha1.ReasonLoginsRefused {
		in.ReportedSince = before.LastTransitionTime.Time
	}
	return lockout.Decide(in)
}

// describeRefusal names no player and quotes no game, because strangers choose those texts.
func describeRefusal(refusal lockout.Refusal) string {
	switch refusal.Cause {
	case lockout.NoPermission:
		return "They lack the join permission of " + refusal.Group + ". Grant it, or change that group's spec.joinPermission"
	case lockout.PermissionUnchecked:
		return "The join permission of " + refusal.Group + " could not be checked. Check the LuckPermsConnected condition"
	case lockout.GameRefused:
		return "The game of " + refusal.Group + " has refused them. Check its plugins and its log"
	case lockout.GameSilent:
		return "The game of " + refusal.Group + " does not finish their logins. Check its log, or restart it"
	case lockout.UnknownCause:
	}
	return "They have tried to join " + refusal.Group
}

// reportHeaders warns of PROXY headers from peers that are not trusted. Anybody can send one, so it is no Error.
func reportHeaders(conditions *status.Conditions, observed observation) {
	var peers []string
	for _, pod := range observed.pods {
		for _, peer := range pod.state.Report.GetUntrustedHeaderPeers() {
			if address, err := netip.ParseAddr(peer); err == nil && pod.state.Freshness == sessions.Fresh {
				peers = append(peers, address.WithZone("").String())
			}
		}
	}
	if slices.Sort(peers); len(peers) > 0 {
		conditions.False(v1alpha1.ConditionProxyProtocolAccepted, v1alpha1.ReasonUntrustedPeer,
			"the proxies have refused connections with a PROXY header from untrusted addresses: "+shorten.Join(slices.Compact(peers), maxListedProblems)+
				". If an address is your load balancer or tunnel, add it to spec.config.proxyProtocol.trustedCIDRs. Do not add an address that you do not know")
	}
}
