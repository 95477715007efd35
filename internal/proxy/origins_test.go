// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"testing"

	"google.golang.org/protobuf/proto"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/ping"
)

func TestReportIncludesLoginOrigins(t *testing.T) {
	n := newNetwork(t)
	n.settings.ClusterCidrs = []string{"127.0.0.0/8"}
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	n.join(p, "Ada", "lobby-a")
	if _, err := ping.Ping(n.ctx, p.address(), 769); err != nil {
		t.Fatal(err)
	}
	// A connection without a valid handshake, such as a health check, is not a login.
	if !closesWithoutResponse(t, p, []byte{0xff, 0xff, 0xff, 0xff}) {
		t.Error("a broken handshake was answered")
	}
	if got, want := p.report().GetReport().GetLoginOrigins(), (&agentv1alpha1.LoginOrigins{Logins: 1, FromCluster: 1}); !proto.Equal(got, want) {
		t.Errorf("login origins = %v, want %v", got, want)
	}
}
