// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"context"
	"errors"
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
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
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

// relayClient sends requests to the network's other proxies through the manager. The channel API
// calls a relayed request an Errand.
type relayClient struct {
	clock   clock.WithTicker
	prefix  string // prefix of request IDs; differs after each restart
	limiter *rate.Limiter
	flight  singleflight.Group
	tracker *channel.Tracker[agentv1alpha1.ProxyMessage, agentv1alpha1.ErrandResult]

	mu     sync.Mutex
	lastID int
	// cached holds the other proxies' players as of cachedAt.
	cached   []*agentv1alpha1.RosterEntry
	cachedAt time.Time
}

func newRelayClient(clk clock.WithTicker) *relayClient {
	return &relayClient{
		clock: clk, prefix: uuid.NewString() + "-", limiter: rate.NewLimiter(relaysPerSecond, relayBurst),
		tracker: channel.NewTracker[agentv1alpha1.ProxyMessage, agentv1alpha1.ErrandResult](clk),
	}
}

// relayCall is a relayed request that awaits its result.
type relayCall = channel.Call[agentv1alpha1.ProxyMessage, agentv1alpha1.ErrandResult]

// do sends a request and waits for its result.
func (c *relayClient) do(ctx context.Context, request *agentv1alpha1.Errand) *agentv1alpha1.ErrandResult {
	call, failure := c.start(request)
	if call == nil {
		return failure
	}
	return awaitResult(ctx, call)
}

// awaitResult waits for the result of a call, and reports a timeout as a failed result.
func awaitResult(ctx context.Context, call *relayCall) *agentv1alpha1.ErrandResult {
	result, err := call.Wait(ctx)
	if err != nil {
		return &agentv1alpha1.ErrandResult{
			Verdict: agentv1alpha1.Verdict_VERDICT_FAILED, Detail: "the manager did not respond in time",
		}
	}
	return result
}

// start sends a request without waiting for its result. Requests are sent in the order of the
// calls. If the request cannot be sent, start returns a failed result with the reason.
func (c *relayClient) start(request *agentv1alpha1.Errand) (*relayCall, *agentv1alpha1.ErrandResult) {
	unavailable := &agentv1alpha1.ErrandResult{
		Verdict: agentv1alpha1.Verdict_VERDICT_FAILED, Detail: "no manager that relays requests to other proxies is connected",
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	// Check first, so that a request that cannot be sent does not use up the rate limit.
	if c.tracker.Check(agentv1alpha1.CapabilityErrands) != nil {
		return nil, unavailable
	}
	if !c.limiter.AllowN(c.clock.Now(), 1) {
		return nil, &agentv1alpha1.ErrandResult{
			Verdict: agentv1alpha1.Verdict_VERDICT_TOO_OFTEN,
			Detail:  fmt.Sprintf("the servers of this proxy exceed the limit of %d requests per second", relaysPerSecond),
		}
	}
	c.lastID++
	request.Id = c.prefix + strconv.Itoa(c.lastID)
	call, err := c.tracker.Start(channel.Request[agentv1alpha1.ProxyMessage, agentv1alpha1.ErrandResult]{
		ID: request.GetId(), Capability: agentv1alpha1.CapabilityErrands, Timeout: relayTimeout,
		Message: &agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_Errand{Errand: request}},
	})
	if err != nil {
		return nil, unavailable
	}
	return call, nil
}

// remotePlayers returns the players of the other proxies. The list is at most remotePlayersTTL old.
// It is nil if the manager is unavailable.
func (c *relayClient) remotePlayers(ctx context.Context) []*agentv1alpha1.RosterEntry {
	c.mu.Lock()
	cached, fresh := c.cached, c.clock.Since(c.cachedAt) < remotePlayersTTL
	c.mu.Unlock()
	if fresh {
		return cached
	}
	list, _, _ := c.flight.Do("others", func() (any, error) {
		result := c.do(ctx, &agentv1alpha1.Errand{
			Errand: &agentv1alpha1.Errand_ListPlayers{ListPlayers: &agentv1alpha1.ListPlayers{}},
		})
		if result.GetVerdict() != agentv1alpha1.Verdict_VERDICT_DONE {
			return []*agentv1alpha1.RosterEntry(nil), nil
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		c.cached, c.cachedAt = result.GetRoster(), c.clock.Now()
		return c.cached, nil
	})
	return list.([]*agentv1alpha1.RosterEntry)
}

// handleRelayed executes a request from another proxy and sends the result.
func (p *Proxy) handleRelayed(ctx context.Context, request *agentv1alpha1.Errand, send func(*agentv1alpha1.ProxyMessage)) {
	respond := func(verdict agentv1alpha1.Verdict, detail, address string) {
		send(&agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_ErrandResult{ErrandResult: &agentv1alpha1.ErrandResult{
			Id: request.GetId(), Verdict: verdict, Detail: detail, Address: address,
		}}})
	}
	task := func(ctx context.Context) {
		address, err := p.executeRelayed(ctx, request)
		respond(verdictOf(err), detailOf(err), address)
	}
	if request.GetSendPlayer() == nil && request.GetDisconnectPlayer() == nil {
		// All requests other than SendPlayer and DisconnectPlayer finish without blocking. They run
		// inline, because plugins rely on their order.
		task(ctx)
		return
	}
	select {
	case p.plugins.tasks <- task:
	default:
		respond(agentv1alpha1.Verdict_VERDICT_TOO_OFTEN, "the task queue of this proxy is full", "")
	}
}

var (
	errPlayerNotFound = errors.New("the player is not on this proxy")
	errNoCarrier      = errors.New("no player's connection can carry the plugin message")
)

func verdictOf(err error) agentv1alpha1.Verdict {
	switch {
	case err == nil:
		return agentv1alpha1.Verdict_VERDICT_DONE
	case errors.Is(err, errPlayerNotFound), errors.Is(err, errNoCarrier):
		return agentv1alpha1.Verdict_VERDICT_NOT_FOUND
	case errors.Is(err, protocol.ErrMalformed):
		return agentv1alpha1.Verdict_VERDICT_MALFORMED
	}
	return agentv1alpha1.Verdict_VERDICT_REFUSED
}

func detailOf(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

// executeRelayed executes a relayed request. For FindPlayer it returns the player's remote address.
func (p *Proxy) executeRelayed(ctx context.Context, request *agentv1alpha1.Errand) (string, error) {
	switch body := request.GetErrand().(type) {
	case *agentv1alpha1.Errand_FindPlayer:
		player, err := p.localPlayer(body.FindPlayer.GetPlayer())
		if err != nil {
			return "", err
		}
		return player.RemoteAddr().String(), nil
	case *agentv1alpha1.Errand_SendPlayer:
		player, err := p.localPlayer(body.SendPlayer.GetPlayer())
		if err != nil {
			return "", err
		}
		return "", p.plugins.switchPlayer(ctx, player, body.SendPlayer.GetTo())
	case *agentv1alpha1.Errand_TellPlayers:
		return "", p.sendChat(body.TellPlayers)
	case *agentv1alpha1.Errand_PluginPayload:
		if !p.plugins.deliver(body.PluginPayload) {
			return "", errNoCarrier
		}
		return "", nil
	case *agentv1alpha1.Errand_DisconnectPlayer:
		player, err := p.localPlayer(body.DisconnectPlayer.GetPlayer())
		if err != nil {
			return "", err
		}
		reason, err := protocol.ParseTextJSON(body.DisconnectPlayer.GetReason())
		if err != nil {
			return "", err
		}
		player.Disconnect(reason)
		return "", nil
	}
	return "", fmt.Errorf("%w: this proxy does not support the request", protocol.ErrMalformed)
}

func (p *Proxy) sendChat(body *agentv1alpha1.TellPlayers) error {
	line, err := protocol.ParseTextJSON(body.GetText())
	if err != nil {
		return err
	}
	if body.GetPlayer() == nil {
		for _, player := range p.roster.all() {
			player.QueueChat(line)
		}
		return nil
	}
	player, err := p.localPlayer(body.GetPlayer())
	if err != nil {
		return err
	}
	player.QueueChat(line)
	return nil
}

// localPlayer finds a player of this proxy by UUID, or by name if no UUID is given.
func (p *Proxy) localPlayer(ref *agentv1alpha1.Player) (*player.Player, error) {
	player := p.roster.findByUUID(ref)
	if player == nil && len(ref.GetUuid()) == 0 {
		player = p.roster.findByName(ref.GetName())
	}
	if player == nil {
		return nil, errPlayerNotFound
	}
	return player, nil
}

// remoteAddress parses the player address in the result of a FindPlayer request.
func remoteAddress(result *agentv1alpha1.ErrandResult) (netip.AddrPort, bool) {
	address, err := netip.ParseAddrPort(result.GetAddress())
	return address, err == nil && result.GetVerdict() == agentv1alpha1.Verdict_VERDICT_DONE
}
