// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"golang.org/x/time/rate"
	"google.golang.org/protobuf/proto"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/channel/requestrules"
)

const (
	// maxRelayIDLength is the maximum length of a relayed request's ID.
	maxRelayIDLength = 128
	// These four constants limit the number and the total size of the requests that one proxy may
	// relay. The proxy already limits the requests that come from plugins.
	relaysPerSecond     = 300
	relayBurst          = 600
	relayBytesPerSecond = 2 << 20
	relayByteBurst      = 8 << 20
	// maxRelaySize is the maximum size of one request, such as a chat message.
	maxRelaySize = 512 << 10
	// maxQueuedRelays limits the number of requests and the number of results that are queued for
	// one proxy.
	maxQueuedRelays = 1024
	// relayTimeout is how long a relayed request waits for its result.
	relayTimeout = 30 * time.Second
	// maxListedServers limits the number of servers that a message names.
	maxListedServers = 5
)

// relayQueue holds one proxy's relayed requests. A relayed request (the message RelayRequest) goes from
// one proxy through the manager to other proxies. Messages that are lost when a session ends are
// not sent again, and the requester times out.
type relayQueue struct {
	proxy *proxy
	// requests are the requests that have not been sent to this proxy yet.
	requests []*agentv1alpha1.RelayRequest
	// results are the unsent results of this proxy's requests.
	results []*agentv1alpha1.RelayResponse
	// lists are the IDs of this proxy's ListPlayers requests that have no result yet.
	lists []string
	// pending are the requests that this proxy has not responded to, by their relayed ID.
	pending                   map[string]relayOrigin
	countLimiter, sizeLimiter *rate.Limiter
}

// relayOrigin identifies the queue that gets the result of a request, and the request's original ID.
type relayOrigin struct {
	queue *relayQueue
	id    string
	at    time.Time
	// result replaces queue for a request of the manager itself. It has a buffer of one.
	result chan<- *agentv1alpha1.RelayResponse
}

func newRelayQueue(p *proxy) relayQueue {
	return relayQueue{
		proxy: p, pending: map[string]relayOrigin{},
		countLimiter: rate.NewLimiter(relaysPerSecond, relayBurst), sizeLimiter: rate.NewLimiter(relayBytesPerSecond, relayByteBurst),
	}
}

// drop discards everything that is queued for a disconnected proxy, because the messages would be
// out of date when the proxy reconnects.
func (q *relayQueue) drop() {
	q.requests, q.results, q.lists, q.pending = nil, nil, nil, map[string]relayOrigin{}
}

// next removes and returns the next order for the proxy, or nil.
func (q *relayQueue) next() *agentv1alpha1.ProxyOrder {
	if len(q.requests) > 0 {
		first := q.requests[0]
		q.requests = q.requests[1:]
		return &agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_RelayRequest{RelayRequest: first}}
	}
	if len(q.results) > 0 {
		first := q.results[0]
		q.results = q.results[1:]
		return &agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_RelayResponse{RelayResponse: first}}
	}
	return nil
}

// handle handles a request that this proxy has sent for other proxies.
func (q *relayQueue) handle(request *agentv1alpha1.RelayRequest, players *index, now time.Time) error {
	id := request.GetId()
	if err := requestrules.ValidateID("relayed request", id, maxRelayIDLength); err != nil {
		return err
	}
	size := proto.Size(request)
	var result *agentv1alpha1.RelayResponse
	switch {
	case size > maxRelaySize:
		result = relayFailure(agentv1alpha1.Result_RESULT_REFUSED, fmt.Sprintf("the request has %d bytes, but at most %d can be relayed", size, maxRelaySize))
	case !q.countLimiter.AllowN(now, 1) || !q.sizeLimiter.AllowN(now, size):
		result = relayFailure(agentv1alpha1.Result_RESULT_TOO_OFTEN, fmt.Sprintf("this proxy has exceeded the limit of %d relayed requests per second", relaysPerSecond))
	default:
		result = q.route(request, players, now)
	}
	if result != nil {
		q.addResult(id, result)
	}
	return nil
}

func relayFailure(verdict agentv1alpha1.Result, detail string) *agentv1alpha1.RelayResponse {
	return &agentv1alpha1.RelayResponse{Result: verdict, Detail: detail}
}

func (q *relayQueue) addResult(id string, result *agentv1alpha1.RelayResponse) {
	if len(q.results) < maxQueuedRelays {
		result.Id = id
		q.results = append(q.results, result)
		q.proxy.notify()
	}
}

// route returns the result of a request, or nil if the result is sent later.
func (q *relayQueue) route(request *agentv1alpha1.RelayRequest, players *index, now time.Time) *agentv1alpha1.RelayResponse {
	switch body := request.GetRequest().(type) {
	case *agentv1alpha1.RelayRequest_ListPlayers:
		if len(q.lists) < maxQueuedRelays {
			q.lists = append(q.lists, request.GetId())
			q.proxy.notify()
		}
		return nil
	case *agentv1alpha1.RelayRequest_FindPlayer:
		return q.toPlayer(request, body.FindPlayer.GetPlayer(), players, now)
	case *agentv1alpha1.RelayRequest_SendPlayer:
		if to := body.SendPlayer.GetTo(); q.proxy.scope().excludes(strings.ToLower(to)) {
			return relayFailure(agentv1alpha1.Result_RESULT_NOT_FOUND, unknownTarget(to))
		}
		return q.toPlayer(request, body.SendPlayer.GetPlayer(), players, now)
	case *agentv1alpha1.RelayRequest_DisconnectPlayer:
		return q.toPlayer(request, body.DisconnectPlayer.GetPlayer(), players, now)
	case *agentv1alpha1.RelayRequest_TellPlayers:
		if player := body.TellPlayers.GetPlayer(); player != nil {
			return q.toPlayer(request, player, players, now)
		}
		return q.toAll(request)
	case *agentv1alpha1.RelayRequest_PluginPayload:
		if player := body.PluginPayload.GetPlayer(); player != nil {
			return q.toPlayer(request, player, players, now)
		}
		return q.toServers(body.PluginPayload)
	}
	return relayFailure(agentv1alpha1.Result_RESULT_MALFORMED, "the manager does not support this request; upgrade the operator")
}

// pickPlayerList returns the result of the next ListPlayers request, or nil. Next adds the players of
// the network's other proxies to it, so a session holds only one such list at a time.
func (s *ProxySession) pickPlayerList(now time.Time) *agentv1alpha1.ProxyOrder {
	queue := &s.proxy.relay
	if len(queue.lists) == 0 {
		return nil
	}
	result := &agentv1alpha1.RelayResponse{Id: queue.lists[0], Result: agentv1alpha1.Result_RESULT_DONE}
	queue.lists, s.listScope = queue.lists[1:], s.proxy.scope()
	for other := range s.proxy.peers {
		if other.isFresh(now) {
			s.toList = append(s.toList, &other.roster)
		}
	}
	return &agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_RelayResponse{RelayResponse: result}}
}

// toPlayer relays a request to the proxy that has the player, and remembers where the result must go.
// That proxy can be the requester itself, if the player has just connected to it.
func (q *relayQueue) toPlayer(request *agentv1alpha1.RelayRequest, player *agentv1alpha1.Player, players *index, now time.Time) *agentv1alpha1.RelayResponse {
	entry := players.findPlayer(q.proxy.pod.network(), player)
	if entry == nil || q.proxy.scope().hides(entry) {
		return relayFailure(agentv1alpha1.Result_RESULT_NOT_FOUND, "player "+describePlayer(player)+" was not found on any proxy")
	}
	relayed := proto.CloneOf(request)
	relayed.Id = string(q.proxy.pod.UID) + "/" + request.GetId()
	return entry.proxy.relay.addPending(relayed, relayOrigin{queue: q, id: request.GetId(), at: now})
}

// addPending queues a request whose result goes to origin. It returns a failure if the proxy cannot take it.
func (q *relayQueue) addPending(request *agentv1alpha1.RelayRequest, origin relayOrigin) *agentv1alpha1.RelayResponse {
	maps.DeleteFunc(q.pending, func(_ string, other relayOrigin) bool { return origin.at.Sub(other.at) >= relayTimeout })
	if !q.accepts() || len(q.pending) >= maxQueuedRelays {
		return relayFailure(agentv1alpha1.Result_RESULT_REFUSED, "proxy "+q.proxy.pod.Pod.Name+" has too many pending requests")
	}
	q.pending[request.GetId()] = origin
	q.add(request)
	return nil
}

// accepts reports whether the proxy has room for another request.
func (q *relayQueue) accepts() bool { return len(q.requests) < maxQueuedRelays }

func (q *relayQueue) add(request *agentv1alpha1.RelayRequest) {
	q.requests = append(q.requests, request)
	q.proxy.notify()
}

// toAll relays a request to all other proxies.
func (q *relayQueue) toAll(request *agentv1alpha1.RelayRequest) *agentv1alpha1.RelayResponse {
	relayed := false
	for other := range q.proxy.peers {
		// A proxy that has never reported has no players yet.
		if other.report != nil && other.relay.accepts() {
			other.relay.add(request)
			relayed = true
		}
	}
	if !relayed {
		return relayFailure(agentv1alpha1.Result_RESULT_NOT_FOUND, "the network has no other proxy")
	}
	return &agentv1alpha1.RelayResponse{Result: agentv1alpha1.Result_RESULT_DONE}
}

// toServers relays a payload to one proxy for each target server that has players.
func (q *relayQueue) toServers(wanted *agentv1alpha1.PluginPayload) *agentv1alpha1.RelayResponse {
	carriers := map[*proxy][]string{}
	for _, server := range slices.Compact(slices.Sorted(slices.Values(wanted.GetServers()))) {
		at := q.proxy.namespace.places[server]
		if at == nil || !q.proxy.scope().hasServer(server) {
			continue
		}
		if i := slices.IndexFunc(at.entries, func(e *rosterEntry) bool { return e.proxy.isPeerOf(q.proxy) && e.proxy.relay.accepts() }); i >= 0 {
			carriers[at.entries[i].proxy] = append(carriers[at.entries[i].proxy], server)
		}
	}
	for carrier, servers := range carriers {
		payload := &agentv1alpha1.PluginPayload{Servers: servers, Payload: wanted.GetPayload()}
		carrier.relay.add(&agentv1alpha1.RelayRequest{Id: "servers", Request: &agentv1alpha1.RelayRequest_PluginPayload{PluginPayload: payload}})
	}
	if len(carriers) == 0 {
		return relayFailure(agentv1alpha1.Result_RESULT_NOT_FOUND, "no other proxy has players on "+shorten.Join(wanted.GetServers(), maxListedServers))
	}
	return &agentv1alpha1.RelayResponse{Result: agentv1alpha1.Result_RESULT_DONE}
}

// handleResult returns this proxy's result to the sender of the request.
func (q *relayQueue) handleResult(result *agentv1alpha1.RelayResponse) {
	origin, found := q.pending[result.GetId()]
	delete(q.pending, result.GetId())
	if origin.result != nil {
		origin.result <- result
	} else if found {
		origin.queue.addResult(origin.id, &agentv1alpha1.RelayResponse{Result: result.GetResult(), Detail: result.GetDetail(), Address: result.GetAddress()})
	}
}
