// SPDX-License-Identifier: Apache-2.0

package player

import (
	"sync"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// A clientHandler handles a packet from the client. A serverHandler handles a packet from a server.
// A packet without a handler is relayed unchanged.
type (
	clientHandler func(*Player, *protocol.Frame) error
	serverHandler func(*Player, *link, *protocol.Frame) error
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
	both(config.ClientInformation, play.ClientInformation, (*Player).onClientInformation)
	both(config.PluginMessage, play.PluginMessage, (*Player).onClientPluginMessage)
	both(config.CookieResponse, play.CookieResponse, (*Player).onCookieResponse)
	both(config.KeepAlive, play.KeepAlive, (*Player).onKeepAliveResponse)
	both(config.Pong, play.Pong, (*Player).onPong)
	both(config.ResourcePack, play.ResourcePack, (*Player).onPackStatus)

	h.configFromClient.set(config.KnownPacks, (*Player).onKnownPacks)
	h.configFromClient.set(config.CustomClick, (*Player).onCustomClick)
	h.configFromClient.set(config.Finish, (*Player).onFinishAck)

	h.playFromClient.set(play.ConfigurationAck, (*Player).onConfigurationAck)
	h.playFromClient.set(play.ChatCommand, (*Player).onCommand)
	h.playFromClient.set(play.ChatCommandSigned, (*Player).onSignedCommand)
	h.playFromClient.set(play.Suggestions, (*Player).onSuggestionsRequest)
}

func (h *packetHandlers) registerServerHandlers(p *protocol.Version) {
	config, play := p.ConfigClient, p.PlayClient
	both := func(configID, playID int32, handler serverHandler) {
		h.configFromServer.set(configID, handler)
		h.playFromServer.set(playID, handler)
	}
	both(config.PluginMessage, play.PluginMessage, (*Player).onServerPluginMessage)
	both(config.KeepAlive, play.KeepAlive, (*Player).onKeepAlive)
	both(config.Ping, play.Ping, (*Player).onPing)
	both(config.CookieRequest, play.CookieRequest, (*Player).onCookieRequest)
	both(config.StoreCookie, play.StoreCookie, (*Player).onStoreCookie)
	both(config.ResourcePackPush, play.ResourcePackPush, (*Player).onPackPush)
	both(config.ResourcePackPop, play.ResourcePackPop, (*Player).onPackPop)

	h.configFromServer.set(config.Disconnect, (*Player).onConfigDisconnect)
	h.configFromServer.set(config.Finish, (*Player).onFinish)
	h.configFromServer.set(config.RegistryData, (*Player).onRegistryData)
	h.configFromServer.set(config.KnownPacks, (*Player).onKnownPacksRequest)
	h.configFromServer.set(config.ShowDialog, (*Player).onShowDialog)

	h.playFromServer.set(play.Disconnect, (*Player).onPlayDisconnect)
	h.playFromServer.set(play.StartConfiguration, (*Player).onStartConfiguration)
	h.playFromServer.set(play.Login, (*Player).onJoin)
	h.playFromServer.set(play.Bundle, (*Player).onBundle)
	h.playFromServer.set(play.Commands, (*Player).onCommandTree)
}
