// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"
	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// sendCloudRequest sends a /cloud request from a player on the proxy.
func (f *fixture) sendCloudRequest(session *ProxySession, request *agentv1alpha1.CommandRequest) {
	f.Helper()
	request.By = &agentv1alpha1.Player{Name: "Ada"}
	if err := session.Receive(&agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_CommandRequest{CommandRequest: request}}); err != nil {
		f.Fatal(err)
	}
}

func (f *fixture) cloudResponse(session *ProxySession) *agentv1alpha1.CommandResponse {
	f.Helper()
	for {
		if response := f.proxyOrder(session).GetCommandResponse(); response != nil {
			return response
		}
	}
}

func stopBoosts(id, group string) *agentv1alpha1.CommandRequest {
	return &agentv1alpha1.CommandRequest{Id: id, Request: &agentv1alpha1.CommandRequest_StopBoosts{StopBoosts: &agentv1alpha1.GroupName{Group: group}}}
}

func cloudDone(detail string) *agentv1alpha1.CommandResponse {
	return &agentv1alpha1.CommandResponse{Result: agentv1alpha1.Result_RESULT_DONE, Detail: detail}
}

func TestRepeatedCloudRequestIsHandledOnce(t *testing.T) {
	f := newFixture(t)
	session := f.OpenProxy(proxyPod("p"), currentProxy)
	f.sendCloudRequest(session, stopBoosts("a", "lobby"))
	f.sendCloudRequest(session, stopBoosts("a", "lobby"))
	request := f.nextRequest()
	if request.Cloud.GetId() != "a" || request.Proxy.Network != "production" || request.Cloud.GetBy().GetName() != "Ada" {
		t.Errorf("request = %v, want ID a from Ada in production", request)
	}
	f.wantNoRequest()
	f.RespondCloud(request, cloudDone("first"))
	f.RespondCloud(request, cloudDone("second"))
	for range 2 {
		if got := f.cloudResponse(session); got.GetId() != "a" || got.GetDetail() != "first" {
			t.Errorf("response = %v, want ID a with detail first", got)
		}
		f.sendCloudRequest(session, stopBoosts("a", "lobby"))
	}
	f.wantNoRequest()
}

func TestCloudAndPluginRequestsOfOneGroupAreSerialized(t *testing.T) {
	f := newFixture(t)
	session := f.OpenProxy(proxyPod("p"), currentProxy)
	server := f.openServer(serverPod("1"))
	f.sendCloudRequest(session, stopBoosts("a", "lobby"))
	first := f.nextRequest()
	f.sendRequest(server, "plugin")
	f.sendCloudRequest(session, stopBoosts("b", "lobby"))
	f.wantNoRequest()
	f.sendCloudRequest(session, stopBoosts("c", "duels"))
	if other := f.nextRequest(); other.Cloud.GetId() != "c" {
		t.Errorf("next request = %v, want the request for the other group", other)
	}
	f.RespondCloud(first, cloudDone(""))
	if next := f.nextRequest(); next.Ask.GetId() != "plugin" {
		t.Errorf("next request = %v, want the plugin's request", next)
	}
}

func TestEveryCloudRequestHasATarget(t *testing.T) {
	changeNoObject := []protoreflect.Name{"move_players", "name_players", "kick_player", "announce", "find_player"}
	fields := new(agentv1alpha1.CommandRequest).ProtoReflect().Descriptor().Oneofs().ByName("request").Fields()
	for i := range fields.Len() {
		field, request := fields.Get(i), &agentv1alpha1.CommandRequest{}
		body := request.ProtoReflect().Mutable(field).Message()
		for j := range body.Descriptor().Fields().Len() {
			text := body.Descriptor().Fields().Get(j)
			if text.Kind() != protoreflect.StringKind || text.IsList() {
				continue
			}
			body.Set(text, protoreflect.ValueOfString(strings.Repeat("a", maxNameLength+1)))
			if (text.Name() == "group" || text.Name() == "server") && validateCloudRequest(request) == nil {
				t.Errorf("request %s accepts a %s of any length. Return it from cloudTarget, or add it to validateCloudRequest.", field.Name(), text.Name())
			}
			body.Set(text, protoreflect.ValueOfString("lobby"))
		}
		if got, want := cloudTarget(request) != "", !slices.Contains(changeNoObject, field.Name()); got != want {
			t.Errorf("request %s has a target: %t, want %t. Add its case to cloudTarget in internal/manager/sessions/cloud.go. "+
				"If it changes no Kubernetes object, add it to changeNoObject in this test instead.", field.Name(), got, want)
		}
	}
}

func TestCloudRequestLimits(t *testing.T) {
	long := strings.Repeat("a", maxNameLength+1)
	for name, tt := range map[string]struct {
		request *agentv1alpha1.CommandRequest
		want    string
	}{
		"a group": {stopBoosts("a", long), "the group or server name is too long (254 bytes)"},
		"a target": {
			&agentv1alpha1.CommandRequest{Id: "a", Request: &agentv1alpha1.CommandRequest_MovePlayers{MovePlayers: &agentv1alpha1.MovePlayers{To: long}}},
			"the group or server name is too long (254 bytes)",
		},
		"a player": {
			moveRequest("lobby", &agentv1alpha1.MovePlayers{Who: &agentv1alpha1.MovePlayers_Player{Player: &agentv1alpha1.Player{Name: long}}}).Cloud,
			"the player name is too long (254 bytes)",
		},
	} {
		t.Run("the name of "+name, func(t *testing.T) {
			f := newFixture(t)
			session := f.OpenProxy(proxyPod("p"), currentProxy)
			f.sendCloudRequest(session, tt.request)
			if got := f.cloudResponse(session); got.GetResult() != agentv1alpha1.Result_RESULT_MALFORMED || got.GetDetail() != tt.want {
				t.Errorf("response = %v, want MALFORMED with %q", got, tt.want)
			}
			f.wantNoRequest()
		})
	}
	t.Run("the rate", func(t *testing.T) {
		f := newFixture(t)
		session := f.OpenProxy(proxyPod("p"), currentProxy)
		for i := range cloudBurst + 1 {
			f.sendCloudRequest(session, stopBoosts(strconv.Itoa(i), "lobby"))
		}
		if got := f.cloudResponse(session); got.GetId() != strconv.Itoa(cloudBurst) || got.GetResult() != agentv1alpha1.Result_RESULT_TOO_OFTEN {
			t.Errorf("response = %v, want TOO_OFTEN for the last request", got)
		}
		f.clock.Step(cloudInterval)
		f.sendCloudRequest(session, stopBoosts("later", "duels"))
		f.nextRequest()
		if next := f.nextRequest(); next.Cloud.GetId() != "later" {
			t.Errorf("next request = %v, want ID later", next)
		}
	})
	t.Run("the size of the log", func(t *testing.T) {
		f := newFixture(t)
		session := f.OpenProxy(proxyPod("p"), currentProxy)
		for i := range 2 * maxLoggedRequests {
			f.sendCloudRequest(session, stopBoosts(strconv.Itoa(i), "lobby"))
		}
		if got := len(f.proxies["p"].cloud.log); got != maxLoggedRequests {
			t.Errorf("logged requests = %d, want %d", got, maxLoggedRequests)
		}
	})
	t.Run("the ID", func(t *testing.T) {
		f := newFixture(t)
		session := f.OpenProxy(proxyPod("p"), currentProxy)
		for _, id := range []string{"", strings.Repeat("a", maxRequestIDLength+1)} {
			request := &agentv1alpha1.ProxyMessage_CommandRequest{CommandRequest: stopBoosts(id, "lobby")}
			if err := session.Receive(&agentv1alpha1.ProxyMessage{Message: request}); err == nil {
				t.Errorf("the ID %q was accepted, want an error", id)
			}
		}
	})
}

func TestPlayerListCoversOnlyRequestersNetwork(t *testing.T) {
	f := newFixture(t)
	f.populate(currentProxy)
	for uid, network := range map[types.UID]string{"q": "production", "r": "other"} {
		pod := proxyPod(uid)
		pod.Network = network
		f.proxyReport(f.OpenProxy(pod, currentProxy), &agentv1alpha1.ProxyReport{Roster: []*agentv1alpha1.RosterEntry{
			{Player: &agentv1alpha1.Player{Name: "of " + network}, Server: "lobby-a"},
		}})
	}
	names := map[string]string{}
	for _, entry := range f.ListPlayers(Request{Proxy: proxyPod("p"), Cloud: &agentv1alpha1.CommandRequest{}}).GetPlayers() {
		names[entry.GetPlayer().GetName()] = entry.GetServer()
	}
	if len(names) != 3 || names["Ada"] != "lobby-a" || names["Ben"] != "duels-a" || names["of production"] != "lobby-a" {
		t.Errorf("players = %v, want the three players of production", names)
	}
}

func TestPlayerListIsTruncated(t *testing.T) {
	f := newFixture(t)
	var roster []*agentv1alpha1.RosterEntry
	for i := range maxListedPlayers + 1 {
		roster = append(roster, &agentv1alpha1.RosterEntry{Player: &agentv1alpha1.Player{Name: fmt.Sprint("player", i)}, Server: "lobby-a"})
	}
	f.proxyReport(f.OpenProxy(proxyPod("p"), currentProxy), &agentv1alpha1.ProxyReport{Roster: roster})
	got := f.ListPlayers(Request{Proxy: proxyPod("p"), Cloud: &agentv1alpha1.CommandRequest{}})
	if len(got.GetPlayers()) != maxListedPlayers || got.GetDetail() != "only the first 1000 players are listed" {
		t.Errorf("listed %d players with detail %q, want 1000 and a note about the limit", len(got.GetPlayers()), got.GetDetail())
	}
}
