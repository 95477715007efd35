// SPDX-License-Identifier: Apache-2.0

package fleet

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"k8s.io/utils/lru"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/proxy/directory"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement/queue"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
)

const (
	// maxConnectResults limits the number of connect orders that are remembered. A repeated order gets
	// the stored result and is not executed again.
	maxConnectResults = 256
	// ConnectTimeout limits the wait for one server switch. The manager waits one second longer for the
	// result.
	ConnectTimeout = 5 * time.Second
	// EvictionTimeout limits the liveness check and the disconnect of a duplicate session.
	EvictionTimeout = 8 * time.Second

	unfinishedSwitch = "the switch did not finish, and the player may still be moved"
)

// Orders carries out what the manager tells this proxy.
type Orders struct {
	Store  *directory.Store
	Queues *queue.Queues
	Roster *Roster
	Tasks  Tasks
	Finder *placement.Finder

	// connects maps the IDs of recent connect orders to their results, which are nil while they run.
	connects *lru.Cache // string → *atomic.Pointer[agentv1alpha1.ConnectResult]
}

// execute handles any order but a response. It returns false if a new report must follow, which is
// the case for Welcome, the settings, the directory and unknown orders. Calls must not overlap.
func (o *Orders) execute(ctx context.Context, order *agentv1alpha1.ProxyOrder, send func(*agentv1alpha1.ProxyMessage)) bool {
	switch order := order.GetOrder().(type) {
	case *agentv1alpha1.ProxyOrder_Connect:
		o.handleConnect(ctx, order.Connect, send)
	case *agentv1alpha1.ProxyOrder_MakeWay:
		o.handleEviction(ctx, order.MakeWay, send)
	case *agentv1alpha1.ProxyOrder_Errand:
		o.handleRelayed(ctx, order.Errand, send)
	case *agentv1alpha1.ProxyOrder_JoinRules:
		o.Store.SetRules(order.JoinRules)
	case *agentv1alpha1.ProxyOrder_Queues:
		o.Queues.Apply(order.Queues)
	case *agentv1alpha1.ProxyOrder_Settings:
		o.Store.SetSettings(order.Settings)
		return false
	case *agentv1alpha1.ProxyOrder_Directory:
		o.Store.Apply(order.Directory)
		return false
	default:
		return false
	}
	return true
}

// handleEviction is called when a player logs in at another proxy. It reports to the manager
// whether this proxy has a session of the same player, and evicts that session if the order's
// precedence allows it. Logins that the manager has not confirmed yet are ignored, because the
// manager itself chooses between them.
func (o *Orders) handleEviction(ctx context.Context, order *agentv1alpha1.MakeWay, send func(*agentv1alpha1.ProxyMessage)) {
	respond := func(way agentv1alpha1.Way, name string) {
		result := &agentv1alpha1.MakeWayResult{Id: order.GetId(), Way: way, Name: name}
		send(&agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_MakeWayResult{MakeWayResult: result}})
	}
	older := o.Roster.FindConfirmed(order.GetPlayer())
	if older == nil {
		respond(agentv1alpha1.Way_WAY_FREE, "")
		return
	}
	respond(agentv1alpha1.Way_WAY_TRYING, "")
	go func() {
		ctx, cancel := context.WithTimeout(ctx, EvictionTimeout)
		defer cancel()
		if order.GetUpstreamSwitch() != nil {
			send(switchResult(order.GetId(), offerSwitch(ctx, older, order.GetPlayer(), order.GetUpstreamSwitch())))
			return
		}
		if !o.Roster.Evict(ctx, older, order.GetPrecedence()) {
			respond(agentv1alpha1.Way_WAY_TAKEN, older.Profile().Name)
			return
		}
		respond(agentv1alpha1.Way_WAY_FREE, "")
	}()
}

// handleConnect executes an order to move a player at most once, and sends its result. A slow switch is
// reported as unfinished and continues. The sender learns its end by repeating the order.
func (o *Orders) handleConnect(ctx context.Context, order *agentv1alpha1.ConnectOrder, send func(*agentv1alpha1.ProxyMessage)) {
	respond := func(result *agentv1alpha1.ConnectResult) {
		send(&agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_ConnectResult{ConnectResult: result}})
	}
	if o.connects == nil {
		o.connects = lru.New(maxConnectResults)
	}
	if known, repeated := o.connects.Get(order.GetId()); repeated {
		if result := known.(*atomic.Pointer[agentv1alpha1.ConnectResult]).Load(); result != nil {
			respond(result)
		}
		return
	}
	stored := &atomic.Pointer[agentv1alpha1.ConnectResult]{}
	o.connects.Add(order.GetId(), stored)
	finish := func(result *agentv1alpha1.ConnectResult) {
		slow := time.AfterFunc(ConnectTimeout, func() {
			unfinished := &agentv1alpha1.ConnectResult{Id: order.GetId(), Verdict: agentv1alpha1.Verdict_VERDICT_FAILED, Detail: unfinishedSwitch}
			if stored.CompareAndSwap(nil, unfinished) {
				respond(unfinished)
			}
		})
		defer slow.Stop()
		result.Verdict, result.Detail = o.connect(ctx, order)
	}
	if order.GetParty() != nil {
		finish = o.beginPartyStep(ctx, order)
	}
	go func() {
		result := &agentv1alpha1.ConnectResult{Id: order.GetId()}
		finish(result)
		if stored.Swap(result) == nil {
			respond(result)
		}
	}()
}

// connect moves a player to the order's target, if the player is still on the server that the order
// names as the source. It returns the result and its detail.
func (o *Orders) connect(ctx context.Context, order *agentv1alpha1.ConnectOrder) (agentv1alpha1.Verdict, string) {
	p := o.Roster.Find(&agentv1alpha1.Player{Uuid: order.GetPlayer().GetUuid()})
	if p == nil || p.Server() != order.GetFrom() {
		return agentv1alpha1.Verdict_VERDICT_NOT_FOUND, "the player is no longer on " + order.GetFrom()
	}
	var err error
	switch {
	case len(order.GetLabels()) > 0:
		err = p.SwitchByLabels(ctx, order.GetTo(), order.GetLabels())
	case order.GetSkipQueue():
		err = p.SwitchPastQueue(ctx, order.GetTo())
	default:
		err = p.Switch(ctx, order.GetTo())
	}
	if _, refused := errors.AsType[*player.SwitchError](err); refused {
		return agentv1alpha1.Verdict_VERDICT_REFUSED, err.Error()
	}
	if _, waiting := errors.AsType[*player.WaitingError](err); waiting {
		// DONE would mean that the player has arrived, and REFUSED that the player stays.
		return agentv1alpha1.Verdict_VERDICT_FAILED, err.Error()
	}
	if err != nil {
		return agentv1alpha1.Verdict_VERDICT_FAILED, fmt.Sprintf("%s: %v", unfinishedSwitch, err)
	}
	return agentv1alpha1.Verdict_VERDICT_DONE, ""
}
