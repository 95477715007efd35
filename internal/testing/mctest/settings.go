// SPDX-License-Identifier: Apache-2.0

// Package mctest provides Minecraft peers for tests: a game server that is as strict as Paper (the
// "double"), a session server, and bots that behave like the real client. The double can also run
// as a program in test clusters.
package mctest

import (
	"cmp"
	"io"
	"sync"
	"time"

	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// Authentication corresponds to online-mode in server.properties.
type Authentication int

// Authentication modes. A server behind a proxy is Offline, because the proxy authenticates the
// players.
const (
	Offline Authentication = iota
	Online
)

// StatusMode selects whether the server responds to server list pings. It corresponds to
// enable-status in server.properties.
type StatusMode int

// Status modes.
const (
	ServeStatus StatusMode = iota
	IgnoreStatus
)

// Settings configures a Server. With the zero value, it listens on a free loopback port and every
// Switch is on.
type Settings struct {
	Name       string // shown in the welcome message; "double" if empty
	Address    string // host:port to listen on
	Directory  string // world directory; the world is not stored if empty
	Operators  string // path of ops.json, beside which the other lists are stored; none is stored if empty
	MaxPlayers int    // 20 if 0
	Seed       string // the answer to the command seed

	// Version is the Minecraft version, and the newest built-in one if empty. It selects the texts of
	// commands and the behavior of the Paper profile. Clients of every version can join.
	Version string
	Paper   *Paper // nil starts and stops the server without phases

	Authentication Authentication
	SessionServer  string // base URL; required for players to join in online mode

	// ForwardingSecret makes the server require Velocity's modern forwarding. If it is empty, an
	// offline server trusts the name that the client sends.
	ForwardingSecret string
	// WrongSecretReason replaces Paper's disconnect message for a wrong forwarding secret.
	WrongSecretReason string
	// Threshold is the packet size from which packets are compressed. 0 selects 256, and a negative
	// value disables compression.
	Threshold int
	// ViaVersion turns compression on as ViaVersion 5.13.2 does for a client of 26.4 on an older server: before Login Success.
	ViaVersion bool

	Admission Admission

	Management *ManagementSettings // nil turns the management protocol off
	RCON       *RCONSettings       // nil turns the remote console off

	ExtraVersions *protocol.Table // added to the built-in table; optional

	Off    Switch // the checks and behaviors to turn off
	Status StatusMode

	KeepAlive    time.Duration // interval between keep-alives; 10 s if 0
	Timeout      time.Duration // limit for a silent client or a slow login; 30 s if 0
	StartupDelay time.Duration // time to load the world
	SaveDelay    time.Duration // duration of every save
	FlushDelay   time.Duration // added to SaveDelay if the world has changed
	Traffic      Traffic
	World        World

	// AutosaveInterval is the time between two writes of RegionFile. If it is 0, there are none.
	AutosaveInterval time.Duration

	// JoinMessages are sent to each joining player, like the messages that plugins send from their
	// join event.
	JoinMessages []protocol.PluginMessage

	Log   io.Writer // console output; discarded if nil
	Clock clock.WithTicker
}

// builtInTable is shared, because parsing it costs more than the login of a bot.
var builtInTable = sync.OnceValues(protocol.DefaultTable)

// tableWith returns the built-in protocol table with additional rows.
func tableWith(rows *protocol.Table) (*protocol.Table, error) {
	table, err := builtInTable()
	if err != nil || rows == nil {
		return table, err
	}
	return table.With(rows), nil
}

// ManagementSettings configures the management protocol.
type ManagementSettings struct {
	Address string // host:port; a free port of the loopback interface if empty
	Secret  string
}

// Traffic is the number of packets per second that the server sends to each online player.
type Traffic struct {
	Small int // packets of 20 bytes
	Large int // packets of 8 KiB that are almost incompressible
}

// World describes the data that each joining player receives before the welcome line.
type World struct {
	Bytes   int // none if 0
	Content WorldContent
}

// WorldContent selects how well the world data compresses.
type WorldContent int

// Kinds of world data.
const (
	// Terrain compresses to about a third, like real chunks.
	Terrain WorldContent = iota
	// Noise is incompressible.
	Noise
)

const (
	defaultKeepAlive = 10 * time.Second
	defaultTimeout   = 30 * time.Second
	defaultThreshold = 256
	anyPort          = "127.0.0.1:0"
)

func (s Settings) withDefaults() Settings {
	if s.Paper != nil {
		s = s.withAddresses()
	}
	_, newest := protocol.NewestBuiltIn()
	s.Version = cmp.Or(s.Version, newest)
	s.Name = cmp.Or(s.Name, "double")
	s.Address = cmp.Or(s.Address, anyPort)
	s.MaxPlayers = cmp.Or(s.MaxPlayers, 20)
	s.Threshold = max(cmp.Or(s.Threshold, defaultThreshold), protocol.NoCompression)
	s.KeepAlive = cmp.Or(s.KeepAlive, defaultKeepAlive)
	s.Timeout = cmp.Or(s.Timeout, defaultTimeout)
	if s.Log == nil {
		s.Log = io.Discard
	}
	if s.Clock == nil {
		s.Clock = clock.RealClock{}
	}
	return s
}

func (s Settings) enabled(behavior Switch) bool { return s.Off&behavior == 0 }

// Stage is a point during a join at which a server can refuse a player.
type Stage int

// Stages in chronological order.
const (
	// AtLogin is the point before Login Success. Real servers check capacity, bans and the
	// whitelist here.
	AtLogin Stage = iota
	// AtConfiguration is the point before the first registry packet.
	AtConfiguration
	// AfterRegistries is the point in the configuration phase after the client has received the
	// registries. A client cannot receive them twice.
	AfterRegistries
	// AtConfigurationEnd is the point after the client has acknowledged the end of the
	// configuration. The refusal is the first packet of the play phase.
	AtConfigurationEnd
	// AtPlay is the point right after the player has joined.
	AtPlay
)
