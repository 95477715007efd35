// SPDX-License-Identifier: Apache-2.0

package fleet

import (
	"context"
	"fmt"
	"net/netip"
	"strconv"
	"sync"
	"time"

	"github.com/google/uuid"
	"golang.org/x/sync/singleflight"
	"golang.org/x/time/rate"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel"
)

const (
	// relayTimeout limits the wait for a result. Moving a player takes a few seconds.
	relayTimeout = 8 * time.Second
	// remotePlayersTTL is the time for which the list of other proxies' players is cached.
	remotePlayersTTL = time.Second
	// relaysPerSecond and relayBurst keep this proxy's requests below the manager's own limit.
	relaysPerSecond = 200
	relayBurst      = 256
)

// Relay sends requests to the network's other proxies through the manager. The channel API calls a
// relayed request a RelayRequest.
type Relay struct {
	manager *Manager
	clock   clock.PassiveClock
	prefix  string // prefix of request IDs; differs after each restart
	limiter *rate.Limiter
	flight  singleflight.Group

	mu     sync.Mutex
	lastID int
	// cached holds the other proxies' players as of cachedAt.
	cached   []*agentv1alpha1.RosterEntry
	cachedAt time.Time
}

// NewRelay returns a Relay that sends through the manager.
func NewRelay(manager *Manager, clk clock.PassiveClock) *Relay {
	return &Relay{manager: manager, clock: clk, prefix: uuid.NewString() + "-", limiter: rate.NewLimiter(relaysPerSecond, relayBurst)}
}

// Call is a relayed request that awaits its result.
type Call = channel.Call[agentv1alpha1.ProxyMessage, agentv1alpha1.ProxyOrder]

// do sends a request and waits for its result.
func (r *Relay) do(ctx context.Context, request *agentv1alpha1.RelayRequest) *agentv1alpha1.RelayResponse {
	call, failure := r.Start(request)
	if call == nil {
		return failure
	}
	return Await(ctx, call)
}

// Await waits for the result of a call, and reports a timeout as a failed result.
func Await(ctx context.Context, call *Call) *agentv1alpha1.RelayResponse {
	order, err := call.Wait(ctx)
	if err != nil {
		return &agentv1alpha1.RelayResponse{
			Result: agentv1alpha1.Result_RESULT_FAILED, Detail: "the manager did not respond in time",
		}
	}
	return order.GetRelayResponse()
}

// Start sends a request without waiting for its result. Requests are sent in the order of the
// calls. If the request cannot be sent, Start returns a failed result with the reason.
func (r *Relay) Start(request *agentv1alpha1.RelayRequest) (*Call, *agentv1alpha1.RelayResponse) {
	unavailable := &agentv1alpha1.RelayResponse{
		Result: agentv1alpha1.Result_RESULT_FAILED, Detail: "no manager is connected",
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	// Check first, so that a request that cannot be sent does not use up the rate limit.
	if !r.manager.Available() {
		return nil, unavailable
	}
	if !r.limiter.AllowN(r.clock.Now(), 1) {
		return nil, &agentv1alpha1.RelayResponse{
			Result: agentv1alpha1.Result_RESULT_TOO_OFTEN,
			Detail: fmt.Sprintf("requests from servers exceed this proxy's limit of %d requests per second", relaysPerSecond),
		}
	}
	r.lastID++
	request.Id = r.prefix + strconv.Itoa(r.lastID)
	call, err := r.manager.Start(Request{
		ID: request.GetId(), Timeout: relayTimeout,
		Message: &agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_RelayRequest{RelayRequest: request}},
	})
	if err != nil {
		return nil, unavailable
	}
	return call, nil
}

// RemotePlayers returns the players of the other proxies. The list is at most remotePlayersTTL old.
// It is nil if the manager is unavailable.
func (r *Relay) RemotePlayers(ctx context.Context) []*agentv1alpha1.RosterEntry {
	r.mu.Lock()
	cached, fresh := r.cached, r.clock.Since(r.cachedAt) < remotePlayersTTL
	r.mu.Unlock()
	if fresh {
		return cached
	}
	list, _, _ := r.flight.Do("others", func() (any, error) {
		result := r.do(ctx, &agentv1alpha1.RelayRequest{
			Request: &agentv1alpha1.RelayRequest_ListPlayers{ListPlayers: &agentv1alpha1.ListPlayers{}},
		})
		if result.GetResult() != agentv1alpha1.Result_RESULT_DONE {
			return []*agentv1alpha1.RosterEntry(nil), nil
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		r.cached, r.cachedAt = result.GetRoster(), r.clock.Now()
		return r.cached, nil
	})
	return list.([]*agentv1alpha1.RosterEntry)
}

// FindAddress asks the other proxies for a player's address. If it is invalid, the result says why.
func (r *Relay) FindAddress(ctx context.Context, ref *agentv1alpha1.Player) (netip.AddrPort, *agentv1alpha1.RelayResponse) {
	result := r.do(ctx, &agentv1alpha1.RelayRequest{Request: &agentv1alpha1.RelayRequest_FindPlayer{FindPlayer: &agentv1alpha1.FindPlayer{Player: ref}}})
	address, err := netip.ParseAddrPort(result.GetAddress())
	if err != nil || result.GetResult() != agentv1alpha1.Result_RESULT_DONE {
		return netip.AddrPort{}, result
	}
	return address, result
}
