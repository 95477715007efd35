// SPDX-License-Identifier: Apache-2.0

package ui

import (
	"cmp"
	"context"
	"maps"
	"net/url"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/overview"
	"github.com/spawnery/spawnery-operator/internal/cli/players"
	"github.com/spawnery/spawnery-operator/internal/manager/joinrules"
)

// listedWaiting is the number of names that a queue shows.
const listedWaiting = 20

type playersData struct {
	Access access
	Known  bool
	// Failure says why the list is empty or incomplete.
	Failure string
	Search  string
	// Server limits the list to the players on one server.
	Server string
	Page   paged[players.Player]
	Rows   []playerRow
	Queues []*queue
}

type playerRow struct {
	players.Player
	Actions toolbar
}

// queue holds the players who wait for a group. A proxy does not report their order.
type queue struct {
	Group string
	// Ordered is true if a JoinRule of the type Queue applies.
	Ordered bool
	Waiting int
	Names   []string
}

func (c *console) playersPage(s *snapshot, query url.Values) page {
	data := playersData{Access: c.check("", mayAskPods...), Search: query.Get("q"), Server: query.Get("server")}
	var online answer[[]players.Player]
	if data.Access.Granted() {
		online = c.online.get(struct{}{}, func(ctx context.Context) ([]players.Player, error) { return players.Online(ctx, c.api) })
	}
	if data.Known = online.Known; online.Err != nil {
		data.Failure = c.explain(online.Err.Error())
	}
	listed := online.Value
	if data.Server == "" {
		data.Queues = queuesOf(online.Value, s.rules())
	} else {
		listed = playersOnServer(online.Value, data.Server)
	}
	data.Page = paginate(listed, func(p *players.Player) []string {
		return []string{p.Name, p.UUID, p.Server, p.Group, p.WaitingFor, p.Proxy}
	}, query, "page")
	network := s.networkFlag(s.acceptedNetwork())
	for _, p := range data.Page.Items {
		t := target{kindPlayer, p.Name}
		data.Rows = append(data.Rows, playerRow{p, toolbar{c.button("send", t), c.button("ban", t, append([]string{"--uuid", p.UUID}, network...)...)}})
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

func queuesOf(online []players.Player, rules []*v1alpha1.JoinRule) []*queue {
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
		if queues[group].Waiting++; queues[group].Waiting <= listedWaiting {
			queues[group].Names = append(queues[group].Names, online[i].Name)
		}
	}
	return slices.SortedFunc(maps.Values(queues), func(a, b *queue) int { return cmp.Compare(a.Group, b.Group) })
}

type rulesData struct {
	// Omitted says why the rules cannot be listed.
	Omitted       string
	Search        string
	Actions       toolbar
	AllowlistOnly bool
	Bans, Allowed paged[ruleRow]
	// Lifting holds one button for the note on a missing permission.
	Lifting toolbar
	// Fixed is true if a listed ban has no button.
	Fixed bool
}

type ruleRow struct {
	Rule    *v1alpha1.JoinRule
	Entries []string
	// Lift is nil for a rule that no command may delete.
	Lift *button
}

// Until returns nil for a rule that does not expire.
func (r ruleRow) Until() *metav1.Time { return r.Rule.Spec.ExpiresAt }

func (c *console) rulesPage(s *snapshot, query url.Values) page {
	data := rulesData{Search: query.Get("q")}
	data.Actions = toolbar{c.button("ban", target{Kind: kindPlayer}, s.networkFlag(s.acceptedNetwork())...)}
	data.Actions[0].Label = "Ban a player"
	if err := c.mirror.Omitted(overview.KindJoinRule); err != nil {
		data.Omitted = c.explain(err.Error())
	}
	rules := s.rules()
	slices.SortFunc(rules, func(a, b *v1alpha1.JoinRule) int {
		return cmp.Or(b.CreationTimestamp.Compare(a.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	})
	rows := map[v1alpha1.JoinRuleType][]ruleRow{}
	for _, rule := range rules {
		kind := joinrules.Kind(&rule.Spec)
		if kind == v1alpha1.JoinRuleBanAddress {
			kind = v1alpha1.JoinRuleBan
		}
		rows[kind] = append(rows[kind], rowsOf(rule)...)
		data.AllowlistOnly = data.AllowlistOnly || kind == v1alpha1.JoinRuleAllowlistOnly
	}
	texts := func(row *ruleRow) []string {
		return append([]string{row.Rule.Name, row.Rule.Spec.Reason}, row.Entries...)
	}
	data.Bans, data.Allowed = paginate(rows[v1alpha1.JoinRuleBan], texts, query, "bans"), paginate(rows[v1alpha1.JoinRuleAllow], texts, query, "allowed")
	for i := range data.Bans.Items {
		if row := &data.Bans.Items[i]; joinrules.FromCommand(row.Rule) && row.Rule.Spec.Type != v1alpha1.JoinRuleBanAddress {
			row.Lift = new(c.button("unban", target{kindPlayer, row.Entries[0]}, s.networkFlag(row.Rule.Spec.NetworkRef.Name)...))
			data.Lifting = toolbar{*row.Lift}
		} else {
			data.Fixed = true
		}
	}
	return page{Title: "Bans and allowlist", Template: "rules", Link: "rules", Data: data}
}

// rowsOf returns a row for each player of a rule. A rule from a command lists the names and the UUID of one player.
func rowsOf(rule *v1alpha1.JoinRule) []ruleRow {
	entries, size := joinrules.Entries(&rule.Spec), 1
	if joinrules.FromCommand(rule) {
		size = max(1, len(entries))
	}
	var rows []ruleRow
	for chunk := range slices.Chunk(entries, size) {
		rows = append(rows, ruleRow{Rule: rule, Entries: chunk})
	}
	return rows
}
