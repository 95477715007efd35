// SPDX-License-Identifier: Apache-2.0

package player

import (
	"net/netip"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
	"github.com/spawnery/spawnery-operator/internal/proxy/login"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/ticket"
)

func TestRememberedTicketGrantsOnlyWhatTheLoginHasProven(t *testing.T) {
	home, elsewhere := netip.MustParseAddr("203.0.113.7"), netip.MustParseAddr("203.0.113.8")
	for name, test := range map[string]struct {
		bearer    ticket.Bearer
		wantWhole bool
	}{
		"offline, at the same address": {ticket.Bearer{Address: home, Authentication: permissions.Unauthenticated}, true},
		"offline, at another address":  {ticket.Bearer{Address: elsewhere, Authentication: permissions.Unauthenticated}, false},
		"online, at another address":   {ticket.Bearer{Address: elsewhere, Authentication: permissions.Authenticated}, true},
	} {
		t.Run(name, func(t *testing.T) {
			client := &login.Client{Profile: protocol.Profile{ID: protocol.OfflineUUID("Ada")}, Bearer: test.bearer}
			client.Handshake.Intent = protocol.IntentTransfer
			cache, now := NewTransferCache(), time.Unix(0, 0)
			cache.add(client.Profile.ID, ticket.Ticket{Address: home, Server: "survival-0", Hops: 2, Return: &ticket.WorldWait{}}, now)

			got := cache.incomingTicket(client, now)
			if got == nil || got.Server != "survival-0" || got.Hops != 2 {
				t.Fatalf("ticket = %+v, want the server and the hops", got)
			}
			if got.Unproven == test.wantWhole || (got.Return != nil) != test.wantWhole {
				t.Errorf("ticket = %+v, want it whole: %v", got, test.wantWhole)
			}
		})
	}
}
