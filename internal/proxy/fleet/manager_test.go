// SPDX-License-Identifier: Apache-2.0

package fleet

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/google/uuid"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

func TestTicketCheckIsResentUntilAnswered(t *testing.T) {
	for name, row := range map[string]struct {
		lost  int // number of requests to drop; a negative value disconnects the manager
		state agentv1alpha1.TicketState
		first bool
		err   error
	}{
		"first use":                            {0, agentv1alpha1.TicketState_TICKET_STATE_FIRST, true, nil},
		"already used":                         {0, agentv1alpha1.TicketState_TICKET_STATE_USED, false, nil},
		"requests are lost":                    {2, agentv1alpha1.TicketState_TICKET_STATE_USED, false, nil},
		"the manager never responds":           {1000, 0, false, context.DeadlineExceeded},
		"the manager disconnects":              {-1, 0, false, ErrNoTicketManager},
		"the manager returns an unknown state": {0, 99, false, errUnknownTicketState},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := NewManager(clock.RealClock{})
			uses := map[string]int{}
			m.Connect(func(message *agentv1alpha1.ProxyMessage) {
				use := message.GetTicketUse()
				uses[use.GetId()]++
				switch {
				case row.lost < 0:
					m.Disconnect()
				case uses[use.GetId()] > row.lost:
					answer := &agentv1alpha1.TicketResponse{Id: use.GetId(), State: row.state}
					m.Peer(nil, nil).OnOrder(t.Context(), &agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_TicketResponse{TicketResponse: answer}}, nil)
				}
			})
			timeout := time.Hour
			if errors.Is(row.err, context.DeadlineExceeded) {
				timeout = 5 * resendInterval
			}
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			defer cancel()
			first, err := m.MarkUsed(ctx, uuid.New())
			if first != row.first || !errors.Is(err, row.err) {
				t.Errorf("result = %t, %v, want %t, %v", first, err, row.first, row.err)
			}
			if len(uses) > 1 || m.Pending() != 0 {
				t.Errorf("request IDs, pending requests = %d, %d, want at most 1, 0", len(uses), m.Pending())
			}
		})
	}
}
