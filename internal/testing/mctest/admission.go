// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"net/netip"
	"strings"
	"sync"
	"time"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// Admission contains the settings that make Paper refuse connections. The zero value accepts all
// connections. The rules follow PaperMC/Paper 6c8d413 (26.2): ServerHandshakePacketListenerImpl,
// ServerConnectionListener and PlayerList.
type Admission struct {
	// Whitelist is the path of the file that lists who may join, in addition to operators. If it is
	// empty, the whitelist is off at the start.
	Whitelist string
	// Throttle is the minimum time between two logins from one address.
	Throttle time.Duration
	// BungeeCord requires BungeeCord's forwarding data in the handshake.
	BungeeCord bool
	// ProxyProtocol requires the header of the PROXY protocol. Paper closes connections without the
	// header. Server cannot parse the header, so it closes every connection.
	ProxyProtocol bool
}

// throttle records the time of the last login from each address.
type throttle struct {
	mu   sync.Mutex
	last map[netip.Addr]time.Time
}

// allows records a login and reports whether it is allowed. A refused login also restarts the wait.
func (t *throttle) allows(address netip.Addr, now time.Time, wait time.Duration) bool {
	if wait <= 0 || address.IsLoopback() {
		return true
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.last == nil {
		t.last = map[netip.Addr]time.Time{}
	}
	last, found := t.last[address]
	t.last[address] = now
	return !found || now.Sub(last) >= wait
}

// checkHandshake applies the throttle and the BungeeCord check before the login.
func (s *Server) checkHandshake(remote string, handshake protocol.Handshake) error {
	rules := s.settings.Admission
	from, err := netip.ParseAddrPort(remote)
	if err == nil && !s.throttle.allows(from.Addr(), s.settings.Clock.Now(), rules.Throttle) {
		return &refusalError{reason: protocol.Plain("Connection throttled! Please wait before reconnecting.")}
	}
	if parts := strings.Count(handshake.RawHost, "\x00") + 1; rules.BungeeCord && parts != 3 && parts != 4 {
		return &refusalError{reason: protocol.Plain("If you wish to use IP forwarding, please enable it in your BungeeCord config as well!")}
	}
	return nil
}

// checkLists applies the bans, and then the whitelist.
func (s *Server) checkLists(profile protocol.Profile) error {
	if ban, banned := s.bans.find(profile.ID); banned {
		return &refusalError{reason: protocol.Text{
			Translate: "multiplayer.disconnect.banned.reason", Fallback: "You are banned from this server.\nReason: %s", With: []protocol.Text{protocol.Plain(ban.Reason)},
		}}
	}
	if _, listed := s.whitelist.find(profile.ID); listed || !s.whitelistOn.Load() || s.operators.has(profile.ID) {
		return nil
	}
	return &refusalError{reason: protocol.Text{Translate: "multiplayer.disconnect.not_whitelisted", Fallback: "You are not whitelisted on this server!"}}
}
