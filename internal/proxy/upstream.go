// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/secretdigest"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/directory"
	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
	"github.com/spawnery/spawnery-operator/internal/proxy/login"
	"github.com/spawnery/spawnery-operator/internal/proxy/messages"
)

var (
	errWrongMode    = errors.New("the pod and the settings disagree about spec.upstream, so this proxy must be replaced")
	errSharedSecret = errors.New("the upstream secret equals the network's forwarding secret, so every server could log in as any player: " +
		"give Velocity and spec.upstream.secretRef a secret of their own")
)

// behindUpstream reports whether an upstream proxy authenticates the players.
func (p *Proxy) behindUpstream() bool { return p.config.UpstreamSecretFile != "" }

// checkConfigured returns the reason why the proxy must refuse all logins, or nil.
func (p *Proxy) checkConfigured(view *directory.View) error {
	if !view.Complete() {
		return errStarting
	}
	if p.behindUpstream() != (view.Settings.GetUpstream() != nil) {
		return errWrongMode
	}
	return nil
}

// isUpstream reports whether an address is trusted to be the upstream proxy.
func (p *Proxy) isUpstream(peer netip.Addr) bool {
	return p.behindUpstream() && guard.ParseRanges(p.store.View().Settings.GetUpstream().GetTrustedCidrs()).Contains(peer)
}

// identifyForwarded takes the player from the upstream proxy, and sets in.from to the player's own
// address. If the player was disconnected a moment ago, it continues that session or repeats the
// reason.
func (p *Proxy) identifyForwarded(ctx context.Context, in *incoming, handshake protocol.Handshake) (*login.Client, error) {
	if !p.isUpstream(in.from) {
		return nil, p.login.RejectUpstream(in.packets, handshake.Protocol, messages.Text(messages.UpstreamUntrusted, protocol.Plain(in.from.String())))
	}
	client, from, err := p.login.IdentifyForwarded(in.packets, handshake, p.usableUpstreamSecrets())
	if err != nil {
		return nil, err
	}
	in.from = from
	p.origins.count(from, p.store.View().Settings.GetClusterCidrs())
	if !in.permit.Reassign(from) {
		p.metrics.countRefusal(limitConnections)
		return nil, p.login.Reject(in.packets, handshake.Protocol, messages.Text(messages.LoginQueue), errRateLimited)
	}
	continued, refusal := p.handovers.take(ctx, client.Profile.ID)
	switch {
	case refusal != nil:
		return nil, login.Reject(in.packets, handshake.Protocol, *refusal, nil)
	case continued != nil:
		client.Ticket = continued
		return client, nil
	}
	return client, p.checkNewLogin(*in, handshake)
}

// usableUpstreamSecrets leaves out each upstream secret that is or was a forwarding secret, because servers
// know those. It compares for each login, because either Secret can change.
func (p *Proxy) usableUpstreamSecrets() [][]byte {
	return slices.DeleteFunc(slices.Clone(*p.upstreamSecrets.Load()), p.isForwardingSecret)
}

func (p *Proxy) isForwardingSecret(secret []byte) bool {
	return slices.ContainsFunc(p.secrets.Load().all(), func(known []byte) bool { return bytes.Equal(secret, known) })
}

// upstreamProblems reports an upstream secret that usableUpstreamSecrets leaves out.
func (p *Proxy) upstreamProblems() []*agentv1alpha1.ConfigProblem {
	if !p.behindUpstream() || !slices.ContainsFunc(*p.upstreamSecrets.Load(), p.isForwardingSecret) {
		return nil
	}
	return []*agentv1alpha1.ConfigProblem{{Key: secretdigest.SharedUpstreamKey, Reason: errSharedSecret.Error()}}
}

// initUpstream prepares the proxy for an upstream proxy, if it has one.
func (p *Proxy) initUpstream() error {
	p.handovers = newHandovers(p.config.Clock)
	if p.behindUpstream() {
		p.world.Handovers = p.handovers
	}
	return p.loadUpstreamSecrets()
}

// loadUpstreamSecrets reads the mounted Secret of the upstream proxy, if there is one.
func (p *Proxy) loadUpstreamSecrets() error {
	if !p.behindUpstream() {
		return nil
	}
	secrets, err := ReadSecrets(p.config.UpstreamSecretFile)
	if err != nil {
		return fmt.Errorf("loading spec.upstream.secretRef: %w", err)
	}
	for _, known := range p.mountedSecrets() {
		if slices.ContainsFunc(secrets, func(secret []byte) bool { return bytes.Equal(secret, known) }) {
			return errSharedSecret
		}
	}
	p.upstreamSecrets.Store(&secrets)
	return nil
}
