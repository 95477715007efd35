// SPDX-License-Identifier: Apache-2.0

package health

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

const (
	// horizon is later than any deadline after which a wait becomes an outage.
	horizon = 48 * time.Hour
	// recheckInterval is how late a group may report such an outage.
	recheckInterval = 30 * time.Second
)

// Group returns the problems that one group has at a time. A controller uses it to keep GitOps tools
// from reporting an outage as healthy. It does not excuse a group that is down during maintenance.
type Group func(now time.Time) []Problem

// OfServerGroup assesses a group with its Servers. It leaves out one without a status, because its only
// time is from the API server's clock, and its first status triggers a reconcile.
func OfServerGroup(group *v1alpha1.ServerGroup, servers []*v1alpha1.Server) Group {
	return func(now time.Time) []Problem {
		members, report := serverGroup{ServerGroup: group, now: now}, Report{}
		for _, server := range servers {
			if server.Status.Phase != "" {
				members.servers, report[server] = append(members.servers, server), ofServer(server, now)
			}
		}
		return members.assess(report)
	}
}

// OfProxyGroup assesses a group whose Network has the ServerGroups and ExternalServers in destinations.
func OfProxyGroup(group *v1alpha1.ProxyGroup, destinations map[string]bool) Group {
	return func(now time.Time) []Problem {
		return (&network{now: now, destinations: destinations}).ofProxyGroup(group)
	}
}

// Outage returns the reason and message of the group's outage, or the zero value.
func (g Group) Outage(now time.Time) metav1.Condition {
	problems := g(now)
	if at := slices.IndexFunc(problems, Problem.IsOutage); at >= 0 {
		return metav1.Condition{Reason: problems[at].Reason, Message: problems[at].Message}
	}
	return metav1.Condition{}
}

// Recheck returns when to ask for the outage again. It is 0 unless time alone can cause one.
func (g Group) Recheck(now time.Time) time.Duration {
	if g.Outage(now.Add(horizon)).Reason == "" || g.Outage(now).Reason != "" {
		return 0
	}
	return recheckInterval
}
