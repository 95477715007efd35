// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"time"

	"github.com/google/uuid"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/access/permissions"
	"github.com/spawnery/spawnery-operator/internal/proxy/commands"
)

// Ask implements commands.Manager. It sends a /cloud request to the manager once
// and waits for the response until ctx ends.
func (p *Proxy) Ask(ctx context.Context, player permissions.Player, request *agentv1alpha1.CloudAsk) (*agentv1alpha1.CloudAnswer, error) {
	request.Id, request.By = uuid.NewString(), &agentv1alpha1.Player{Name: player.Name}
	if id, err := uuid.Parse(player.UUID); err == nil {
		request.By.Uuid = id[:]
	}
	response, err := p.cloudRequests.Do(ctx, channel.Request[agentv1alpha1.ProxyMessage, agentv1alpha1.CloudAnswer]{
		ID: request.GetId(), Capability: agentv1alpha1.CapabilityCloud,
		Message: &agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_CloudAsk{CloudAsk: request}},
	})
	switch _, unsupported := errors.AsType[*channel.UnsupportedError](err); {
	case unsupported:
		return nil, commands.ErrOldManager
	case errors.Is(err, channel.ErrUnavailable):
		return nil, commands.ErrNoManager
	case err != nil:
		return nil, fmt.Errorf("waiting for the manager: %w", err)
	}
	return response, nil
}

// Names implements commands.Manager. It returns the names of this proxy's players.
func (p *Proxy) Names() []string {
	var names []string
	for _, player := range p.roster.all() {
		names = append(names, player.Profile().Name)
	}
	return names
}

// AddressOf implements commands.Manager.
func (p *Proxy) AddressOf(ctx context.Context, player string) (netip.Addr, error) {
	wanted := byName(player)
	if id, err := uuid.Parse(player); err == nil {
		wanted = &agentv1alpha1.Player{Uuid: id[:]}
	} else if !protocol.ValidName(player) {
		return netip.Addr{}, commands.ErrNotOnline
	}
	if local, err := p.localPlayer(wanted); err == nil {
		return local.Address(), nil
	}
	result := p.relay.do(ctx, &agentv1alpha1.Errand{Errand: &agentv1alpha1.Errand_FindPlayer{FindPlayer: &agentv1alpha1.FindPlayer{Player: wanted}}})
	if address, found := remoteAddress(result); found {
		return address.Addr(), nil
	}
	if result.GetVerdict() == agentv1alpha1.Verdict_VERDICT_NOT_FOUND {
		return netip.Addr{}, commands.ErrNotOnline
	}
	return netip.Addr{}, errors.New(result.GetDetail())
}

// eventInterval is the minimum time between two announcements of network events.
const eventInterval = time.Second

// announceEvents watches the directory until ctx ends. It announces changes in the chat of the
// players who have subscribed to network events.
func (p *Proxy) announceEvents(ctx context.Context) {
	before := p.store.View()
	for {
		changed := p.store.Changed()
		after := p.store.View()
		if lines := commands.Events(before, after); len(lines) > 0 {
			for _, player := range p.roster.all() {
				if p.console.IsSubscribed(player.Identity()) {
					for _, line := range lines {
						player.QueueChat(line)
					}
				}
			}
		}
		before = after
		p.sleep(ctx, eventInterval)
		select {
		case <-ctx.Done():
			return
		case <-changed:
		}
	}
}
