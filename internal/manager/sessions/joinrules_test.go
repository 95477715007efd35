// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"fmt"
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"
	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/ruledelta"
)

func banOfEve() *agentv1alpha1.JoinRules {
	return &agentv1alpha1.JoinRules{Rules: []*agentv1alpha1.JoinRule{{Players: []string{"Eve"}}}}
}

func TestRulesAreSentBeforeTheDirectoryAndOnlyOnChange(t *testing.T) {
	f := newFixture(t)
	session := f.OpenProxy(proxyPod("p"), currentProxy)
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
	if got := f.proxyOrder(session); !proto.Equal(got.GetJoinRulesDelta(), ruledelta.Between(banOfEve(), &agentv1alpha1.JoinRules{})) {
		t.Errorf("order = %v, want the removal of the ban", got)
	}
}

// bytesOfOneChange returns what a proxy is sent for one more ban and one more assignment.
func bytesOfOneChange(t *testing.T, size int) int {
	t.Helper()
	f := newFixture(t)
	session := f.OpenProxy(proxyPod("p"), currentProxy)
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
	small, large := bytesOfOneChange(t, 100), bytesOfOneChange(t, 1000)
	t.Logf("with 100 and 1,000 of each: %d and %d bytes", small, large)
	// Each of the two positions needs one more byte.
	if large > small+2 {
		t.Error("want the same bytes at both sizes")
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

func TestRequestForARuleHasThePlayerOfAnotherProxy(t *testing.T) {
	f := newFixture(t)
	other, current := f.OpenProxy(proxyPod("p"), currentProxy), f.OpenProxy(proxyPod("q"), currentProxy)
	id := []byte("0123456789abcdef")
	f.proxyReport(other, &agentv1alpha1.ProxyReport{Roster: []*agentv1alpha1.RosterEntry{{Player: &agentv1alpha1.Player{Name: "Eve", Uuid: id}}}})
	f.sendCloudRequest(current, &agentv1alpha1.CommandRequest{Id: "a", Request: &agentv1alpha1.CommandRequest_AddRule{AddRule: &agentv1alpha1.RuleChange{Player: "eve"}}})
	if got := f.nextRequest().Rule; !slices.Equal(got.Online.GetUuid(), id) {
		t.Errorf("context = %v, want Eve's UUID", got)
	}
}
