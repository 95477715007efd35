// SPDX-License-Identifier: Apache-2.0

package fleet

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"golang.org/x/sync/errgroup"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
)

// maxTasks limits the number of queued tasks. The same limit applies separately to running tasks.
const maxTasks = 256

// Tasks queues the requests of plugins that may block, from this proxy's servers and from other proxies.
type Tasks chan func(context.Context)

// NewTasks returns an empty queue.
func NewTasks() Tasks { return make(Tasks, maxTasks) }

// Add queues a task. It returns false if the queue is full.
func (t Tasks) Add(task func(context.Context)) bool {
	select {
	case t <- task:
		return true
	default:
		return false
	}
}

// RunTasks runs queued tasks until ctx ends.
func (o *Orders) RunTasks(ctx context.Context) {
	var running errgroup.Group
	running.SetLimit(maxTasks)
	for {
		select {
		case <-ctx.Done():
			return
		case task := <-o.Tasks:
			running.Go(func() error {
				defer o.OnPanic.Recover()
				task(ctx)
				return nil
			})
		}
	}
}

var (
	errPlayerNotFound = errors.New("the player is not on this proxy")
	errNoCarrier      = errors.New("the plugin message must be sent over a player's connection, but no such connection is available")
)

// handleRelayed executes a request from another proxy or from the manager, and sends the response.
func (o *Orders) handleRelayed(ctx context.Context, request *agentv1alpha1.RelayRequest, send func(*agentv1alpha1.ProxyMessage)) {
	respond := func(response *agentv1alpha1.RelayResponse) {
		response.Id = request.GetId()
		send(&agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_RelayResponse{RelayResponse: response}})
	}
	task := func(ctx context.Context) { respond(o.Roster.Execute(ctx, request)) }
	switch {
	case request.GetSendPlayer() == nil && request.GetDisconnectPlayer() == nil:
		// All requests other than SendPlayer and DisconnectPlayer finish without blocking. They run
		// inline, because plugins rely on their order.
		task(ctx)
	case !o.Tasks.Add(task):
		respond(&agentv1alpha1.RelayResponse{Result: agentv1alpha1.Result_RESULT_TOO_OFTEN, Detail: "the task queue of this proxy is full"})
	}
}

// Execute carries out a request for this proxy's players. It comes from the channel or from the admin socket.
func (r *Roster) Execute(ctx context.Context, request *agentv1alpha1.RelayRequest) *agentv1alpha1.RelayResponse {
	response := &agentv1alpha1.RelayResponse{Result: agentv1alpha1.Result_RESULT_DONE}
	switch err := r.executeRelayed(ctx, request, response); {
	case err == nil:
	case errors.Is(err, errPlayerNotFound), errors.Is(err, errNoCarrier):
		response.Result, response.Detail = agentv1alpha1.Result_RESULT_NOT_FOUND, err.Error()
	case errors.Is(err, protocol.ErrMalformed):
		response.Result, response.Detail = agentv1alpha1.Result_RESULT_MALFORMED, err.Error()
	default:
		response.Result, response.Detail = agentv1alpha1.Result_RESULT_REFUSED, err.Error()
	}
	return response
}

// executeRelayed executes a relayed request. For FindPlayer and for an announcement, it completes result.
func (r *Roster) executeRelayed(ctx context.Context, request *agentv1alpha1.RelayRequest, result *agentv1alpha1.RelayResponse) error {
	switch body := request.GetRequest().(type) {
	case *agentv1alpha1.RelayRequest_FindPlayer:
		return r.withPlayer(body.FindPlayer.GetPlayer(), func(p *player.Player) error {
			result.Address = p.RemoteAddr().String()
			return nil
		})
	case *agentv1alpha1.RelayRequest_SendPlayer:
		return r.withPlayer(body.SendPlayer.GetPlayer(), func(p *player.Player) error { return SendPlayer(ctx, p, body.SendPlayer.GetTo()) })
	case *agentv1alpha1.RelayRequest_TellPlayers:
		return r.tell(body.TellPlayers, result)
	case *agentv1alpha1.RelayRequest_PluginPayload:
		if !r.Deliver(body.PluginPayload) {
			return errNoCarrier
		}
		return nil
	case *agentv1alpha1.RelayRequest_DisconnectPlayer:
		return r.withPlayer(body.DisconnectPlayer.GetPlayer(), func(p *player.Player) error {
			reason, err := protocol.ParseTextJSON(body.DisconnectPlayer.GetReason())
			if err != nil {
				return err
			}
			return p.Kick(reason)
		})
	}
	return fmt.Errorf("%w: this proxy does not support the request", protocol.ErrMalformed)
}

func (r *Roster) withPlayer(ref *agentv1alpha1.Player, do func(*player.Player) error) error {
	if p := r.Find(ref); p != nil {
		return do(p)
	}
	return errPlayerNotFound
}

func (r *Roster) tell(body *agentv1alpha1.TellPlayers, result *agentv1alpha1.RelayResponse) error {
	line, err := protocol.ParseTextJSON(body.GetText())
	if err != nil {
		return err
	}
	if body.GetAnnouncement() {
		players := r.All()
		for _, p := range players {
			if !p.Announce(line) {
				result.Missed = append(result.Missed, p.Profile().Name)
			}
		}
		result.Reached = new(int32(len(players) - len(result.GetMissed())))
		return nil
	}
	if body.GetPlayer() == nil {
		r.Broadcast(line)
		return nil
	}
	return r.withPlayer(body.GetPlayer(), func(p *player.Player) error { p.QueueChat(line); return nil })
}

// SendPlayer moves a player of this proxy to a server or group, for a plugin. If the switch is
// refused, it shows the reason in the player's chat. A wait for a sleeping group counts as success.
// So does an unknown name behind Velocity, which may know it.
func SendPlayer(ctx context.Context, p *player.Player, to string) error {
	if p.ConnectUpstream(to) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, ConnectTimeout)
	defer cancel()
	err := p.Switch(ctx, strings.ToLower(to))
	if refused, ok := errors.AsType[*player.SwitchError](err); ok {
		p.QueueChat(refused.Reason)
	}
	if _, waiting := errors.AsType[*player.WaitingError](err); waiting {
		return nil
	}
	return err
}
