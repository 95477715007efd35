// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/google/uuid"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// playerList holds the online players of a Server, and sends packets to one of them.
type playerList struct {
	mu           sync.Mutex
	players      map[string]*session // by lower-case name
	peakPlayers  int                 // highest number of concurrent players
	lastEntityID int32
}

// add returns false if the player is already online.
func (l *playerList) add(player *session) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	key := strings.ToLower(player.profile.Name)
	if l.players[key] != nil {
		return false
	}
	l.players[key] = player
	l.peakPlayers = max(l.peakPlayers, len(l.players))
	return true
}

func (l *playerList) remove(player *session) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.players, strings.ToLower(player.profile.Name))
}

// online returns a copy of the players, by lower-case name.
func (l *playerList) online() map[string]*session {
	l.mu.Lock()
	defer l.mu.Unlock()
	return maps.Clone(l.players)
}

// Players returns the online players, sorted by name.
func (l *playerList) Players() []protocol.Profile {
	l.mu.Lock()
	defer l.mu.Unlock()
	var profiles []protocol.Profile
	for _, name := range slices.Sorted(maps.Keys(l.players)) {
		profiles = append(profiles, l.players[name].profile)
	}
	return profiles
}

// PeakPlayers returns the highest number of concurrent players.
func (l *playerList) PeakPlayers() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.peakPlayers
}

func (l *playerList) player(name string) (*session, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if player := l.players[strings.ToLower(name)]; player != nil {
		return player, nil
	}
	return nil, fmt.Errorf("player %s is not online", name)
}

func (l *playerList) playerCount() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.players)
}

func (l *playerList) nextEntityID() int32 {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lastEntityID++
	return l.lastEntityID
}

// Kick disconnects an online player.
func (l *playerList) Kick(name string, reason protocol.Text) error {
	player, err := l.player(name)
	if err != nil {
		return err
	}
	player.kick(reason)
	return nil
}

// OpenBundle sends a player one Bundle Delimiter packet, which starts a packet bundle that never
// ends.
func (l *playerList) OpenBundle(name string) error {
	player, err := l.player(name)
	if err != nil {
		return err
	}
	return player.send(protocol.StatePlay, player.version.PlayClient.Bundle, nil)
}

// DropConnection closes a player's connection without a Disconnect packet, like a crash.
func (l *playerList) DropConnection(name string) error {
	player, err := l.player(name)
	if err != nil {
		return err
	}
	return player.conn.Close()
}

// Reconfigure sends an online player back through the configuration phase. Plugins can do this with
// Paper's API.
func (l *playerList) Reconfigure(name string) error {
	player, err := l.player(name)
	if err != nil {
		return err
	}
	return player.sendLast(protocol.StatePlay, player.version.PlayClient.StartConfiguration)
}

// PushPackTo pushes a resource pack to an online player.
func (l *playerList) PushPackTo(name string, pack protocol.ResourcePackPush) error {
	player, err := l.player(name)
	if err != nil {
		return err
	}
	return player.sendRequest(protocol.StatePlay, player.version.PlayClient.ResourcePackPush, pack.Payload(), func() {
		player.packs[pack.ID] = struct{}{}
	})
}

// PackPending reports whether the server is still waiting for the player's final status of a pack.
func (l *playerList) PackPending(name string, pack uuid.UUID) (bool, error) {
	player, err := l.player(name)
	if err != nil {
		return false, err
	}
	player.mu.Lock()
	defer player.mu.Unlock()
	_, pending := player.packs[pack]
	return pending, nil
}

// RequestCookie requests a cookie from an online player.
func (l *playerList) RequestCookie(name, key string) error {
	player, err := l.player(name)
	if err != nil {
		return err
	}
	request := protocol.NewWriter().String(key).Bytes()
	return player.sendRequest(protocol.StatePlay, player.version.PlayClient.CookieRequest, request, func() {
		player.requestedCookies[key] = struct{}{}
	})
}

// PingPlayer pings an online player.
func (l *playerList) PingPlayer(name string, id int32) error {
	player, err := l.player(name)
	if err != nil {
		return err
	}
	ping := protocol.NewWriter().Int32(id).Bytes()
	return player.sendRequest(protocol.StatePlay, player.version.PlayClient.Ping, ping, func() {
		player.pings[id] = struct{}{}
	})
}

// SendPluginMessage sends a plugin message and reports whether it was sent. Like Bukkit, it
// silently drops the message if the client has not registered the channel.
func (l *playerList) SendPluginMessage(name string, message protocol.PluginMessage) (bool, error) {
	player, err := l.player(name)
	if err != nil {
		return false, err
	}
	return player.sendPluginMessage(message)
}

// Client contains the information that a server has about a player's client.
type Client struct {
	Handshake protocol.Handshake // as this server received it
	Address   string             // forwarded address, or the connection's remote address
	Brand     string
	Locale    string
	Channels  []string                 // registered, sorted
	Messages  []protocol.PluginMessage // all received messages, oldest first
	Cookies   map[string][]byte        // responses since the login; a nil value means no cookie
	ChatAcks  []int32                  // the count of each Chat Acknowledgement packet
}

// ClientInfo returns information about the client of an online player.
func (l *playerList) ClientInfo(name string) (Client, error) {
	player, err := l.player(name)
	if err != nil {
		return Client{}, err
	}
	player.mu.Lock()
	defer player.mu.Unlock()
	return Client{
		Handshake: player.handshake, Address: player.address, Brand: player.brand, Locale: player.locale,
		Channels: slices.Sorted(maps.Keys(player.channels)), Messages: slices.Clone(player.received),
		Cookies: maps.Clone(player.cookieResponses), ChatAcks: slices.Clone(player.chatAcks),
	}, nil
}
