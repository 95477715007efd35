// SPDX-License-Identifier: Apache-2.0

// Package ticket issues and verifies transfer tickets. A ticket is a signed, single-use cookie that
// carries a player's identity, server and pending messages from one proxy of a network to the next.
package ticket

import (
	"bytes"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
)

// CookieKey is the name of the cookie that holds the ticket.
const CookieKey = "spawnery:transfer"

const (
	// Lifetime is the time for which a ticket is valid. A client reconnects immediately after a
	// transfer, so this leaves enough time for a slow login.
	Lifetime = 30 * time.Second
	// maxClockSkew is how far the clock of the issuing proxy may be ahead. Together with Lifetime, it
	// must not exceed the minute for which the manager remembers a used ticket.
	maxClockSkew = 30 * time.Second
	// MaxBytes is the largest cookie that a client stores.
	MaxBytes = 5 << 10

	// keyInfo is the HKDF info string. It makes the key for tickets differ from other keys that are
	// derived from the forwarding secret.
	keyInfo = "spawnery ticket v1"
	// maxKeys limits the number of keys, and therefore of signatures, for one ticket.
	maxKeys = 4
	// If a ticket is too large, its messages are truncated to maxLines lines of maxLineChars
	// characters.
	maxLines     = 3
	maxLineChars = 200
	// textProtocol is the protocol version whose text format tickets use.
	textProtocol = 770
)

// These errors are the reasons to reject a ticket. The player then logs in normally.
var (
	// ErrForged means that the ticket is malformed or has no valid signature.
	ErrForged = errors.New("the ticket is not signed by this network")
	// ErrExpired means that the ticket is older than Lifetime.
	ErrExpired = errors.New("the ticket has expired")
	// ErrTooLong means that the ticket claims to be valid for longer than Lifetime.
	ErrTooLong = errors.New("the ticket's expiry time is too far in the future; check the clocks of the nodes")
	// ErrWrongBearer means that the ticket does not match the client that presents it.
	ErrWrongBearer = errors.New("the ticket was issued for another player or network")
	// ErrOtherAddress means that only the client's address does not match. See Authority.Resume.
	ErrOtherAddress = errors.New("the ticket was issued for another address")
	// ErrUsed means that the ticket was already redeemed.
	ErrUsed = errors.New("the ticket was already used")
)

// Ticket is the state of a player that survives a transfer.
type Ticket struct {
	Profile protocol.Profile
	// Authentication records whether Profile was verified.
	Authentication permissions.Authentication
	// Network is the only network that accepts the ticket.
	Network string
	// Address is the client address that the ticket is bound to.
	Address netip.Addr
	// Server is the server that the player returns to, if any.
	Server string
	// Groups are tried before the fallback groups.
	Groups []string
	// Avoid lists servers that refused the player or were lost.
	Avoid []string
	// Reason is the disconnect message if no seat is found. It is optional.
	Reason *protocol.Text
	// Refused is set when a server refused this particular player.
	Refused bool
	// PendingChat holds the chat lines to show in the next world.
	PendingChat []protocol.Text
	// Hops counts the consecutive transfers of the player by draining proxies.
	Hops int
	// Retries counts the transfers during one search for a seat.
	Retries int
	// Queue is the player's place in the queue of a group. It is optional.
	Queue *QueuePlace
	// Bypass holds the maintenances that the player has bypassed.
	Bypass Bypass
	// Wake is the player's wait for a sleeping world, and Return their wait for a world that they had
	// to leave. Both are optional, and older proxies ignore them.
	Wake, Return *WorldWait
	// Switch is set if the upstream proxy is moving the player to another of its servers.
	Switch *Switch

	// ID and Expires are set by Seal.
	ID      uuid.UUID
	Expires time.Time
	// Unproven is set by Resume and Restrict if nothing shows that the client is the ticket's player. Such a ticket
	// leads to a server, but grants nothing.
	Unproven bool
}

// QueuePlace is a place in the queue of a group.
type QueuePlace struct {
	Group string `json:"group"`
	// Server is empty if any server of the group will do.
	Server string `json:"server,omitempty"`
	// Number is 0 if no manager has assigned one.
	Number   int64 `json:"number,omitempty"`
	Priority bool  `json:"priority,omitempty"`
}

// WorldWait is a wait for a world. It must not be modified.
type WorldWait struct {
	World string `json:"world"`
	// Groups are the groups in which any server will do. They are empty if the player wants only World.
	Groups []string  `json:"groups,omitempty"`
	Since  time.Time `json:"since"`
	Until  time.Time `json:"until"`
	// ForSeat is set if the player waits only because they need a seat. The next proxy finds that out
	// itself.
	ForSeat bool `json:"forSeat,omitempty"`
}

// Switch is what a session hands over during a switch of the upstream proxy, besides its waits.
type Switch struct {
	// Rejoins is set if the older session is on Ticket.Server itself.
	Rejoins bool `json:"rejoins,omitempty"`
	// Draining is the server that the player leaves, if it drains.
	Draining string `json:"draining,omitempty"`
	// These fields keep a crashing world from causing a loop. The player last returned to ReturnedTo at
	// ReturnedAt, and WokeAgain is set if they have already lost a race with a stop.
	ReturnedTo string    `json:"returnedTo,omitempty"`
	ReturnedAt time.Time `json:"returnedAt,omitzero"`
	WokeAgain  bool      `json:"wokeAgain,omitempty"`
}

// Bypass holds the running maintenances that a player has bypassed. They are not checked again, so
// that a failure of a permission source does not disconnect the player.
type Bypass struct {
	Network bool `json:"network,omitempty"`
	// Group is the group of the player's server, or empty.
	Group string `json:"group,omitempty"`
}

// wireTicket is the JSON form of a ticket. Proxies of different versions exchange it.
type wireTicket struct {
	ID            uuid.UUID           `json:"id"`
	Expires       int64               `json:"exp"` // Unix milliseconds
	Network       string              `json:"net"`
	Address       netip.Addr          `json:"ip"`
	UUID          uuid.UUID           `json:"uuid"`
	Name          string              `json:"name"`
	Authenticated bool                `json:"auth,omitempty"`
	Properties    []protocol.Property `json:"props,omitempty"`
	Server        string              `json:"server,omitempty"`
	Groups        []string            `json:"groups,omitempty"`
	Avoid         []string            `json:"avoid,omitempty"`
	Reason        string              `json:"why,omitempty"` // a text component
	Refused       bool                `json:"refused,omitempty"`
	PendingChat   []string            `json:"landing,omitempty"`
	Hops          int                 `json:"hops,omitempty"`
	Retries       int                 `json:"refusals,omitempty"`
	Queue         *QueuePlace         `json:"queue,omitempty"`
	Bypass        Bypass              `json:"bypass,omitzero"`
	Wake          *WorldWait          `json:"wake,omitempty"`
	Return        *WorldWait          `json:"return,omitempty"`
	Switch        *Switch             `json:"switch,omitempty"`
}

type key []byte

func deriveKeys(secrets [][]byte) ([]key, error) {
	if len(secrets) > maxKeys {
		secrets = secrets[:maxKeys]
	}
	keys := make([]key, 0, len(secrets))
	for _, secret := range secrets {
		derived, err := hkdf.Key(sha256.New, secret, nil, keyInfo, sha256.Size)
		if err != nil {
			return nil, fmt.Errorf("deriving the ticket key: %w", err)
		}
		keys = append(keys, derived)
	}
	return keys, nil
}

func (k key) sign(body []byte) []byte {
	mac := hmac.New(sha256.New, k)
	mac.Write(body)
	return mac.Sum(nil)
}

// Encode encodes a ticket without a signature and without the player's identity. It is for tickets
// that never leave the channel.
func (t Ticket) Encode() ([]byte, error) {
	t.Profile, t.Address = protocol.Profile{}, netip.Addr{}
	return t.seal(nil)
}

// Decode decodes the result of Encode. It must not be used for data from a client.
func Decode(encoded []byte) (*Ticket, error) {
	var w wireTicket
	if err := json.Unmarshal(bytes.TrimPrefix(encoded, []byte{0}), &w); err != nil {
		return nil, fmt.Errorf("decoding a ticket: %w", err)
	}
	return w.ticket()
}

// seal encodes the ticket and signs it with every key, because during a secret rotation the next
// proxy may know only one of the keys.
func (t Ticket) seal(keys []key) ([]byte, error) {
	sealed, err := t.encodeAndSign(keys)
	if err != nil || len(sealed) <= MaxBytes {
		return sealed, err
	}
	sealed, err = t.shortened().encodeAndSign(keys)
	if err != nil {
		return nil, err
	}
	if len(sealed) > MaxBytes {
		return nil, fmt.Errorf("the ticket of %s has %d bytes, but a client stores at most %d", t.Profile.Name, len(sealed), MaxBytes)
	}
	return sealed, nil
}

func (t Ticket) encodeAndSign(keys []key) ([]byte, error) {
	w := wireTicket{
		ID: t.ID, Expires: t.Expires.UnixMilli(), Network: t.Network, Address: t.Address,
		UUID: t.Profile.ID, Name: t.Profile.Name, Properties: t.Profile.Properties,
		Authenticated: t.Authentication == permissions.Authenticated,
		Server:        t.Server, Groups: t.Groups, Avoid: t.Avoid, Refused: t.Refused, Hops: t.Hops, Retries: t.Retries,
		Queue: t.Queue, Bypass: t.Bypass, Wake: t.Wake, Return: t.Return, Switch: t.Switch,
	}
	if t.Reason != nil {
		w.Reason = t.Reason.JSON(textProtocol)
	}
	for _, line := range t.PendingChat {
		w.PendingChat = append(w.PendingChat, line.JSON(textProtocol))
	}
	body, err := json.Marshal(w)
	if err != nil {
		return nil, fmt.Errorf("encoding a ticket: %w", err)
	}
	sealed := []byte{byte(len(keys))}
	for _, k := range keys {
		sealed = append(sealed, k.sign(body)...)
	}
	return append(sealed, body...), nil
}

// shortened returns a copy with truncated messages. It keeps the last chat lines, because they
// explain the transfer.
func (t Ticket) shortened() Ticket {
	truncate := func(text protocol.Text) protocol.Text {
		runes := []rune(text.String())
		return protocol.Plain(string(runes[:min(len(runes), maxLineChars)]))
	}
	if t.Reason != nil {
		t.Reason = new(truncate(*t.Reason))
	}
	lines := t.PendingChat[max(0, len(t.PendingChat)-maxLines):]
	t.PendingChat = nil
	for _, line := range lines {
		t.PendingChat = append(t.PendingChat, truncate(line))
	}
	return t
}

// open decodes a sealed ticket that is signed with one of the keys.
func open(keys []key, sealed []byte) (*Ticket, error) {
	if len(sealed) == 0 || len(sealed) > MaxBytes {
		return nil, ErrForged
	}
	count, rest := int(sealed[0]), sealed[1:]
	if count > maxKeys || len(rest) < count*sha256.Size {
		return nil, ErrForged
	}
	body := rest[count*sha256.Size:]
	if !hasValidSignature(keys, rest[:count*sha256.Size], body) {
		return nil, ErrForged
	}
	var w wireTicket
	if err := json.Unmarshal(body, &w); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrForged, err)
	}
	return w.ticket()
}

func hasValidSignature(keys []key, signatures, body []byte) bool {
	for ; len(signatures) >= sha256.Size; signatures = signatures[sha256.Size:] {
		for _, k := range keys {
			if hmac.Equal(k.sign(body), signatures[:sha256.Size]) {
				return true
			}
		}
	}
	return false
}

func (w wireTicket) ticket() (*Ticket, error) {
	t := &Ticket{
		Profile: protocol.Profile{ID: w.UUID, Name: w.Name, Properties: w.Properties},
		Network: w.Network, Address: w.Address, Server: w.Server, Groups: w.Groups, Avoid: w.Avoid,
		Refused: w.Refused, Hops: w.Hops, Retries: w.Retries, Queue: w.Queue, Bypass: w.Bypass, ID: w.ID, Expires: time.UnixMilli(w.Expires),
		Wake: w.Wake, Return: w.Return, Switch: w.Switch,
	}
	if w.Authenticated {
		t.Authentication = permissions.Authenticated
	}
	if w.Reason != "" {
		reason, err := protocol.ParseTextJSON(w.Reason)
		if err != nil {
			return nil, fmt.Errorf("decoding a ticket: %w", err)
		}
		t.Reason = &reason
	}
	for _, line := range w.PendingChat {
		text, err := protocol.ParseTextJSON(line)
		if err != nil {
			return nil, fmt.Errorf("decoding a ticket: %w", err)
		}
		t.PendingChat = append(t.PendingChat, text)
	}
	return t, nil
}

// Bearer describes the client that presents a ticket.
type Bearer struct {
	Name           string
	Address        netip.Addr
	Network        string
	Authentication permissions.Authentication // the level that this network requires
	Cluster        guard.Ranges               // the addresses of nodes and pods
	// FromOldProxy is true if the client may come from a proxy without the ticket key.
	FromOldProxy bool
}

// matchesAddress reports whether the bearer's address matches the ticket's address. All internal
// addresses match each other, because they do not identify the player. They identify the node or
// pod that forwarded the connection, which can differ for each connection.
func (b Bearer) matchesAddress(address netip.Addr) bool {
	return address == b.Address || guard.IsInternal(address, b.Cluster) && guard.IsInternal(b.Address, b.Cluster)
}

// belongsTo reports whether the ticket belongs to the bearer, apart from the address. A ticket from an
// offline login is not valid in online mode.
func (t *Ticket) belongsTo(b Bearer) bool {
	return t.Network == b.Network && t.Authentication == b.Authentication &&
		strings.EqualFold(t.Profile.Name, b.Name) && t.Profile.Valid() &&
		(b.Authentication == permissions.Authenticated || t.Profile.ID == protocol.OfflineUUID(b.Name))
}
