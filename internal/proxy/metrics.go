// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"errors"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/access/luckperms"
	"github.com/spawnery/spawnery-operator/internal/proxy/commands/bungee"
	"github.com/spawnery/spawnery-operator/internal/proxy/configmaps"
	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
	"github.com/spawnery/spawnery-operator/internal/proxy/login"
	"github.com/spawnery/spawnery-operator/internal/proxy/messages"
)

// metrics holds the Prometheus metrics. Label values come from fixed sets and never from a client
// or a server, so that their number is bounded.
type metrics struct {
	registry    *prometheus.Registry
	logins      *prometheus.CounterVec
	refusals    *prometheus.CounterVec
	disconnects *prometheus.CounterVec
	sessionEnds *prometheus.CounterVec
	status      prometheus.Counter
	switches    *prometheus.HistogramVec
	seats       *prometheus.HistogramVec
	plugins     *prometheus.CounterVec
	luckPerms   *luckperms.Metrics
}

// These are the values of the outcome label of spawnery_proxy_logins_total.
const (
	outcomeIn              = "in"
	outcomeUnauthenticated = "unauthenticated"
	outcomeQueue           = "session_server_queue"
	outcomeLimited         = "session_server_limited"
	outcomeUnreachable     = "session_server_unreachable"
	outcomeSlow            = "session_server_slow"
	outcomeNonsense        = "session_server_nonsense"
	outcomeRateLimited     = "rate_limited"
	outcomeVersion         = "version"
	outcomeStarting        = "starting"
	outcomeReplaced        = "replaced"
	outcomeDuplicate       = "duplicate"
	outcomeFull            = "full"
	outcomeBanned          = "banned"
	outcomeNotAllowed      = "not_on_allowlist"
	outcomeMaintenance     = "maintenance"
	outcomeNotForwarded    = "not_forwarded"
	outcomeRejected        = "rejected"
	outcomeBroken          = "broken"
)

// These errors are the reasons why the proxy itself refuses a login.
var (
	errStarting  = errors.New("the server list has not been received yet")
	errReplaced  = errors.New("the proxy is being replaced and accepts no new players")
	errDuplicate = errors.New("the player is already connected")
	errFull      = errors.New("the network is full")
)

// loginErrors maps outcome labels to the errors that cause them.
func loginErrors() map[string]error {
	return map[string]error{
		outcomeUnauthenticated: login.ErrUnauthenticated, outcomeQueue: login.ErrQueueTimeout, outcomeLimited: login.ErrRateLimited,
		outcomeUnreachable: login.ErrUnreachable, outcomeSlow: login.ErrTimeout, outcomeNonsense: login.ErrInvalidResponse,
		outcomeRateLimited: errRateLimited, outcomeVersion: login.ErrUnsupportedVersion, outcomeStarting: errStarting,
		outcomeReplaced: errReplaced, outcomeDuplicate: errDuplicate, outcomeFull: errFull,
		outcomeBanned: errBanned, outcomeNotAllowed: errNotAllowed, outcomeMaintenance: errMaintenance,
		outcomeNotForwarded: login.ErrNotForwarded,
	}
}

func outcomeOf(err error) string {
	if err == nil {
		return outcomeIn
	}
	for outcome, target := range loginErrors() {
		if errors.Is(err, target) {
			return outcome
		}
	}
	if _, rejected := errors.AsType[*login.RejectedError](err); rejected {
		return outcomeRejected
	}
	return outcomeBroken
}

// refusalCause returns the error that matches a refusal message, or nil.
func refusalCause(reason protocol.Text) error {
	causes := map[string]error{
		string(messages.LoginDuplicate): errDuplicate, string(messages.LoginFull): errFull,
		string(messages.LoginBanned): errBanned, string(messages.LoginNotAllowed): errNotAllowed, string(messages.LoginMaintenance): errMaintenance,
	}
	return causes[reason.Translate]
}

// These are the values of the limit label of spawnery_proxy_refused_connections_total.
const (
	// limitConnections means that too many connections are open.
	limitConnections = "connections"
	// limitProxyProtocol means that a trusted load balancer sent no valid PROXY header.
	limitProxyProtocol = "proxy_protocol"
	// limitLoginRate and limitStatusRate mean that an address exceeded its rate limit.
	limitLoginRate  = "login_rate"
	limitStatusRate = "status_rate"
)

// These constants are used in the labels for server switches, seat requests and disconnects.
const (
	switchArrived = "in"        // the player reached the new server
	switchStayed  = "stayed"    // the player stayed on the old server
	seatGranted   = "granted"   // the agent granted a seat
	seatRefused   = "refused"   // the agent refused the seat
	seatSilent    = "silent"    // the agent did not respond in time
	reasonOther   = "other"     // a disconnect message without its own label
	keyPrefix     = "spawnery." // the prefix of all message keys
)

// These are the values of the cause label of spawnery_proxy_disconnects_total.
const (
	causeLeft        = "left"        // the client closed the connection
	causeTransferred = "transferred" // the proxy sent the client to another proxy
	causeKicked      = "kicked"      // the proxy disconnected the player with a message
	causeTimedOut    = "timed_out"   // the client stopped sending
	causeBroken      = "broken"      // any other error
)

// leaver is the part of a session that shows whether the proxy has ended it.
type leaver interface {
	Disconnecting() <-chan struct{}
	Leaving() bool
}

// disconnectCause returns why a session has ended with the given error.
func disconnectCause(player leaver, err error) string {
	select {
	case <-player.Disconnecting():
		return causeKicked
	default:
	}
	switch {
	case player.Leaving():
		return causeTransferred
	case errors.Is(err, os.ErrDeadlineExceeded):
		return causeTimedOut
	// A client that closes its connection with unread data causes a reset.
	case errors.Is(err, io.EOF), errors.Is(err, syscall.ECONNRESET):
		return causeLeft
	}
	return causeBroken
}

// disconnectMessages returns the disconnect messages that have their own reason label.
func disconnectMessages() []messages.Key {
	return []messages.Key{
		messages.HoldEnded, messages.HoldFull, messages.JoinDenied, messages.JoinFailed, messages.JoinFull, messages.JoinNone,
		messages.JoinUnsafe, messages.LimitPackets, messages.LimitProtocol, messages.LoginElsewhere, messages.Lost, messages.Shutdown,
		messages.LoginBanned, messages.LoginNotAllowed, messages.LoginMaintenance, messages.JoinMaintenance,
	}
}

func newMetrics(p *Proxy) *metrics {
	m := &metrics{
		registry: prometheus.NewRegistry(),
		logins: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "spawnery_proxy_logins_total", Help: "Login attempts, by outcome.",
		}, []string{"outcome"}),
		refusals: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "spawnery_proxy_refused_connections_total", Help: "Connections that were closed immediately, by the limit that they exceeded.",
		}, []string{"limit"}),
		disconnects: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "spawnery_proxy_refusals_total", Help: "Logged-in players that this proxy disconnected, by the message that they were shown.",
		}, []string{"reason"}),
		sessionEnds: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "spawnery_proxy_disconnects_total",
			Help: "Sessions of players that have ended, by cause. spawnery_proxy_refusals_total has the reasons of the kicks.",
		}, []string{"cause"}),
		plugins: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "spawnery_proxy_plugin_messages_total",
			Help: "Plugin messages from servers on bungeecord:main, by subchannel and outcome.",
		}, []string{"subchannel", "outcome"}),
		status: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "spawnery_proxy_status_requests_total", Help: "Server list pings.",
		}),
		switches: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "spawnery_proxy_switch_seconds", Help: "Duration of server switches, including refused switches.",
			Buckets: []float64{0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30},
		}, []string{"outcome"}),
		seats: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "spawnery_proxy_seat_seconds", Help: "Duration of seat requests to agents.",
			Buckets: []float64{0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 3},
		}, []string{"outcome"}),
	}
	m.registry.MustRegister(m.logins, m.refusals, m.disconnects, m.sessionEnds, m.status, m.plugins, m.switches, m.seats, sessionsByProtocol{p},
		traffic("from_clients", &p.clientTraffic.In), traffic("to_clients", &p.clientTraffic.Out),
		traffic("from_servers", &p.serverTraffic.In), traffic("to_servers", &p.serverTraffic.Out),
		gauge("spawnery_proxy_players", "Players who are authenticated on this proxy.", func() float64 { return float64(p.roster.size()) }),
		gauge("spawnery_proxy_players_held", "Players who are held until a server has a seat.", func() float64 { return float64(p.held.Count()) }),
		gauge("spawnery_proxy_connections", "Open connections.", func() float64 { return float64(p.gate.Count()) }),
		gauge("spawnery_proxy_manager_connected", "1 while the proxy is connected to the manager, otherwise 0.", func() float64 {
			if p.connected.Load() {
				return 1
			}
			return 0
		}),
	)
	m.luckPerms = luckperms.NewMetrics(m.registry)
	m.initSeries()
	return m
}

// initSeries creates the series with value 0, so that rate() sees their first events.
func (m *metrics) initSeries() {
	for outcome := range loginErrors() {
		m.logins.WithLabelValues(outcome)
	}
	for _, outcome := range []string{outcomeIn, outcomeRejected, outcomeBroken} {
		m.logins.WithLabelValues(outcome)
	}
	for _, limit := range []string{limitConnections, limitProxyProtocol, limitLoginRate, limitStatusRate} {
		m.refusals.WithLabelValues(limit)
	}
	for _, outcome := range pluginOutcomes {
		m.plugins.WithLabelValues(bungee.Unknown.String(), string(outcome))
	}
	for _, cause := range []string{causeLeft, causeTransferred, causeKicked, causeTimedOut, causeBroken} {
		m.sessionEnds.WithLabelValues(cause)
	}
	m.disconnects.WithLabelValues(reasonOther)
	for _, key := range disconnectMessages() {
		m.disconnects.WithLabelValues(reasonLabel(string(key)))
	}
	m.switches.WithLabelValues(switchArrived)
	m.switches.WithLabelValues(switchStayed)
	for _, outcome := range []string{seatGranted, seatRefused, seatSilent} {
		m.seats.WithLabelValues(outcome)
	}
}

// ReferenceMetrics returns the metrics of an idle proxy. The manual's list of metrics is generated
// from them.
func ReferenceMetrics() (prometheus.Gatherer, error) {
	configMaps, err := configmaps.New("")
	if err != nil {
		return nil, err
	}
	return newMetrics(&Proxy{gate: guard.NewConnLimiter(guard.Limits{}), roster: newRoster(), configMaps: configMaps}).registry, nil
}

func gauge(name, help string, read func() float64) prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, read)
}

func traffic(direction string, counted interface{ Load() uint64 }) prometheus.Collector {
	return prometheus.NewCounterFunc(prometheus.CounterOpts{
		Name: "spawnery_proxy_bytes_total", Help: "Bytes on the wire, by direction.",
		ConstLabels: prometheus.Labels{"direction": direction},
	}, func() float64 { return float64(counted.Load()) })
}

func (m *metrics) countRefusal(limit string) { m.refusals.WithLabelValues(limit).Inc() }

func (m *metrics) countLogin(err error) { m.logins.WithLabelValues(outcomeOf(err)).Inc() }

func (m *metrics) countDisconnect(player leaver, err error) {
	m.sessionEnds.WithLabelValues(disconnectCause(player, err)).Inc()
}

// Switched implements session.Metrics.
func (m *metrics) Switched(took time.Duration, err error) {
	outcome := switchArrived
	if err != nil {
		outcome = switchStayed
	}
	m.switches.WithLabelValues(outcome).Observe(took.Seconds())
}

// Disconnected implements session.Metrics.
func (m *metrics) Disconnected(reason protocol.Text) {
	label := reasonOther
	if slices.Contains(disconnectMessages(), messages.Key(reason.Translate)) {
		label = reasonLabel(reason.Translate)
	}
	m.disconnects.WithLabelValues(label).Inc()
}

// reasonLabel returns a message key without the common prefix.
func reasonLabel(key string) string { return strings.TrimPrefix(key, keyPrefix) }

// observeSeatRequest records the duration and the outcome of a seat request.
func (m *metrics) observeSeatRequest(took time.Duration, err error) {
	outcome := seatGranted
	if _, refused := errors.AsType[*seatrequest.Refusal](err); refused {
		outcome = seatRefused
	} else if err != nil {
		outcome = seatSilent
	}
	m.seats.WithLabelValues(outcome).Observe(took.Seconds())
}

// sessionsByProtocol counts a proxy's players by protocol version.
type sessionsByProtocol struct{ proxy *Proxy }

var sessionsDesc = prometheus.NewDesc("spawnery_proxy_sessions",
	"Players by the protocol number of their client.", []string{"protocol"}, nil)

// Describe implements prometheus.Collector.
func (sessionsByProtocol) Describe(to chan<- *prometheus.Desc) { to <- sessionsDesc }

// Collect implements prometheus.Collector.
func (s sessionsByProtocol) Collect(to chan<- prometheus.Metric) {
	count := map[int32]int{}
	for _, number := range s.proxy.configMaps.Content().Protocols.Numbers() {
		count[number] = 0
	}
	for _, player := range s.proxy.roster.all() {
		count[player.Protocol()]++
	}
	for number, players := range count {
		to <- prometheus.MustNewConstMetric(sessionsDesc, prometheus.GaugeValue, float64(players), strconv.Itoa(int(number)))
	}
}
