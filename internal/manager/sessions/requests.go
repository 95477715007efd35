// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/time/rate"
	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

const (
	// maxLoggedRequests is the number of requests that are remembered per pod, so that a repeated
	// request is not executed twice.
	maxLoggedRequests = 256
	// maxPendingRequests is the number of requests from one pod that may be pending at once.
	maxPendingRequests = 64
	// maxRequestIDLength is the maximum length of a request's ID.
	maxRequestIDLength = 64
	// requestInterval and requestBurst limit the rate of a server's requests. Connect requests have
	// the higher limits connectInterval and connectBurst, because all players leave at once when a
	// round ends.
	requestInterval = 3 * time.Second
	requestBurst    = 10
	connectInterval = 200 * time.Millisecond
	connectBurst    = 100
)

// Request is a queued request and its sender. Pod and Ask are set for a request from a server's
// plugin. Proxy and Cloud are set for a /cloud request from a player.
type Request struct {
	Pod ServerPod
	Ask *agentv1alpha1.Ask

	Proxy ProxyPod
	Cloud *agentv1alpha1.CloudAsk
	// Rule is set if Cloud adds a JoinRule.
	Rule RuleContext
}

// target returns the group or server that the request changes.
func (r Request) target() types.NamespacedName {
	if r.Cloud != nil {
		return types.NamespacedName{Namespace: r.Proxy.Pod.Namespace, Name: cloudTarget(r.Cloud)}
	}
	return types.NamespacedName{Namespace: r.Pod.Server.Namespace, Name: r.Pod.Group}
}

// pluginRequests holds the requests of one server's plugins.
type pluginRequests struct {
	requests requestLog[agentv1alpha1.Answer]
	// connectLimiter limits connect requests, and limiter limits all other requests.
	limiter, connectLimiter *rate.Limiter
	// recentMoves are the server's recent connect orders.
	recentMoves []recentMove
}

// exclusive reports whether the request must not run concurrently with other requests for the same
// target. Limits such as maxReplicas are checked against the existing ScaleBoosts, so two
// concurrent requests could together exceed a limit.
func (r Request) exclusive() bool {
	if r.Cloud != nil {
		return cloudTarget(r.Cloud) != ""
	}
	return r.Ask.GetConnect() == nil
}

// requestQueue holds the requests that wait for a handler. Exclusive requests for the same target
// are handed out one at a time.
type requestQueue struct {
	waiting []Request
	busy    map[types.NamespacedName]bool
	signal  chan struct{}
}

// isFinal reports whether a repeated request should get the same response. A request that failed or
// was rate limited may succeed on a retry.
func isFinal(response *agentv1alpha1.Answer) bool {
	verdict := response.GetVerdict()
	return verdict != agentv1alpha1.Verdict_VERDICT_TOO_OFTEN && verdict != agentv1alpha1.Verdict_VERDICT_FAILED
}

// handlePluginRequest queues a server's request. A repeated request gets the same response again.
// The request is queued again only if the response that was already sent allows a retry.
func (s *Store) handlePluginRequest(from *server, request *agentv1alpha1.Ask, now time.Time) error {
	id := request.GetId()
	if err := validateID("request", id, maxRequestIDLength); err != nil {
		return err
	}
	defer from.notify()
	switch i := from.requests.index(id); {
	case i < 0:
	case from.requests[i].sent && !isFinal(from.requests[i].response):
		from.requests = slices.Delete(from.requests, i, i+1)
	default:
		from.requests[i].sent = false
		return nil
	}
	limiter, interval := from.limiterFor(request)
	var response *agentv1alpha1.Answer
	switch pending := from.requests.pending(); {
	case pending >= maxPendingRequests:
		response = rateLimited(id, fmt.Sprintf("this server already has %d pending requests; try again later", pending))
	case !limiter.AllowN(now, 1):
		response = rateLimited(id, fmt.Sprintf("this server has exceeded the limit of one request every %s", interval))
	default:
		s.queue.waiting = append(s.queue.waiting, Request{Pod: from.pod, Ask: request})
		notify(s.queue.signal)
	}
	from.requests.add(id, response)
	return nil
}

// limiterFor returns the rate limiter for the request and its interval.
func (r *pluginRequests) limiterFor(request *agentv1alpha1.Ask) (*rate.Limiter, time.Duration) {
	if r.limiter == nil {
		r.limiter = rate.NewLimiter(rate.Every(requestInterval), requestBurst)
		r.connectLimiter = rate.NewLimiter(rate.Every(connectInterval), connectBurst)
	}
	if request.GetConnect() != nil {
		return r.connectLimiter, connectInterval
	}
	return r.limiter, requestInterval
}

func rateLimited(id, detail string) *agentv1alpha1.Answer {
	return &agentv1alpha1.Answer{Id: id, Verdict: agentv1alpha1.Verdict_VERDICT_TOO_OFTEN, Detail: detail}
}

// NextRequest blocks until a request is ready to be handled. The caller must respond to it. Until then,
// no other request for the same group is returned, except requests to move players.
func (s *Store) NextRequest(ctx context.Context) (Request, error) {
	for {
		if next, found := s.takeRequest(); found {
			return next, nil
		}
		select {
		case <-ctx.Done():
			return Request{}, context.Cause(ctx)
		case <-s.queue.signal:
		}
	}
}

func (s *Store) takeRequest() (Request, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	waiting := &s.queue.waiting
	i := slices.IndexFunc(*waiting, func(r Request) bool { return !r.exclusive() || !s.queue.busy[r.target()] })
	if i < 0 {
		return Request{}, false
	}
	next := (*waiting)[i]
	*waiting = slices.Delete(*waiting, i, i+1)
	if next.exclusive() {
		s.queue.busy[next.target()] = true
	}
	if len(*waiting) > 0 {
		// Wake another worker for the remaining requests.
		notify(s.queue.signal)
	}
	return next, true
}

// release unblocks the next request for the same target. The caller holds the lock.
func (s *Store) release(request Request) {
	if request.exclusive() {
		delete(s.queue.busy, request.target())
	}
	notify(s.queue.signal)
}

// Respond sets the response to a server's request that NextRequest returned. The response is sent on the
// current session. If it is lost, the agent gets it by repeating the request.
func (s *Store) Respond(request Request, response *agentv1alpha1.Answer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.release(request)
	if from, ok := s.servers[request.Pod.UID]; ok && from.requests.respond(request.Ask.GetId(), response) {
		response.Id = request.Ask.GetId()
		from.notify()
	}
}
