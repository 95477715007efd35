// SPDX-License-Identifier: Apache-2.0

package player

import (
	"context"
	"errors"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/routing"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement/backend"
)

const (
	// raceWindow is the time after a player's arrival in which a stop of a world counts as a race
	// with their login.
	raceWindow = 10 * time.Second
	// crashLoopWindow is the time after a return in which a crash of the world starts no other return.
	crashLoopWindow = 5 * time.Minute
)

// worldStops decides what a player waits for after a world has stopped under them. Its memory keeps
// a crashing world from causing a loop.
type worldStops struct {
	c *coordinator
	// wokeAgain is set once the player has lost a race with a stop. Their next request resets it.
	wokeAgain bool
	// The player last returned to returnedTo at returnedAt.
	returnedTo string
	returnedAt time.Time
}

// missedLogin reports whether a login failed with err because the world is going to sleep.
func (s *worldStops) missedLogin(ctx context.Context, server *agentv1alpha1.DirectoryServer, err error) bool {
	if _, misconfigured := errors.AsType[*backend.ForwardingError](err); misconfigured || !s.c.deps.Store.View().World(server.GetName()).Wakes() {
		return false
	}
	reason, refused := backend.RefusalReason(err)
	return !refused || reason.Translate != serverFull && s.isStopping(ctx, server)
}

// onLost handles the loss of a server during the current search. It does nothing unless the server is
// a world that sleeps or that players return to. stayed is negative if the player had not arrived.
func (s *worldStops) onLost(ctx context.Context, server *agentv1alpha1.DirectoryServer, stayed time.Duration) {
	c, name := s.c, server.GetName()
	// A drain shows in the directory before the loss. Afterwards, a crashed server is drained too.
	world := c.deps.Store.View().World(name)
	if !world.Group.GetSleeps() && world.Group.GetReturnSeconds() == 0 {
		return
	}
	kicked := c.search.kickedBy != ""
	c.search.kickedBy = ""
	if !s.isStopping(ctx, server) {
		c.search.refused = c.search.refused || kicked && c.candidate(name) != nil
		return
	}
	c.search.expectRestart(name, c.deps.Clock.Now())
	if !s.crashedAgain(world) {
		s.onLeft(name, stayed)
	}
}

// onLeft begins the wait of a player who had to leave a world because it stops.
func (s *worldStops) onLeft(name string, stayed time.Duration) {
	c := s.c
	world := c.deps.Store.View().World(name)
	if world.Name == "" || world.State() == directory.Stopped || c.groups.access(world.Group.GetName(), name).Denied() {
		return
	}
	switch {
	case s.crashedAgain(world):
	case stayed >= 0 && world.Group.GetReturnSeconds() > 0:
		now := c.deps.Clock.Now()
		beginReturn(c, name, now, now.Add(time.Duration(world.Group.GetReturnSeconds())*time.Second))
	case stayed < raceWindow && world.Wakes() && !s.wokeAgain:
		s.wokeAgain = true
		req := c.groups.moveToServer(name)
		req.cause = byProxy
		newWorldWait(c, name, req).begin()
	}
}

// crashedAgain reports whether a world stops without a drain, soon after the player has returned to it.
func (s *worldStops) crashedAgain(world directory.World) bool {
	drained := world.Server.GetDoor() == agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING && world.Server.GetPhase() != directory.PhaseFailed
	return !drained && world.Name == s.returnedTo && s.c.deps.Clock.Since(s.returnedAt) < crashLoopWindow
}

// isStopping reports whether a server that has ended the player's connection is stopping. Otherwise it
// has meant this player. The directory may be a moment late, so the game and its agent are asked too.
func (s *worldStops) isStopping(ctx context.Context, server *agentv1alpha1.DirectoryServer) bool {
	c := s.c
	if s.isListedAsStopping(server) || !c.awaitShutdown(ctx) || s.isListedAsStopping(server) || !c.answersPing(ctx, server) {
		return true
	}
	request := c.groups.newPlacementRequest(routing.ByName)
	request.Server = server.GetName()
	place, err := c.deps.Finder.Rejoin(ctx, request)
	if err == nil {
		place.Close()
	}
	return isShut(err) || s.isListedAsStopping(server)
}

// isShut reports whether a seat request failed because the agent admits nobody.
func isShut(err error) bool {
	refusal, refused := errors.AsType[*seatrequest.Refusal](err)
	return refused && refusal.Reason == seatrequest.NotReady
}

// isListedAsStopping reports whether the directory shows that a server stops or was replaced.
func (s *worldStops) isListedAsStopping(server *agentv1alpha1.DirectoryServer) bool {
	now := s.c.deps.Store.View().Server(server.GetName())
	return now.GetAddress() != server.GetAddress() || !directory.Joinable(now) && now.GetPhase() != directory.PhaseRetiring
}
