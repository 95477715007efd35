// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// limitedProxy calls populate, and opens the session of a second proxy that is limited to the lobby.
func (f *fixture) limitedProxy(hello *agentv1alpha1.Hello) *ProxySession {
	f.Helper()
	f.populate(supportsRelay)
	pod := proxyPod("q")
	pod.AllowedGroups = []string{"lobby"}
	session := f.OpenProxy(pod, hello)
	f.proxyReport(session, roster(playerOn("Cleo", "lobby-a", "")))
	return session
}

// pendingOrders returns the text of all orders that a session has to send after a second.
func (f *fixture) pendingOrders(session *ProxySession) string {
	f.clock.Step(time.Second)
	f.mu.Lock()
	defer f.mu.Unlock()
	var text strings.Builder
	for order, _ := session.pick(f.clock.Now()); order != nil; order, _ = session.pick(f.clock.Now()) {
		text.WriteString(order.String())
	}
	return text.String()
}

func TestLimitedProxyIsToldNothingOfOtherGroups(t *testing.T) {
	f := newFixture(t)
	session := f.limitedProxy(currentProxy)
	for _, suffix := range []string{"a", "b"} {
		f.SetDirectory(objectKey("production"), Directory{
			Groups:  []*agentv1alpha1.DirectoryGroup{{Name: "lobby", MaxQueueLength: 5}, {Name: "duels", MaxQueueLength: 5}},
			Servers: []*agentv1alpha1.DirectoryServer{{Name: "lobby-" + suffix, Group: "lobby"}, {Name: "duels-" + suffix, Group: "duels"}},
			Rules: &agentv1alpha1.JoinRules{Rules: []*agentv1alpha1.JoinRule{
				{Name: "ban-" + suffix}, {Name: "closed-" + suffix, Group: "lobby"}, {Name: "other", Group: "duels"},
			}},
		})
		got := f.pendingOrders(session)
		for _, want := range []string{"lobby-a", "lobby-" + suffix, "ban-" + suffix, "closed-" + suffix} {
			if !strings.Contains(got, want) || strings.Contains(got, "duels") {
				t.Errorf("orders = %s, want %s and nothing of duels", got, want)
			}
		}
	}
}

func TestServerOutsideTheListIsListedOnlyForItsRemainingPlayers(t *testing.T) {
	f := newFixture(t)
	session := f.OpenProxy(proxyPod("q"), currentProxy)
	local := map[string]*agentv1alpha1.DirectoryServer{}
	withDoor := func(door agentv1alpha1.AdmissionState) *agentv1alpha1.DirectoryServer {
		f.setServers(&agentv1alpha1.DirectoryServer{Name: "duels-a", Group: "duels", Door: door, Address: "192.0.2.1:25565", Phase: "Retiring"})
		f.clock.Step(time.Second)
		applyOrders(f, session, local)
		return local["duels-a"]
	}
	const open, closed, moving = agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN, agentv1alpha1.AdmissionState_ADMISSION_STATE_CLOSED, agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING
	withDoor(open)
	f.SetAllowedGroups("q", []string{"lobby"})
	if got := withDoor(open); got != nil {
		t.Errorf("entry without players = %v, want none", got)
	}
	f.proxyReport(session, roster(playerOn("Ben", "duels-a", "")))
	if got := withDoor(open); got.GetDoor() != closed || got.GetAddress() != "" || got.GetPhase() != "" {
		t.Errorf("entry with a player = %v, want a closed door and no way to rejoin", got)
	}
	if got := withDoor(moving); got.GetDoor() != moving {
		t.Errorf("entry during a drain = %v, want the door MOVING", got)
	}
	f.proxyReport(session, roster())
	if got := withDoor(moving); got != nil {
		t.Errorf("entry after the player has left = %v, want none", got)
	}
	session.Close()
	session = f.OpenProxy(proxyPod("q"), currentProxy)
	if got := withDoor(open); got != nil {
		t.Errorf("entry in a session that was resolved before the limit = %v, want none", got)
	}
	f.SetAllowedGroups("q", nil)
	if got := withDoor(open); got.GetDoor() != open {
		t.Errorf("entry without a limit = %v, want an open door", got)
	}
}

func TestMaintenanceReachesRemainingPlayers(t *testing.T) {
	f := newFixture(t)
	session := f.limitedProxy(currentProxy)
	f.SetDirectory(objectKey("production"), Directory{
		Servers: []*agentv1alpha1.DirectoryServer{{Name: "duels-a", Group: "duels"}},
		Rules:   &agentv1alpha1.JoinRules{Rules: []*agentv1alpha1.JoinRule{{Name: "repairs", Group: "duels"}}},
	})
	f.pendingOrders(session)
	f.proxyReport(session, roster(playerOn("Cleo", "duels-a", "")))
	if got := f.pendingOrders(session); !strings.Contains(got, "repairs") {
		t.Errorf("orders = %s, want the rule of the player's group", got)
	}
}

func TestLimitedProxyCannotChangeOtherGroups(t *testing.T) {
	f := newFixture(t)
	session := f.limitedProxy(supportsRelay)
	group, server := &agentv1alpha1.GroupName{Group: "duels"}, &agentv1alpha1.ServerName{Server: "duels-a"}
	scale, rule := &agentv1alpha1.ScaleGroup{Group: "duels"}, &agentv1alpha1.RuleChange{Group: "duels"}
	for i, request := range []*agentv1alpha1.CommandRequest{
		{Request: &agentv1alpha1.CommandRequest_ScaleGroup{ScaleGroup: scale}},
		{Request: &agentv1alpha1.CommandRequest_StartServers{StartServers: scale}},
		{Request: &agentv1alpha1.CommandRequest_ResetGroup{ResetGroup: group}},
		{Request: &agentv1alpha1.CommandRequest_StopBoosts{StopBoosts: group}},
		{Request: &agentv1alpha1.CommandRequest_RetireServer{RetireServer: server}},
		{Request: &agentv1alpha1.CommandRequest_UnretireServer{UnretireServer: server}},
		{Request: &agentv1alpha1.CommandRequest_AddRule{AddRule: rule}},
		{Request: &agentv1alpha1.CommandRequest_RemoveRule{RemoveRule: rule}},
		{Request: &agentv1alpha1.CommandRequest_AssignWorld{AssignWorld: &agentv1alpha1.AssignWorld{Group: "duels"}}},
		moveRequest("duels-a", wholeNetwork()).Cloud,
		stopBoosts("", "missing"),
	} {
		request.Id = fmt.Sprint("request", i)
		f.sendCloudRequest(session, request)
		if got := f.cloudResponse(session); !strings.HasPrefix(got.GetDetail(), "there is no server and no group") {
			t.Errorf("response to %v = %v, want that of an unknown name", request, got)
		}
	}
	f.wantNoRequest()
	f.sendCloudRequest(session, stopBoosts("allowed", "lobby"))
	if got := f.nextRequest().Cloud.GetId(); got != "allowed" {
		t.Errorf("queued request = %q, want the one for the lobby", got)
	}
}

func TestLimitedProxySeesNoPlayersOfOtherGroups(t *testing.T) {
	f := newFixture(t)
	session := f.limitedProxy(supportsRelay)
	f.relay(session, &agentv1alpha1.RelayRequest{Id: "1", Request: &agentv1alpha1.RelayRequest_ListPlayers{ListPlayers: &agentv1alpha1.ListPlayers{}}})
	for _, list := range []fmt.Stringer{f.relayResult(session), f.ListPlayers(Request{Proxy: session.proxy.pod})} {
		if got := list.String(); !strings.Contains(got, "Ada") || strings.Contains(got, "Ben") {
			t.Errorf("players = %s, want Ada and not Ben", got)
		}
	}
	send := &agentv1alpha1.SendPlayer{Player: &agentv1alpha1.Player{Name: "Ada"}, To: "Duels"}
	for _, request := range []*agentv1alpha1.RelayRequest{
		find("2", "Ben"), payloadFor("duels-a"), {Id: "3", Request: &agentv1alpha1.RelayRequest_SendPlayer{SendPlayer: send}},
	} {
		f.relay(session, request)
		if got := f.relayResult(session); got.GetResult() != agentv1alpha1.Result_RESULT_NOT_FOUND {
			t.Errorf("result of %v = %v, want NOT_FOUND", request, got)
		}
	}
	request := moveRequest("lobby", onePlayer("Ben"))
	request.Proxy = session.proxy.pod
	if got, _ := f.MovePlayers(f.Context(), request); got.GetResult() != agentv1alpha1.Result_RESULT_NOT_FOUND {
		t.Errorf("response to sending Ben = %v, want NOT_FOUND", got)
	}
}

func TestPluginCannotConnectPlayerOfLimitedProxyElsewhere(t *testing.T) {
	f := newFixture(t)
	f.limitedProxy(currentProxy)
	got, _ := f.Connect(f.Context(), connectRequest(&agentv1alpha1.Player{Name: "Cleo"}, "duels"))
	if got.GetResult() != agentv1alpha1.Result_RESULT_REFUSED || !strings.Contains(got.GetDetail(), "routing.allowedGroups") {
		t.Errorf("response = %v, want a refusal that names the field", got)
	}
}

func TestLimitedProxyWakesOnlyAllowedWorlds(t *testing.T) {
	f := newFixture(t)
	f.SetDirectory(objectKey("production"), Directory{Groups: []*agentv1alpha1.DirectoryGroup{
		{Name: "open", Sleeps: true, MaxServers: 1}, {Name: "private", Sleeps: true, MaxServers: 1},
	}})
	f.SetAllowedGroups("q", []string{"open"})
	session := f.OpenProxy(proxyPod("q"), currentProxy)
	f.proxyReport(session, &agentv1alpha1.ProxyReport{Waiting: []*agentv1alpha1.WaitingPlayers{
		{Group: "open", Server: "open-0", Players: 1}, {Group: "private", Server: "private-0", Players: 1},
	}})
	if got := slices.Concat(f.AwaitedWorlds(objectKey("open")), f.AwaitedWorlds(objectKey("private"))); !slices.Equal(got, []string{"open-0"}) {
		t.Errorf("awaited worlds = %v, want only open-0", got)
	}
	if allowed := session.proxy.scope(); allowed.excludes("open-0") || !allowed.excludes("private-0") {
		t.Error("want open-0 as a target, and not private-0")
	}
}
