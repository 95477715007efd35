// SPDX-License-Identifier: Apache-2.0

package metrics

import (
	"context"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/health"
	"github.com/spawnery/spawnery-operator/internal/manager/status/catalogue"
)

const (
	kindNetwork        = "Network"
	kindProxyGroup     = "ProxyGroup"
	kindServerGroup    = "ServerGroup"
	kindExternalServer = "ExternalServer"
)

// These have no label for the reason, because a change of the reason would restart an alert.
var (
	kindLabel    = enum("kind", kindNetwork, kindProxyGroup, kindServerGroup, kindExternalServer)
	outageMetric = perGroup(Gauge, "spawnery_outage",
		"1 while kubectl spawnery status reports that players cannot join, otherwise 0. The group label is empty for a Network.", kindLabel)
	errorsMetric = perGroup(Gauge, "spawnery_errors",
		"Errors that kubectl spawnery status reports, including outages. A Server's errors are included in the value for its group.", kindLabel)
)

func unjoinableReasons() []string {
	var reasons []string
	for _, entry := range catalogue.Conditions() {
		if entry.Kind == kindServerGroup && entry.Type == v1alpha1.ConditionJoinable {
			reasons = append(reasons, entry.Reason)
		}
	}
	return reasons
}

func (c *Collector) collectHealth(ctx context.Context, out output) error {
	objects, err := c.readObjects(ctx)
	if err != nil {
		return err
	}
	totals := map[subject]struct{ errors, outages int64 }{}
	for object, problems := range health.Assess(objects, c.Clock.Now()) {
		about := subjectOf(object)
		total := totals[about]
		for _, problem := range problems {
			total.errors += oneIf(problem.IsError() && !problem.Repeated)
			total.outages += oneIf(problem.IsOutage())
		}
		totals[about] = total
	}
	for about, total := range totals {
		out.set(errorsMetric, total.errors, about.namespace, about.group, about.kind)
		out.set(outageMetric, oneIf(total.outages > 0), about.namespace, about.group, about.kind)
	}
	return nil
}

// subject holds the labels under which an object's problems are counted.
type subject struct{ namespace, group, kind string }

func subjectOf(object metav1.Object) subject {
	switch typed := object.(type) {
	case *v1alpha1.Server:
		return subject{typed.Namespace, typed.Spec.GroupRef.Name, kindServerGroup}
	case *v1alpha1.ServerGroup:
		return subject{typed.Namespace, typed.Name, kindServerGroup}
	case *v1alpha1.ProxyGroup:
		return subject{typed.Namespace, typed.Name, kindProxyGroup}
	case *v1alpha1.ExternalServer:
		return subject{typed.Namespace, typed.Name, kindExternalServer}
	}
	return subject{object.GetNamespace(), "", kindNetwork}
}

func (c *Collector) readObjects(ctx context.Context) (health.Objects, error) {
	var (
		networks  v1alpha1.NetworkList
		proxies   v1alpha1.ProxyGroupList
		groups    v1alpha1.ServerGroupList
		servers   v1alpha1.ServerList
		rules     v1alpha1.JoinRuleList
		externals v1alpha1.ExternalServerList
	)
	lists := []client.ObjectList{&networks, &proxies, &groups, &servers, &rules}
	if c.Externals.Available() {
		lists = append(lists, &externals)
	}
	for _, list := range lists {
		if err := c.Reader.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
			return health.Objects{}, fmt.Errorf("listing objects for their health: %w", err)
		}
	}
	return health.Objects{
		Networks: networks.Items, ProxyGroups: proxies.Items, ServerGroups: groups.Items,
		Servers: servers.Items, Externals: externals.Items, JoinRules: rules.Items,
	}, nil
}
