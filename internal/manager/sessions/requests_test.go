// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"context"
	"strconv"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

func (f *fixture) sendRequest(session *ServerSession, id string) {
	f.Helper()
	err := session.Receive(&agentv1alpha1.ServerMessage{Message: &agentv1alpha1.ServerMessage_PluginRequest{PluginRequest: &agentv1alpha1.PluginRequest{Id: id}}})
	if err != nil {
		f.Fatal(err)
	}
}

// nextRequest returns the next queued request.
func (f *fixture) nextRequest() Request {
	f.Helper()
	ctx, cancel := context.WithTimeout(f.Context(), time.Minute)
	defer cancel()
	request, err := f.NextRequest(ctx)
	if err != nil {
		f.Fatal(err)
	}
	return request
}

func (f *fixture) wantNoRequest() {
	f.Helper()
	f.mu.Lock()
	defer f.mu.Unlock()
	if request, found := f.requests.take(); found {
		f.Errorf("next request = %v, want none", request.Ask)
	}
}

// openServer opens a session and reads its welcome.
func (f *fixture) openServer(pod ServerPod) *ServerSession {
	f.Helper()
	session := f.OpenServer(pod, &agentv1alpha1.Hello{})
	if f.order(session).GetWelcome() == nil {
		f.Fatal("the first order is not a welcome")
	}
	return session
}

func done(detail string) *agentv1alpha1.PluginResponse {
	return &agentv1alpha1.PluginResponse{Result: agentv1alpha1.Result_RESULT_DONE, Detail: detail}
}

func TestRepeatedRequestIsHandledOnce(t *testing.T) {
	f := newFixture(t)
	session := f.openServer(serverPod("1"))
	f.sendRequest(session, "a")
	f.sendRequest(session, "a")
	request := f.nextRequest()
	if request.Ask.GetId() != "a" || request.Pod != serverPod("1") {
		t.Errorf("request = %+v, want ID a from pod 1", request)
	}
	f.sendRequest(session, "a")
	f.Respond(request, done("once"))
	f.wantNoRequest()
	if got := f.order(session).GetPluginResponse(); got.GetId() != "a" || got.GetDetail() != "once" {
		t.Errorf("response = %v, want ID a with detail once", got)
	}
	f.wantIdle(anyOrder(session.pick))
	f.sendRequest(session, "a")
	f.wantNoRequest()
	if got := f.order(session).GetPluginResponse(); got.GetDetail() != "once" {
		t.Errorf("response to the repeated request = %v, want the first response", got)
	}
}

func TestResponseSurvivesSessionRenewal(t *testing.T) {
	f := newFixture(t)
	old := f.openServer(serverPod("1"))
	f.sendRequest(old, "a")
	request := f.nextRequest()
	renewed := f.openServer(serverPod("1"))
	old.Close()
	f.Respond(request, done("once"))
	if got := f.order(renewed).GetPluginResponse(); got.GetDetail() != "once" {
		t.Errorf("response = %v, want detail once", got)
	}
	again := f.openServer(serverPod("1"))
	f.wantIdle(anyOrder(again.pick))
	f.sendRequest(again, "a")
	if got := f.order(again).GetPluginResponse(); got.GetDetail() != "once" {
		t.Errorf("response in a new session = %v, want the first response", got)
	}
}

func TestRequestsOfOneGroupAreSerialized(t *testing.T) {
	f := newFixture(t)
	first := f.openServer(serverPod("1"))
	second := f.openServer(ServerPod{UID: "2", Server: objectKey("lobby-b"), Group: "lobby", Network: "production"})
	other := f.openServer(ServerPod{UID: "3", Server: objectKey("duels-a"), Group: "duels", Network: "production"})
	f.sendRequest(first, "a")
	f.sendRequest(second, "b")
	f.sendRequest(other, "c")
	running := f.nextRequest()
	if concurrent := f.nextRequest(); concurrent.Pod.Group != "duels" {
		t.Errorf("concurrent requests = %v and %v, want different groups", running, concurrent)
	}
	f.wantNoRequest()
	f.Respond(running, done(""))
	if next := f.nextRequest(); next.Pod.Server != objectKey("lobby-b") {
		t.Errorf("next request = %v, want the request of lobby-b", next)
	}
}

func TestPluginRequestsAreRateLimited(t *testing.T) {
	f := newFixture(t)
	session := f.openServer(serverPod("1"))
	for n := range requestBurst {
		f.sendRequest(session, strconv.Itoa(n))
		f.Respond(f.nextRequest(), done("granted"))
		if got := f.order(session).GetPluginResponse().GetDetail(); got != "granted" {
			t.Fatalf("request %d: detail = %s, want granted", n, got)
		}
	}
	f.sendRequest(session, "too many")
	f.wantNoRequest()
	got := f.order(session).GetPluginResponse()
	if got.GetResult() != agentv1alpha1.Result_RESULT_TOO_OFTEN || !strings.Contains(got.GetDetail(), "exceeded the limit of one request every 3s") {
		t.Errorf("response = %v, want TOO_OFTEN", got)
	}
	f.clock.Step(requestInterval)
	f.sendRequest(session, "later")
	if request := f.nextRequest(); request.Ask.GetId() != "later" {
		t.Errorf("next request = %v, want ID later", request)
	}
}

func TestFailedRequestCanBeRetriedWithSameID(t *testing.T) {
	f := newFixture(t)
	session := f.openServer(serverPod("1"))
	for n := range requestBurst {
		f.sendRequest(session, strconv.Itoa(n))
		f.Respond(f.nextRequest(), done(""))
		f.order(session)
	}
	f.sendRequest(session, "round-7")
	f.sendRequest(session, "round-7")
	if got := f.order(session).GetPluginResponse(); got.GetResult() != agentv1alpha1.Result_RESULT_TOO_OFTEN {
		t.Fatalf("first response = %v, want TOO_OFTEN", got)
	}
	f.wantIdle(anyOrder(session.pick))
	f.clock.Step(2 * requestInterval)
	f.sendRequest(session, "round-7")
	f.Respond(f.nextRequest(), &agentv1alpha1.PluginResponse{Result: agentv1alpha1.Result_RESULT_FAILED})
	if got := f.order(session).GetPluginResponse(); got.GetResult() != agentv1alpha1.Result_RESULT_FAILED {
		t.Fatalf("second response = %v, want FAILED", got)
	}
	f.sendRequest(session, "round-7")
	f.Respond(f.nextRequest(), done("made"))
	if got := f.order(session).GetPluginResponse(); got.GetId() != "round-7" || got.GetDetail() != "made" {
		t.Errorf("third response = %v, want detail made", got)
	}
	f.sendRequest(session, "round-7")
	f.wantNoRequest()
}

func TestRequestLogIsBounded(t *testing.T) {
	f := newFixture(t)
	session := f.openServer(serverPod("1"))
	for n := range 3 * maxLoggedRequests {
		f.sendRequest(session, strconv.Itoa(n))
		f.clock.Step(requestInterval)
	}
	f.mu.Lock()
	kept := len(f.servers[types.UID("1")].requests.log)
	waiting := len(f.requests.waiting)
	f.mu.Unlock()
	if kept != maxLoggedRequests || waiting != maxPendingRequests {
		t.Errorf("logged requests = %d, want %d; queued requests = %d, want %d", kept, maxLoggedRequests, waiting, maxPendingRequests)
	}
}

func TestInvalidRequestIDEndsSession(t *testing.T) {
	f := newFixture(t)
	session := f.openServer(serverPod("1"))
	for _, id := range []string{"", strings.Repeat("x", maxRequestIDLength+1)} {
		message := &agentv1alpha1.ServerMessage{Message: &agentv1alpha1.ServerMessage_PluginRequest{PluginRequest: &agentv1alpha1.PluginRequest{Id: id}}}
		if err := session.Receive(message); err == nil {
			t.Errorf("an ID of %d bytes was accepted, want an error", len(id))
		}
	}
}

func TestDeletedServerDoesNotBlockQueue(t *testing.T) {
	f := newFixture(t)
	session := f.openServer(serverPod("1"))
	f.sendRequest(session, "a")
	request := f.nextRequest()
	f.Forget("1")
	f.Respond(request, done(""))
	another := f.openServer(ServerPod{UID: "2", Server: objectKey("lobby-b"), Group: "lobby", Network: "production"})
	f.sendRequest(another, "b")
	if next := f.nextRequest(); next.Pod.UID != "2" {
		t.Errorf("next request = %v, want the request of pod 2", next)
	}
}
