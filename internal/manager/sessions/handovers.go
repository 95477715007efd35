// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"fmt"
	"maps"
	"time"

	"github.com/google/uuid"
	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

const (
	maxHandoverBytes = 8 << 10
	// maxHandovers limits the stored handovers of all networks. Further ones are dropped, and those
	// players are routed like new players.
	maxHandovers = 1 << 14
)

// handoverKey identifies a player of a network.
type handoverKey struct {
	network types.NamespacedName
	player  uuid.UUID
}

// handover is what a proxy has left for the next login of a player.
type handover struct {
	content *agentv1alpha1.Handover
	expires time.Time
	// putBy and takenBy identify requests, because a proxy may repeat them.
	putBy, takenBy ticketUse
}

func handoverKeyOf(from *proxy, id string, player []byte) (handoverKey, error) {
	if err := validateID("handover", id, maxTicketIDLength); err != nil {
		return handoverKey{}, err
	}
	parsed, err := uuid.FromBytes(player)
	if err != nil {
		return handoverKey{}, fmt.Errorf("invalid handover: %w", err)
	}
	return handoverKey{from.network(), parsed}, nil
}

// putHandover stores a handover and confirms that.
func (s *Store) putHandover(from *proxy, request *agentv1alpha1.PutHandover, now time.Time) error {
	key, err := handoverKeyOf(from, request.GetId(), request.GetUuid())
	if err != nil {
		return err
	}
	received := request.GetHandover()
	if size := len(received.GetTicket()); size == 0 || size > maxHandoverBytes {
		return fmt.Errorf("invalid handover: the ticket has %d bytes, but must have 1 to %d", size, maxHandoverBytes)
	}
	by, earlier := ticketUse{from.pod.UID, request.GetId()}, s.handovers[key]
	if earlier == nil && len(s.handovers) < maxHandovers || earlier != nil && earlier.putBy != by {
		// Copy the known fields, because unknown fields have no size limit.
		content := &agentv1alpha1.Handover{Ticket: received.GetTicket(), Final: received.GetFinal()}
		s.handovers[key] = &handover{content: content, expires: now.Add(content.Lifetime()), putBy: by}
	}
	from.sendHandover(request.GetId(), nil, now)
	return nil
}

// takeHandover responds with a player's handover. Only one login gets it, unless it is final.
func (s *Store) takeHandover(from *proxy, request *agentv1alpha1.TakeHandover, now time.Time) error {
	key, err := handoverKeyOf(from, request.GetId(), request.GetUuid())
	if err != nil {
		return err
	}
	var content *agentv1alpha1.Handover
	by, stored := ticketUse{from.pod.UID, request.GetId()}, s.handovers[key]
	if stored != nil && now.Before(stored.expires) && (stored.content.GetFinal() || stored.takenBy == ticketUse{} || stored.takenBy == by) {
		content, stored.takenBy = stored.content, by
	}
	from.sendHandover(request.GetId(), content, now)
	return nil
}

func (p *proxy) sendHandover(id string, content *agentv1alpha1.Handover, now time.Time) {
	p.send(&agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_HandoverAnswer{
		HandoverAnswer: &agentv1alpha1.HandoverAnswer{Id: id, Handover: content},
	}}, nil, now)
}

func (s *Store) expireHandovers(now time.Time) {
	maps.DeleteFunc(s.handovers, func(_ handoverKey, stored *handover) bool { return !now.Before(stored.expires) })
}
