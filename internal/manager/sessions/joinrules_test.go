// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"fmt"
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"
	"k8s.io/apimachinery/pkg/types"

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

// bytesOfOneChange returns what a proxy is sent for one more ban and one more assignment.
func bytesOfOneChange(t *testing.T, size int, capabilities ...string) int {
	t.Helper()
	f := newFixture(t)
	capabilities = append(capabilities, agentv1alpha1.CapabilityJoinRules, agentv1alpha1.CapabilityPrivateWorlds)
	session := f.OpenProxy(proxyPod("p"), &agentv1alpha1.Hello{Capabilities: capabilities})
	publish := func(size int) {
		list := &agentv1alpha1.JoinRules{}
		for i := range size {
			name := fmt.Sprintf("name-%05d", i)
			list.Rules = append(list.Rules, &agentv1alpha1.JoinRule{Name: name, Players: []string{name}})
			list.PrivateWorlds = slices.Insert(list.PrivateWorlds, i/2, &agentv1alpha1.PrivateWorld{Name: name, Title: name, Players: []string{name}})
		}
		f.SetDirectory(session.proxy.pod.network(), Directory{Rules: list})
	}
	publish(size)
	for f.proxyOrder(session).GetDirectory() == nil {
		continue
	}
	publish(size + 1)
	return proto.Size(f.proxyOrder(session))
}

func TestOneBanOrAssignmentCostsTheSameInAnyNetwork(t *testing.T) {
	small, large := bytesOfOneChange(t, 100, agentv1alpha1.CapabilityRuleDeltas), bytesOfOneChange(t, 1000, agentv1alpha1.CapabilityRuleDeltas)
	oldSmall, oldLarge := bytesOfOneChange(t, 100), bytesOfOneChange(t, 1000)
	t.Logf("with 100 and 1,000 of each: %d and %d bytes, and %d and %d for an older proxy", small, large, oldSmall, oldLarge)
	// Each of the two positions needs one more byte.
	if large > small+2 || oldLarge < 9*oldSmall {
		t.Error("want the same bytes at both sizes, and whole lists for an older proxy")
	}
}

func TestRulesOfAnotherNetworkWakeNoRequest(t *testing.T) {
	f := newFixture(t)
	f.SetDirectory(objectKey("production"), Directory{})
	replaced := f.networks[objectKey("production")].rulesReplaced
	f.SetDirectory(types.NamespacedName{Namespace: "other", Name: "production"}, Directory{Rules: banOfEve()})
	f.SetDirectory(objectKey("production"), Directory{Players: 1})
	select {
	case <-replaced:
		t.Error("the network's rules count as replaced")
	default:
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
	f.sendCloudRequest(current, &agentv1alpha1.CommandRequest{Id: "a", Request: &agentv1alpha1.CommandRequest_AddRule{AddRule: &agentv1alpha1.RuleChange{Player: "eve"}}})
	if got := f.nextRequest().Rule; !slices.Equal(got.Online.GetUuid(), id) || !slices.Equal(got.OutdatedProxies, []string{old.proxy.pod.Pod.Name}) {
		t.Errorf("context = %v, want Eve's UUID and the old proxy", got)
	}
}

func TestProxyWithoutAddressBansIsNamedToStaff(t *testing.T) {
	f := newFixture(t)
	old := f.OpenProxy(proxyPod("old"), rulesHello())
	change := &agentv1alpha1.RuleChange{Type: agentv1alpha1.JoinRuleType_JOIN_RULE_TYPE_BAN_ADDRESS, Address: "203.0.113.7"}
	f.sendCloudRequest(old, &agentv1alpha1.CommandRequest{Id: "a", Request: &agentv1alpha1.CommandRequest_AddRule{AddRule: change}})
	if got := f.nextRequest().Rule.OutdatedProxies; !slices.Equal(got, []string{old.proxy.pod.Pod.Name}) {
		t.Errorf("outdated proxies = %q, want the old one", got)
	}
}
