// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// ProxyState is a snapshot of the state of one proxy.
type ProxyState struct {
	// Pod is the zero value until the first session of the pod.
	Pod ProxyPod
	// Connected is true while the pod has an open session.
	Connected bool
	// Since is the time at which Connected last changed.
	Since time.Time
	// Version and Capabilities come from the last Hello.
	Version      string
	Capabilities []string
	// Freshness indicates whether the report that the fields below come from is recent.
	Freshness Freshness
	// Players is the number of authenticated players. It is 0 when the last report is older than
	// RosterTTL.
	Players int
	// HasDirectory is true if the proxy has confirmed a full directory since it connected.
	HasDirectory bool
	// Cordoned is true if the proxy has removed itself from the load balancer.
	Cordoned bool
	// Report is the latest report, or nil. Callers must not modify it.
	Report *agentv1alpha1.ProxyReport
}

// Presence counts the players of one server, as reported by the proxies.
type Presence struct {
	// Online is the number of players on the server.
	Online int
	// Incoming is the number of players that are connecting to the server.
	Incoming int
}

// MoveProgress is the progress of moving players off a server, summed over all proxies.
type MoveProgress struct {
	// Remaining is the number of players that are still on the server.
	Remaining int
	// WithoutSeat is the number of remaining players that found no seat on a fallback server.
	WithoutSeat int
}

// reportIndex is a proxy's report, indexed by server and by group.
type reportIndex struct {
	players    int
	names      map[string]struct{} // lower-case names of all players
	presence   map[string]Presence
	roster     []rosterEntry
	waiting    map[string][]*heldPlayers
	spectators map[string][]*agentv1alpha1.Player
	moves      map[string]MoveProgress
	problems   map[string]agentv1alpha1.ForwardingState
}

// proxy is the state of one proxy pod.
type proxy struct {
	peer
	pod    ProxyPod
	report *agentv1alpha1.ProxyReport
	index  reportIndex
	// reconnected are the players in this proxy's last report who have appeared on another proxy
	// since this proxy disconnected.
	reconnected sets.Set[string]
	lastSeen    map[string]time.Time
	departures  []departure
	settings    *agentv1alpha1.ProxySettings
	// fullRevision is the revision of the first full directory sent since the proxy connected.
	fullRevision uint64
	// connects are the orders to move a player that have no result yet.
	connects []*pendingConnect
	// claims are this proxy's pending and recent login claims.
	claims loginClaims
	outbox outbox
	relay  relayQueue
	cloud  cloudRequests
}

// ProxySession is one session of a proxy.
type ProxySession struct {
	*connection
	proxy     *proxy
	settings  *agentv1alpha1.ProxySettings
	directory directoryCursor
	// outboxPosition is the position in the proxy's outbox up to which this session has read.
	outboxPosition int
}

// OpenProxy opens a session for a proxy. Only the newest session of a pod receives orders. The
// caller must Close the session.
func (s *Store) OpenProxy(pod ProxyPod, hello *agentv1alpha1.Hello) *ProxySession {
	s.mu.Lock()
	defer s.mu.Unlock()
	session := &ProxySession{connection: s.newConnection(), proxy: s.getOrCreateProxy(pod.UID)}
	session.proxy.pod = pod
	if !session.proxy.connected() {
		session.proxy.fullRevision = 0
	}
	session.proxy.open(session.connection, hello)
	s.triggerForProxy(pod)
	return session
}

func (s *Store) getOrCreateProxy(uid types.UID) *proxy {
	found, ok := s.proxies[uid]
	if !ok {
		found = &proxy{peer: peer{since: s.clock.Now()}, lastSeen: map[string]time.Time{}}
		s.proxies[uid] = found
	}
	return found
}

// Close ends the session. It may be called more than once.
func (s *ProxySession) Close() {
	s.store.mu.Lock()
	defer s.store.mu.Unlock()
	s.proxy.close(s.connection, s.store.clock.Now())
	if !s.proxy.connected() {
		s.store.dropEvictions(s.proxy, s.store.clock.Now())
		for other := range s.store.proxiesIn(s.proxy.pod.Pod.Namespace) {
			if other.connected() {
				s.store.pruneStaleRosters(other)
			}
		}
		s.proxy.relay.drop()
		s.store.triggerForProxy(s.proxy.pod)
	}
}

// Next blocks until the session has an order to send. The caller must send the order and call Next
// again within sendTimeout.
func (s *ProxySession) Next(ctx context.Context) (*agentv1alpha1.ProxyOrder, error) {
	return nextOrder(ctx, s.connection, s.pick)
}

func (s *ProxySession) pick(now time.Time) (*agentv1alpha1.ProxyOrder, time.Duration) {
	if s.proxy.newest() != s.connection {
		return nil, MaxSessionAge
	}
	settings := s.proxy.settings
	due := now.Sub(s.resyncedAt) >= ResyncInterval
	switch {
	case !s.welcomed || (due && settings == nil):
		s.welcomed, s.resyncedAt = true, now
		return &agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_Welcome{Welcome: s.store.welcome()}}, 0
	case settings != nil && (due || settings != s.settings):
		s.settings, s.resyncedAt = settings, now
		return &agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_Settings{Settings: settings}}, 0
	}
	evictionWait := s.proxy.expireEvictions(now)
	if order := s.pickPlayerOrder(now); order != nil {
		return order, 0
	}
	order, wait := s.pickDirectory(now)
	if order != nil {
		return &agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_Directory{Directory: order}}, 0
	}
	return nil, min(wait, evictionWait, ResyncInterval-now.Sub(s.resyncedAt))
}

// pickPlayerOrder returns the next order that concerns individual players, or nil. These orders
// are not repeated at a resync.
func (s *ProxySession) pickPlayerOrder(now time.Time) *agentv1alpha1.ProxyOrder {
	if queued := s.pickFromOutbox(now); queued != nil {
		return queued
	}
	if connect := s.pickConnect(); connect != nil {
		return &agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_Connect{Connect: connect}}
	}
	if order := s.proxy.relay.next(); order != nil {
		return order
	}
	if response := s.proxy.cloud.log.nextResponse(); response != nil {
		return &agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_CloudAnswer{CloudAnswer: response}}
	}
	return nil
}

// pickDirectory returns the full directory when a resync is due. Otherwise it returns the changes
// since the last directory that was sent.
func (s *ProxySession) pickDirectory(now time.Time) (*agentv1alpha1.Directory, time.Duration) {
	wanted := s.store.directories[types.NamespacedName{Namespace: s.proxy.pod.Pod.Namespace, Name: s.proxy.pod.Network}]
	if wanted == nil {
		return nil, ResyncInterval
	}
	order, wait := s.directory.advance(wanted, minDeltaInterval, now)
	if order.GetFull() && s.proxy.fullRevision == 0 {
		s.proxy.fullRevision = wanted.revision
	}
	return order, wait
}

// Receive handles one message. An error means that the peer violated the protocol and the session
// must end.
func (s *ProxySession) Receive(message *agentv1alpha1.ProxyMessage) error {
	s.store.mu.Lock()
	defer s.store.mu.Unlock()
	now := s.store.clock.Now()
	s.receivedAt = now
	switch body := message.GetMessage().(type) {
	case *agentv1alpha1.ProxyMessage_Hello:
		return errors.New("received a second hello in the same session")
	case *agentv1alpha1.ProxyMessage_Report:
		s.store.handleProxyReport(s.proxy, body.Report, now)
	case *agentv1alpha1.ProxyMessage_ConnectResult:
		s.proxy.handleConnectResult(body.ConnectResult)
	case *agentv1alpha1.ProxyMessage_Newcomer:
		return s.store.handleLoginClaim(s.proxy, body.Newcomer, now)
	case *agentv1alpha1.ProxyMessage_MakeWayResult:
		s.store.handleEvictionResult(s.proxy, body.MakeWayResult, now)
	case *agentv1alpha1.ProxyMessage_Errand:
		return s.store.handleRelayRequest(s.proxy, body.Errand, now)
	case *agentv1alpha1.ProxyMessage_ErrandResult:
		s.store.handleRelayResult(s.proxy, body.ErrandResult)
	case *agentv1alpha1.ProxyMessage_CloudAsk:
		return s.store.handleCloudRequest(s.proxy, body.CloudAsk, now)
	case *agentv1alpha1.ProxyMessage_TicketUse:
		return s.store.handleTicketUse(s.proxy, body.TicketUse, now)
	}
	return nil
}

func (s *Store) handleProxyReport(from *proxy, report *agentv1alpha1.ProxyReport, now time.Time) {
	if !from.recordTimes(report.GetSampledAt(), report.GetSentAt(), now) {
		return
	}
	before, previousReport := from.index, from.report
	from.report, from.reconnected = report, nil
	from.index = indexReport(report, from.reconnected)
	from.recordDepartures(before.roster, now)
	s.recordTransfers(from, before, now)
	for name := range from.index.presence {
		from.lastSeen[name] = now
	}
	maps.DeleteFunc(from.lastSeen, func(_ string, seenAt time.Time) bool { return now.Sub(seenAt) > peerRetention })
	freshnessChanged := from.updateFreshness(now)
	s.triggerForRoster(from, before, from.index)
	s.triggerForSecrets(from, previousReport)
	s.pruneStaleRosters(from)
	if freshnessChanged || before.players != from.index.players || previousReport.GetWithdrawn() != report.GetWithdrawn() ||
		previousReport.GetDirectoryRevision() != report.GetDirectoryRevision() ||
		!slices.EqualFunc(previousReport.GetConfigProblems(), report.GetConfigProblems(), sameProblem) {
		s.triggerForProxy(from.pod)
	}
}

func sameProblem(a, b *agentv1alpha1.ConfigProblem) bool { return proto.Equal(a, b) }

// indexReport indexes a report by server and by group. It skips the roster entries of the players
// in skip.
func indexReport(report *agentv1alpha1.ProxyReport, skip sets.Set[string]) reportIndex {
	index := reportIndex{
		names:    make(map[string]struct{}, len(report.GetRoster())),
		presence: map[string]Presence{}, waiting: map[string][]*heldPlayers{},
		spectators: map[string][]*agentv1alpha1.Player{},
		moves:      map[string]MoveProgress{}, problems: map[string]agentv1alpha1.ForwardingState{},
	}
	for _, entry := range report.GetRoster() {
		if skip.Has(playerKey(entry.GetPlayer())) {
			continue
		}
		index.players++
		index.names[playerKey(entry.GetPlayer())] = struct{}{}
		index.roster = append(index.roster, rosterEntry{playerKey(entry.GetPlayer()), entry.GetServer(), entry.GetDestination()})
		if name := entry.GetServer(); name != "" {
			presence := index.presence[name]
			presence.Online++
			index.presence[name] = presence
			if entry.GetWatches() {
				index.spectators[name] = append(index.spectators[name], entry.GetPlayer())
			}
		}
		if name := entry.GetDestination(); name != "" && name != entry.GetServer() {
			presence := index.presence[name]
			presence.Incoming++
			index.presence[name] = presence
		}
	}
	for _, waiting := range report.GetWaiting() {
		held := &heldPlayers{count: max(int(waiting.GetPlayers()), 0)}
		for _, name := range waiting.GetNames() {
			held.players = append(held.players, strings.ToLower(name))
		}
		index.waiting[waiting.GetGroup()] = append(index.waiting[waiting.GetGroup()], held)
	}
	for _, move := range report.GetMoves() {
		index.moves[move.GetServer()] = MoveProgress{
			Remaining:   max(int(move.GetRemaining()), 0),
			WithoutSeat: max(int(move.GetWithoutSeat()), 0),
		}
	}
	for _, problem := range report.GetForwardingProblems() {
		index.problems[problem.GetServer()] = problem.GetState()
	}
	return index
}

// Proxy returns the state of the proxy in the pod with the given UID. It returns the zero value for
// an unknown pod.
func (s *Store) Proxy(uid types.UID) ProxyState {
	s.mu.Lock()
	defer s.mu.Unlock()
	p, ok := s.proxies[uid]
	if !ok {
		return ProxyState{}
	}
	return ProxyState{
		Pod: p.pod, Connected: p.connected(), Since: p.since,
		Version: p.version, Capabilities: p.capabilities,
		Freshness: freshness(p.sampledAt, s.clock.Now()),
		Players:   p.index.players, Cordoned: p.report.GetWithdrawn(),
		HasDirectory: p.fullRevision != 0 && p.report.GetDirectoryRevision() >= p.fullRevision,
		Report:       p.report,
	}
}

// SetProxySettings sets the settings that are sent to a proxy. It may be called before the proxy
// connects. The caller must not modify settings afterwards.
func (s *Store) SetProxySettings(uid types.UID, settings *agentv1alpha1.ProxySettings) {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.getOrCreateProxy(uid)
	if !proto.Equal(p.settings, settings) {
		p.settings = settings
		p.notify()
	}
}

func (s *Store) triggerForProxy(pod ProxyPod) {
	s.triggers.add(ProxyGroup, pod.Pod.Namespace, pod.Group)
	s.triggers.add(Network, pod.Pod.Namespace, pod.Network)
}

// triggerForRoster triggers a reconcile of every server and group whose data differs between two
// reports of a proxy.
func (s *Store) triggerForRoster(p *proxy, before, after reportIndex) {
	namespace := p.pod.Pod.Namespace
	dir := s.directories[types.NamespacedName{Namespace: namespace, Name: p.pod.Network}]
	changed := map[string]struct{}{}
	addChangedKeys(changed, before.presence, after.presence)
	addChangedKeys(changed, before.moves, after.moves)
	addChangedKeys(changed, before.problems, after.problems)
	for name := range changed {
		s.triggers.add(Server, namespace, name)
		s.triggers.add(ServerGroup, namespace, dir.entry(name).GetGroup())
	}
	if len(changed) > 0 {
		s.triggers.add(Network, namespace, p.pod.Network)
	}
	waiting := map[string]struct{}{}
	addChangedKeysFunc(waiting, before.waiting, after.waiting, func(a, b []*heldPlayers) bool {
		return slices.EqualFunc(a, b, (*heldPlayers).equal)
	})
	for name := range waiting {
		s.triggers.add(ServerGroup, namespace, name)
	}
	s.notifySpectatorChanges(p, before, after)
}

// addChangedKeys collects the keys whose values differ or that exist in only one map.
func addChangedKeys[V comparable](into map[string]struct{}, before, after map[string]V) {
	addChangedKeysFunc(into, before, after, func(a, b V) bool { return a == b })
}

func addChangedKeysFunc[V any](into map[string]struct{}, before, after map[string]V, equal func(a, b V) bool) {
	for key, value := range before {
		if other, ok := after[key]; !ok || !equal(other, value) {
			into[key] = struct{}{}
		}
	}
	for key := range after {
		if _, ok := before[key]; !ok {
			into[key] = struct{}{}
		}
	}
}
