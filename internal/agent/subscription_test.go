// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"testing"
	"time"

	clocktesting "k8s.io/utils/clock/testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

func TestNetworkViewIsDroppedWhenSubscriptionExpires(t *testing.T) {
	clk := clocktesting.NewFakeClock(time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC))
	client := newManagerClient(clk, make(chan struct{}, 1))
	client.handleWelcome(func(*agentv1alpha1.ServerMessage) {})
	known := func() bool {
		_, known, _, err := client.subscribe()
		if err != nil {
			t.Fatal(err)
		}
		return known
	}
	if known() {
		t.Error("the network is known before the first directory")
	}
	client.applyDirectory(&agentv1alpha1.Directory{Full: true})
	clk.Step(subscriptionTTL)
	client.expireSubscription()
	if !client.subscribed() || !known() {
		t.Error("the subscription expired although it was renewed within its lifetime")
	}
	clk.Step(subscriptionTTL + time.Second)
	if !client.subscribed() {
		t.Error("the subscription ended before the next report")
	}
	client.expireSubscription()
	client.applyDirectory(&agentv1alpha1.Directory{NetworkPlayers: 3})
	if client.subscribed() || known() {
		t.Error("the subscription or the network view survived the expiry")
	}
	client.applyDirectory(&agentv1alpha1.Directory{Full: true})
	if !known() {
		t.Error("the network is unknown after a new full directory")
	}
	client.handleDisconnect()
	if _, _, _, err := client.subscribe(); err == nil || !client.subscribed() {
		t.Errorf("after a disconnect: error = %v, subscribed = %t, want an error and true", err, client.subscribed())
	}
}
