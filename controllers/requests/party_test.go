// SPDX-License-Identifier: Apache-2.0

package requests

import (
	"context"
	"strings"
	"testing"

	"k8s.io/client-go/tools/events"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
)

// waitingParty is a fake session store whose parties wait until they get a result.
type waitingParty struct {
	*sessions.Store

	result chan *agentv1alpha1.PluginResponse
}

func (w waitingParty) MoveParty(_ context.Context, _ sessions.Request, onWait func(*agentv1alpha1.PluginResponse)) *agentv1alpha1.PluginResponse {
	onWait(&agentv1alpha1.PluginResponse{Result: agentv1alpha1.Result_RESULT_DONE, Party: &agentv1alpha1.PartyResult{
		WaitSeconds: 30, Members: []*agentv1alpha1.PartyMember{{Player: &agentv1alpha1.Player{Name: "Ada"}}},
	}})
	return <-w.result
}

func TestWaitingPartyIsAnsweredAtOnceAndRecordedAtTheEnd(t *testing.T) {
	for want, result := range map[string]*agentv1alpha1.PluginResponse{
		"a plugin sent a party of 2 with Ada to duels-a; Ben did not arrive: banned": {Party: &agentv1alpha1.PartyResult{
			Server: "duels-a", Members: []*agentv1alpha1.PartyMember{
				{Player: &agentv1alpha1.Player{Name: "Ada"}, Result: agentv1alpha1.Result_RESULT_DONE},
				{Player: &agentv1alpha1.Player{Name: "Ben"}, Result: agentv1alpha1.Result_RESULT_REFUSED, Detail: "banned"},
			},
		}},
		"with Ada; the party waited but did not get the seats: no room": newResponse(agentv1alpha1.Result_RESULT_REFUSED, "no room"),
	} {
		recorded := events.NewFakeRecorder(1)
		f := newFixture(t, recorded, "mc")
		players := waitingParty{f.Store, make(chan *agentv1alpha1.PluginResponse)}
		f.handler.Players = players
		session, request := f.openSession("mc"), connectRequest("1", "")
		request.GetConnect().Party = &agentv1alpha1.Party{}
		f.send(session, request)
		if err := f.handler.HandleNext(t.Context()); err != nil {
			t.Fatal(err)
		}
		if got := f.waitForResponse(session); got.GetParty().GetWaitSeconds() != 30 {
			t.Errorf("response = %v, want a wait", got)
		}
		players.result <- result
		if got := <-recorded.Events; !strings.Contains(got, want) {
			t.Errorf("event = %q, want %q", got, want)
		}
	}
}
