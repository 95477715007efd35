// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/base/waiting"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// ServerState is a snapshot of the state of one server's agent.
type ServerState struct {
	// Pod is the zero value until the first session of the pod.
	Pod ServerPod
	// Connected is true while the pod has an open session.
	Connected bool
	// Since is the time at which Connected last changed.
	Since time.Time
	// Version and Capabilities come from the last Hello.
	Version      string
	Capabilities []string
	// Freshness describes the age of Report.
	Freshness Freshness
	// SampledAt is the time at which the agent queried the game, on the manager's clock.
	SampledAt time.Time
	// GameStateSince is the time at which the reported game state last changed.
	GameStateSince time.Time
	// AwakeUntil is the time until which a plugin keeps the world awake, on the manager's clock.
	AwakeUntil time.Time
	// UpgradeProgressAt is the time of a world upgrade's latest progress, on the manager's clock. It is zero
	// if the report has none.
	UpgradeProgressAt time.Time
	// SavedQuickly is true if the game has confirmed the save order within quickSave.
	SavedQuickly bool
	// Admission says whether the agent granted seats when it made Report.
	Admission model.Admission
	// Report is the latest report without its lists of players, or nil. Callers must not modify it.
	Report *agentv1alpha1.ServerReport
}

// server is the state of one server pod.
type server struct {
	peer
	pod ServerPod
	// namespace and place are nil until the first session of the pod.
	namespace  *namespace
	place      *place
	check      deadline
	report     *agentv1alpha1.ServerReport
	online     nameList // players that the game lists by name
	admitted   nameList // players that have a seat but are not listed yet
	stateSince time.Time
	awakeUntil time.Time
	upgradedAt time.Time
	settings   *agentv1alpha1.ServerSettings
	closure    closure
	save       *saveOrder
	// subscriptions counts how often the agent has subscribed to the network view.
	subscriptions int
	comparison    comparison
	requests      pluginRequests
	// roundSince is zero unless a round runs.
	roundSince time.Time
}

// ServerSession is one session of a server's agent.
type ServerSession struct {
	*connection
	server     *server
	settings   *agentv1alpha1.ServerSettings
	spectators sentSpectators
	view       directoryCursor
	// subscription is the value of server.subscriptions when view was last reset. If the two
	// differ, the agent has subscribed again and needs the full network view.
	subscription int
}

// OpenServer opens a session for a server's agent. Only the newest session of a pod receives
// orders. The caller must Close the session.
func (s *Store) OpenServer(pod ServerPod, hello *agentv1alpha1.Hello) *ServerSession {
	s.mu.Lock()
	defer s.mu.Unlock()
	session := &ServerSession{connection: s.newConnection(), server: s.getOrCreateServer(pod.UID)}
	if !session.server.connected() || session.server.version != hello.GetVersion() {
		s.triggers.forServer(pod)
	}
	if session.server.pod.Server != pod.Server {
		s.index.removeServer(session.server, session.openedAt)
	}
	session.server.pod = pod
	if session.server.place == nil {
		s.index.addServer(session.server)
	}
	session.server.open(session.connection, hello)
	s.checks.soon(session.server)
	return session
}

func (s *Store) getOrCreateServer(uid types.UID) *server {
	found, ok := s.servers[uid]
	if !ok {
		found = &server{since: s.clock.Now()}
		found.online, found.admitted = nameList{source: listedByGame, server: found}, nameList{source: admittedByAgent, server: found}
		found.check.run = func(now time.Time) {
			s.checks.check(found, now)
			if found.expired(now) {
				s.forget(uid)
			}
		}
		s.servers[uid] = found
		s.checks.soon(found)
	}
	return found
}

// Close ends the session. It may be called more than once.
func (s *ServerSession) Close() {
	s.store.mu.Lock()
	defer s.store.mu.Unlock()
	s.server.close(s.connection, s.store.clock.Now())
	if !s.server.connected() {
		s.store.triggers.forServer(s.server.pod)
		s.store.checks.soon(s.server)
	}
}

// Next blocks until the session has an order to send. The caller must send the order and call Next
// again within sendTimeout.
func (s *ServerSession) Next(ctx context.Context) (*agentv1alpha1.ServerOrder, error) {
	return nextOrder(ctx, s.connection, s.pick)
}

func (s *ServerSession) pick(now time.Time) (*agentv1alpha1.ServerOrder, time.Duration) {
	if s.server.newest() != s.connection {
		return nil, MaxSessionAge
	}
	settings, save := s.server.settings, s.server.save
	due := now.Sub(s.resyncedAt) >= ResyncInterval
	switch {
	case !s.welcomed || (due && settings == nil):
		s.welcomed, s.resyncedAt = true, waiting.Align(now, ResyncInterval)
		return &agentv1alpha1.ServerOrder{Order: &agentv1alpha1.ServerOrder_Welcome{Welcome: newWelcome(s.store.version)}}, 0
	case settings != nil && (due || settings != s.settings):
		s.settings, s.resyncedAt = settings, waiting.Align(now, ResyncInterval)
		return &agentv1alpha1.ServerOrder{Order: &agentv1alpha1.ServerOrder_Settings{Settings: settings}}, 0
	case save != nil && !save.done && save.sentOn != s.connection:
		save.sentOn = s.connection
		return &agentv1alpha1.ServerOrder{Order: &agentv1alpha1.ServerOrder_Save{Save: &agentv1alpha1.SaveOrder{Id: save.id}}}, 0
	}
	order, wait := s.pickUpdate(now)
	return order, min(wait, ResyncInterval-now.Sub(s.resyncedAt))
}

// pickUpdate returns the next unsent response, spectator list or network view. If there is none, it
// returns how long to wait before checking again.
func (s *ServerSession) pickUpdate(now time.Time) (*agentv1alpha1.ServerOrder, time.Duration) {
	if response := s.server.requests.log.nextResponse(); response != nil {
		return &agentv1alpha1.ServerOrder{Order: &agentv1alpha1.ServerOrder_PluginResponse{PluginResponse: response}}, 0
	}
	spectators, wait := s.pickSpectators(now)
	if spectators != nil {
		return &agentv1alpha1.ServerOrder{Order: &agentv1alpha1.ServerOrder_Spectators{Spectators: spectators}}, 0
	}
	network, until := s.pickView(now)
	if network != nil {
		return &agentv1alpha1.ServerOrder{Order: &agentv1alpha1.ServerOrder_Network{Network: network}}, 0
	}
	return nil, min(wait, until)
}

// Receive handles one message. An error means that the peer violated the protocol and the session
// must end. Receive modifies and keeps the message, so the caller must not use it afterwards.
func (s *ServerSession) Receive(message *agentv1alpha1.ServerMessage) error {
	return s.ReceiveWithPlayers(message, nil)
}

// ReceiveWithPlayers is like Receive, for a report whose players were decoded apart from it. It keeps none of their names.
func (s *ServerSession) ReceiveWithPlayers(message *agentv1alpha1.ServerMessage, online []string) error {
	for _, player := range message.GetReport().GetPlayers() {
		online = append(online, player.GetName())
	}
	s.store.mu.Lock()
	defer s.store.mu.Unlock()
	now := s.store.clock.Now()
	s.receivedAt = now
	switch body := message.GetMessage().(type) {
	case *agentv1alpha1.ServerMessage_Hello:
		return errors.New("received a second hello in the same session")
	case *agentv1alpha1.ServerMessage_Report:
		s.store.handleServerReport(s.server, body.Report, online, now)
	case *agentv1alpha1.ServerMessage_SaveResult:
		if s.server.save.finish(body.SaveResult, now) {
			s.store.triggers.add(Server, s.server.pod.Server.Namespace, s.server.pod.Server.Name)
		}
	case *agentv1alpha1.ServerMessage_PluginRequest:
		defer s.server.notify()
		return s.server.requests.handle(Request{Pod: s.server.pod, Ask: body.PluginRequest}, &s.store.requests, now)
	}
	return nil
}

func (s *Store) handleServerReport(srv *server, report *agentv1alpha1.ServerReport, online []string, now time.Time) {
	if srv.forgotten || srv.isOutdated(report.GetSentAt()) {
		return
	}
	clampServerReport(report)
	freshnessChanged := srv.recordSample(report.GetSampledAt(), report.GetSentAt(), now)
	before := srv.report
	srv.report = report
	if srv.recordAwakeUntil(before, now) {
		s.triggers.add(ServerGroup, srv.pod.Server.Namespace, srv.pod.Group)
	}
	srv.recordUpgradeProgress(before, now)
	if srv.recordRound(now) || before.GetMatch() != report.GetMatch() {
		s.triggers.add(Network, srv.pod.Server.Namespace, srv.pod.Network)
	}
	if srv.takeLists(report, online) {
		s.triggers.forSeats(srv.pod.Server.Namespace, srv.pod.Group, int(before.GetOnline()), int(report.GetOnline()))
	}
	srv.place.expireDepartures(now)
	if report.GetNetworkWanted() && !before.GetNetworkWanted() {
		srv.subscriptions++
		srv.notify()
	}
	if before.GetGameState() != report.GetGameState() {
		srv.stateSince = now
	}
	if freshnessChanged {
		s.triggers.forServer(srv.pod)
		s.checks.soon(srv)
	}
	s.triggerForChanges(srv, before)
	s.checks.postpone(srv, now)
}

// recordUpgradeProgress converts the time of an upgrade's progress to the manager's clock, once for each value.
func (s *server) recordUpgradeProgress(before *agentv1alpha1.ServerReport, now time.Time) {
	switch at := s.report.GetActivity().GetUpgrade().GetProgressAt(); {
	case !at.IsValid():
		s.upgradedAt = time.Time{}
	case !proto.Equal(at, before.GetActivity().GetUpgrade().GetProgressAt()):
		s.upgradedAt = s.skew.toManagerTime(at, now)
	}
}

// takeLists moves the lists of players from a report to the index, and reports whether they changed.
func (s *server) takeLists(report *agentv1alpha1.ServerReport, online []string) bool {
	admitted := report.GetAdmitted()
	report.Players, report.Admitted = nil, nil
	changed := !report.GetSamePlayers() && s.namespace.setList(&s.online, len(online), func(i int) string { return online[i] })
	return s.namespace.setList(&s.admitted, len(admitted), func(i int) string { return admitted[i].GetName() }) || changed
}

// triggerForChanges wakes what depends on the fields that differ from the previous report. The
// Network uses only the player count.
func (s *Store) triggerForChanges(srv *server, before *agentv1alpha1.ServerReport) {
	namespace, wasOnline, online := srv.pod.Server.Namespace, int(before.GetOnline()), int(srv.report.GetOnline())
	countChanged := before == nil || wasOnline != online
	if countChanged {
		s.triggers.add(Network, namespace, srv.pod.Network)
		s.checks.soon(srv)
	}
	switch {
	case changesDecisions(before, srv.report) || countChanged && srv.pod.External:
		s.triggers.forOwners(srv.pod)
	case countChanged:
		s.triggers.forCount(namespace, srv.pod.Server.Name, wasOnline, online)
		s.triggers.forSeats(namespace, srv.pod.Group, wasOnline, online)
	case (before.GetSeatsPending() > 0) != (srv.report.GetSeatsPending() > 0):
		s.triggers.forArrivals(namespace, srv.place)
		s.triggers.forSeats(namespace, srv.pod.Group, wasOnline, online)
	}
	s.triggers.forLabels(srv, before)
	if changesOnlyTheServer(before, srv.report) {
		s.triggers.add(Server, namespace, srv.pod.Server.Name)
	}
	if before.GetSeatsPending() != srv.report.GetSeatsPending() {
		s.checks.soon(srv)
	}
}

// changesOnlyTheServer reports whether a field has changed that only the Server's controller reads.
func changesOnlyTheServer(before, after *agentv1alpha1.ServerReport) bool {
	return diskFieldsOf(before) != diskFieldsOf(after) || before.GetSilentSeconds() != after.GetSilentSeconds() ||
		!proto.Equal(before.GetGameErrors(), after.GetGameErrors()) || !proto.Equal(before.GetActivity(), after.GetActivity()) ||
		before.GetLagging() != after.GetLagging() || !proto.Equal(before.GetTickRate(), after.GetTickRate()) ||
		!proto.Equal(before.GetSoftware(), after.GetSoftware()) ||
		!proto.Equal(before.GetContent(), after.GetContent()) || !slices.Equal(before.GetIgnoredSettings(), after.GetIgnoredSettings())
}

// diskFields leaves out the size, which changes all the time on some file systems.
type diskFields struct {
	usedPercent             int32
	full, lacksRoom, unused bool
}

func diskFieldsOf(report *agentv1alpha1.ServerReport) diskFields {
	disk := report.GetDisk()
	return diskFields{disk.GetUsedPercent(), disk.GetFull(), disk.GetLacksRoomForCopy(), disk.GetUnused()}
}

func changesDecisions(before, after *agentv1alpha1.ServerReport) bool {
	return before == nil || decisionFieldsOf(before) != decisionFieldsOf(after) || !slices.Equal(before.GetGame().GetProtocols(), after.GetGame().GetProtocols())
}

// decisionFields holds the fields of a report that affect the controllers' decisions.
type decisionFields struct {
	state      agentv1alpha1.GameState
	forwarding agentv1alpha1.ForwardingState
	detail     string
	version    string
	slots      int32
	playable   int32
	joinsOpen  bool
	roundEnded bool
	closing    int64
	// relays and loginFailure are set by the agent of an ExternalServer.
	relays       bool
	loginFailure string
	// secret and mountedSecret are digests.
	secret, mountedSecret string
	// changedConfigMaps and missingConfigMaps are joined, so that the fields can be compared.
	changedConfigMaps, missingConfigMaps string
}

func decisionFieldsOf(report *agentv1alpha1.ServerReport) decisionFields {
	playable := int32(-1)
	if report.PlayableSlots != nil {
		playable = report.GetPlayableSlots()
	}
	return decisionFields{
		state: report.GetGameState(), forwarding: report.GetForwarding(), detail: report.GetDetail(),
		slots: report.GetSlots(), playable: playable, joinsOpen: report.GetJoinsOpen(),
		roundEnded: report.GetRoundEnded(), closing: report.GetClosing(), version: report.GetGame().GetVersion(),
		relays: report.GetRelayed() > 0, loginFailure: report.GetLoginFailure(),
		secret: report.GetSecretDigest(), mountedSecret: report.GetMountedSecretDigest(),
		changedConfigMaps: strings.Join(report.GetChangedConfigMaps(), ","),
		missingConfigMaps: strings.Join(report.GetMissingConfigMaps(), ","),
	}
}

// clampServerReport clamps the values of an untrusted report to the ranges that the rest of the
// manager relies on.
func clampServerReport(report *agentv1alpha1.ServerReport) {
	report.Online = max(report.GetOnline(), 0)
	report.Slots = max(report.GetSlots(), 0)
	report.SeatsPending = max(report.GetSeatsPending(), 0)
	if report.PlayableSlots != nil {
		report.PlayableSlots = new(max(report.GetPlayableSlots(), 0))
	}
	report.Detail = shorten.Runes(report.GetDetail(), maxDetailRunes)
	report.Match = shorten.Runes(report.GetMatch(), maxDetailRunes)
	report.LoginFailure = shorten.Runes(report.GetLoginFailure(), maxDetailRunes)
	if agentv1alpha1.ValidateLabels(report.GetLabels()) != nil {
		report.Labels = nil
	}
}

// maxDetailRunes limits the length of a report's detail, so that it fits into a condition message
// or an event.
const maxDetailRunes = 256

// Server returns the state of the agent in the pod with the given UID. It returns the zero value
// for an unknown pod.
func (s *Store) Server(uid types.UID) ServerState {
	s.mu.RLock()
	defer s.mu.RUnlock()
	srv, ok := s.servers[uid]
	if !ok {
		return ServerState{}
	}
	return ServerState{
		Pod: srv.pod, Connected: srv.connected(), Since: srv.since,
		Version: srv.version, Capabilities: srv.capabilities,
		Freshness: freshness(srv.sampledAt, s.clock.Now()), SampledAt: srv.sampledAt,
		GameStateSince: srv.stateSince, AwakeUntil: srv.awakeUntil, UpgradeProgressAt: srv.upgradedAt, Report: srv.report,
		SavedQuickly: srv.save != nil && srv.save.quick, Admission: srv.admission(s.clock.Now()),
	}
}

// Sample is the part of a ServerState that is read for all servers of a network at once.
type Sample struct {
	Report    *agentv1alpha1.ServerReport
	Freshness Freshness
}

// Sample is like Server, and several times cheaper.
func (s *Store) Sample(uid types.UID, now time.Time) Sample {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if srv, ok := s.servers[uid]; ok {
		return Sample{srv.report, freshness(srv.sampledAt, now)}
	}
	return Sample{}
}

// SetServerSettings sets the settings that are sent to a pod's agent. It may be called before the
// agent connects. The caller must not modify settings afterwards.
func (s *Store) SetServerSettings(uid types.UID, settings *agentv1alpha1.ServerSettings) {
	s.mu.Lock()
	defer s.mu.Unlock()
	srv := s.getOrCreateServer(uid)
	srv.closure.base = settings
	srv.updateSettings()
}
