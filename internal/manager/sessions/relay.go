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
	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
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
)

// relayQueue holds one proxy's relayed requests. A relayed request (the message Errand) goes from
// one proxy through the manager to other proxies. Messages that are lost when a session ends are
// not sent again, and the requester times out.
type relayQueue struct {
	// requests are the requests that have not been sent to this proxy yet.
	requests []*agentv1alpha1.Errand
	// results are the unsent results of this proxy's requests.
	results []*agentv1alpha1.ErrandResult
	// lists are the IDs of this proxy's ListPlayers requests that have no result yet.
	lists []string
	// pending are the requests that this proxy has not responded to, by their relayed ID.
	pending                   map[string]relayOrigin
	countLimiter, sizeLimiter *rate.Limiter
}

// relayOrigin identifies the proxy that sent a request, and the request's original ID.
type relayOrigin struct {
	proxyUID types.UID
	id       string
	at       time.Time
}

// allow applies the proxy's rate limits to a request of the given size.
func (q *relayQueue) allow(size int, now time.Time) bool {
	if q.countLimiter == nil {
		q.countLimiter = rate.NewLimiter(relaysPerSecond, relayBurst)
		q.sizeLimiter = rate.NewLimiter(relayBytesPerSecond, relayByteBurst)
	}
	return q.countLimiter.AllowN(now, 1) && q.sizeLimiter.AllowN(now, size)
}

// drop discards everything that is queued for a disconnected proxy, because the messages would be
// out of date when the proxy reconnects.
func (q *relayQueue) drop() { q.requests, q.results, q.lists, q.pending = nil, nil, nil, nil }

// next removes and returns the next order for the proxy, or nil.
func (q *relayQueue) next() *agentv1alpha1.ProxyOrder {
	if len(q.requests) > 0 {
		first := q.requests[0]
		q.requests = q.requests[1:]
		return &agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_Errand{Errand: first}}
	}
	if len(q.results) > 0 {
		first := q.results[0]
		q.results = q.results[1:]
		return &agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_ErrandResult{ErrandResult: first}}
	}
	return nil
}

// handleRelayRequest handles a request that a proxy has sent for other proxies. The caller holds
// the lock.
func (s *Store) handleRelayRequest(from *proxy, request *agentv1alpha1.Errand, now time.Time) error {
	id := request.GetId()
	if err := validateID("relayed request", id, maxRelayIDLength); err != nil {
		return err
	}
	size := proto.Size(request)
	var result *agentv1alpha1.ErrandResult
	switch {
	case size > maxRelaySize:
		result = relayFailure(agentv1alpha1.Verdict_VERDICT_REFUSED, fmt.Sprintf("the request has %d bytes, but at most %d can be relayed", size, maxRelaySize))
	case !from.relay.allow(size, now):
		result = relayFailure(agentv1alpha1.Verdict_VERDICT_TOO_OFTEN, fmt.Sprintf("this proxy has exceeded the limit of %d relayed requests per second", relaysPerSecond))
	default:
		result = s.routeRelayRequest(from, request, now)
	}
	if result != nil {
		from.queueRelayResult(id, result)
	}
	return nil
}

func relayFailure(verdict agentv1alpha1.Verdict, detail string) *agentv1alpha1.ErrandResult {
	return &agentv1alpha1.ErrandResult{Verdict: verdict, Detail: detail}
}

func (p *proxy) queueRelayResult(id string, result *agentv1alpha1.ErrandResult) {
	if len(p.relay.results) < maxQueuedRelays {
		result.Id = id
		p.relay.results = append(p.relay.results, result)
		p.notify()
	}
}

// routeRelayRequest returns the result of a request, or nil if the result is sent later.
func (s *Store) routeRelayRequest(from *proxy, request *agentv1alpha1.Errand, now time.Time) *agentv1alpha1.ErrandResult {
	switch body := request.GetErrand().(type) {
	case *agentv1alpha1.Errand_ListPlayers:
		if len(from.relay.lists) < maxQueuedRelays {
			from.relay.lists = append(from.relay.lists, request.GetId())
			from.notify()
		}
		return nil
	case *agentv1alpha1.Errand_FindPlayer:
		return s.relayToPlayer(from, request, body.FindPlayer.GetPlayer(), now)
	case *agentv1alpha1.Errand_SendPlayer:
		return s.relayToPlayer(from, request, body.SendPlayer.GetPlayer(), now)
	case *agentv1alpha1.Errand_DisconnectPlayer:
		return s.relayToPlayer(from, request, body.DisconnectPlayer.GetPlayer(), now)
	case *agentv1alpha1.Errand_TellPlayers:
		if player := body.TellPlayers.GetPlayer(); player != nil {
			return s.relayToPlayer(from, request, player, now)
		}
		return s.relayToAll(from, request)
	case *agentv1alpha1.Errand_PluginPayload:
		if player := body.PluginPayload.GetPlayer(); player != nil {
			return s.relayToPlayer(from, request, player, now)
		}
		return s.relayToServers(from, body.PluginPayload)
	}
	return relayFailure(agentv1alpha1.Verdict_VERDICT_MALFORMED, "the manager does not support this request; upgrade the operator")
}

// pickPlayerList returns the result of the next ListPlayers request, or nil. Next adds the players of
// the network's other proxies to it, so a session holds only one such list at a time.
func (s *ProxySession) pickPlayerList(now time.Time) *agentv1alpha1.ProxyOrder {
	queue := &s.proxy.relay
	if len(queue.lists) == 0 {
		return nil
	}
	result := &agentv1alpha1.ErrandResult{Id: queue.lists[0], Verdict: agentv1alpha1.Verdict_VERDICT_DONE}
	queue.lists = queue.lists[1:]
	for other := range s.proxy.peers {
		if freshness(other.sampledAt, now) == Fresh {
			s.toList = append(s.toList, &other.roster)
		}
	}
	return &agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_ErrandResult{ErrandResult: result}}
}

// relayToPlayer relays a request to the proxy that has the player. This can be the requester
// itself, if the player has just connected to it.
func (s *Store) relayToPlayer(from *proxy, request *agentv1alpha1.Errand, player *agentv1alpha1.Player, now time.Time) *agentv1alpha1.ErrandResult {
	holder, _ := s.findPlayer(from.network(), player)
	if holder == nil {
		return relayFailure(agentv1alpha1.Verdict_VERDICT_NOT_FOUND, "player "+describePlayer(player)+" was not found on any proxy")
	}
	if !holder.enqueueWithResult(request, relayOrigin{from.pod.UID, request.GetId(), now}) {
		return relayFailure(agentv1alpha1.Verdict_VERDICT_REFUSED, fmt.Sprintf(
			"proxy %s (version %s) does not support relayed requests or has too many pending", holder.pod.Pod.Name, holder.version))
	}
	return nil
}

// enqueueWithResult queues a request whose result must be returned to the requester. It returns
// false if the proxy does not support relayed requests or has too many pending requests.
func (p *proxy) enqueueWithResult(request *agentv1alpha1.Errand, origin relayOrigin) bool {
	maps.DeleteFunc(p.relay.pending, func(_ string, other relayOrigin) bool { return origin.at.Sub(other.at) >= relayTimeout })
	if !p.acceptsRelays() || len(p.relay.pending) >= maxQueuedRelays {
		return false
	}
	relayed := proto.CloneOf(request)
	relayed.Id = string(origin.proxyUID) + "/" + origin.id
	if p.relay.pending == nil {
		p.relay.pending = map[string]relayOrigin{}
	}
	p.relay.pending[relayed.GetId()] = origin
	p.relay.requests = append(p.relay.requests, relayed)
	p.notify()
	return true
}

func (p *proxy) acceptsRelays() bool {
	return slices.Contains(p.capabilities, agentv1alpha1.CapabilityErrands) && len(p.relay.requests) < maxQueuedRelays
}

// enqueue queues a request whose result is not needed.
func (p *proxy) enqueue(request *agentv1alpha1.Errand) bool {
	if !p.acceptsRelays() {
		return false
	}
	p.relay.requests = append(p.relay.requests, request)
	p.notify()
	return true
}

// relayToAll relays a request to all other proxies.
func (s *Store) relayToAll(from *proxy, request *agentv1alpha1.Errand) *agentv1alpha1.ErrandResult {
	relayed := false
	for other := range from.peers {
		// A proxy that has never reported has no players yet.
		relayed = other.report != nil && other.enqueue(request) || relayed
	}
	if !relayed {
		return relayFailure(agentv1alpha1.Verdict_VERDICT_NOT_FOUND, "the network has no other proxy")
	}
	return &agentv1alpha1.ErrandResult{Verdict: agentv1alpha1.Verdict_VERDICT_DONE}
}

// relayToServers relays a payload to one proxy for each target server that has players.
func (s *Store) relayToServers(from *proxy, wanted *agentv1alpha1.PluginPayload) *agentv1alpha1.ErrandResult {
	carriers := map[*proxy][]string{}
	for _, server := range slices.Compact(slices.Sorted(slices.Values(wanted.GetServers()))) {
		at := from.namespace.places[server]
		if at == nil {
			continue
		}
		if i := slices.IndexFunc(at.entries, func(e *rosterEntry) bool { return e.proxy.isPeerOf(from) && e.proxy.acceptsRelays() }); i >= 0 {
			carriers[at.entries[i].proxy] = append(carriers[at.entries[i].proxy], server)
		}
	}
	for carrier, servers := range carriers {
		payload := &agentv1alpha1.PluginPayload{Servers: servers, Payload: wanted.GetPayload()}
		carrier.enqueue(&agentv1alpha1.Errand{Id: "servers", Errand: &agentv1alpha1.Errand_PluginPayload{PluginPayload: payload}})
	}
	if len(carriers) == 0 {
		return relayFailure(agentv1alpha1.Verdict_VERDICT_NOT_FOUND, "no other proxy has players on "+formatServers(wanted.GetServers()))
	}
	return &agentv1alpha1.ErrandResult{Verdict: agentv1alpha1.Verdict_VERDICT_DONE}
}

// formatServers joins the first few server names for a message.
func formatServers(servers []string) string {
	const maxNames = 5
	if len(servers) <= maxNames {
		return strings.Join(servers, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(servers[:maxNames], ", "), len(servers)-maxNames)
}

// handleRelayResult returns a result to the proxy that sent the request. The caller holds the lock.
func (s *Store) handleRelayResult(from *proxy, result *agentv1alpha1.ErrandResult) {
	origin, found := from.relay.pending[result.GetId()]
	delete(from.relay.pending, result.GetId())
	requester := s.proxies[origin.proxyUID]
	if !found || requester == nil {
		return
	}
	requester.queueRelayResult(origin.id, &agentv1alpha1.ErrandResult{
		Verdict: result.GetVerdict(), Detail: result.GetDetail(), Address: result.GetAddress(),
	})
}
