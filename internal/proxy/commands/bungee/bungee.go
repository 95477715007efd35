// SPDX-License-Identifier: Apache-2.0

// Package bungee parses and encodes the messages that server plugins exchange with a proxy on the
// channel bungeecord:main. The format is that of BungeeCord and Velocity.
package bungee

import (
	"errors"
	"fmt"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

const (
	// Channel is the plugin channel for requests and responses.
	Channel = "bungeecord:main"
	// LegacyChannel is the channel's name before 1.13. Plugins still use it.
	LegacyChannel = "BungeeCord"
	// All is the target that means every player, or every other server.
	All = "ALL"
	// Online is a target of the subchannel Forward. It means every other server that has players.
	// All has the same effect, because this proxy queues no messages for empty servers.
	Online = "ONLINE"
	// MaxMessage is the largest plugin message that a server accepts, in bytes. The server
	// disconnects a player whose connection carries a longer message.
	MaxMessage = 32767
	// maxRequest is the maximum size of a request. It leaves room for two long strings and a name.
	maxRequest = 160 << 10
)

// Subchannel is the type of a message, given by its first string.
type Subchannel int

// These are all the subchannels that DownstreamBridge.java of BungeeCord df0f3db handles.
const (
	Unknown Subchannel = iota
	ForwardToPlayer
	Forward
	Connect
	ConnectOther
	IP
	IPOther
	PlayerCount
	PlayerList
	GetServers
	GetServer
	Message
	MessageRaw
	UUID
	UUIDOther
	ServerIP
	KickPlayer
	KickPlayerRaw
	GetPlayerServer
)

var subchannelNames = [...]string{
	"unknown", "ForwardToPlayer", "Forward", "Connect", "ConnectOther", "IP", "IPOther", "PlayerCount", "PlayerList",
	"GetServers", "GetServer", "Message", "MessageRaw", "UUID", "UUIDOther", "ServerIP", "KickPlayer", "KickPlayerRaw",
	"GetPlayerServer",
}

// String returns the name that plugins use.
func (s Subchannel) String() string { return subchannelNames[s] }

// Subchannels returns all known subchannels.
func Subchannels() []Subchannel {
	known := make([]Subchannel, 0, len(subchannelNames)-1)
	for s := ForwardToPlayer; int(s) < len(subchannelNames); s++ {
		known = append(known, s)
	}
	return known
}

var byName = func() map[string]Subchannel {
	names := map[string]Subchannel{}
	for _, s := range Subchannels() {
		names[s.String()] = s
	}
	return names
}()

// field is a value that follows the subchannel's name in a request.
type field int

const (
	fieldPlayer field = iota
	fieldTarget
	fieldText
	fieldPayload
)

// layouts lists the fields of each subchannel in order. Other subchannels have no fields.
var layouts = map[Subchannel][]field{
	ForwardToPlayer: {fieldPlayer, fieldPayload},
	Forward:         {fieldTarget, fieldPayload},
	Connect:         {fieldTarget},
	ConnectOther:    {fieldPlayer, fieldTarget},
	IPOther:         {fieldPlayer},
	PlayerCount:     {fieldTarget},
	PlayerList:      {fieldTarget},
	Message:         {fieldPlayer, fieldText},
	MessageRaw:      {fieldPlayer, fieldText},
	UUIDOther:       {fieldPlayer},
	ServerIP:        {fieldTarget},
	KickPlayer:      {fieldPlayer, fieldText},
	KickPlayerRaw:   {fieldPlayer, fieldText},
	GetPlayerServer: {fieldPlayer},
}

// Request is a message from a plugin. Fields that its subchannel does not use are empty.
type Request struct {
	Subchannel Subchannel
	// Player is a player's name. Some subchannels also accept All.
	Player string
	// Target is a server or a group, or All.
	Target string
	// Text is shown to a player. It is JSON on the subchannels whose names end in Raw, and
	// otherwise text with § formatting codes.
	Text string
	// Payload is forwarded unchanged to another server. It shares its memory with the parsed
	// message.
	Payload []byte
}

// ConnectRequest encodes the request to move the player who carries it to a server.
func ConnectRequest(server string) []byte {
	return protocol.NewWriter().JavaString(Connect.String()).JavaString(server).Bytes()
}

// ErrUnknown is returned for a message on an unknown subchannel.
var ErrUnknown = errors.New("no such subchannel")

// Parse parses a request. It ignores any bytes after the last field.
func Parse(data []byte) (Request, error) {
	if len(data) > maxRequest {
		return Request{}, fmt.Errorf("%w: the message has %d bytes, but at most %d are allowed", protocol.ErrMalformed, len(data), maxRequest)
	}
	r := protocol.NewReader(data)
	name := r.JavaString()
	if err := r.Err(); err != nil {
		return Request{}, fmt.Errorf("reading the subchannel: %w", err)
	}
	request := Request{Subchannel: byName[name]}
	if request.Subchannel == Unknown {
		return Request{}, fmt.Errorf("%w: %.40q", ErrUnknown, name)
	}
	for _, f := range layouts[request.Subchannel] {
		switch f {
		case fieldPlayer:
			request.Player = r.JavaString()
		case fieldTarget:
			request.Target = r.JavaString()
		case fieldText:
			request.Text = r.JavaString()
		case fieldPayload:
			request.Payload = r.Rest()
		}
	}
	if err := r.Err(); err != nil {
		return Request{Subchannel: request.Subchannel}, fmt.Errorf("reading %s: %w", request.Subchannel, err)
	}
	return request, nil
}
