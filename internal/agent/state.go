// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"time"

	"github.com/google/uuid"
	"google.golang.org/protobuf/types/known/timestamppb"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/configmaps"
	"github.com/spawnery/spawnery-operator/internal/agent/occupancy"
	"github.com/spawnery/spawnery-operator/internal/agent/players"
	"github.com/spawnery/spawnery-operator/internal/agent/pluginapi"
	"github.com/spawnery/spawnery-operator/internal/agent/vitals"
	"github.com/spawnery/spawnery-operator/internal/channel/countdown"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/worldmark"
)

// state is the data from which readiness, seat limits and reports are derived.
type state struct {
	// panics counts the requests that a panic has ended.
	panics int32
	// secretDigest identifies the game's forwarding secret, and mountedDigest the secret that is
	// mounted now.
	secretDigest, mountedDigest string
	// configMaps names the ConfigMaps that are not as they were when the pod started.
	configMaps configmaps.Differences
	// ignoredSettings describes the keys of server.properties that were not in effect after the last start.
	ignoredSettings []string

	spec       serverspec.Spec
	game       players.Observation
	forwarding probeResult
	// version is nil until the game has answered.
	version *agentv1alpha1.GameVersion
	// software is nil until the data directory has a record.
	software *agentv1alpha1.InstalledSoftware
	// disk is nil unless the file system of a persistent world has been measured.
	disk  *agentv1alpha1.DiskUsage
	found findings
	speed vitals.Speed
	saves saveCount
	// content is zero unless a persistent world has been measured.
	content worldmark.Content
	// stopping is set by the preStop hook and never cleared.
	stopping bool
	// stopsByRCON is true from a stop command until the game closes that connection, which it does when it exits.
	stopsByRCON bool
	// maxPlayers and playable come from the manager's latest settings. They are 0 if unset.
	maxPlayers, playable int
	// playableRule selects whether the limit on playable seats is enforced or advisory.
	playableRule occupancy.PlayableRule
	// displayName is the group's display name from the manager's latest settings.
	displayName string
	// standing comes from the manager's latest settings.
	standing pluginapi.Standing
	// privateWorld comes from the manager's latest settings. It is nil unless the world is private.
	privateWorld *agentv1alpha1.PrivateWorld
	// closing is not 0 while the server must admit no new player. The report repeats it, which tells the
	// manager that no seat can follow those in the report.
	closing int64
	// returningOnly is true while the server is retired, and admits only its own players and staff.
	returningOnly bool
	// stopsAt is the next stop of which the agent warns the players. It is zero if there is none.
	stopsAt countdown.Deadline
	// overrides are the settings that plugins have overridden.
	overrides pluginapi.Overrides
	// matchUsedAt is the last time at which the private match in overrides had a player or a round.
	matchUsedAt time.Time
	// published holds the labels and the readiness gates of plugins. It is saved with the overrides.
	published pluginapi.Published
	// wasReady is true once the current run of the game has been ready.
	wasReady bool
	// overridesRunID identifies the run of the game that the saved overrides belong to. It is empty
	// if the run is unknown.
	overridesRunID string
	// exited is true from the exit of the game until a new run is observed.
	exited bool
}

// probeResult is the result of the probe logins for one run of the game.
type probeResult struct {
	run, contact int
	state        agentv1alpha1.ForwardingState
	// probeError explains why the last probe login was inconclusive.
	probeError string
}

// gameStatus is the state of the game as reported to the kubelet, the manager and plugins.
type gameStatus struct {
	state  agentv1alpha1.GameState
	detail string
}

func (g gameStatus) ready() bool { return g.state == agentv1alpha1.GameState_GAME_STATE_READY }

func (g gameStatus) starting() bool { return g.state == agentv1alpha1.GameState_GAME_STATE_STARTING }

func (s *state) gameStatus() gameStatus {
	if s.stopping {
		return gameStatus{agentv1alpha1.GameState_GAME_STATE_STOPPING, "the game is stopping"}
	}
	switch s.game.Presence {
	case players.Stopping:
		return gameStatus{agentv1alpha1.GameState_GAME_STATE_STOPPING, s.game.Detail}
	case players.Absent, players.Loading:
		return gameStatus{agentv1alpha1.GameState_GAME_STATE_STARTING, s.game.Detail}
	case players.Silent:
		return gameStatus{agentv1alpha1.GameState_GAME_STATE_NOT_ANSWERING, s.game.Detail}
	case players.Answering:
	}
	if problem := s.loginProblem(); problem != "" {
		return gameStatus{agentv1alpha1.GameState_GAME_STATE_STARTING, problem}
	}
	if s.gated() {
		return gameStatus{agentv1alpha1.GameState_GAME_STATE_STARTING, pluginapi.DescribeGates(s.gates())}
	}
	return gameStatus{agentv1alpha1.GameState_GAME_STATE_READY, s.game.Detail}
}

// door returns which players the seat tracker admits, and the message for refused requests. It does
// not return occupancy.Shut for an unresponsive game, because the tracker already refuses seats
// while the player count is unknown.
func (s *state) door() (occupancy.Door, string) {
	status := s.gameStatus()
	switch status.state {
	case agentv1alpha1.GameState_GAME_STATE_READY,
		agentv1alpha1.GameState_GAME_STATE_NOT_ANSWERING:
		if s.closing != 0 {
			return occupancy.Shut, "the server is about to stop"
		}
		if s.returningOnly {
			return occupancy.Returning, "the server is retired"
		}
		if s.overrides.Door() == pluginapi.Closed {
			return occupancy.ByName, "a plugin has temporarily closed this server to new players"
		}
		return occupancy.Open, ""
	case agentv1alpha1.GameState_GAME_STATE_UNSPECIFIED,
		agentv1alpha1.GameState_GAME_STATE_STARTING,
		agentv1alpha1.GameState_GAME_STATE_STOPPING:
	}
	return occupancy.Shut, status.detail
}

// members returns who may join, or nil if everybody may. A pod that was started on a private world admits
// nobody until the manager has named the members of that very world.
func (s *state) members() occupancy.Members {
	switch {
	case s.spec.Title != "" && s.privateWorld.GetTitle() != s.spec.Title:
		return &agentv1alpha1.PrivateWorld{}
	case s.privateWorld != nil:
		return s.privateWorld
	}
	return nil
}

// forwardingState returns the forwarding state of the current run of the game.
func (s *state) forwardingState() agentv1alpha1.ForwardingState {
	if s.spec.Forwarding != serverspec.ForwardingVelocity {
		return agentv1alpha1.ForwardingState_FORWARDING_STATE_NOT_WANTED
	}
	return s.probed()
}

// probed returns what the probe logins have found in the current run of the game.
func (s *state) probed() agentv1alpha1.ForwardingState {
	if s.forwarding.run != s.game.Run {
		return agentv1alpha1.ForwardingState_FORWARDING_STATE_UNSPECIFIED
	}
	return s.forwarding.state
}

// verified reports whether a probe login has found what the spec asks for.
func (s *state) verified() bool {
	if s.spec.GameIsOnline() {
		return s.probed() == agentv1alpha1.ForwardingState_FORWARDING_STATE_ONLINE_MODE
	}
	return s.probed() == agentv1alpha1.ForwardingState_FORWARDING_STATE_ACTIVE
}

// probeDue reports whether a probe login is needed. The login is verified after each start of the
// game, and again after contact with the game was interrupted. In the second case the previous
// result stays valid until the probe has finished.
func (s *state) probeDue() bool {
	return (s.spec.Forwarding == serverspec.ForwardingVelocity || s.spec.GameIsOnline()) && !s.stopping &&
		s.game.Presence == players.Answering && (!s.verified() || s.forwarding.contact != s.game.Contact)
}

// loginProblem explains why the game's login is not verified. It is empty if players may join.
func (s *state) loginProblem() string {
	if s.spec.GameIsOnline() {
		return s.authenticationProblem()
	}
	return s.forwardingProblem()
}

// forwardingProblem explains why forwarding is not verified and how to fix it. It returns an empty
// string if forwarding is active or not required.
func (s *state) forwardingProblem() string {
	const changedByImage = "the image changed the value that the prepare container wrote"
	switch s.forwardingState() {
	case agentv1alpha1.ForwardingState_FORWARDING_STATE_ACTIVE,
		agentv1alpha1.ForwardingState_FORWARDING_STATE_NOT_WANTED, agentv1alpha1.ForwardingState_FORWARDING_STATE_WRONG_SECRET:
		return ""
	case agentv1alpha1.ForwardingState_FORWARDING_STATE_ONLINE_MODE:
		return "the game runs in online mode: set online-mode to false in server.properties; " + changedByImage
	case agentv1alpha1.ForwardingState_FORWARDING_STATE_NOT_ACTIVE:
		const cause = "the game does not ask for forwarding"
		const setType = cause + ". With itzg/minecraft-server, whose default is vanilla, set TYPE in spec.env, for example to "
		switch s.spec.Flavor {
		case serverspec.FlavorPaper:
			return setType + "PAPER. If the game already runs Paper, set proxies.velocity.enabled to true in config/paper-global.yml"
		case serverspec.FlavorFabric:
			return setType + "FABRIC. Then install the FabricProxy-Lite mod; its secret is already in config/FabricProxy-Lite.toml"
		case serverspec.FlavorVanilla, serverspec.FlavorCustom:
		}
		return cause + ": enable Velocity forwarding in the game's settings, or set spec.server.forwarding to None"
	case agentv1alpha1.ForwardingState_FORWARDING_STATE_UNSPECIFIED:
	}
	if s.forwarding.probeError != "" {
		return "the probe login could not verify forwarding: " + s.forwarding.probeError
	}
	return "waiting for a probe login to verify that forwarding is active"
}

// limits returns the seat limits. The group's current maxPlayers can only lower the limit, because
// the game never admits more players than it was started with.
func (s *state) limits() occupancy.Limits {
	slots := int(s.spec.MaxPlayers)
	if s.maxPlayers > 0 {
		slots = min(slots, s.maxPlayers)
	}
	return occupancy.Limits{Slots: slots, Playable: s.overrides.EffectivePlayableSlots(s.playable, slots), PlayableRule: s.playableRule}
}

// report builds the report for the manager, including the seats that were granted.
func (s *state) report(pending int, admitted []seatrequest.Player) *agentv1alpha1.ServerReport {
	status, limits := s.gameStatus(), s.limits()
	report := &agentv1alpha1.ServerReport{
		GameState:    status.state,
		Detail:       status.detail,
		Forwarding:   s.forwardingState(),
		Slots:        int32(limits.Slots),
		JoinsOpen:    s.overrides.Door() == pluginapi.Open,
		SeatsPending: int32(pending),
		Admitted:     playersToProto(admitted),
		RoundEnded:   s.overrides.RoundEnded,
		Closing:      s.closing,
		Labels:       s.published.Labels,
		Gated:        s.gated(),
		Game:         s.version,
		Software:     s.software,
		GameErrors:   s.found.errors,
		Activity:     s.found.activity,
		Disk:         s.disk,
		Content:      contentToProto(s.content),
		Panics:       s.panics,
	}
	report.SilentSeconds = int32(s.game.Silence.Seconds())
	s.reportSpeed(report)
	if match := s.overrides.Match; match != nil {
		report.Match = match.ID
	}
	if s.overrides.PlayableSlots != nil {
		report.PlayableSlots = new(int32(limits.Playable))
	}
	if until := s.overrides.AwakeUntil; !until.IsZero() {
		report.AwakeUntil = timestamppb.New(until)
	}
	if !s.game.Counted {
		return report
	}
	report.SampledAt = timestamppb.New(s.game.Sample.At)
	report.Online = int32(s.game.Sample.Online)
	report.Players = playersToProto(s.game.Sample.Players)
	return report
}

// playersToProto converts players to protobuf messages.
func playersToProto(list []seatrequest.Player) []*agentv1alpha1.Player {
	var messages []*agentv1alpha1.Player
	for _, p := range list {
		message := &agentv1alpha1.Player{Name: p.Name}
		if p.UUID != uuid.Nil {
			message.Uuid = p.UUID[:]
		}
		messages = append(messages, message)
	}
	return messages
}

// playersFromProto converts protobuf messages to players.
func playersFromProto(messages []*agentv1alpha1.Player) []seatrequest.Player {
	list := make([]seatrequest.Player, 0, len(messages))
	for _, message := range messages {
		// A player with an invalid UUID is identified by name.
		id, _ := uuid.FromBytes(message.GetUuid())
		list = append(list, seatrequest.Player{UUID: id, Name: message.GetName()})
	}
	return list
}

// recordProbe records the result or the error of a probe login. It ignores the probe if the game
// has exited since the probe began.
func (s *state) recordProbe(run, contact int, result agentv1alpha1.ForwardingState, err error) {
	if run != s.game.Run {
		return
	}
	if err != nil {
		// The result of an earlier probe in this run stays valid.
		s.forwarding.probeError = describeProbeError(err)
		if s.forwarding.run != run {
			s.forwarding = probeResult{run: run, probeError: s.forwarding.probeError}
		}
		return
	}
	s.forwarding = probeResult{run: run, contact: contact, state: result}
}
