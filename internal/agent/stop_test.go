// SPDX-License-Identifier: Apache-2.0

package agent_test

import (
	"context"
	"net/http"
	"testing"
	"time"

	clocktesting "k8s.io/utils/clock/testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

// callStop calls the preStop hook in the background, as the kubelet does. The channel receives the
// status code, or 0 if the request failed.
func (p *pod) callStop(ctx context.Context, token string) <-chan int {
	p.t.Helper()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, p.baseURL+serverspec.StopPath, nil)
	if err != nil {
		p.t.Fatal(err)
	}
	request.Header.Set(serverspec.StopHeader, token)
	responses := make(chan int, 1)
	go func() {
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			responses <- 0
			return
		}
		_ = response.Body.Close()
		responses <- response.StatusCode
	}()
	return responses
}

func expectHookStatus(t *testing.T, responses <-chan int, want int) {
	t.Helper()
	select {
	case got := <-responses:
		if got != want {
			t.Errorf("hook status = %d, want %d", got, want)
		}
	case <-time.After(testTimeout):
		t.Fatal("timed out waiting for the hook")
	}
}

func TestStopHookRejectsWrongToken(t *testing.T) {
	p := newPod(t)
	game := p.startGame(p.gameSettings())
	p.startAgent()
	p.waitForReady()
	for _, token := range []string{"", "stop", "stop-tokens", "STOP-TOKEN"} {
		expectHookStatus(t, p.callStop(t.Context(), token), http.StatusForbidden)
	}
	select {
	case <-game.Done():
		t.Error("a request with a wrong token stopped the game")
	default:
	}
	if ready, message := p.ready(); !ready {
		t.Errorf("a request with a wrong token made the server not ready: %s", message)
	}
}

func TestStopHookWaitsForGameExit(t *testing.T) {
	p := newPod(t)
	manager := p.startManager()
	settings := p.gameSettings()
	clk := clocktesting.NewFakeClock(time.Now())
	settings.Clock, settings.SaveDelay = clk, 20*time.Second
	game := p.startGame(settings)
	p.startAgent()
	p.waitForReady()
	responses := p.callStop(t.Context(), "stop-token")
	p.waitForNotReady("the game is stopping")
	manager.waitForReport("the game is stopping", func(r *agentv1alpha1.ServerReport) bool {
		return r.GetGameState() == agentv1alpha1.GameState_GAME_STATE_STOPPING
	})
	// The world is saved twice: once at the agent's request, and again when the game stops.
	for range 2 {
		last := ""
		p.eventually("the game saves", clk.HasWaiters, &last)
		select {
		case code := <-responses:
			t.Fatalf("the hook returned %d during the save", code)
		case <-game.Done():
			t.Fatal("the game exited without saving")
		default:
		}
		clk.Step(20 * time.Second)
	}
	expectHookStatus(t, responses, http.StatusNoContent)
	select {
	case <-game.Done():
	default:
		t.Error("the hook returned before the game exited")
	}
}

func TestStopHookReturnsImmediatelyWithoutManagementProtocol(t *testing.T) {
	p := newPod(t)
	p.spec.GraceSeconds = 3600 // A hook that waits for the grace period fails the test.
	settings := p.gameSettings()
	settings.Management = nil
	p.startGame(settings)
	p.startAgent()
	p.waitForReady()
	expectHookStatus(t, p.callStop(t.Context(), "stop-token"), http.StatusNoContent)
}

func TestStopHookWaitsForHungGameUntilItsTimeout(t *testing.T) {
	p := newPod(t)
	p.spec.GraceSeconds = 12
	h := startFreezableGame(p)
	p.waitForReady()
	h.management.freeze()
	start := time.Now()
	expectHookStatus(t, p.callStop(t.Context(), "stop-token"), http.StatusNoContent)
	if took := time.Since(start); took < 2*time.Second {
		t.Errorf("the hook took %s, want at least 2s", took)
	}
}

func TestStopIsRetriedAfterReconnect(t *testing.T) {
	p := newPod(t)
	h := startFreezableGame(p)
	p.waitForReady()
	h.management.freeze()
	h.management.dropConnections()
	responses := p.callStop(t.Context(), "stop-token")
	p.waitForNotReady("the game is stopping")
	select {
	case code := <-responses:
		t.Fatalf("the hook returned %d before the game received the stop request", code)
	case <-time.After(200 * time.Millisecond):
	}
	h.management.resume()
	last := ""
	p.eventually("the game has stopped", func() bool {
		h.clock.Step(250 * time.Millisecond)
		select {
		case <-h.server.Done():
			return true
		default:
			return false
		}
	}, &last)
	// Close the relay's listener too. The agent detects the game's exit by a refused connection to
	// the game port.
	_ = h.game.listener.Close()
	p.eventually("the hook returns", func() bool {
		h.clock.Step(250 * time.Millisecond)
		select {
		case code := <-responses:
			return code == http.StatusNoContent
		default:
			return false
		}
	}, &last)
}

func TestStopContinuesAfterKubeletDisconnects(t *testing.T) {
	p := newPod(t)
	game := p.startGame(p.gameSettings())
	p.startAgent()
	p.waitForReady()
	ctx, cancel := context.WithCancel(t.Context())
	responses := p.callStop(ctx, "stop-token")
	p.waitForNotReady("the game is stopping")
	cancel()
	<-responses
	select {
	case <-game.Done():
	case <-time.After(testTimeout):
		t.Error("the game was not stopped")
	}
	expectHookStatus(t, p.callStop(t.Context(), "stop-token"), http.StatusNoContent)
}

func TestAgentExitsWithoutWaitingForGameStop(t *testing.T) {
	p := newPod(t)
	p.spec.GraceSeconds = 3600 // An agent that waits for the grace period fails the test.
	h := startFreezableGame(p)
	p.waitForReady()
	h.management.freeze()
	p.callStop(t.Context(), "stop-token")
	p.waitForNotReady("the game is stopping")
	p.stopAgent()
}
