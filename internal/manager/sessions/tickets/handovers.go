// SPDX-License-Identifier: Apache-2.0

package tickets

import (
	"fmt"
	"maps"
	"time"

	"github.com/google/uuid"
	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/requestrules"
)

const (
	// MaxHandoverBytes is the maximum size of the ticket in a handover.
	MaxHandoverBytes = 8 << 10
	// maxHandovers limits the stored handovers of all networks. Further ones are dropped, and those
	// players are routed like new players.
	maxHandovers = 1 << 14
)

// Handovers holds what proxies have left for the next login of each player.
type Handovers map[handoverKey]*handover

// handoverKey identifies a player of a network.
type handoverKey struct {
	network types.NamespacedName
	player  uuid.UUID
}

type handover struct {
	content        *agentv1alpha1.Handover
	expires        time.Time
	putBy, takenBy requestKey
}

func handoverKeyOf(from Sender, id string, player []byte) (handoverKey, error) {
	if err := requestrules.ValidateID("handover", id, MaxIDLength); err != nil {
		return handoverKey{}, err
	}
	parsed, err := uuid.FromBytes(player)
	if err != nil {
		return handoverKey{}, fmt.Errorf("invalid handover: %w", err)
	}
	return handoverKey{from.Network, parsed}, nil
}

// Put stores a handover and returns the confirmation.
func (h Handovers) Put(from Sender, request *agentv1alpha1.PutHandover, now time.Time) (*agentv1alpha1.ProxyOrder, error) {
	key, err := handoverKeyOf(from, request.GetId(), request.GetUuid())
	if err != nil {
		return nil, err
	}
	received := request.GetHandover()
	if size := len(received.GetTicket()); size == 0 || size > MaxHandoverBytes {
		return nil, fmt.Errorf("invalid handover: the ticket has %d bytes, but must have 1 to %d", size, MaxHandoverBytes)
	}
	by, earlier := requestKey{from.Proxy, request.GetId()}, h[key]
	if earlier == nil && len(h) < maxHandovers || earlier != nil && earlier.putBy != by {
		// Copy the known fields, because unknown fields have no size limit.
		content := &agentv1alpha1.Handover{Ticket: received.GetTicket(), Final: received.GetFinal()}
		h[key] = &handover{content: content, expires: now.Add(content.Lifetime()), putBy: by}
	}
	return handoverResponse(request.GetId(), nil), nil
}

// Take returns the response with a player's handover. Only one login gets it, unless it is final.
func (h Handovers) Take(from Sender, request *agentv1alpha1.TakeHandover, now time.Time) (*agentv1alpha1.ProxyOrder, error) {
	key, err := handoverKeyOf(from, request.GetId(), request.GetUuid())
	if err != nil {
		return nil, err
	}
	var content *agentv1alpha1.Handover
	by, stored := requestKey{from.Proxy, request.GetId()}, h[key]
	if stored != nil && now.Before(stored.expires) && (stored.content.GetFinal() || stored.takenBy == requestKey{} || stored.takenBy == by) {
		content, stored.takenBy = stored.content, by
	}
	return handoverResponse(request.GetId(), content), nil
}

func handoverResponse(id string, content *agentv1alpha1.Handover) *agentv1alpha1.ProxyOrder {
	return &agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_HandoverResponse{
		HandoverResponse: &agentv1alpha1.HandoverResponse{Id: id, Handover: content},
	}}
}

// Expire drops the expired handovers.
func (h Handovers) Expire(now time.Time) {
	maps.DeleteFunc(h, func(_ handoverKey, stored *handover) bool { return !now.Before(stored.expires) })
}
