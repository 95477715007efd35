// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"context"
	"fmt"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// FetchCookie requests a cookie from the client during a login to a server.
func (c *Client) FetchCookie(ctx context.Context, key string) []byte {
	response, request := make(chan []byte, 1), protocol.NewWriter().String(key).Bytes()
	// Before Start, the client is still in the login phase.
	if isReserved(key) || !c.running.Load() || !c.sendQuery(query{kind: queryCookie, key: key}, response, c.version.ConfigClient.CookieRequest, c.version.PlayClient.CookieRequest, request) {
		return nil
	}
	select {
	case payload := <-response:
		cookie, err := protocol.ParseCookieResponse(payload)
		if err != nil {
			return nil
		}
		return cookie.Value
	case <-ctx.Done():
		return nil
	}
}

func (s *Server) onCookieRequest(f *protocol.Frame) error {
	key, err := parse(f, protocol.ParseCookieRequest)
	if err != nil {
		return err
	}
	if isReserved(key) {
		return s.sendEmptyCookie(key)
	}
	return s.relayQuery(query{kind: queryCookie, key: key}, f)
}

// sendEmptyCookie sends an empty response to a server that requests a reserved cookie. A server
// that could read a ticket could impersonate the player.
func (s *Server) sendEmptyCookie(key string) error {
	id := s.client.version.ConfigServer.CookieResponse
	if s.readState == protocol.StatePlay {
		id = s.client.version.PlayServer.CookieResponse
	}
	if err := s.conn.WritePacket(id, protocol.Cookie{Key: key}.ResponsePayload()); err != nil {
		return fmt.Errorf("sending a cookie response to %s: %w", s.name, err)
	}
	return nil
}

// onStoreCookie drops a server's attempt to store a reserved cookie.
func (s *Server) onStoreCookie(f *protocol.Frame) error {
	payload, err := f.Payload()
	if err != nil {
		return err
	}
	if cookie, err := protocol.ParseStoreCookie(payload); err == nil && isReserved(cookie.Key) {
		return nil
	}
	return s.client.relay(f)
}

func (r *clientReader) onCookieResponse(f *protocol.Frame) error {
	cookie, err := parse(f, protocol.ParseCookieResponse)
	if err != nil {
		return err
	}
	r.respond(query{kind: queryCookie, key: cookie.Key}, f)
	return nil
}
