// SPDX-License-Identifier: Apache-2.0

package agent_test

import (
	"encoding/json"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/pluginapi"
)

// callPluginAPI sends a request to the plugin API and returns the status and the body of the
// response.
func (p *pod) callPluginAPI(method, path, body string) (int, string) {
	p.t.Helper()
	request, err := http.NewRequestWithContext(p.t.Context(), method, "http://"+net.JoinHostPort(p.ip, "9358")+path, strings.NewReader(body))
	if err != nil {
		p.t.Fatal(err)
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		p.t.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()
	content, err := io.ReadAll(response.Body)
	if err != nil {
		p.t.Fatal(err)
	}
	return response.StatusCode, string(content)
}

func (p *pod) waitForPluginResponse(method, path string, status int, wantText string) {
	p.t.Helper()
	got := ""
	p.eventually(method+" "+path+" returns "+wantText, func() bool {
		code, content := p.callPluginAPI(method, path, "")
		got = content
		return code == status && strings.Contains(content, wantText)
	}, &got)
}

func networkOrder(full bool, players int32) *agentv1alpha1.ServerOrder {
	return &agentv1alpha1.ServerOrder{Order: &agentv1alpha1.ServerOrder_Network{Network: &agentv1alpha1.Directory{
		Full: full, NetworkPlayers: players, Groups: []*agentv1alpha1.DirectoryGroup{{Name: "lobby", DisplayName: "The Lobby"}},
	}}}
}

func TestNetworkRequestFailsWithoutManager(t *testing.T) {
	p := newPod(t)
	p.startAgent()
	p.waitForPluginResponse("GET", pluginapi.NetworkPath, http.StatusServiceUnavailable, "no manager is connected")
	p.waitForPluginResponse("POST", pluginapi.RetirePath, http.StatusServiceUnavailable, "no manager is connected")
}

func TestNetworkRequestSubscribesToUpdates(t *testing.T) {
	p := newPod(t)
	manager := p.startManager()
	p.startAgent()
	manager.waitForReport("the agent is not subscribed", func(r *agentv1alpha1.ServerReport) bool { return !r.GetNetworkWanted() })
	networks := make(chan pluginapi.Network)
	go func() {
		_, body := p.callPluginAPI("GET", pluginapi.NetworkPath, "")
		var got pluginapi.Network
		_ = json.Unmarshal([]byte(body), &got)
		networks <- got
	}()
	manager.waitForReport("the agent is subscribed", func(r *agentv1alpha1.ServerReport) bool { return r.GetNetworkWanted() })
	manager.orders <- networkOrder(true, 7)
	if got := <-networks; got.Players != 7 || got.Groups[0].DisplayName != "The Lobby" {
		t.Errorf("network = %+v, want 7 players and the group The Lobby", got)
	}
	manager.orders <- networkOrder(false, 8)
	p.waitForPluginResponse("GET", pluginapi.NetworkPath, http.StatusOK, `"players":8`)
	manager.DisconnectAgent()
	manager.waitForReport("the new session is still subscribed", func(r *agentv1alpha1.ServerReport) bool { return r.GetNetworkWanted() })
}

// nextRequest waits for the agent's next request.
func (m *fakeManager) nextRequest() *agentv1alpha1.PluginRequest {
	m.t.Helper()
	select {
	case got := <-m.requests:
		return got
	case <-time.After(testTimeout):
		m.t.Fatal("timed out waiting for a request")
		return nil
	}
}

func (m *fakeManager) respond(answer *agentv1alpha1.PluginResponse) {
	m.orders <- &agentv1alpha1.ServerOrder{Order: &agentv1alpha1.ServerOrder_PluginResponse{PluginResponse: answer}}
}

type pluginResponse struct {
	status int
	body   string
}

// callPluginAPIAsync sends a request to the plugin API in the background.
func (p *pod) callPluginAPIAsync(method, path, body string) <-chan pluginResponse {
	responses := make(chan pluginResponse, 1)
	go func() {
		status, body := p.callPluginAPI(method, path, body)
		responses <- pluginResponse{status, body}
	}()
	return responses
}

func TestRequestIsResentOnNewSession(t *testing.T) {
	p := newPod(t)
	manager := p.startManager()
	p.startAgent()
	manager.waitForSession()
	responses := p.callPluginAPIAsync("POST", pluginapi.BoostsPath, `{"replicas": 2, "for": "90m"}`)
	request := manager.nextRequest()
	if add := request.GetAddBoost(); add.GetReplicas() != 2 || add.GetSeconds() != 5400 || request.GetId() == "" {
		t.Errorf("request = %v, want an ID and a boost of 2 replicas for 5400 seconds", request)
	}
	manager.DisconnectAgent()
	resent := manager.nextRequest()
	if resent.GetId() != request.GetId() {
		t.Errorf("request on the new session = %v, want %v", resent, request)
	}
	manager.respond(&agentv1alpha1.PluginResponse{Id: "another-request", Result: agentv1alpha1.Result_RESULT_REFUSED})
	manager.respond(&agentv1alpha1.PluginResponse{
		Id: request.GetId(), Result: agentv1alpha1.Result_RESULT_DONE,
		Boosts: []*agentv1alpha1.OwnBoost{{Name: "lobby-x", Replicas: 2, ExpiresAt: timestamppb.New(time.Unix(1893456000, 0))}},
	})
	if got := <-responses; got.status != http.StatusOK || !strings.Contains(got.body, `{"name":"lobby-x","replicas":2,"expiresAt":"2030-01-01T00:00:00Z"}`) {
		t.Errorf("response = %+v, want 200 with the boost lobby-x", got)
	}
}

func TestRequestTimesOutWithoutResponse(t *testing.T) {
	if testing.Short() {
		t.Skip("the test waits for real intervals")
	}
	p := newPod(t)
	manager := p.startManager()
	p.startAgent()
	manager.waitForSession()
	responses := p.callPluginAPIAsync("POST", pluginapi.RetirePath, "")
	if manager.nextRequest().GetRetire() == nil {
		t.Error("the request is not a retire request")
	}
	if got := <-responses; got.status != http.StatusGatewayTimeout || !strings.Contains(got.body, "has not answered within 8s, but may still apply the request") {
		t.Errorf("response = %+v, want 504 with the timeout message", got)
	}
}
