// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"

	"google.golang.org/protobuf/types/known/timestamppb"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel"
	"github.com/spawnery/spawnery-operator/internal/proxy/directory"
)

// forwardingProblems records the servers at which a login failed because their player forwarding is
// misconfigured. The proxy reports them to the manager.
type forwardingProblems struct {
	mu    sync.Mutex
	state map[string]agentv1alpha1.ForwardingState
}

// record stores the forwarding state that was detected during a login to the server, and reports
// whether the state changed.
func (p *forwardingProblems) record(server string, state agentv1alpha1.ForwardingState) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	before := p.state[server]
	if state == agentv1alpha1.ForwardingState_FORWARDING_STATE_ACTIVE {
		delete(p.state, server)
		return before != agentv1alpha1.ForwardingState_FORWARDING_STATE_UNSPECIFIED
	}
	if p.state == nil {
		p.state = map[string]agentv1alpha1.ForwardingState{}
	}
	p.state[server] = state
	return before != state
}

// list returns the problems sorted by server, and forgets servers that no longer exist.
func (p *forwardingProblems) list(view *directory.View) []*agentv1alpha1.ForwardingProblem {
	p.mu.Lock()
	defer p.mu.Unlock()
	maps.DeleteFunc(p.state, func(server string, _ agentv1alpha1.ForwardingState) bool { return view.Server(server) == nil })
	var list []*agentv1alpha1.ForwardingProblem
	for _, server := range slices.Sorted(maps.Keys(p.state)) {
		list = append(list, &agentv1alpha1.ForwardingProblem{Server: server, State: p.state[server]})
	}
	return list
}

// channelConfig returns the channel's configuration with this proxy's capabilities.
func (p *Proxy) channelConfig() channel.Config {
	config := p.config.Channel
	config.Capabilities = capabilities
	if p.hasTicketKey() {
		config.Capabilities = append(slices.Clone(capabilities), agentv1alpha1.CapabilityTicketKey)
	}
	return config
}

// peer returns the callbacks that the gRPC channel to the manager uses to get this proxy's reports
// and to deliver the manager's orders.
func (p *Proxy) peer() channel.ProxyPeer {
	return channel.ProxyPeer{
		Report:  p.report,
		Changed: p.changed,
		OnOrder: func(ctx context.Context, order *agentv1alpha1.ProxyOrder, send func(*agentv1alpha1.ProxyMessage)) {
			if p.dispatchOrder(ctx, order, send) {
				return
			}
			if settings := order.GetSettings(); settings != nil {
				p.store.SetSettings(settings)
			}
			if d := order.GetDirectory(); d != nil {
				p.store.Apply(d)
			}
			// The manager waits for a report that confirms the directory revision.
			p.requestReport()
		},
		OnConnection: func(c channel.Connection) {
			p.connected.Store(c == channel.Connected)
			if c == channel.Disconnected {
				p.loginClaims.Disconnect()
				p.relay.tracker.Disconnect()
				p.ticketChecker.tracker.Disconnect()
				p.handovers.tracker.Disconnect()
				p.cloudRequests.Disconnect()
			}
		},
	}
}

// dispatchOrder passes the manager's requests, responses and Welcome message to their handlers. It
// returns true if the order is fully handled. It returns false for Welcome, settings, the directory
// and unknown orders, and the caller then applies the order and sends a new report.
func (p *Proxy) dispatchOrder(ctx context.Context, order *agentv1alpha1.ProxyOrder, send func(*agentv1alpha1.ProxyMessage)) bool {
	switch order := order.GetOrder().(type) {
	case *agentv1alpha1.ProxyOrder_Connect:
		p.connectOrders.handle(ctx, p, order.Connect, send)
	case *agentv1alpha1.ProxyOrder_NewcomerAnswer:
		p.loginClaims.Deliver(order.NewcomerAnswer.GetId(), order.NewcomerAnswer)
	case *agentv1alpha1.ProxyOrder_MakeWay:
		p.handleEviction(ctx, order.MakeWay, send)
	case *agentv1alpha1.ProxyOrder_Errand:
		p.handleRelayed(ctx, order.Errand, send)
	case *agentv1alpha1.ProxyOrder_ErrandResult:
		p.relay.tracker.Deliver(order.ErrandResult.GetId(), order.ErrandResult)
	case *agentv1alpha1.ProxyOrder_TicketAnswer:
		p.ticketChecker.tracker.Deliver(order.TicketAnswer.GetId(), order.TicketAnswer)
	case *agentv1alpha1.ProxyOrder_JoinRules:
		p.store.SetRules(order.JoinRules)
	case *agentv1alpha1.ProxyOrder_HandoverAnswer:
		p.handovers.tracker.Deliver(order.HandoverAnswer.GetId(), order.HandoverAnswer)
	case *agentv1alpha1.ProxyOrder_Queues:
		p.world.Queues.Apply(order.Queues)
	case *agentv1alpha1.ProxyOrder_CloudAnswer:
		p.cloudRequests.Deliver(order.CloudAnswer.GetId(), order.CloudAnswer)
	case *agentv1alpha1.ProxyOrder_Welcome:
		p.loginClaims.Connect(order.Welcome, send)
		p.relay.tracker.Connect(order.Welcome, send)
		p.ticketChecker.tracker.Connect(order.Welcome, send)
		p.handovers.tracker.Connect(order.Welcome, send)
		p.cloudRequests.Connect(order.Welcome, send)
		return false
	default:
		return false
	}
	return true
}

// requestReport schedules a report to the manager. It never blocks.
func (p *Proxy) requestReport() {
	select {
	case p.changed <- struct{}{}:
	default:
	}
}

// report builds a full report of this proxy's state.
func (p *Proxy) report() *agentv1alpha1.ProxyMessage {
	view := p.store.View()
	counts := newPlayerCounts(view, p.config.Clock.Now())
	for _, player := range p.roster.all() {
		counts.count(player.Profile(), player.Address(), player.Location())
	}
	report := counts.report
	report.SampledAt = timestamppb.New(p.config.Clock.Now())
	report.Waiting, report.Moves = counts.waiting(), counts.moves()
	report.ForwardingProblems = p.forwarding.list(view)
	report.SecretDigests = p.secrets.Load().digests()
	report.LoginOrigins = p.origins.report()
	report.DirectoryRevision = p.store.Revision()
	report.Withdrawn = p.cordoned()
	report.LuckPerms = p.luckPerms.client.Status()
	report.ConfigProblems = slices.Concat(p.upstreamProblems(), p.configMaps.Content().Problems)
	slices.SortFunc(report.Roster, func(a, b *agentv1alpha1.RosterEntry) int {
		return cmp.Compare(a.GetPlayer().GetName(), b.GetPlayer().GetName())
	})
	return &agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_Report{Report: report}}
}
