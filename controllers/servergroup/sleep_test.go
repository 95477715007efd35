// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"
	"k8s.io/apimachinery/pkg/types"
	clocktesting "k8s.io/utils/clock/testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
)

func TestOnlyAWaitForAWorldSkipsTheMergeOfTriggers(t *testing.T) {
	clock := clocktesting.NewFakeClock(time.Date(2026, 9, 18, 20, 0, 0, 0, time.UTC))
	store := sessions.New(sessions.Config{Clock: clock})
	key := func(name string) types.NamespacedName {
		return types.NamespacedName{Namespace: "minecraft", Name: name}
	}
	proxy := store.OpenProxy(sessions.ProxyPod{UID: "1", Pod: key("front-a"), Network: "production"},
		&agentv1alpha1.Hello{Capabilities: agentv1alpha1.RequiredProxyCapabilities()})
	err := proxy.Receive(&agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_Report{Report: &agentv1alpha1.ProxyReport{
		SampledAt: timestamppb.New(clock.Now()),
		Waiting:   []*agentv1alpha1.WaitingPlayers{{Group: "survival", Server: "survival-0", Players: 1}, {Group: "hub", Players: 1}},
	}}})
	if err != nil {
		t.Fatal(err)
	}
	for group, want := range map[string]bool{"survival": true, "hub": false} {
		if got := (&Reconciler{Sessions: store}).needsServer(key(group)); got != want {
			t.Errorf("%s needs a server: %t, want %t", group, got, want)
		}
	}
}
