// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/players/staff"
)

func kickRequest(name string) Request {
	kick := &agentv1alpha1.KickPlayer{Player: &agentv1alpha1.Player{Name: name}}
	return Request{Proxy: proxyPod("q"), Cloud: &agentv1alpha1.CommandRequest{Id: "a", Request: &agentv1alpha1.CommandRequest_KickPlayer{KickPlayer: kick}}}
}

func announceRequest(text string) Request {
	return Request{Proxy: proxyPod("q"), Cloud: &agentv1alpha1.CommandRequest{Id: "a", Request: &agentv1alpha1.CommandRequest_Announce{Announce: &agentv1alpha1.Announce{Text: text}}}}
}

func findRequest(name string) Request {
	find := &agentv1alpha1.FindPlayer{Player: &agentv1alpha1.Player{Name: name}}
	return Request{Proxy: proxyPod("q"), Cloud: &agentv1alpha1.CommandRequest{Id: "a", Request: &agentv1alpha1.CommandRequest_FindPlayer{FindPlayer: find}}}
}

// replies holds what each proxy responds. The other proxies are silent.
type replies map[*ProxySession]*agentv1alpha1.RelayResponse

// carriedOut is the reply of a proxy that does not count its players.
var carriedOut = &agentv1alpha1.RelayResponse{Result: agentv1alpha1.Result_RESULT_DONE}

// wantNotified runs a request, lets it time out after the replies, and checks the lines of its result.
func (f *fixture) wantNotified(request Request, from replies, want ...string) {
	f.Helper()
	ctx, timeOut := context.WithCancel(f.Context())
	responses := make(chan *agentv1alpha1.CommandResponse)
	go func() { responses <- f.RunStaffCommand(ctx, request) }()
	for session, reply := range from {
		result := proto.CloneOf(reply)
		result.Id = f.relayedRequest(session).GetId()
		if err := session.Receive(&agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_RelayResponse{RelayResponse: result}}); err != nil {
			f.Fatal(err)
		}
	}
	timeOut()
	response := <-responses
	got := []string{fmt.Sprint("reached ", response.GetReached())}
	if response.GetResult() != agentv1alpha1.Result_RESULT_DONE {
		got[0] = response.GetDetail()
	}
	for _, missed := range response.GetUnreached() {
		got = append(got, staff.Missed(missed.GetNames(), int(missed.GetPlayers()))+": "+missed.GetDetail())
	}
	if diff := cmp.Diff(want, got); diff != "" {
		f.Errorf("result (-want +got):\n%s", diff)
	}
}

func TestAnnouncementCountsAndNamesPlayers(t *testing.T) {
	for name, tt := range map[string]struct {
		reply        *agentv1alpha1.RelayResponse
		disconnected bool
		want         []string
	}{
		"an older proxy does not count": {reply: carriedOut, want: []string{"reached 3"}},
		"a proxy has more players than its last report": {
			reply: &agentv1alpha1.RelayResponse{Result: agentv1alpha1.Result_RESULT_DONE, Reached: new(int32(5)), Missed: []string{"Ben"}},
			want:  []string{"reached 6", "Ben: " + staff.NotReading},
		},
		"a proxy is silent": {
			want: []string{"reached 1", "Ada, Ben: proxy front-proxy-p did not respond in time, but may still carry out the command"},
		},
		"a proxy is disconnected": {
			disconnected: true, want: []string{"reached 1", "Ada, Ben: proxy front-proxy-p is not connected to the manager"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			holder, requester := f.relayProxies()
			from := replies{requester: carriedOut}
			if tt.reply != nil {
				from[holder] = tt.reply
			}
			if tt.disconnected {
				holder.Close()
			}
			f.wantNotified(announceRequest("hello"), from, tt.want...)
		})
	}
}

// The manager may not know the players of a proxy yet.
func TestSilentProxyWithoutPlayersIsNamed(t *testing.T) {
	f := newFixture(t)
	holder, requester := f.relayProxies()
	f.OpenProxy(proxyPod("silent"), supportsRelay)
	f.OpenProxy(proxyPod("gone"), supportsRelay).Close()
	f.wantNotified(announceRequest("hello"), replies{holder: carriedOut, requester: carriedOut},
		"reached 3", "an unknown number of players: proxy front-proxy-silent did not respond in time, but may still carry out the command")
}

func TestInvalidAnnouncementIsNotSent(t *testing.T) {
	f := newFixture(t)
	f.relayProxies()
	f.wantNotified(announceRequest(strings.Repeat("x", 300)), nil, "the message has 300 characters; shorten it to 256")
	if queued := f.proxies["p"].relay.requests; len(queued) > 0 {
		t.Errorf("requests = %v, want none", queued)
	}
}

func TestKickEndsBothSessionsOfATransfer(t *testing.T) {
	f := newFixture(t)
	holder, requester := f.relayProxies()
	gone := &agentv1alpha1.RelayResponse{Result: agentv1alpha1.Result_RESULT_NOT_FOUND}
	f.wantNotified(kickRequest("Eve"), nil, `player "Eve" was not found on any proxy`)
	f.wantNotified(kickRequest("ben"), replies{holder: gone}, "reached 0", "Ben: the player has just left proxy front-proxy-p")
	f.proxyReport(requester, &agentv1alpha1.ProxyReport{Roster: []*agentv1alpha1.RosterEntry{{Player: &agentv1alpha1.Player{Name: "Ben"}}}})
	f.wantNotified(kickRequest("ben"), replies{holder: gone, requester: carriedOut}, "reached 1")
}

func TestPlayersOfAGameThatAuthenticatesAreNamed(t *testing.T) {
	f := newFixture(t)
	f.SetDirectory(objectKey("production"), Directory{Servers: []*agentv1alpha1.DirectoryServer{{Name: "lobby-a", Group: "lobby", GameAuthenticates: true}}})
	session := f.OpenProxy(proxyPod("q"), supportsRelay)
	f.proxyReport(session, &agentv1alpha1.ProxyReport{Passed: []*agentv1alpha1.PassedConnections{{Server: "lobby-a", Connections: 1, Names: []string{"Ada"}}}})
	listed := []*agentv1alpha1.Player{{Name: "Ada"}, {Name: "direct"}, {Name: "§6Vote now"}}
	f.report(f.openServer(serverPod("1")), &agentv1alpha1.ServerReport{Online: 3, Players: listed}, 0, 0)
	cause := staff.GameAuthenticates("lobby-a")
	f.wantNotified(announceRequest("hello"), replies{session: carriedOut}, "reached 0", "Ada, direct and 1 more: "+cause)
	f.wantNotified(kickRequest("ADA"), nil, "reached 0", "Ada: "+cause)
	want := &agentv1alpha1.PlayerLocation{Player: &agentv1alpha1.Player{Name: "direct"}, Server: "lobby-a", Group: "lobby"}
	if diff := cmp.Diff(want, f.FindPlayer(findRequest("Direct")).GetLocation(), protocmp.Transform()); diff != "" {
		t.Errorf("location (-want +got):\n%s", diff)
	}
}

func TestLimitedProxyLearnsNoNamesFromNotices(t *testing.T) {
	f := newFixture(t)
	holder, requester := f.relayProxies()
	f.SetAllowedGroups("q", []string{"lobby"})
	limited := func(request Request) Request {
		request.Proxy = requester.proxy.pod
		return request
	}
	if got := f.FindPlayer(limited(findRequest("Ben"))); got.GetResult() != agentv1alpha1.Result_RESULT_NOT_FOUND {
		t.Errorf("response to finding Ben = %v, want NOT_FOUND", got)
	}
	f.wantNotified(limited(kickRequest("Ben")), nil, `player "Ben" was not found on any proxy`)
	missedBoth := &agentv1alpha1.RelayResponse{Result: agentv1alpha1.Result_RESULT_DONE, Reached: new(int32(0)), Missed: []string{"Ben", "Ada"}}
	f.wantNotified(limited(announceRequest("hello")), replies{holder: missedBoth, requester: carriedOut}, "reached 1", "Ada and 1 more: "+staff.NotReading)
}

func TestFindShowsThePlaceInAQueue(t *testing.T) {
	f := newFixture(t)
	_, requester := f.relayProxies()
	f.proxyReport(requester, &agentv1alpha1.ProxyReport{Roster: []*agentv1alpha1.RosterEntry{
		{Player: &agentv1alpha1.Player{Name: "Cleo"}, Server: "lobby-a", Queue: &agentv1alpha1.QueueEntry{Id: 1, Group: "duels"}},
	}})
	f.queues.serve("duels", requester.proxy.namespace, f.networks[objectKey("production")].directory, f.clock.Now())
	want := &agentv1alpha1.PlayerLocation{
		Player: &agentv1alpha1.Player{Name: "Cleo"}, Proxy: "front-proxy-q", Server: "lobby-a", Group: "lobby", WaitingFor: "duels", QueuePosition: 1,
	}
	if diff := cmp.Diff(want, f.FindPlayer(findRequest("cleo")).GetLocation(), protocmp.Transform()); diff != "" {
		t.Errorf("location (-want +got):\n%s", diff)
	}
}
