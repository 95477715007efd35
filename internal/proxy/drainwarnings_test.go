// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/fleet/drain"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// A drain in these tests starts in a day, so the proxy's own loop sends no warning.
func startOfDrain() time.Time { return time.Now().Add(24 * time.Hour) }

// playDrain checks for warnings every drain.MoveRetryInterval of a drain, and returns each bot's chat.
func (n *network) playDrain(p *Proxy, start time.Time, length time.Duration, bots ...*mctest.Bot) [][]string {
	n.t.Helper()
	for _, b := range bots {
		n.expectChat(b, "This world has seen") // the last line of the server's greeting
		b.ClearLines()
	}
	var state drain.Countdowns
	for elapsed := time.Duration(0); elapsed < length; elapsed += drain.MoveRetryInterval {
		state = p.drainer.Warn(state, start.Add(elapsed))
	}
	const marker = "the drain is over"
	for _, session := range p.roster.All() {
		session.QueueChat(protocol.Plain(marker))
	}
	chats := make([][]string, len(bots))
	for i, b := range bots {
		n.expectChat(b, marker)
		lines := b.Lines()
		chats[i] = append(chats[i], lines[:len(lines)-1]...)
	}
	return chats
}

func TestServerDrainWarnsRemainingPlayers(t *testing.T) {
	for name, tt := range map[string]struct {
		timeout, stay time.Duration
		want          []string
	}{
		"the default timeout":         {time.Minute, 2 * time.Minute, []string{"54 seconds", "30 seconds", "10 seconds"}},
		"a long timeout":              {time.Hour, time.Hour, []string{"5 minutes", "60 seconds", "30 seconds", "10 seconds"}},
		"a reminder that is too soon": {40 * time.Second, time.Minute, []string{"34 seconds", "10 seconds"}},
		"a player who is moved soon":  {time.Minute, 5 * time.Second, nil},
		"an older manager":            {0, time.Minute, nil},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t)
			leaving := n.addServer("lobby-a", serverOptions{})
			p := n.startProxy()
			stuck := n.join(p, "Ada", "lobby-a")
			n.setDoor("lobby-a", agentv1alpha1.AdmissionState_ADMISSION_STATE_CLOSED)
			n.addServer("lobby-b", serverOptions{})
			other := n.join(p, "Ben", "lobby-b")
			n.setDoor("lobby-b", agentv1alpha1.AdmissionState_ADMISSION_STATE_CLOSED)
			start := startOfDrain()
			if tt.timeout > 0 {
				n.mu.Lock()
				leaving.entry = proto.CloneOf(leaving.entry)
				leaving.entry.DrainDeadline = timestamppb.New(start.Add(tt.timeout))
				n.mu.Unlock()
			}
			n.setDoor("lobby-a", agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING)

			want := [][]string{nil, nil}
			for _, left := range tt.want {
				want[0] = append(want[0], "lobby-a shuts down in "+left+". You will be disconnected unless another server has room for you.")
			}
			if diff := cmp.Diff(want, n.playDrain(p, start, tt.stay, stuck, other)); diff != "" {
				t.Errorf("chats of the stuck player and of another player (-want +got):\n%s", diff)
			}
		})
	}
}

func TestProxyDrainWarnsRemainingPlayers(t *testing.T) {
	for name, tt := range map[string]struct {
		takers, seconds int32
		want            []string
	}{
		"without transfers":              {0, 300, []string{"5 minutes", "60 seconds", "30 seconds", "10 seconds"}},
		"a transfer that does not come":  {1, 300, []string{"60 seconds", "30 seconds", "10 seconds"}},
		"a short drain awaits transfers": {1, 60, []string{"40 seconds", "30 seconds", "10 seconds"}},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t)
			n.addServer("lobby-a", serverOptions{})
			p := n.startProxy()
			b := n.join(p, "Ada", "lobby-a")
			n.configure(func(s *agentv1alpha1.ProxySettings) { s.Withdrawn, s.DrainSeconds = true, tt.seconds })
			n.eventually("the proxy has recorded the cordon", func() bool { return p.drainer.CordonedAt.Load() != nil })
			start := startOfDrain()
			p.drainer.CordonedAt.Store(&start)
			n.configure(func(s *agentv1alpha1.ProxySettings) {
				s.Transfer = &agentv1alpha1.Transfer{Takers: tt.takers, WithdrawSeconds: 15}
			})

			var want []string
			for _, left := range tt.want {
				want = append(want, "You will be disconnected in "+left+", because this proxy is restarting. Please join again afterwards.")
			}
			if diff := cmp.Diff(want, n.playDrain(p, start, 6*time.Minute, b)[0]); diff != "" {
				t.Errorf("chat (-want +got):\n%s", diff)
			}
		})
	}
}
