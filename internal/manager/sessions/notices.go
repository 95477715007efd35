// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"context"
	"fmt"
	"maps"
	"slices"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/players/notices"
)

// delivery is a kick or an announcement on its way to one proxy. It uses the requests that proxies relay
// for plugins, so it also works with older proxies. It is sent at most once.
type delivery struct {
	proxy string
	// players counts the recipients, and names holds those that the requester may see.
	players int
	names   []string
	result  chan *agentv1alpha1.RelayResponse
}

// deliver sends a request to a proxy, for some of its players. The caller holds the lock.
func (s *Store) deliver(from Request, to *proxy, request *agentv1alpha1.RelayRequest, recipients []*rosterEntry) delivery {
	d := delivery{proxy: to.pod.Pod.Name, players: len(recipients), result: make(chan *agentv1alpha1.RelayResponse, 1)}
	allowed := s.scopeOf(from.Proxy)
	for _, entry := range recipients {
		if !allowed.hides(entry) {
			d.names = append(d.names, entry.name)
		}
	}
	request.Id = fmt.Sprintf("cloud/%s/%s", from.Proxy.UID, from.Cloud.GetId())
	if !to.connected() {
		d.result <- relayFailure(agentv1alpha1.Result_RESULT_FAILED, notices.NotConnected(d.proxy))
	} else if failure := to.relay.addPending(request, relayOrigin{at: s.clock.Now(), result: d.result}); failure != nil {
		d.result <- failure
	}
	return d
}

// await returns the proxy's result. A result that has arrived counts even if ctx has ended.
func (d delivery) await(ctx context.Context) *agentv1alpha1.RelayResponse {
	select {
	case result := <-d.result:
		return result
	case <-ctx.Done():
	}
	if len(d.result) > 0 {
		return <-d.result
	}
	return relayFailure(agentv1alpha1.Result_RESULT_FAILED, "proxy "+d.proxy+" did not respond in time, but may still carry out the command")
}

// collect waits for the deliveries, and adds their results to the response.
func collect(ctx context.Context, deliveries []delivery, response *agentv1alpha1.CommandResponse) {
	for _, d := range deliveries {
		switch result := d.await(ctx); {
		case result.GetResult() == agentv1alpha1.Result_RESULT_NOT_FOUND:
			addUnreached(response, d.players, d.names, "the player has just left proxy "+d.proxy)
		case result.GetResult() != agentv1alpha1.Result_RESULT_DONE:
			addUnreached(response, d.players, d.names, result.GetDetail())
		case result.Reached == nil:
			response.Reached += int32(d.players)
		default:
			response.Reached += result.GetReached()
			visible := keep(result.GetMissed(), func(name string) bool { return slices.Contains(d.names, name) })
			addUnreached(response, len(result.GetMissed()), visible, notices.NotReading)
		}
	}
}

func addUnreached(response *agentv1alpha1.CommandResponse, players int, names []string, detail string) {
	if players > 0 {
		slices.Sort(names)
		response.Unreached = append(response.Unreached, &agentv1alpha1.UnreachedPlayers{
			Players: int32(players), Names: names[:min(len(names), notices.MaxNames)], Detail: detail,
		})
	}
}

// Notify carries out a kick or an announcement, and waits for the proxies until ctx ends. The verdict is
// DONE if there was an attempt, even if it has reached no player.
func (s *Store) Notify(ctx context.Context, request Request) *agentv1alpha1.CommandResponse {
	if request.Cloud.GetKickPlayer() == nil {
		response, deliveries := s.startAnnouncement(request)
		collect(ctx, deliveries, response)
		return response
	}
	response, deliveries := s.startKick(request)
	collect(ctx, deliveries, response)
	if response.GetReached() > 0 {
		// Any other entry was that of a session which the player had left.
		response.Reached, response.Unreached = 1, nil
	}
	return response
}

func (s *Store) startKick(request Request) (*agentv1alpha1.CommandResponse, []delivery) {
	kick := request.Cloud.GetKickPlayer()
	reason, err := notices.Kick(kick.GetReason())
	if err != nil {
		return cloudResponse(request.Cloud, agentv1alpha1.Result_RESULT_MALFORMED, err.Error()), nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	response, entries := s.locate(request.Proxy, kick.GetPlayer())
	if at := response.GetLocation(); at != nil && len(entries) == 0 {
		addUnreached(response, 1, []string{at.GetPlayer().GetName()}, notices.GameAuthenticates(at.GetServer()))
	}
	var deliveries []delivery
	for _, entry := range entries {
		disconnect := &agentv1alpha1.DisconnectPlayer{Player: entry.identity(), Reason: reason.JSON(notices.TextProtocol)}
		errand := &agentv1alpha1.RelayRequest{Request: &agentv1alpha1.RelayRequest_DisconnectPlayer{DisconnectPlayer: disconnect}}
		deliveries = append(deliveries, s.deliver(request, entry.proxy, errand, []*rosterEntry{entry}))
	}
	return response, deliveries
}

func (s *Store) startAnnouncement(request Request) (*agentv1alpha1.CommandResponse, []delivery) {
	line, err := notices.Announcement(request.Cloud.GetAnnounce().GetText())
	if err != nil {
		return cloudResponse(request.Cloud, agentv1alpha1.Result_RESULT_MALFORMED, err.Error()), nil
	}
	tell := &agentv1alpha1.TellPlayers{Text: line.JSON(notices.TextProtocol), Announcement: true}
	s.mu.Lock()
	defer s.mu.Unlock()
	response := &agentv1alpha1.CommandResponse{Result: agentv1alpha1.Result_RESULT_DONE}
	for _, world := range s.gameWorlds(request.Proxy) {
		addUnreached(response, world.players, world.names(), notices.GameAuthenticates(world.server.GetName()))
	}
	var deliveries []delivery
	for _, p := range s.proxiesOf(request.Proxy) {
		errand := &agentv1alpha1.RelayRequest{Request: &agentv1alpha1.RelayRequest_TellPlayers{TellPlayers: tell}}
		deliveries = append(deliveries, s.deliver(request, p, errand, slices.Collect(maps.Values(p.roster.byKey))))
	}
	return response, deliveries
}
