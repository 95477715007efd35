// SPDX-License-Identifier: Apache-2.0

package refusals

import (
	"net/netip"
	"strings"
	"sync/atomic"
	"unicode"

	"github.com/go-logr/logr"
	"golang.org/x/time/rate"
	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
)

const (
	// One address cannot use up the lines of all others.
	addressRate, addressBurst = 1, 50
	totalRate, totalBurst     = 10, 500
	// maxText limits each text that a client or a game can choose, in bytes.
	maxText = 512
)

// Attempt is what a client has tried.
type Attempt string

// A Connection is a client whose handshake is unknown.
const (
	Connection Attempt = "connection"
	Ping       Attempt = "ping"
	Login      Attempt = "login"
)

// Client describes a client as far as it is known.
type Client struct {
	Attempt Attempt
	// Peer is the other end of the TCP connection. From differs if a trusted peer has named the client.
	Peer, From netip.Addr
	// Host and Name are what the client claims.
	Host, Name string
}

// Log writes a line for each refused client, within a rate limit. It is safe for concurrent use.
type Log struct {
	log       logr.Logger
	clock     clock.PassiveClock
	byAddress *guard.AddressLimiter
	total     *rate.Limiter
	omitted   atomic.Int64
}

// NewLog returns a Log that writes to log.
func NewLog(log logr.Logger, clk clock.PassiveClock) *Log {
	return &Log{log: log, clock: clk, byAddress: guard.NewAddressLimiter(clk), total: rate.NewLimiter(totalRate, totalBurst)}
}

// Write logs a refusal. A client's texts are only values, which the logger quotes. The next line after
// the rate limit says how many were omitted.
func (l *Log) Write(client Client, cause string) {
	if l.byAddress.Take(client.From, guard.RateLimit{PerSecond: addressRate, Burst: addressBurst}) > 0 || !l.total.AllowN(l.clock.Now(), 1) {
		l.omitted.Add(1)
		return
	}
	log := l.log
	if omitted := l.omitted.Swap(0); omitted > 0 {
		log = log.WithValues("omitted", omitted)
	}
	log.Info(string(client.Attempt)+" refused", "cause", Printable(cause), "host", Printable(client.Host),
		"peer", client.Peer.String(), "from", client.From.String(), "player", Printable(client.Name))
}

// Printable replaces control characters with spaces. The logger would escape them in a way that is not JSON.
func Printable(text string) string {
	return shorten.Bytes(strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return ' '
		}
		return r
	}, text), maxText)
}
