// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"fmt"
	"net/netip"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/ticket"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// Signer is a key of a Secret with which a test signs a ticket.
type Signer struct{ Secret, Key string }

// The signers of the Network "production".
var (
	ForwardingSecret = Signer{naming.ForwardingSecretName("production"), naming.ForwardingSecretKey}
	TicketKey        = Signer{naming.TicketSecretName("production"), podspec.TicketSecretKey}
)

// SignTicket signs a ticket for the Network "production" with one value. The ticket is valid from
// every private address.
func (c *Cluster) SignTicket(ctx context.Context, signer Signer, t ticket.Ticket) ([]byte, error) {
	var secret corev1.Secret
	if err := c.Get(ctx, client.ObjectKey{Namespace: c.namespace, Name: signer.Secret}, &secret); err != nil {
		return nil, fmt.Errorf("reading Secret %s: %w", signer.Secret, err)
	}
	authority, err := ticket.NewAuthority([][]byte{secret.Data[signer.Key]}, clock.RealClock{}, nil)
	if err != nil {
		return nil, err
	}
	t.Network, t.Address = "production", netip.MustParseAddr("10.0.0.1")
	return authority.Seal(t)
}

// JoinWithTicket connects a bot as a transferred client, and returns its server. The bot leaves again.
func (p *Players) JoinWithTicket(ctx context.Context, account mctest.Account, sealed []byte) (string, error) {
	bot, err := mctest.Join(ctx, mctest.BotSettings{
		Address: p.Address, Account: &account, Intent: protocol.IntentTransfer, Cookies: map[string][]byte{ticket.CookieKey: sealed},
	})
	if err != nil {
		return "", err
	}
	defer bot.Leave()
	return bot.WaitServer(ctx)
}
