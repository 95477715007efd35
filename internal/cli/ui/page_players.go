// SPDX-License-Identifier: Apache-2.0

package ui

import (
	"cmp"
	"context"
	"maps"
	"math"
	"net/url"
	"slices"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/players"
)

// listedWaiting is the number of names that a queue shows.
const listedWaiting = 20

type playersData struct {
	Access access
	Known  bool
	// Failure says why the list is empty or incomplete.
	Failure string
	Search  string
	// Server limits the list to the players on one server, and Queue to those who wait for a group.
	Server, Queue string
	Page          paged[players.Player]
	Rows          []playerRow
	Queues        []*queue
	// OnlyDirect is true if there is no proxy to ask.
	OnlyDirect bool
	Direct     []directWorld
	Actions    toolbar
}

type playerRow struct {
	players.Player
	Actions toolbar
}

// queue holds the players who wait for a group.
type queue struct {
	Group string
	// Ordered is true if a JoinRule of the type Queue applies.
	Ordered bool
	// Waiting is in the order of the queue. Players without a position come last.
	Waiting []players.Player
}

// Head returns the players that the list of all queues names.
func (q *queue) Head() []players.Player { return q.Waiting[:min(len(q.Waiting), listedWaiting)] }

func (c *console) playersPage(s *snapshot, query url.Values) page {
	data := playersData{Access: c.check("", mayAskPods...), Search: query.Get("q"), Server: query.Get("server"), Queue: query.Get("queue")}
	if data.OnlyDirect = s.onlyDirect(); data.Queue == "" {
		data.Direct = c.directPlayers(s, data.Server)
	}
	var online answer[[]players.Player]
	if data.Access.Granted() && !data.OnlyDirect {
		online = c.online.get(struct{}{}, func(ctx context.Context) ([]players.Player, error) { return players.Online(ctx, c.api) })
	}
	if data.Known = online.Known; online.Err != nil {
		data.Failure = c.explain(online.Err.Error())
	}
	listed := online.Value
	switch {
	case data.Queue != "":
		listed = cmp.Or(queuesOf(online.Value, nil)[data.Queue], &queue{}).Waiting
	case data.Server != "":
		listed = playersOnServer(online.Value, data.Server)
	default:
		data.Queues = slices.SortedFunc(maps.Values(queuesOf(online.Value, s.rules())), func(a, b *queue) int { return cmp.Compare(a.Group, b.Group) })
	}
	data.Page = paginate(listed, func(p *players.Player) []string {
		return []string{p.Name, p.UUID, p.Server, p.Group, p.WaitingFor, p.Proxy}
	}, query, "page")
	data.Actions = toolbar{c.button("announce", target{kindNetwork, s.acceptedNetwork()})}
	network := s.networkFlag(s.acceptedNetwork())
	for _, p := range data.Page.Items {
		t := target{kindPlayer, p.Name}
		data.Rows = append(data.Rows, playerRow{p, toolbar{c.button("send", t), c.button("kick", t), c.button("ban", t, append([]string{"--uuid", p.UUID}, network...)...)}})
	}
	return page{Title: "Players", Template: "players", Link: "players", Data: data}
}

func playersOnServer(online []players.Player, server string) []players.Player {
	var found []players.Player
	for i := range online {
		if online[i].Uses(server) {
			found = append(found, online[i])
		}
	}
	return found
}

// queuesOf returns the queues by their groups.
func queuesOf(online []players.Player, rules []*v1alpha1.JoinRule) map[string]*queue {
	queues := map[string]*queue{}
	for _, rule := range rules {
		if rule.Spec.Type == v1alpha1.JoinRuleQueue {
			queues[rule.Spec.GroupRef.Name] = &queue{Group: rule.Spec.GroupRef.Name, Ordered: true}
		}
	}
	for i := range online {
		group := online[i].WaitingFor
		if group == "" {
			continue
		}
		if queues[group] == nil {
			queues[group] = &queue{Group: group}
		}
		queues[group].Waiting = append(queues[group].Waiting, online[i])
	}
	for _, q := range queues {
		slices.SortStableFunc(q.Waiting, func(a, b players.Player) int {
			return cmp.Compare(cmp.Or(a.QueuePosition, math.MaxInt), cmp.Or(b.QueuePosition, math.MaxInt))
		})
	}
	return queues
}
