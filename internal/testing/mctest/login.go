// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"time"

	"github.com/google/uuid"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

const (
	forwardingRequestID = 1
	forwardingNewest    = 4 // the newest version of Velocity forwarding that Paper understands
	loginCookie         = "double:login"
)

// login runs the login phase, up to the client's Login Acknowledged packet.
func (p *session) login(ctx context.Context) error {
	claimed, err := receive(p, protocol.LoginStart, protocol.ParseLoginStart)
	if err != nil {
		return err
	}
	p.profile = protocol.Profile{ID: protocol.OfflineUUID(claimed.Name), Name: claimed.Name}
	if err := p.server.checkHandshake(p.conn.NetConn().RemoteAddr().String(), p.handshake); err != nil {
		return err
	}
	p.address, _, _ = net.SplitHostPort(p.conn.NetConn().RemoteAddr().String())
	if err := p.identify(ctx); err != nil {
		return err
	}
	if err := p.requestLoginCookie(); err != nil {
		return err
	}
	p.server.hang.waitForRecovery()
	if err := errors.Join(p.server.refusal(AtLogin), p.server.checkLists(p.profile), p.server.checkCapacity(p.profile)); err != nil {
		return err
	}
	if err := p.server.evictDuplicate(p.profile.Name); err != nil {
		return err
	}
	return p.finishLogin()
}

// finishLogin sends Set Compression and Login Success, and waits for the client's answer.
func (p *session) finishLogin() error {
	var options protocol.Options
	if threshold := p.server.settings.Threshold; threshold >= 0 {
		if err := p.send(protocol.StateLogin, protocol.LoginCompression, protocol.NewWriter().VarInt(int32(threshold)).Bytes()); err != nil {
			return err
		}
		options = protocol.OptionCompression
	}
	early := !p.version.CompressesLate()
	if !early && options != 0 && p.server.settings.ViaVersion {
		if err := p.applyOptions(options); err != nil {
			return err
		}
		early, options = true, 0
	}
	if early {
		p.enableCompression()
	}
	if err := p.send(protocol.StateLogin, protocol.LoginSuccess, protocol.LoginSuccessPayload(p.version, p.profile, uuid.New(), options)); err != nil {
		return err
	}
	payload, err := p.expect(protocol.LoginAcknowledged)
	if err != nil {
		return err
	}
	if len(payload) > 0 {
		return fmt.Errorf("%w: Login Acknowledged has %d bytes", protocol.ErrMalformed, len(payload))
	}
	p.enableCompression()
	p.enter(protocol.StateConfiguration)
	return nil
}

// identify determines the player's identity. Like Paper, a server in online mode authenticates the
// player and never requests Velocity's forwarding data.
func (p *session) identify(ctx context.Context) error {
	switch p.server.settings.Authentication {
	case Online:
		return p.authenticate(ctx)
	case Offline:
		if p.server.settings.ForwardingSecret != "" {
			return p.requestForwarding()
		}
	}
	return nil
}

func (p *session) requestForwarding() error {
	request := protocol.PluginRequest{ID: forwardingRequestID, Channel: protocol.ForwardingChannel, Data: []byte{forwardingNewest}}
	if err := p.send(protocol.StateLogin, protocol.LoginPluginRequest, request.Payload()); err != nil {
		return err
	}
	response, err := receive(p, protocol.LoginPluginResponse, protocol.ParsePluginResponse)
	if err != nil {
		return err
	}
	if response.ID != forwardingRequestID {
		return fmt.Errorf("%w: response to unknown login plugin request %d", protocol.ErrMalformed, response.ID)
	}
	if response.Data == nil {
		return p.refuseUnforwarded("This server requires you to connect with Velocity.")
	}
	signedPlayer, err := protocol.VerifyForwarded([]byte(p.server.settings.ForwardingSecret), response.Data)
	if err != nil {
		return p.refuseUnforwarded(cmp.Or(p.server.settings.WrongSecretReason, "Unable to verify player details"))
	}
	p.profile, p.address = signedPlayer.Profile, signedPlayer.Address
	p.server.logf("UUID of player %s is %s", p.profile.Name, p.profile.ID)
	return nil
}

func (p *session) refuseUnforwarded(reason string) error {
	if !p.server.settings.enabled(ForwardingRequired) {
		return nil
	}
	p.server.recordViolation(Violation{Player: p.profile.Name, Rule: ForwardingRequired, Detail: reason})
	return &refusalError{reason: protocol.Plain(reason)}
}

// authenticate enables encryption and verifies the player at the session server.
func (p *session) authenticate(ctx context.Context) error {
	keys, err := p.exchangeKeys()
	if err != nil {
		return err
	}
	profile, err := p.server.hasJoined(ctx, p.profile.Name, keys.ServerID)
	if err != nil {
		p.server.logf("%s was not authenticated: %v", p.profile.Name, err)
		return &refusalError{reason: protocol.Text{Translate: "multiplayer.disconnect.unverified_username", Fallback: "Failed to verify username!"}}
	}
	p.profile = profile
	if p.version.Login == protocol.LoginRSA {
		return nil
	}
	if err := p.applyOptions(protocol.OptionEncryption); err != nil {
		return err
	}
	return keys.EncryptServer(p.conn)
}

func (p *session) applyOptions(options protocol.Options) error {
	if err := p.send(protocol.StateLogin, protocol.LoginApplyOptions, []byte{byte(options)}); err != nil {
		return err
	}
	_, err := p.expect(protocol.LoginOptionsApplied)
	return err
}

func (p *session) exchangeKeys() (protocol.Session, error) {
	offer, err := protocol.KeyExchange{Version: p.version, Player: p.profile.Name, Authenticate: true}.Offer(p.server.key)
	if err == nil {
		err = p.send(protocol.StateLogin, protocol.LoginEncryptionRequest, offer.Request)
	}
	if err != nil {
		return protocol.Session{}, err
	}
	keys, err := receive(p, protocol.LoginEncryptionResponse, offer.Accept)
	if err == nil && p.version.Login == protocol.LoginRSA {
		err = keys.EncryptServer(p.conn)
	}
	return keys, err
}

// hasJoined asks the session server for the profile of the player who joined with this hash.
func (s *Server) hasJoined(ctx context.Context, name, hash string) (protocol.Profile, error) {
	return s.askSessionServer(ctx, hasJoinedPath, url.Values{"username": {name}, "serverId": {hash}})
}

func (s *Server) askSessionServer(ctx context.Context, path string, query url.Values) (protocol.Profile, error) {
	if s.settings.SessionServer == "" {
		return protocol.Profile{}, errors.New("no session server is configured")
	}
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	address := s.settings.SessionServer + path + "?" + query.Encode()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, address, http.NoBody)
	if err != nil {
		return protocol.Profile{}, err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return protocol.Profile{}, err
	}
	defer func() { _ = resp.Body.Close() }()
	if resp.StatusCode != http.StatusOK {
		return protocol.Profile{}, fmt.Errorf("the session server returned %s", resp.Status)
	}
	var response sessionProfile
	if err := json.NewDecoder(resp.Body).Decode(&response); err != nil {
		return protocol.Profile{}, err
	}
	id, err := uuid.Parse(response.ID)
	return protocol.Profile{ID: id, Name: response.Name, Properties: response.Properties}, err
}

func (p *session) requestLoginCookie() error {
	if !p.server.settings.enabled(RequestLoginCookie) {
		return nil
	}
	request := protocol.NewWriter().String(loginCookie).Bytes()
	if err := p.send(protocol.StateLogin, protocol.LoginCookieRequest, request); err != nil {
		return err
	}
	cookie, err := receive(p, protocol.LoginCookieResponse, protocol.ParseCookieResponse)
	if err == nil && cookie.Key != loginCookie && p.server.settings.enabled(UnrequestedCookie) {
		err = &violationError{UnrequestedCookie, fmt.Sprintf("cookie %q was not requested", cookie.Key)}
	}
	return err
}

func (p *session) enableCompression() {
	check := protocol.AcceptBelowThreshold
	if p.server.settings.enabled(CompressionMinimum) {
		check = protocol.RejectBelowThreshold
	}
	p.conn.SetCompression(p.server.settings.Threshold, check)
}
