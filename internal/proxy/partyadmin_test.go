// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"strings"
	"testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/admin"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

func TestAdminSendsPartyThroughManager(t *testing.T) {
	f := newPartyFixture(newPatientNetwork(t), nil, "Ada", "Ben")
	f.addArena("arena-a", 4)
	f.running.Go(func() {
		if request, err := f.manager.store.NextRequest(f.ctx); err == nil {
			answer := f.move(request)
			f.manager.store.RespondCloud(request, &agentv1alpha1.CommandResponse{Result: answer.GetResult(), Party: answer.GetParty()})
		}
	})
	request := admin.Request{Verb: admin.SendParty, To: "arena", Party: []string{protocol.OfflineUUID("Ada").String(), protocol.OfflineUUID("Ben").String()}}
	got := f.askAdmin(f.proxies[0], request)
	if want := (admin.Player{Name: "Ben", UUID: request.Party[1], Server: "arena-a", Group: "arena"}); len(got.Players) != 2 || got.Players[1] != want {
		t.Errorf("response = %+v, want two players, the last %+v", got, want)
	}
}

func TestAdminPartyNeedsManager(t *testing.T) {
	n := newNetwork(t)
	p, request := n.startProxy(), admin.Request{Verb: admin.SendParty, To: "lobby"}
	if got := n.askAdmin(p, request).Error; !strings.Contains(got, "no manager is connected") {
		t.Errorf("without a manager: error = %q", got)
	}
}
