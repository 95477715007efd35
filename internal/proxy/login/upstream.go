// SPDX-License-Identifier: Apache-2.0

package login

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net/netip"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
)

// ErrNotForwarded means that a login did not come from the upstream proxy.
var ErrNotForwarded = errors.New("the login was not forwarded by the upstream proxy")

// IdentifyForwarded reads a login from an upstream proxy and requests the player's identity with
// Velocity's modern forwarding (Velocity 69ee655, LoginSessionHandler and PlayerDataForwarding). It
// returns the player's own address too. The response must be signed with one of the secrets.
func (h *Handler) IdentifyForwarded(client *Client, secrets [][]byte) (netip.Addr, error) {
	conn, handshake := client.Conn, client.Handshake
	start, err := ReadStart(conn)
	if err != nil {
		return netip.Addr{}, err
	}
	// This packet is only logged, because it is not signed.
	client.ClaimedName = NameIn(handshake, start)
	data, err := requestForwarded(conn)
	if err != nil {
		return netip.Addr{}, fmt.Errorf("requesting the player's identity: %w", err)
	}
	if data == nil {
		return netip.Addr{}, h.RejectUpstream(conn, handshake.Protocol, messages.Text(messages.UpstreamMissing))
	}
	forwarded, address, err := verifyForwarded(data, secrets)
	switch {
	case errors.Is(err, protocol.ErrForwardingSignature):
		return netip.Addr{}, h.RejectUpstream(conn, handshake.Protocol, messages.Text(messages.UpstreamSecret))
	case err != nil:
		return netip.Addr{}, h.RejectUpstream(conn, handshake.Protocol, messages.Text(messages.UpstreamInvalid, protocol.Plain(err.Error())))
	}
	client.Profile = forwarded.Profile
	return address, nil
}

// RejectUpstream rejects a login with ErrNotForwarded. It sends plain text, because the reason is
// meant for Velocity's log too.
func (h *Handler) RejectUpstream(conn *protocol.Conn, version int32, reason protocol.Text) error {
	return Reject(conn, version, protocol.Plain(h.localize(reason).String()), ErrNotForwarded)
}

// requestForwarded returns the signed player data, or nil if the peer does not forward players.
func requestForwarded(conn *protocol.Conn) ([]byte, error) {
	// The request has no version byte, which selects the first version of the format.
	request := protocol.PluginRequest{ID: rand.Int32(), Channel: protocol.ForwardingChannel}
	if err := conn.WritePacket(protocol.LoginPluginRequest, request.Payload()); err != nil {
		return nil, err
	}
	payload, err := readPacket(conn, protocol.LoginPluginResponse)
	if err != nil {
		return nil, err
	}
	response, err := protocol.ParsePluginResponse(payload)
	if err == nil && response.ID != request.ID {
		err = fmt.Errorf("%w: received a response to request %d, but the proxy did not send that request", protocol.ErrMalformed, response.ID)
	}
	return response.Data, err
}

func verifyForwarded(data []byte, secrets [][]byte) (protocol.ForwardedPlayer, netip.Addr, error) {
	forwarded, err := protocol.ForwardedPlayer{}, protocol.ErrForwardingSignature
	for _, secret := range secrets {
		if forwarded, err = protocol.VerifyForwarded(secret, data); !errors.Is(err, protocol.ErrForwardingSignature) {
			break
		}
	}
	if err != nil {
		return forwarded, netip.Addr{}, err
	}
	if !forwarded.Profile.Valid() {
		return forwarded, netip.Addr{}, fmt.Errorf("the name %q or the UUID %s is not valid for a game server", forwarded.Profile.Name, forwarded.Profile.ID)
	}
	address, err := netip.ParseAddr(forwarded.Address)
	if err != nil {
		return forwarded, address, fmt.Errorf("%q is not an IP address", forwarded.Address)
	}
	return forwarded, address.Unmap().WithZone(""), nil
}
