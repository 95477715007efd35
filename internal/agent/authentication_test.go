// SPDX-License-Identifier: Apache-2.0

package agent_test

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// newOnlinePod returns the pod of a game that logs its players in, and the settings of such a game.
func newOnlinePod(t *testing.T) (*pod, mctest.Settings) {
	t.Helper()
	p := newPod(t)
	p.spec.Forwarding = serverspec.ForwardingGame
	settings := p.gameSettings()
	settings.Authentication = mctest.Online
	return p, settings
}

func (p *pod) passesStartupProbe() bool {
	p.t.Helper()
	response, err := http.Get(p.baseURL + serverspec.StartedPath)
	if err != nil {
		p.t.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()
	return response.StatusCode == http.StatusOK
}

func (p *pod) reservePassed(way seatrequest.Way) error {
	client, address := p.seatClient()
	_, err := client.Reserve(p.t.Context(), address, seatrequest.Request{Server: p.spec.Server, Player: seatrequest.Player{Name: "Ada"}, Way: way})
	return err
}

func TestGameMustDemandAuthenticationAfterEachStart(t *testing.T) {
	p, settings := newOnlinePod(t)
	game := p.startGame(settings)
	p.startAgent()
	p.waitForReady()
	if err := p.reservePassed(seatrequest.PassedOnline); err != nil || !p.passesStartupProbe() {
		t.Fatalf("seat request = %v, want a seat and a passed startup probe", err)
	}
	game.Stop()
	<-game.Done()

	settings.Authentication = mctest.Offline
	p.startGame(settings)
	if p.passesStartupProbe() {
		t.Error("the new game has passed the startup probe in offline mode")
	}
	p.waitForNotReady("lets players in without authentication")
	if _, refused := errors.AsType[*seatrequest.Refusal](p.reservePassed(seatrequest.PassedOnline)); !refused {
		t.Error("the agent did not refuse a seat")
	}
}

func TestLeftoverForwardingIsNamed(t *testing.T) {
	p, settings := newOnlinePod(t)
	settings.Authentication, settings.ForwardingSecret = mctest.Offline, forwardingSecret
	p.startGame(settings)
	p.startAgent()
	p.waitForNotReady("remove proxy forwarding")
}

// A proxy's directory may still show an earlier pod at this address.
func TestSeatRequestsOfAnotherModeAreRefused(t *testing.T) {
	p, settings := newOnlinePod(t)
	p.startGame(settings)
	p.startAgent()
	p.waitForReady()
	for _, way := range []seatrequest.Way{seatrequest.ByChoice, seatrequest.ByName, seatrequest.PassedOffline} {
		if p.reservePassed(way) == nil {
			t.Errorf("the way %s got a seat", way)
		}
	}
}

func TestOrdinaryGameRefusesPassedClients(t *testing.T) {
	p := startReadyPod(t, 5)
	if p.reservePassed(seatrequest.PassedOnline) == nil || p.reservePassed(seatrequest.PassedOffline) == nil {
		t.Error("an unverified client got a seat")
	}
}

func TestAgentWarnsThePlayersOfAGameThatLogsThemIn(t *testing.T) {
	if testing.Short() {
		t.Skip("the test waits for real intervals")
	}
	t.Parallel()
	soon := func() *timestamppb.Timestamp { return timestamppb.New(time.Now().Add(30 * time.Second)) }
	for want, management := range map[string]bool{"This server restarts in ": true, "[Server] This server shuts down in ": false} {
		t.Run(want, func(t *testing.T) {
			p := newPod(t)
			p.spec.Forwarding, p.spec.OnlineMode = serverspec.ForwardingGame, false
			manager, settings := p.startManager(), p.gameSettings()
			if !management {
				settings.Management, settings.RCON = nil, &mctest.RCONSettings{Password: "secret"}
			}
			p.startSavingGame(settings)
			bot, order := p.join("Ada"), &agentv1alpha1.ServerSettings{MaxPlayers: 5, DrainDeadline: soon()}
			if management {
				order.RestartTime, order.DrainDeadline = soon(), nil
			}
			manager.orders <- settingsOrder(order)
			p.eventually("Ada reads the warning", func() bool { return strings.Contains(strings.Join(bot.Lines(), "\n"), want) }, new(""))
		})
	}
}
