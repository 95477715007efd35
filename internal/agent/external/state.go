// SPDX-License-Identifier: Apache-2.0

package external

import (
	"errors"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/occupancy"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
)

// settleTime is the time after which a relayed player counts as online, whatever the server says. It
// is shorter than the lifetime of a seat, which covers the player until then.
const settleTime = seatrequest.Lifetime * 2 / 3

// state is the data from which readiness, seats and reports are derived.
type state struct {
	// version is from the last answer to a ping.
	version      *agentv1alpha1.GameVersion
	reachability agentv1alpha1.Reachability
	// failure explains why the server is not answering.
	failure string
	// sample is valid while the server is answering.
	sample     occupancy.Sample
	forwarding verdict
	// probeAt is the time of the next probe login. It is zero if one is due now.
	probeAt time.Time
	// verified is true if the last probe login found nothing wrong. None follows until probeAt is reset.
	verified bool

	logins failedLogins

	network networkSecrets
	// secret is the server's own forwarding secret, or nil.
	secret     []byte
	relayed    map[*relayed]bool
	maxPlayers int
	stopping   bool
	panics     int32
}

// verdict is what a login has shown about forwarding.
type verdict struct {
	state         agentv1alpha1.ForwardingState
	secretMissing bool
	// detail says what is wrong.
	detail string
}

// verdictOf judges a login that has ended with err. A refusal that follows the signed identity, such
// as that of a whitelist, shows that the server has accepted the secret.
func verdictOf(l *login, err error) verdict {
	_, refused := errors.AsType[*refusedError](err)
	switch {
	case errors.Is(err, errOnlineMode):
		return verdict{state: agentv1alpha1.ForwardingState_FORWARDING_STATE_ONLINE_MODE, detail: err.Error()}
	case errors.Is(err, errNotForwarding):
		return verdict{state: agentv1alpha1.ForwardingState_FORWARDING_STATE_NOT_ACTIVE, detail: err.Error()}
	case errors.Is(err, errSecretRejected):
		return verdict{state: agentv1alpha1.ForwardingState_FORWARDING_STATE_WRONG_SECRET, detail: err.Error()}
	case errors.Is(err, errSecretMissing):
		return verdict{secretMissing: true, detail: err.Error()}
	case err != nil && (!refused || l.required && !l.forwarded):
		return verdict{detail: "a probe login could not verify forwarding: " + describe(err)}
	case l.required:
		return verdict{state: agentv1alpha1.ForwardingState_FORWARDING_STATE_ACTIVE}
	}
	return verdict{state: agentv1alpha1.ForwardingState_FORWARDING_STATE_NOT_WANTED}
}

func (v verdict) good() bool {
	return v.state == agentv1alpha1.ForwardingState_FORWARDING_STATE_ACTIVE || v.state == agentv1alpha1.ForwardingState_FORWARDING_STATE_NOT_WANTED
}

func (v verdict) conclusive() bool {
	return v.secretMissing || v.state != agentv1alpha1.ForwardingState_FORWARDING_STATE_UNSPECIFIED
}

func (v verdict) misconfigured() bool { return v.conclusive() && !v.good() }

func (s *state) answering() bool {
	return s.reachability == agentv1alpha1.Reachability_REACHABILITY_ANSWERING
}

func (s *state) probeDue(now time.Time) bool {
	return s.answering() && (s.probeAt.IsZero() || !s.verified && !now.Before(s.probeAt))
}

// problem returns why the server takes no players, or "".
func (s *state) problem() string {
	switch {
	case s.stopping:
		return "the agent is stopping"
	case s.reachability == agentv1alpha1.Reachability_REACHABILITY_UNSPECIFIED:
		return "waiting for the first ping"
	case !s.answering():
		return s.failure
	case s.forwarding == verdict{}:
		return "waiting for a probe login"
	}
	return s.forwarding.detail
}

// count returns the server's own count, unless more players than that are relayed to it. A plugin may
// hide players from the server list.
func (s *state) count(reported occupancy.Sample) occupancy.Sample {
	var settled []seatrequest.Player
	for entry := range s.relayed {
		if reported.At.Sub(entry.since) >= settleTime {
			settled = append(settled, entry.player)
		}
	}
	if len(settled) <= reported.Online {
		return reported
	}
	slices.SortFunc(settled, func(a, b seatrequest.Player) int { return strings.Compare(a.Name, b.Name) })
	return occupancy.Sample{At: reported.At, Online: len(settled), Players: settled}
}

// report names no players. The proxies name their own, and the server's others are not on this Network.
func (s *state) report(pending int) *agentv1alpha1.ServerReport {
	report := &agentv1alpha1.ServerReport{
		GameState: agentv1alpha1.GameState_GAME_STATE_READY, Detail: s.problem(), Reachability: s.reachability,
		Forwarding: s.forwarding.state, SecretMissing: s.forwarding.secretMissing,
		Slots: int32(s.maxPlayers), JoinsOpen: true, SeatsPending: int32(pending),
		Relayed: new(int32(len(s.relayed))), LoginFailure: s.logins.problem(), Panics: s.panics,
	}
	if report.GetDetail() != "" {
		report.GameState = agentv1alpha1.GameState_GAME_STATE_STARTING
	}
	if s.answering() {
		report.SampledAt, report.Online, report.Game = timestamppb.New(s.sample.At), int32(s.sample.Online), s.version
	}
	return report
}
