// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"sync"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// A clientHandler handles a packet from the client. A serverHandler handles a packet from a server.
// A packet without a handler is relayed unchanged.
type (
	clientHandler func(*clientReader, *protocol.Frame) error
	serverHandler func(*Server, *protocol.Frame) error
)

// handlerTable maps packet IDs to handlers. Known IDs are small. A packet with a larger ID is
// relayed, and its receiver validates it.
type handlerTable[H any] [256]H

func (h *handlerTable[H]) set(id int32, handler H) {
	if id != protocol.Absent {
		h[id] = handler
	}
}

func (h *handlerTable[H]) get(id int32) H {
	if uint32(id) < uint32(len(h)) {
		return h[id]
	}
	var none H
	return none
}

// packetHandlers holds the packet handlers of one protocol version.
type packetHandlers struct {
	configFromClient, playFromClient handlerTable[clientHandler]
	configFromServer, playFromServer handlerTable[serverHandler]
}

var handlersByProtocol sync.Map // *protocol.Version → *packetHandlers

func handlersFor(p *protocol.Version) *packetHandlers {
	if cached, ok := handlersByProtocol.Load(p); ok {
		return cached.(*packetHandlers)
	}
	stored, _ := handlersByProtocol.LoadOrStore(p, newPacketHandlers(p))
	return stored.(*packetHandlers)
}

func newPacketHandlers(p *protocol.Version) *packetHandlers {
	h := &packetHandlers{}
	h.registerClientHandlers(p)
	h.registerServerHandlers(p)
	return h
}

func (h *packetHandlers) registerClientHandlers(p *protocol.Version) {
	config, play := p.ConfigServer, p.PlayServer
	both := func(configID, playID int32, handler clientHandler) {
		h.configFromClient.set(configID, handler)
		h.playFromClient.set(playID, handler)
	}
	both(config.ClientInformation, play.ClientInformation, (*clientReader).onClientInformation)
	both(config.PluginMessage, play.PluginMessage, (*clientReader).onPluginMessage)
	both(config.CookieResponse, play.CookieResponse, (*clientReader).onCookieResponse)
	both(config.KeepAlive, play.KeepAlive, (*clientReader).onKeepAliveResponse)
	both(config.Pong, play.Pong, (*clientReader).onPong)
	both(config.ResourcePack, play.ResourcePack, (*clientReader).onPackStatus)

	h.configFromClient.set(config.KnownPacks, (*clientReader).onKnownPacks)
	h.configFromClient.set(config.CustomClick, (*clientReader).onCustomClick)
	h.configFromClient.set(config.Finish, (*clientReader).onFinishAck)

	h.playFromClient.set(play.ConfigurationAck, (*clientReader).onConfigurationAck)
	h.playFromClient.set(play.ChatCommand, (*clientReader).onCommand)
	h.playFromClient.set(play.ChatCommandSigned, (*clientReader).onSignedCommand)
	h.playFromClient.set(play.Suggestions, (*clientReader).onSuggestionsRequest)
}

func (h *packetHandlers) registerServerHandlers(p *protocol.Version) {
	config, play := p.ConfigClient, p.PlayClient
	both := func(configID, playID int32, handler serverHandler) {
		h.configFromServer.set(configID, handler)
		h.playFromServer.set(playID, handler)
	}
	both(config.PluginMessage, play.PluginMessage, (*Server).onPluginMessage)
	both(config.KeepAlive, play.KeepAlive, (*Server).onKeepAlive)
	both(config.Ping, play.Ping, (*Server).onPing)
	both(config.CookieRequest, play.CookieRequest, (*Server).onCookieRequest)
	both(config.StoreCookie, play.StoreCookie, (*Server).onStoreCookie)
	both(config.ResourcePackPush, play.ResourcePackPush, (*Server).onPackPush)
	both(config.ResourcePackPop, play.ResourcePackPop, (*Server).onPackPop)

	h.configFromServer.set(config.Disconnect, (*Server).onDisconnect)
	h.configFromServer.set(config.Finish, (*Server).onFinish)
	h.configFromServer.set(config.RegistryData, (*Server).onRegistryData)
	h.configFromServer.set(config.KnownPacks, (*Server).onKnownPacksRequest)
	h.configFromServer.set(config.ShowDialog, (*Server).onShowDialog)
	h.configFromServer.set(config.CodeOfConduct, (*Server).onPrompt)

	h.playFromServer.set(play.Disconnect, (*Server).onDisconnect)
	h.playFromServer.set(play.StartConfiguration, (*Server).onStartConfiguration)
	h.playFromServer.set(play.Login, (*Server).onJoin)
	h.playFromServer.set(play.Bundle, (*Server).onBundle)
	h.playFromServer.set(play.Commands, (*Server).onCommandTree)
}

// parse decompresses a packet and parses its payload.
func parse[T any](f *protocol.Frame, parser func([]byte) (T, error)) (T, error) {
	payload, err := f.Payload()
	if err != nil {
		var none T
		return none, err
	}
	return parser(payload)
}
