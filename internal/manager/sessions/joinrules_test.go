// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

func rulesHello() *agentv1alpha1.Hello {
	return &agentv1alpha1.Hello{Capabilities: []string{agentv1alpha1.CapabilityJoinRules}}
}

func banOfEve() *agentv1alpha1.JoinRules {
	return &agentv1alpha1.JoinRules{Rules: []*agentv1alpha1.JoinRule{{Players: []string{"Eve"}}}}
}

func TestRulesAreSentBeforeTheDirectoryAndOnlyOnChange(t *testing.T) {
	f := newFixture(t)
	session := f.OpenProxy(proxyPod("p"), rulesHello())
	network := session.proxy.pod.network()
	f.proxyOrder(session)
	// A new manager must not clear a proxy's saved rules before it has read the Network.
	f.wantIdle(anyOrder(session.pick))
	f.SetDirectory(network, Directory{Rules: banOfEve()})
	if first, second := f.proxyOrder(session), f.proxyOrder(session); !proto.Equal(first.GetJoinRules(), banOfEve()) || second.GetDirectory() == nil {
		t.Fatalf("orders = %v and %v, want the rules and then the directory", first, second)
	}
	f.SetDirectory(network, Directory{Rules: banOfEve()})
	f.wantIdle(anyOrder(session.pick))
	f.SetDirectory(network, Directory{})
	if got := f.proxyOrder(session); !proto.Equal(got.GetJoinRules(), &agentv1alpha1.JoinRules{}) {
		t.Errorf("order = %v, want an empty list of rules", got)
	}
}

func TestOldProxyGetsNoRulesAndIsNamed(t *testing.T) {
	f := newFixture(t)
	old, current := f.OpenProxy(proxyPod("old"), &agentv1alpha1.Hello{}), f.OpenProxy(proxyPod("new"), rulesHello())
	f.SetDirectory(old.proxy.pod.network(), Directory{Rules: banOfEve()})
	f.proxyOrder(old)
	if got := f.proxyOrder(old); got.GetDirectory() == nil {
		t.Errorf("order = %v, want the directory", got)
	}
	id := []byte("0123456789abcdef")
	f.proxyReport(old, &agentv1alpha1.ProxyReport{Roster: []*agentv1alpha1.RosterEntry{{Player: &agentv1alpha1.Player{Name: "Eve", Uuid: id}}}})
	f.sendCloudRequest(current, &agentv1alpha1.CloudAsk{Id: "a", Ask: &agentv1alpha1.CloudAsk_AddRule{AddRule: &agentv1alpha1.RuleChange{Player: "eve"}}})
	if got := f.nextRequest().Rule; !slices.Equal(got.Online.GetUuid(), id) || !slices.Equal(got.OutdatedProxies, []string{old.proxy.pod.Pod.Name}) {
		t.Errorf("context = %v, want Eve's UUID and the old proxy", got)
	}
}

func TestProxyWithoutAddressBansIsNamedToStaff(t *testing.T) {
	f := newFixture(t)
	old := f.OpenProxy(proxyPod("old"), rulesHello())
	change := &agentv1alpha1.RuleChange{Type: agentv1alpha1.JoinRuleType_JOIN_RULE_TYPE_BAN_ADDRESS, Address: "203.0.113.7"}
	f.sendCloudRequest(old, &agentv1alpha1.CloudAsk{Id: "a", Ask: &agentv1alpha1.CloudAsk_AddRule{AddRule: change}})
	if got := f.nextRequest().Rule.OutdatedProxies; !slices.Equal(got, []string{old.proxy.pod.Pod.Name}) {
		t.Errorf("outdated proxies = %q, want the old one", got)
	}
}
