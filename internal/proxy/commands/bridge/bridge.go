// SPDX-License-Identifier: Apache-2.0

// Package bridge connects the chat commands to the manager and to this proxy's players. It is apart
// from package commands, which package player imports.
package bridge

import (
	"context"
	"errors"
	"fmt"
	"net/netip"

	"github.com/google/uuid"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
	"github.com/spawnery/spawnery-operator/internal/players/staff"
	"github.com/spawnery/spawnery-operator/internal/proxy/commands"
	"github.com/spawnery/spawnery-operator/internal/proxy/fleet"
)

// Manager implements commands.Manager.
type Manager struct {
	Channel *fleet.Manager
	Relay   *fleet.Relay
	Roster  *fleet.Roster
}

// Ask implements commands.Manager. It sends a /cloud request to the manager once
// and waits for the response until ctx ends.
func (m *Manager) Ask(ctx context.Context, by permissions.Player, request *agentv1alpha1.CommandRequest) (*agentv1alpha1.CommandResponse, error) {
	request.Id, request.By = uuid.NewString(), &agentv1alpha1.Player{Name: by.Name}
	if id, err := uuid.Parse(by.UUID); err == nil {
		request.By.Uuid = id[:]
	}
	response, err := m.Channel.Do(ctx, fleet.Request{
		ID:      request.GetId(),
		Message: &agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_CommandRequest{CommandRequest: request}},
	})
	if errors.Is(err, channel.ErrUnavailable) {
		return nil, commands.ErrNoManager
	} else if err != nil {
		return nil, fmt.Errorf("waiting for the manager: %w", err)
	}
	return response.GetCommandResponse(), nil
}

// Names implements commands.Manager. It returns the names of this proxy's players.
func (m *Manager) Names() []string {
	var names []string
	for _, p := range m.Roster.All() {
		names = append(names, p.Profile().Name)
	}
	return names
}

// AddressOf implements commands.Manager.
func (m *Manager) AddressOf(ctx context.Context, nameOrID string) (netip.Addr, error) {
	wanted := staff.PlayerRef(nameOrID)
	if wanted.GetUuid() == nil && !protocol.ValidName(nameOrID) {
		return netip.Addr{}, commands.ErrNotOnline
	}
	if local := m.Roster.Find(wanted); local != nil {
		return local.Address(), nil
	}
	address, result := m.Relay.FindAddress(ctx, wanted)
	switch {
	case address.IsValid():
		return address.Addr(), nil
	case result.GetResult() == agentv1alpha1.Result_RESULT_NOT_FOUND:
		return netip.Addr{}, commands.ErrNotOnline
	}
	return netip.Addr{}, errors.New(result.GetDetail())
}
