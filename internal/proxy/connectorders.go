// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
)

// maxConnectResults limits the number of connect orders that are remembered. A repeated order gets
// the stored result and is not executed again.
const maxConnectResults = 256

// connectTimeout limits the wait for one server switch. The manager waits one second longer for the
// result.
const connectTimeout = 5 * time.Second

// capabilities are the features that the proxy announces to the manager.
var capabilities = []string{
	agentv1alpha1.CapabilityConnect, agentv1alpha1.CapabilityConfig, agentv1alpha1.CapabilityNewcomers,
	agentv1alpha1.CapabilityErrands, agentv1alpha1.CapabilityRosterDeltas, agentv1alpha1.CapabilityJoinRules,
	agentv1alpha1.CapabilityAddressBans, agentv1alpha1.CapabilityQueues,
}

// connectOrders remembers the manager's recent orders to move a player to another server.
type connectOrders struct {
	mu sync.Mutex
	// results maps the ID of each order to its result. The result is nil while the order runs.
	results map[string]*agentv1alpha1.ConnectResult
	// ids lists the order IDs, oldest first.
	ids []string
}

// handle executes an order at most once and sends its result.
func (c *connectOrders) handle(
	ctx context.Context, p *Proxy, order *agentv1alpha1.ConnectOrder, send func(*agentv1alpha1.ProxyMessage),
) {
	respond := func(result *agentv1alpha1.ConnectResult) {
		send(&agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_ConnectResult{ConnectResult: result}})
	}
	result, isNew := c.begin(order.GetId())
	if result != nil {
		respond(result)
	}
	if !isNew {
		return
	}
	go func() {
		result := p.connect(ctx, order)
		result.Id = order.GetId()
		c.finish(result)
		respond(result)
	}()
}

// begin records the ID of an order. It returns the stored result, if any, and whether the order is
// new.
func (c *connectOrders) begin(id string) (*agentv1alpha1.ConnectResult, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if result, exists := c.results[id]; exists {
		return result, false
	}
	if c.results == nil {
		c.results = map[string]*agentv1alpha1.ConnectResult{}
	}
	if len(c.ids) == maxConnectResults {
		delete(c.results, c.ids[0])
		c.ids = c.ids[1:]
	}
	c.results[id] = nil
	c.ids = append(c.ids, id)
	return nil, true
}

func (c *connectOrders) finish(result *agentv1alpha1.ConnectResult) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, exists := c.results[result.GetId()]; exists {
		c.results[result.GetId()] = result
	}
}

// connect moves a player to the order's target, if the player is still on the server that the order
// names as the source.
func (p *Proxy) connect(ctx context.Context, order *agentv1alpha1.ConnectOrder) *agentv1alpha1.ConnectResult {
	who := p.roster.findByUUID(order.GetPlayer())
	if who == nil || who.Location().Server != order.GetFrom() {
		return &agentv1alpha1.ConnectResult{
			Verdict: agentv1alpha1.Verdict_VERDICT_NOT_FOUND, Detail: "the player is no longer on " + order.GetFrom(),
		}
	}
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	move := who.Switch
	if order.GetSkipQueue() {
		move = who.SwitchPastQueue
	}
	err := move(ctx, order.GetTo())
	if _, refused := errors.AsType[*player.SwitchError](err); refused {
		return &agentv1alpha1.ConnectResult{Verdict: agentv1alpha1.Verdict_VERDICT_REFUSED, Detail: err.Error()}
	}
	if _, waiting := errors.AsType[*player.WaitingError](err); waiting {
		// DONE would mean that the player has arrived, and REFUSED that the player stays.
		return &agentv1alpha1.ConnectResult{Verdict: agentv1alpha1.Verdict_VERDICT_FAILED, Detail: err.Error()}
	}
	if err != nil {
		return &agentv1alpha1.ConnectResult{
			Verdict: agentv1alpha1.Verdict_VERDICT_FAILED,
			Detail:  fmt.Sprintf("the switch did not finish, and the player may still be moved: %v", err),
		}
	}
	return &agentv1alpha1.ConnectResult{Verdict: agentv1alpha1.Verdict_VERDICT_DONE}
}
