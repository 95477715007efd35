// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"testing"

	"github.com/google/uuid"
	"google.golang.org/protobuf/proto"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// setMap gives a server the label map in the directory only.
func (n *network) setMap(server, name string) {
	n.mu.Lock()
	changed := proto.CloneOf(n.servers[server].entry)
	changed.Labels = map[string]string{"map": name}
	n.servers[server].entry = changed
	n.mu.Unlock()
	n.publish()
}

// sendToMap orders a move off lobby-a, and expects a refusal with this detail, or success if it is empty.
func (n *network) sendToMap(p *Proxy, bot *mctest.Bot, to, name, wantRefusal string) {
	n.t.Helper()
	id, want := bot.Profile().ID, agentv1alpha1.Result_RESULT_REFUSED
	if wantRefusal == "" {
		want = agentv1alpha1.Result_RESULT_DONE
	}
	got := n.sendConnectOrder(n.ctx, p, 1, &agentv1alpha1.ConnectOrder{
		Id: uuid.NewString(), Player: &agentv1alpha1.Player{Uuid: id[:]}, From: "lobby-a", To: to, Labels: map[string]string{"map": name},
	})
	if got.GetResult() != want || got.GetDetail() != wantRefusal {
		n.t.Errorf("result = %v, want %v and %q", got, want, wantRefusal)
	}
}

func TestLabelsChooseTheServer(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	n.addServer("duels-a", serverOptions{})
	n.addServer("duels-b", serverOptions{})
	n.addServer("duels-c", serverOptions{playable: 1, slots: 4})
	n.setMap("duels-b", "ice")
	n.setMap("duels-c", "dojo")
	p := n.startProxy()
	ada, ben := n.join(p, "Ada", "lobby-a"), n.join(p, "Ben", "lobby-a")
	n.sendToMap(p, ada, "duels", "dojo", "")
	n.waitForServer(ada, "duels-c")
	n.sendToMap(p, ben, "duels", "dojo", `duels has no free seat on an open server with the labels map="dojo"`)
	n.sendToMap(p, ben, "duels", "<red>", `duels has no free seat on an open server with the labels map="<red>"`)
	n.sendToMap(p, ben, "duels-a", "ice", `duels-a has no free seat on an open server with the labels map="ice"`)
	n.sendToMap(p, ben, "duels-b", "ice", "")
	n.waitForServer(ben, "duels-b")
}

func TestAgentRefusesLabelsThatOnlyTheDirectoryHas(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	n.addServer("duels-a", serverOptions{realAgent: true})
	n.setMap("duels-a", "dojo")
	p := n.startProxy()
	n.sendToMap(p, n.join(p, "Ada", "lobby-a"), "duels", "dojo", `duels has no free seat on an open server with the labels map="dojo"`)
}

func TestLabelsWakeNoGroup(t *testing.T) {
	f := newWakeFixture(t)
	f.sendToMap(f.proxy, f.ada, "duels", "dojo", `duels has no free seat on an open server with the labels map="dojo"`)
	if waiting := f.proxy.waiting(); len(waiting) > 0 {
		t.Errorf("waiting players = %v, want none", waiting)
	}
}

func TestLabelsNeitherJoinNorPassAQueue(t *testing.T) {
	f := newQueueFixture(t, 1, "lobby")
	ben := f.join(f.b, "Ben", "lobby-a")
	f.sendToMap(f.b, ben, "survival", "dojo", `survival has no free seat on an open server with the labels map="dojo"`)
	f.enqueue(f.a, "Ada")
	f.waitForLength(1)
	f.sendToMap(f.b, ben, "survival", "dojo", "players are in the queue for survival; to add the player to the queue, repeat the request without labels")
}
