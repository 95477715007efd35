// SPDX-License-Identifier: Apache-2.0

package ui

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strconv"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/overview"
	"github.com/spawnery/spawnery-operator/internal/cli/why"
)

// A chart marks at most chartEvents events, and a page lists listedEvents.
const (
	chartEvents  = 100
	listedEvents = 8
)

// subject is what the pages of groups, worlds and servers share.
type subject struct {
	tile
	Kind string
	// Parent is the group of a server or a world.
	Parent  string
	Actions toolbar

	Why      *why.Explanation
	Problems []problem
	// Events holds the newest first.
	Events      answer[[]why.Event]
	EventAccess access
	// CrashAccess is the access to the games' own lines in Why.Crashes.
	CrashAccess access
}

// explainObject fills in Why, Problems and Events. It returns more events than Events holds.
func (c *console) explainObject(s *snapshot, about *subject, kind cluster.Kind, object client.Object) []why.Event {
	if about.Why = why.Explain(&s.objects, kind, object, s.now, c.hints); about.Why != nil {
		about.Problems = problemsOf(about.Why.Problems)
		c.addCrashLines(about)
	}
	if about.EventAccess = c.check("", mayListEvents); !about.EventAccess.Granted() {
		return nil
	}
	// A world without a Server has no UID.
	about.Events = c.events.get(cmp.Or(object.GetUID(), types.UID(object.GetName())), func(ctx context.Context) ([]why.Event, error) {
		events, err := why.ReadEvents(ctx, c.api, object, chartEvents)
		slices.Reverse(events)
		for i := range events {
			events[i].Message = c.explain(events[i].Message)
		}
		return events, err
	})
	all := about.Events.Value
	about.Events.Value = all[:min(len(all), listedEvents)]
	return all
}

func (c *console) addCrashLines(about *subject) {
	if len(about.Why.Crashes) == 0 {
		return
	}
	if about.CrashAccess = c.check("", mayReadCrashes); about.CrashAccess.Granted() {
		lines := c.crashes.get(c.api.Namespace, func(ctx context.Context) (map[string]string, error) {
			return why.ReadCrashLines(ctx, c.api, c.api.Namespace)
		})
		about.Why.AddCrashLines(lines.Value, lines.Err)
	}
}

type groupData struct {
	subject
	Chart   chart
	Rollout *rollout
	// External is true for an ExternalServer, which players use like a group of one server.
	External bool
	// Log is only for a ProxyGroup.
	Log *logView

	// The rest is only for a ServerGroup.
	Group   *overview.ServerGroup
	Boosts  []boostRow
	Members paged[tile]
	Now     time.Time
	Search  string
}

type boostRow struct {
	*overview.Boost
	End button
}

type rollout struct {
	Message string
	// Updated is nil for proxies, whose status has no such count.
	Updated *bar
}

func rolloutOf(conditions []metav1.Condition, updated *bar) *rollout {
	return &rollout{apimeta.FindStatusCondition(conditions, v1alpha1.ConditionProgressing).Message, updated}
}

func (c *console) groupPage(s *snapshot, query url.Values) page {
	name := query.Get("name")
	object := named(s.objects.ServerGroups.Items, name)
	if object == nil {
		return c.externalOr(s, query, missing("ServerGroup", name))
	}
	group := s.group(name)
	data := groupData{
		tile: s.groupTile(group), Kind: string(group.Type) + " group", Actions: c.groupActions(s, object, group),
		Group: group, Search: query.Get("q"), Now: s.now,
	}
	if group.Software != nil {
		data.Notes += "; software: " + group.Software.Describe(s.now)
	}
	samples, boosts := c.history.of(target{cluster.ServerGroup, name})
	data.Chart = newChart(samples, boosts, c.explainObject(s, &data.subject, cluster.ServerGroup, object), s.now)
	if group.RollingOut || group.RolloutWait != "" {
		data.Rollout = rolloutOf(object.Status.Conditions, &bar{object.Status.UpdatedReplicas, object.Status.Replicas})
	}
	for i := range group.Boosts {
		data.Boosts = append(data.Boosts, boostRow{&group.Boosts[i], c.button("unboost", target{cluster.ScaleBoost, group.Boosts[i].Name})})
	}
	data.Members = paginate(membersOf(group), (*tile).texts, query, "page")
	return page{Title: name, Template: "group", Link: data.Link, Data: data}
}

func (c *console) groupActions(s *snapshot, object *v1alpha1.ServerGroup, group *overview.ServerGroup) toolbar {
	t := target{cluster.ServerGroup, group.Name}
	var buttons toolbar
	if object.IsEphemeral() {
		// A pin starts at the present size.
		buttons = toolbar{c.button("boost", t), c.button("pin", t, "servers", strconv.Itoa(int(ptr.Deref(group.Replicas, 1))))}
	}
	if object.Sleeps() {
		buttons = append(buttons, c.button("wake", t))
	}
	if group.Backups != nil {
		buttons = append(buttons, c.button("backup", t))
	}
	buttons = append(buttons, c.button("restart-group", t))
	if group.Maintenance {
		return append(buttons, c.button("open", t, s.networkFlag(object.Spec.NetworkRef.Name)...))
	}
	return append(buttons, c.button("close-group", t))
}

func (c *console) proxiesPage(s *snapshot, query url.Values) page {
	name := query.Get("name")
	object := named(s.objects.ProxyGroups.Items, name)
	if object == nil {
		return missing("ProxyGroup", name)
	}
	group, t := s.proxyGroup(name), target{cluster.ProxyGroup, name}
	data := groupData{tile: s.proxiesTile(group, object), Kind: "Proxy group", Actions: toolbar{c.button("restart-proxies", t)}}
	samples, _ := c.history.of(t)
	data.Chart = newChart(samples, nil, c.explainObject(s, &data.subject, cluster.ProxyGroup, object), s.now)
	data.Chart.Unit, data.Log = "proxies", c.logView(chooseLog(cluster.ProxyGroup, query))
	if group.RollingOut {
		data.Rollout = rolloutOf(object.Status.Conditions, nil)
	}
	return page{Title: name, Template: "group", Link: data.Link, Data: data}
}

func (c *console) externalPage(s *snapshot, query url.Values) page {
	return c.externalOr(s, query, missing("ExternalServer", query.Get("name")))
}

// externalOr returns the page of an ExternalServer if one has the name. Proxies report it as a player's
// server and group, so those links lead here too.
func (c *console) externalOr(s *snapshot, query url.Values, otherwise page) page {
	name := query.Get("name")
	object := named(s.objects.Externals.Items, name)
	if object == nil {
		return otherwise
	}
	external, t := s.external(name), target{cluster.ExternalServer, name}
	data := groupData{tile: externalTile(*external), Kind: "External server", Actions: toolbar{c.button("close-external", t)}, External: true}
	if external.Maintenance {
		data.Actions = toolbar{c.button("open", t, s.networkFlag(object.Spec.NetworkRef.Name)...)}
	}
	samples, _ := c.history.of(t)
	data.Chart = newChart(samples, nil, c.explainObject(s, &data.subject, cluster.ExternalServer, object), s.now)
	return page{Title: name, Template: "group", Link: data.Link, Data: data}
}
