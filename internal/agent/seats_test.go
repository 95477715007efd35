// SPDX-License-Identifier: Apache-2.0

package agent_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"testing"

	"github.com/google/uuid"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

func testPlayer(n int) seatrequest.Player {
	name := fmt.Sprint("Player", n)
	return seatrequest.Player{UUID: protocol.OfflineUUID(name), Name: name}
}

// join connects a bot directly to a game that runs in offline mode without forwarding.
func (p *pod) join(name string) *mctest.Bot {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.t.Context(), testTimeout)
	defer cancel()
	bot, err := mctest.Join(ctx, mctest.BotSettings{Address: net.JoinHostPort(p.ip, "25565"), Name: name})
	if err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(bot.Leave)
	if err := bot.WaitState(ctx, protocol.StatePlay); err != nil {
		p.t.Fatal(err)
	}
	return bot
}

func (p *pod) expectRefusal(client *seatrequest.Client, address string, want seatrequest.Reason) {
	p.t.Helper()
	_, err := client.Reserve(p.t.Context(), address, p.seatRequest(testPlayer(1)))
	var refused *seatrequest.Refusal
	if !errors.As(err, &refused) || refused.Reason != want {
		p.t.Errorf("seat request = %v, want refusal %s", err, want)
	}
}

// startReadyPod starts a ready pod whose game does not use forwarding.
func startReadyPod(t *testing.T, maxPlayers int32) *pod {
	t.Helper()
	p := newPod(t)
	p.spec.Forwarding, p.spec.MaxPlayers = serverspec.ForwardingNone, maxPlayers
	p.startGame(p.gameSettings())
	p.startAgent()
	p.waitForReady()
	return p
}

func TestSeatIsPendingUntilPlayerJoins(t *testing.T) {
	p := newPod(t)
	p.spec.Forwarding, p.spec.MaxPlayers = serverspec.ForwardingNone, 2
	manager := p.startManager()
	p.startGame(p.gameSettings())
	p.startAgent()
	p.waitForReady()
	client, address := p.seatClient()
	seat, err := client.Reserve(t.Context(), address, p.seatRequest(testPlayer(1)))
	if err != nil || seat.Taken != 1 || seat.ExpiresSeconds != 15 {
		t.Fatalf("seat = %+v, %v, want the first seat for 15 s", seat, err)
	}
	manager.waitForReport("one seat is pending", func(r *agentv1alpha1.ServerReport) bool {
		return r.GetSeatsPending() == 1 && r.GetOnline() == 0 && len(r.GetAdmitted()) == 1 && r.GetAdmitted()[0].GetName() == "Player1"
	})
	if _, err := client.Renew(t.Context(), address, seat.ID, p.seatRequest(testPlayer(1))); err != nil {
		t.Error(err)
	}
	bot := p.join("Player1")
	manager.waitForReport("the player has joined", func(r *agentv1alpha1.ServerReport) bool {
		return r.GetSeatsPending() == 0 && r.GetOnline() == 1 && r.GetPlayers()[0].GetName() == "Player1" && len(r.GetAdmitted()) == 0
	})
	bot.Leave()
	manager.waitForReport("the player has left", func(r *agentv1alpha1.ServerReport) bool { return r.GetOnline() == 0 })
}

func TestReleasedSeatIsFreeImmediately(t *testing.T) {
	p := startReadyPod(t, 1)
	client, address := p.seatClient()
	seat, err := client.Reserve(t.Context(), address, p.seatRequest(testPlayer(2)))
	if err != nil {
		t.Fatal(err)
	}
	p.expectRefusal(client, address, seatrequest.Full)
	for range 2 {
		if err := client.Release(t.Context(), address, seat.ID); err != nil {
			t.Error(err)
		}
	}
	if _, err := client.Reserve(t.Context(), address, p.seatRequest(testPlayer(3))); err != nil {
		t.Error(err)
	}
}

func TestSeatRequestsRequireNetworkSignature(t *testing.T) {
	p := startReadyPod(t, 10)
	foreignClient, err := seatrequest.NewClient(clock.RealClock{}, []byte("another secret"))
	if err != nil {
		t.Fatal(err)
	}
	defer foreignClient.Close()
	_, address := p.seatClient()
	p.expectRefusal(foreignClient, address, seatrequest.NotSigned)
	for _, method := range []string{http.MethodPost, http.MethodPut, http.MethodDelete} {
		url := p.baseURL + seatrequest.Path
		if method != http.MethodPost {
			url += "/some-id"
		}
		request, err := http.NewRequestWithContext(t.Context(), method, url, bytes.NewBufferString("{}"))
		if err != nil {
			t.Fatal(err)
		}
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		if response.StatusCode != http.StatusUnauthorized {
			t.Errorf("unsigned %s = %s, want 401", method, response.Status)
		}
	}
}

func TestInvalidSeatRequestIsRefusedAsMalformed(t *testing.T) {
	p := startReadyPod(t, 10)
	client, address := p.seatClient()
	tests := map[string]seatrequest.Request{
		"no player":     {Server: p.spec.Server, Way: seatrequest.ByName},
		"name too long": {Server: p.spec.Server, Way: seatrequest.ByName, Player: seatrequest.Player{UUID: uuid.New(), Name: "ThisNameIsFarTooLong"}},
		"no way field":  {Server: p.spec.Server, Player: testPlayer(1)},
	}
	for name, request := range tests {
		t.Run(name, func(t *testing.T) {
			_, err := client.Reserve(t.Context(), address, request)
			var refused *seatrequest.Refusal
			if !errors.As(err, &refused) || refused.Reason != seatrequest.Malformed {
				t.Errorf("seat request = %v, want refusal %s", err, seatrequest.Malformed)
			}
		})
	}
}

func TestSeatPortMatchesAgentPort(t *testing.T) {
	if seatrequest.Port != serverspec.Port {
		t.Errorf("seats.Port = %d, want the agent's port %d", seatrequest.Port, serverspec.Port)
	}
}
