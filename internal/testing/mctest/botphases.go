// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/spawnery/spawnery-operator/internal/base/waiting"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

func (b *Bot) handleLogin(ctx context.Context, id int32, payload []byte) error {
	switch id {
	case protocol.LoginDisconnect:
		return parseDisconnect(protocol.StateLogin, payload)
	case protocol.LoginEncryptionRequest:
		return b.handleEncryptionRequest(ctx, payload)
	case protocol.LoginCompression:
		return b.compressor.Follow(b.conn, b.version, id, payload)
	case protocol.LoginApplyOptions:
		return b.handleApplyOptions(payload)
	case protocol.LoginPluginRequest:
		request, err := protocol.ParsePluginRequest(payload)
		if err != nil {
			return err
		}
		return b.send(protocol.StateLogin, protocol.LoginPluginResponse, b.answerPluginRequest(request).Payload())
	case protocol.LoginCookieRequest:
		return b.handleCookieRequest(payload, protocol.StateLogin, protocol.LoginCookieResponse)
	case protocol.LoginSuccess:
		return b.handleLoginSuccess(payload)
	}
	return protocolError("packet %#x in login", id)
}

func parseDisconnect(state protocol.State, payload []byte) error {
	reason, err := protocol.ParseDisconnect(state, payload)
	if err != nil {
		return err
	}
	return &DisconnectError{State: state, Reason: reason}
}

// handleEncryptionRequest authenticates at the session server if requested, and answers the key exchange.
func (b *Bot) handleEncryptionRequest(ctx context.Context, payload []byte) error {
	answer, err := protocol.AnswerOffer(b.version, b.Name(), payload)
	if err != nil {
		return err
	}
	if answer.Authenticate {
		if b.settings.Account == nil {
			return fmt.Errorf("bot %s has no account, and the server is in online mode", b.profile.Name)
		}
		if err := b.settings.Account.joinSession(ctx, answer.ServerID); err != nil {
			return err
		}
	}
	if err := b.send(protocol.StateLogin, protocol.LoginEncryptionResponse, answer.Response); err != nil {
		return err
	}
	if b.version.Login == protocol.LoginX25519 {
		b.pendingKeys = &answer.Session
		return nil
	}
	return answer.EncryptClient(b.conn)
}

// handleApplyOptions answers first, and then encrypts or compresses the connection.
func (b *Bot) handleApplyOptions(payload []byte) error {
	keys := b.pendingKeys
	if keys == nil || !bytes.Equal(payload, []byte{byte(protocol.OptionEncryption)}) {
		return b.compressor.Follow(b.conn, b.version, protocol.LoginApplyOptions, payload)
	}
	b.pendingKeys = nil
	if err := b.send(protocol.StateLogin, protocol.LoginOptionsApplied, nil); err != nil {
		return err
	}
	return keys.EncryptClient(b.conn)
}

func (a *Account) joinSession(ctx context.Context, hash string) error {
	body, err := json.Marshal(map[string]string{
		"accessToken": a.Token, "selectedProfile": undashed(a.Profile.ID), "serverId": hash,
	})
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, clientTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, a.SessionServer+joinPath, bytes.NewReader(body))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/json")
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return fmt.Errorf("joining at the session server: %w", err)
	}
	defer func() { _ = resp.Body.Close() }()
	if resp.StatusCode != http.StatusNoContent {
		return fmt.Errorf("joining at the session server: %s", resp.Status)
	}
	return nil
}

func (b *Bot) handleLoginSuccess(payload []byte) error {
	profile, err := protocol.ParseLoginSuccess(b.version, payload)
	if err := errors.Join(err, b.compressor.Follow(b.conn, b.version, protocol.LoginSuccess, payload)); err != nil {
		return err
	}
	if b.pendingKeys != nil {
		// A real client would go on, and play without encryption.
		return fmt.Errorf("bot %s: the server exchanged keys, but did not encrypt the connection", profile.Name)
	}
	b.mu.Lock()
	b.profile = profile
	b.mu.Unlock()
	if b.registries == nil {
		b.registries = make(map[string]struct{})
	}
	if err := b.advance(protocol.LoginAcknowledged, protocol.StateConfiguration); err != nil {
		return err
	}
	return b.sendClientInfo()
}

// sendClientInfo sends the brand ("vanilla") and the Client Information packet. Clients send them
// only in the first configuration phase, so a proxy must send them again to each server.
func (b *Bot) sendClientInfo() error {
	if b.sentClientInfo {
		return nil
	}
	b.sentClientInfo = true
	ids := b.version.ConfigServer
	brand := protocol.PluginMessage{Channel: protocol.BrandChannel, Data: protocol.NewWriter().String("vanilla").Bytes()}
	if err := b.send(protocol.StateConfiguration, ids.PluginMessage, brand.Payload()); err != nil {
		return err
	}
	info := protocol.ClientInformation{Locale: b.settings.Locale, ViewDistance: 10}
	return b.send(protocol.StateConfiguration, ids.ClientInformation, info.Payload(b.version.Number))
}

// clientboundIDs contains the IDs of the clientbound packets that exist in both configuration and play,
// and the IDs of their responses.
type clientboundIDs struct {
	cookie, cookieResponse       int32
	keepAlive, keepAliveResponse int32
	ping, pong                   int32
	pack, packResponse           int32
	storeCookie, transfer        int32
}

// handleCommonPacket handles the packets that exist in both configuration and play. It reports whether it
// handled the packet.
func (b *Bot) handleCommonPacket(state protocol.State, q clientboundIDs, id int32, payload []byte) (bool, error) {
	switch id {
	case q.cookie:
		return true, b.handleCookieRequest(payload, state, q.cookieResponse)
	case q.storeCookie:
		return true, b.handleStoreCookie(payload)
	case q.keepAlive:
		return true, b.send(state, q.keepAliveResponse, payload)
	case q.ping:
		return true, b.send(state, q.pong, payload)
	case q.pack:
		return true, b.handlePackPush(payload, state, q.packResponse)
	case q.transfer:
		return true, b.handleTransfer(payload)
	}
	return false, nil
}

func (b *Bot) handleConfiguration(id int32, payload []byte) error {
	ids, answers := b.version.ConfigClient, b.version.ConfigServer
	b.trackDialog(b.version, id)
	handled, err := b.handleCommonPacket(protocol.StateConfiguration, clientboundIDs{
		cookie: ids.CookieRequest, cookieResponse: answers.CookieResponse,
		keepAlive: ids.KeepAlive, keepAliveResponse: answers.KeepAlive,
		ping: ids.Ping, pong: answers.Pong,
		pack: ids.ResourcePackPush, packResponse: answers.ResourcePack,
		storeCookie: ids.StoreCookie, transfer: ids.Transfer,
	}, id, payload)
	if handled || err != nil {
		return err
	}
	switch id {
	case ids.Disconnect:
		return b.handleDisconnect(protocol.StateConfiguration, payload)
	case ids.Finish:
		return b.handleFinishConfiguration()
	case ids.RegistryData:
		return b.handleRegistry(payload)
	case ids.KnownPacks:
		return b.handleKnownPacks(payload)
	case ids.PluginMessage:
		return errors.Join(b.handlePluginMessage(payload), b.respondToRegistration(payload))
	case ids.CodeOfConduct:
		return b.send(protocol.StateConfiguration, answers.AcceptCodeOfConduct, nil)
	}
	return nil
}

// handleRegistry records a registry. A real client throws an exception if it receives the same registry
// twice in one configuration phase.
func (b *Bot) handleRegistry(payload []byte) error {
	r := protocol.NewReader(payload)
	name := r.String(protocol.MaxStringChars)
	if err := r.Err(); err != nil {
		return err
	}
	if _, duplicate := b.registries[name]; duplicate {
		return protocolError("registry %s was sent twice in one configuration", name)
	}
	b.registries[name] = struct{}{}
	return nil
}

// handleKnownPacks responds to a Known Packs packet. Of the data packs that the server lists, it
// returns the vanilla packs of the bot's version.
func (b *Bot) handleKnownPacks(payload []byte) error {
	offered, err := parseKnownPacks(payload)
	if err != nil {
		return err
	}
	have := slices.DeleteFunc(offered, func(p knownPack) bool {
		return p.Namespace != "minecraft" || !slices.Contains(b.version.Releases, p.Version)
	})
	return b.send(protocol.StateConfiguration, b.version.ConfigServer.KnownPacks, knownPacksPayload(have))
}

func (b *Bot) handleFinishConfiguration() error {
	if !b.configured && len(b.registries) == 0 {
		return protocolError("the configuration ended without a registry")
	}
	b.configured = true
	return b.advance(b.version.ConfigServer.Finish, protocol.StatePlay)
}

// handlesPlayPacket reports whether the bot handles a play packet. Other packets are not decompressed, because
// hundreds of bots share one process.
func (b *Bot) handlesPlayPacket(id int32) bool {
	ids := b.version.PlayClient
	switch id {
	case ids.Bundle, ids.StartConfiguration, ids.Disconnect, ids.SystemChat, ids.Suggestions, ids.Commands, ids.KeepAlive,
		ids.Transfer, ids.Login, ids.Ping, ids.CookieRequest, ids.StoreCookie, ids.ResourcePackPush, ids.PlayerPosition,
		ids.PluginMessage:
		return true
	}
	return b.settings.intercept != nil
}

func (b *Bot) handlePlay(id int32, payload []byte) error {
	ids, answers := b.version.PlayClient, b.version.PlayServer
	handled, err := b.handleCommonPacket(protocol.StatePlay, clientboundIDs{
		cookie: ids.CookieRequest, cookieResponse: answers.CookieResponse,
		keepAlive: ids.KeepAlive, keepAliveResponse: answers.KeepAlive,
		ping: ids.Ping, pong: answers.Pong,
		pack: ids.ResourcePackPush, packResponse: answers.ResourcePack,
		storeCookie: ids.StoreCookie, transfer: ids.Transfer,
	}, id, payload)
	if handled || err != nil {
		return err
	}
	switch id {
	case ids.Bundle:
		b.inBundle = !b.inBundle
	case ids.Login:
		return b.handleJoinGame(payload)
	case ids.StartConfiguration:
		return b.handleStartConfiguration()
	case ids.Disconnect:
		return b.handleDisconnect(protocol.StatePlay, payload)
	case ids.SystemChat:
		return b.handleSystemChat(payload)
	case ids.PluginMessage:
		return b.handlePluginMessage(payload)
	case ids.Suggestions:
		return b.handleSuggestions(payload)
	case ids.Commands:
		return b.handleCommandTree(b.version, payload)
	case ids.PlayerPosition:
		return b.handlePlayerPosition(payload)
	}
	return nil
}

func (b *Bot) handleJoinGame(payload []byte) error {
	onlineMode, err := parseLoginPacket(b.version.Number, payload)
	if err != nil {
		return protocolError("%w", err)
	}
	now := b.settings.Clock.Now()
	b.mu.Lock()
	defer b.mu.Unlock()
	b.onlineMode = onlineMode
	switch {
	case b.stats.Join == 0:
		b.stats.Join = now.Sub(b.dialTime)
		if b.settings.Moves > 0 {
			go b.sendMovement()
		}
	case !b.switchStarted.IsZero():
		b.stats.Switches = append(b.stats.Switches, now.Sub(b.switchStarted))
		b.switchStarted = time.Time{}
	}
	b.notifyWaiters()
	return nil
}

func (b *Bot) handleStartConfiguration() error {
	if b.inBundle {
		return protocolError("the configuration was started inside a bundle")
	}
	b.registries, b.registered = make(map[string]struct{}), false
	b.mu.Lock()
	b.switchStarted, b.server = b.settings.Clock.Now(), ""
	b.mu.Unlock()
	return b.advance(b.version.PlayServer.ConfigurationAck, protocol.StateConfiguration)
}

func (b *Bot) handleSystemChat(payload []byte) error {
	text, position, err := protocol.ParseSystemChat(payload)
	if err != nil {
		return err
	}
	if position != protocol.InChat {
		b.showInActionBar(text)
		return nil
	}
	line := text.String()
	b.mu.Lock()
	defer b.mu.Unlock()
	if server, welcome := strings.CutPrefix(line, WelcomePrefix); welcome {
		b.server = server
	}
	if len(b.lines) < maxLines {
		b.lines = append(b.lines, line)
	}
	b.notifyWaiters()
	return nil
}

func (b *Bot) handleSuggestions(payload []byte) error {
	s, err := protocol.ParseSuggestions(payload)
	if err != nil {
		return err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.suggestions[s.ID] = s
	b.notifyWaiters()
	return nil
}

// handlePlayerPosition confirms a Player Position packet.
func (b *Bot) handlePlayerPosition(payload []byte) error {
	confirm, err := teleportConfirmation(b.version.Number, payload)
	if err != nil {
		return err
	}
	return b.send(protocol.StatePlay, b.version.PlayServer.TeleportConfirm, confirm)
}

// Move sends the movement packet of a player who is standing still.
func (b *Bot) Move() error {
	const onGround = 1
	return b.send(protocol.StatePlay, b.version.PlayServer.Move, []byte{onGround})
}

// sendMovement calls Move at the configured rate.
func (b *Bot) sendMovement() {
	for range waiting.Ticks(b.done, b.settings.Clock, time.Second/time.Duration(b.settings.Moves)) {
		// Sending fails during a server switch, which is expected.
		_ = b.Move()
	}
}
