// SPDX-License-Identifier: Apache-2.0

package proxygroup

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
)

func TestAddressesAreVisibleWithProxyProtocol(t *testing.T) {
	for name, row := range map[string]struct {
		trusted []string
		want    metav1.ConditionStatus
	}{"without PROXY protocol": {nil, metav1.ConditionTrue}, "with PROXY protocol": {[]string{"10.0.0.0/8"}, metav1.ConditionFalse}} {
		t.Run(name, func(t *testing.T) {
			group := &v1alpha1.ProxyGroup{}
			group.Spec.Expose = v1alpha1.Expose{Type: v1alpha1.ExposeNodePort, NodePort: v1alpha1.ExposeByNodePort{ExternalTrafficPolicy: v1alpha1.TrafficCluster}}
			group.Spec.Config.ProxyProtocol.TrustedCIDRs = row.trusted
			conditions := status.NewConditions(nil, 1, time.Unix(0, 0))
			reportAddresses(conditions, group, observation{})
			if got := conditions.List()[0]; got.Type != v1alpha1.ConditionClientAddressHidden || got.Status != row.want {
				t.Errorf("condition = %+v, want ClientAddressHidden %s", got, row.want)
			}
		})
	}
}

// withLogins returns an observation with one proxy for each element of logins. An element is {all
// logins, logins from an address inside the cluster}.
func withLogins(freshness sessions.Freshness, logins ...[2]int32) observation {
	var observed observation
	for _, pair := range logins {
		report := &agentv1alpha1.ProxyReport{LoginOrigins: &agentv1alpha1.LoginOrigins{Logins: pair[0], FromCluster: pair[1]}}
		observed.pods = append(observed.pods, observedPod{Pod: &corev1.Pod{}, state: sessions.ProxyState{Freshness: freshness, Report: report}})
	}
	return observed
}

func TestClientAddressHiddenFollowsLogins(t *testing.T) {
	byNodePort := func(policy v1alpha1.TrafficPolicy) v1alpha1.ProxyGroupSpec {
		return v1alpha1.ProxyGroupSpec{Expose: v1alpha1.Expose{
			Type: v1alpha1.ExposeNodePort, NodePort: v1alpha1.ExposeByNodePort{ExternalTrafficPolicy: policy},
		}}
	}
	byBalancer := func(policy v1alpha1.TrafficPolicy) v1alpha1.ProxyGroupSpec {
		return v1alpha1.ProxyGroupSpec{Expose: v1alpha1.Expose{
			Type: v1alpha1.ExposeLoadBalancer, LoadBalancer: v1alpha1.ExposeByLoadBalancer{ExternalTrafficPolicy: policy},
		}}
	}
	trusting := byBalancer(v1alpha1.TrafficLocal)
	trusting.Config.ProxyProtocol.TrustedCIDRs = []string{"192.0.2.0/28"}
	const hidden = "most logins that were counted came from addresses inside the cluster or from a few shared addresses, so bans and rate limits by " +
		"address cannot tell players apart: "
	const visible = "most logins that were counted came from addresses outside of the cluster"
	const byPolicy = "externalTrafficPolicy Local preserves the players' addresses"
	const proxied = "; enable the PROXY protocol there, and list its addresses in config.proxyProtocol.trustedCIDRs"
	for name, row := range map[string]struct {
		spec     v1alpha1.ProxyGroupSpec
		observed observation
		want     string // The condition's status and message.
	}{
		"a hidden majority across all proxies": {
			byNodePort(v1alpha1.TrafficCluster), withLogins(sessions.Fresh, [2]int32{10, 0}, [2]int32{10, 10}, [2]int32{1, 1}),
			"True " + hidden + "set expose.nodePort.externalTrafficPolicy to Local",
		},
		"exactly half are hidden": {byNodePort(v1alpha1.TrafficCluster), withLogins(sessions.Fresh, [2]int32{20, 10}), "False " + visible},
		"too few logins":          {byNodePort(v1alpha1.TrafficLocal), withLogins(sessions.Fresh, [2]int32{19, 19}), "False " + byPolicy},
		"a stale report":          {byNodePort(v1alpha1.TrafficLocal), withLogins(sessions.Stale, [2]int32{90, 90}), "False " + byPolicy},
		"a load balancer with policy Cluster": {
			byBalancer(v1alpha1.TrafficCluster), withLogins(sessions.Fresh, [2]int32{20, 20}),
			"True " + hidden + "set expose.loadBalancer.externalTrafficPolicy to Local",
		},
		"a load balancer that replaces addresses": {
			byBalancer(v1alpha1.TrafficLocal), withLogins(sessions.Fresh, [2]int32{20, 20}),
			"True " + hidden + "the load balancer replaces the source address; configure the load balancer to preserve client addresses, or" + strings.TrimPrefix(proxied, ";"),
		},
		"a trusted load balancer behind another hop": {
			trusting, withLogins(sessions.Fresh, [2]int32{20, 20}),
			"True " + hidden + "these addresses are reported by the trusted load balancers in config.proxyProtocol, so check what forwards traffic to those load balancers",
		},
		"ClusterIP behind the user's gateway": {
			v1alpha1.ProxyGroupSpec{Expose: v1alpha1.Expose{Type: v1alpha1.ExposeClusterIP}},
			withLogins(sessions.Fresh, [2]int32{20, 20}),
			"True " + hidden + "the gateway in front of the Service replaces the source address" + proxied,
		},
		"a host port": {
			v1alpha1.ProxyGroupSpec{Expose: v1alpha1.Expose{Type: v1alpha1.ExposeHostPort}},
			withLogins(sessions.Fresh, [2]int32{20, 20}),
			"True " + hidden + "a relay, a tunnel or something in the cluster replaces the source address" + proxied,
		},
	} {
		t.Run(name, func(t *testing.T) {
			conditions := status.NewConditions(nil, 1, time.Unix(0, 0))
			reportAddresses(conditions, &v1alpha1.ProxyGroup{Spec: row.spec}, row.observed)
			if got := conditions.List()[0]; string(got.Status)+" "+got.Message != row.want {
				t.Errorf("got  %s %s\nwant %s", got.Status, got.Message, row.want)
			}
		})
	}
}

func TestClientAddressHiddenIsKeptWithFewLogins(t *testing.T) {
	group := &v1alpha1.ProxyGroup{}
	group.Generation = 1
	group.Spec.Expose = v1alpha1.Expose{Type: v1alpha1.ExposeNodePort, NodePort: v1alpha1.ExposeByNodePort{ExternalTrafficPolicy: v1alpha1.TrafficLocal}}
	day := status.NewConditions(nil, 1, time.Unix(0, 0))
	reportAddresses(day, group, withLogins(sessions.Fresh, [2]int32{20, 20}))
	night := status.NewConditions(day.List(), 1, time.Unix(600, 0))
	reportAddresses(night, group, withLogins(sessions.Fresh, [2]int32{1, 0}))
	if got := night.List()[0]; got.Status != metav1.ConditionTrue {
		t.Errorf("condition with few logins = %s (%s), want True", got.Status, got.Message)
	}
	group.Generation = 2
	edited := status.NewConditions(night.List(), 2, time.Unix(700, 0))
	reportAddresses(edited, group, withLogins(sessions.Fresh, [2]int32{1, 0}))
	if got := edited.List()[0]; got.Status != metav1.ConditionFalse {
		t.Errorf("condition after a spec change = %s (%s), want False", got.Status, got.Message)
	}
}
