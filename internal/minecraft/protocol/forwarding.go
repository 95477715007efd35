// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"crypto/hmac"
	"crypto/sha256"
	"errors"
	"fmt"
	"regexp"
)

// ForwardingChannel is the login plugin channel on which a server requests the player's identity
// from the proxy.
const ForwardingChannel = "velocity:player_info"

const (
	// forwardingVersion is the first version of the forwarding data format, which servers still
	// accept. Later versions add signing keys that the supported Minecraft versions no longer use.
	forwardingVersion = 1
	// forwardingLazySession is the newest version of the format. It has the same fields as the
	// first version.
	forwardingLazySession = 4
	maxAddressChars       = 64
)

// ErrForwardingSignature means that forwarded data was signed with another
// secret.
var ErrForwardingSignature = errors.New("forwarding signature does not match the secret")

// wrongSecret matches the reasons with which a server kicks a player if the forwarding data is
// signed with the wrong secret. The texts are from Paper 6c8d413, FabricProxy-Lite 3ac45af and
// Minestom df979d6.
var wrongSecret = regexp.MustCompile(`Unable to verify player details|Invalid proxy response!`)

// RejectsSecret reports whether a server has refused a login because of its signature.
func RejectsSecret(reason Text) bool { return wrongSecret.MatchString(reason.String()) }

// ForwardedPlayer is the player identity that a proxy forwards to a server.
type ForwardedPlayer struct {
	Address string // client address without the port
	Profile Profile
}

// Sign encodes the response to a forwarding request: an HMAC with the forwarding secret, followed
// by the player data.
func (f ForwardedPlayer) Sign(secret []byte) []byte {
	w := NewWriter().VarInt(forwardingVersion).String(f.Address).UUID(f.Profile.ID).String(f.Profile.Name)
	writeProperties(w, f.Profile.Properties)
	mac := hmac.New(sha256.New, secret)
	mac.Write(w.Bytes())
	return append(mac.Sum(nil), w.Bytes()...)
}

// VerifyForwarded verifies and parses forwarded data. It returns ErrForwardingSignature if the data
// was signed with another secret.
func VerifyForwarded(secret, data []byte) (ForwardedPlayer, error) {
	if len(data) < sha256.Size {
		return ForwardedPlayer{}, fmt.Errorf("%w: forwarding data of %d bytes", ErrMalformed, len(data))
	}
	signature, body := data[:sha256.Size], data[sha256.Size:]
	mac := hmac.New(sha256.New, secret)
	mac.Write(body)
	if !hmac.Equal(signature, mac.Sum(nil)) {
		return ForwardedPlayer{}, ErrForwardingSignature
	}
	r := NewReader(body)
	if v := r.VarInt(); v != forwardingVersion && v != forwardingLazySession {
		r.fail("unsupported forwarding version %d", v)
	}
	f := ForwardedPlayer{Address: r.String(maxAddressChars)}
	f.Profile = Profile{ID: r.UUID(), Name: r.String(MaxNameChars), Properties: readProperties(r)}
	if r.Len() > 0 {
		r.fail("%d bytes after the forwarded profile", r.Len())
	}
	return f, r.Err()
}
