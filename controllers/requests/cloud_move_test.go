// SPDX-License-Identifier: Apache-2.0

package requests

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
)

// slowPlayers is a fake session store whose MovePlayers sleeps for duration. It sends the text of
// each /cloud response to responses.
type slowPlayers struct {
	*sessions.Store

	duration  time.Duration
	ctxErr    error
	responses chan string
}

func (s *slowPlayers) MovePlayers(ctx context.Context, _ sessions.Request) (*agentv1alpha1.CommandResponse, []*agentv1alpha1.Player) {
	time.Sleep(s.duration)
	s.ctxErr = ctx.Err()
	return newCloudResponse(agentv1alpha1.Result_RESULT_DONE, "all players were moved"), nil
}

func (s *slowPlayers) RespondCloud(_ sessions.Request, response *agentv1alpha1.CommandResponse) {
	s.responses <- response.GetDetail()
}

func TestBulkMoveContinuesAfterResponse(t *testing.T) {
	moveAll := &agentv1alpha1.CommandRequest{Request: &agentv1alpha1.CommandRequest_MovePlayers{MovePlayers: &agentv1alpha1.MovePlayers{
		Who: &agentv1alpha1.MovePlayers_Everybody{}, To: "lobby",
	}}}
	for duration, want := range map[time.Duration]string{time.Second: "all players were moved", 30 * time.Second: "players are being moved"} {
		synctest.Test(t, func(t *testing.T) {
			players := &slowPlayers{duration: duration, responses: make(chan string, 2)}
			handler := &Handler{Sessions: players, Players: players}
			start := time.Now()
			handler.handleStaffRequest(t.Context(), sessions.Request{Cloud: moveAll})
			if got := <-players.responses; !strings.HasPrefix(got, want) || time.Since(start) > requestTimeout {
				t.Errorf("response after %s = %q, want %q", time.Since(start), got, want)
			}
			handler.moves.Wait()
			synctest.Wait()
			if players.ctxErr != nil || len(players.responses) > 0 {
				t.Errorf("move of %s: context error = %v, extra responses = %d, want neither", duration, players.ctxErr, len(players.responses))
			}
		})
	}
}
