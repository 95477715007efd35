// SPDX-License-Identifier: Apache-2.0

package external

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"syscall"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/occupancy"
	"github.com/spawnery/spawnery-operator/internal/agent/players"
	"github.com/spawnery/spawnery-operator/internal/agent/probe"
	"github.com/spawnery/spawnery-operator/internal/agent/secret"
	"github.com/spawnery/spawnery-operator/internal/minecraft/ping"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

const (
	checkInterval = time.Second
	// requestTimeout limits a ping and a probe login.
	requestTimeout = 5 * time.Second
	// The delays after a probe login that was inconclusive, and after one that found a mistake. Each
	// login adds a line to the server's log.
	probeRetryDelay         = 5 * time.Second
	probeMisconfiguredDelay = 30 * time.Second
	// probeAddress is the address of the probe's player.
	probeAddress = "127.0.0.1"
	// maxOnline limits the count that a server reports, so that no sum of counts overflows.
	maxOnline = 1_000_000
)

var errTooOld = errors.New("the server is too old")

// check reads the secrets, pings the server, and verifies its forwarding if that is due.
func (a *Agent) check(ctx context.Context) {
	a.readSecrets()
	started := a.clock.Now()
	status, err := a.ping(ctx)
	var due bool
	a.update(func(s *state) {
		s.logins.expire(started)
		if err != nil {
			a.recordFailure(s, err)
			return
		}
		s.reachability = agentv1alpha1.Reachability_REACHABILITY_ANSWERING
		s.version = &agentv1alpha1.GameVersion{Version: protocol.FindVersion(status.Version), Protocols: []int32{status.Protocol}}
		s.sample = s.count(occupancy.Sample{At: started, Online: min(status.Online, maxOnline), Players: players.FromPing(status.Sample)})
		a.seats.Observe(s.sample)
		due = s.probeDue(started)
	})
	if due {
		a.probe(ctx, status.Protocol)
	}
}

// readSecrets follows the mounted files. A file that cannot be read gives nil: the Network's secret
// then keeps its value, and the server's own is reported as missing.
func (a *Agent) readSecrets() {
	network, _ := secret.ReadForwarding(a.cfg.NetworkSecretDir)
	var own []byte
	if a.forwards() {
		own, _ = secret.ReadForwarding(a.cfg.SecretDir)
	}
	a.update(func(s *state) {
		s.network.update(network, a.clock.Now())
		_ = a.verifier.SetSecrets(s.network.accepted()) // The list is never empty.
		if !bytes.Equal(own, s.secret) {
			s.secret, s.probeAt = own, time.Time{}
		}
	})
}

func (a *Agent) ping(ctx context.Context) (ping.Status, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	conn, err := a.cfg.Dialer.dial(ctx, a.target)
	if err != nil {
		return ping.Status{}, err
	}
	status, err := ping.Over(ctx, conn, a.handshake(a.protocols.Newest().Number, protocol.IntentStatus))
	if errors.Is(err, ping.ErrNoCount) {
		err = nil // The relayed players are counted instead.
	}
	if err == nil {
		status.Protocol = a.trueProtocol(ctx, status.Protocol)
	} else {
		a.search = protocolSearch{} // The server may restart with another version.
	}
	if oldest := a.protocols.Oldest().Number; err == nil && status.Protocol < oldest {
		err = fmt.Errorf("%w: it reports protocol %d, and the proxies need at least %d; check whether a server list plugin changes that number",
			errTooOld, status.Protocol, oldest)
	}
	return status, err
}

func (a *Agent) handshake(version int32, intent protocol.Intent) protocol.Handshake {
	return protocol.Handshake{Protocol: version, RawHost: a.target.host, Port: a.target.port, Intent: intent}
}

// recordFailure tolerates lost pings and failed lookups until the last count is stale.
func (a *Agent) recordFailure(s *state, err error) {
	// The server may restart with other settings.
	s.probeAt = time.Time{}
	reachability, certain := agentv1alpha1.Reachability_REACHABILITY_UNREACHABLE, errors.Is(err, syscall.ECONNREFUSED)
	switch {
	case errors.Is(err, errNotResolved):
		reachability = agentv1alpha1.Reachability_REACHABILITY_NOT_RESOLVED
	case errors.Is(err, errForbidden):
		reachability, certain = agentv1alpha1.Reachability_REACHABILITY_FORBIDDEN, true
	case errors.Is(err, errTooOld):
		reachability, certain = agentv1alpha1.Reachability_REACHABILITY_TOO_OLD, true
	}
	if s.answering() && !certain && a.clock.Since(s.sample.At) <= occupancy.StaleAfter {
		return
	}
	s.reachability, s.failure, s.forwarding = reachability, describe(err), verdict{}
	a.seats.DiscardSample()
}

// probe logs in with a signed identity, because only that shows whether the secret is right. It
// disconnects before it acknowledges the login, so its player never enters the world.
func (a *Agent) probe(ctx context.Context, version int32) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	result := verdictOf(a.logInAsProbe(ctx, version))
	a.update(func(s *state) {
		s.verified, s.probeAt = result.good(), a.clock.Now().Add(probeRetryDelay)
		if result.misconfigured() {
			s.probeAt = a.clock.Now().Add(probeMisconfiguredDelay)
		}
		// A probe without a result keeps the last one, unless players fail too.
		if result.conclusive() || !s.forwarding.conclusive() || s.logins.count > 0 {
			s.forwarding = result
		}
	})
}

func (a *Agent) logInAsProbe(ctx context.Context, version int32) (*login, error) {
	l := a.newLogin()
	l.handshake = a.handshake(version, protocol.IntentLogin)
	l.player = protocol.ForwardedPlayer{Address: probeAddress, Profile: protocol.Profile{ID: protocol.OfflineUUID(probe.Name), Name: probe.Name}}
	err := a.logIn(ctx, l)
	if err == nil {
		_ = l.server.Close()
	}
	return l, err
}
