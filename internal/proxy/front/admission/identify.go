// SPDX-License-Identifier: Apache-2.0

package admission

import (
	"context"
	"net/netip"
	"time"

	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/players/joinrules"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
)

const (
	// identifyPause leaves most of the proxy's rate of requests to its staff.
	identifyPause   = 2 * time.Second
	identifyTimeout = 10 * time.Second
	maxUnidentified = 64
)

// BanIdentifier tells the manager the UUID of a player whom a ban knows only by name. A report that is lost is
// repeated at the player's next login.
type BanIdentifier struct {
	ask     func(context.Context, permissions.Player, *agentv1alpha1.CommandRequest) (*agentv1alpha1.CommandResponse, error)
	clock   clock.Clock
	players chan permissions.Player
}

// NewBanIdentifier returns an identifier that sends its requests with ask.
func NewBanIdentifier(
	ask func(context.Context, permissions.Player, *agentv1alpha1.CommandRequest) (*agentv1alpha1.CommandResponse, error), clk clock.Clock,
) *BanIdentifier {
	return &BanIdentifier{ask: ask, clock: clk, players: make(chan permissions.Player, maxUnidentified)}
}

// note queues a report if the player is authenticated and is banned only by name. It drops the report if the
// queue is full, so that a login never waits.
func (b *BanIdentifier) note(rules *joinrules.Set, player permissions.Player, now time.Time) {
	ban := rules.Ban(permissions.Player{Name: player.Name}, netip.Addr{}, now)
	if b == nil || player.Authentication != permissions.Authenticated || len(ban.GetPlayers()) != 1 {
		return
	}
	select {
	case b.players <- player:
	default:
	}
}

// Run sends the reports until ctx ends.
func (b *BanIdentifier) Run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case player := <-b.players:
			asking, cancel := context.WithTimeout(ctx, identifyTimeout)
			_, _ = b.ask(asking, player, &agentv1alpha1.CommandRequest{Request: &agentv1alpha1.CommandRequest_IdentifyBan{IdentifyBan: &agentv1alpha1.IdentifyBan{}}})
			cancel()
		}
		select {
		case <-ctx.Done():
		case <-b.clock.After(identifyPause):
		}
	}
}
