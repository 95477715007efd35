// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/timestamppb"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

func TestScheduledRestartWarnsThePlayersOfItsServer(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	warned := n.join(p, "Ada", "lobby-a")
	n.setDoor("lobby-a", agentv1alpha1.AdmissionState_ADMISSION_STATE_CLOSED)
	n.addServer("lobby-b", serverOptions{})
	other := n.join(p, "Ben", "lobby-b")
	start := startOfDrain()
	p.store.Apply(&agentv1alpha1.Directory{
		Revision: 1000, Full: true, Servers: p.store.View().All(),
		Groups: []*agentv1alpha1.DirectoryGroup{{Name: "lobby", RestartingServer: "lobby-a", RestartTime: timestamppb.New(start.Add(7 * time.Minute))}},
	})

	want := [][]string{nil, nil}
	for _, left := range []string{"7 minutes", "5 minutes", "2 minutes", "60 seconds", "30 seconds", "10 seconds"} {
		want[0] = append(want[0], "lobby-a restarts in "+left+".")
	}
	if diff := cmp.Diff(want, n.playDrain(p, start, 8*time.Minute, warned, other)); diff != "" {
		t.Errorf("chats on the restarting server and on another server (-want +got):\n%s", diff)
	}
}
