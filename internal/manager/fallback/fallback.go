// SPDX-License-Identifier: Apache-2.0

// Package fallback predicts whether the players of a drained server find a seat. It builds the directory
// that the proxies receive, and asks their own access decision and routing.
package fallback

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/clock"
	"k8s.io/utils/ptr"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/manager/listing"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/objects/joinrules"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/entrance"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
	"github.com/spawnery/spawnery-operator/internal/players/routing"
)

// maxLimits is the number of groups that Explain names.
const maxLimits = 5

// Objects are the objects of one Network.
type Objects struct {
	Proxies   []v1alpha1.ProxyGroup
	Groups    []v1alpha1.ServerGroup
	Servers   []v1alpha1.Server
	Externals []v1alpha1.ExternalServer
	Rules     []v1alpha1.JoinRule
}

// Outlook is what the players of one ProxyGroup find when they must leave a server.
type Outlook struct {
	ProxyGroup string
	// FreeSeats counts the seats on running servers whose player count is known.
	FreeSeats int
	// Limits says for each fallback group why it takes no more players, and what helps.
	Limits []string
}

// Predictor answers for a player who has no permissions.
type Predictor struct {
	proxies []v1alpha1.ProxyGroup
	rules   entrance.Rules
}

// New gives the objects to the code of a proxy.
func New(objects Objects, clk clock.PassiveClock) Predictor {
	store := directory.NewStore()
	store.Apply(objects.directory())
	rules, _ := joinrules.Build(objects.Rules)
	store.SetRules(rules)
	return Predictor{objects.Proxies, entrance.Rules{View: store.View(), Grants: &permissions.Checker{Network: store, Clock: clk}, Clock: clk}}
}

// directory leaves out the servers whose seats are not certain: those without a player count, and those
// whose status does not show their retirement or deletion yet.
func (o Objects) directory() *agentv1alpha1.Directory {
	listed, groups := &sessions.Directory{}, map[string]*v1alpha1.ServerGroup{}
	for i := range o.Groups {
		groups[o.Groups[i].Name] = &o.Groups[i]
		entry := listing.Group(&o.Groups[i])
		entry.GameAuthenticates = listing.GameAuthenticates(&o.Groups[i], o.findServer)
		listed.Groups = append(listed.Groups, entry)
	}
	for i := range o.Servers {
		if server := &o.Servers[i]; server.Status.Players != nil && server.DeletionTimestamp == nil && server.Spec.RetireReason == v1alpha1.RetireNone {
			listed.Servers = append(listed.Servers, entryOf(server, groups[server.Spec.GroupRef.Name]))
		}
	}
	for i := range o.Externals {
		external := &o.Externals[i]
		if (observe.Neighbours{Groups: o.Groups}).RivalOf(external).Holds {
			continue
		}
		listing.AddExternal(listed, external)
		if external.Status.Players != nil && apimeta.IsStatusConditionTrue(external.Status.Conditions, v1alpha1.ConditionReady) {
			listed.Servers = append(listed.Servers, &agentv1alpha1.DirectoryServer{
				Name: naming.ExternalName(external.Name), Group: external.Name, Door: agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN,
				Slots: external.Spec.MaxPlayers, Players: external.Status.Players,
			})
		}
	}
	return &agentv1alpha1.Directory{Full: true, Groups: listed.Groups, Servers: listed.Servers}
}

func (o Objects) findServer(name string) *v1alpha1.Server {
	if at := slices.IndexFunc(o.Servers, func(server v1alpha1.Server) bool { return server.Name == name }); at >= 0 {
		return &o.Servers[at]
	}
	return nil
}

// entryOf adds what the agent decides to a server's entry. The group is nil if it was deleted.
func entryOf(server *v1alpha1.Server, group *v1alpha1.ServerGroup) *agentv1alpha1.DirectoryServer {
	entry := listing.Server(server, group)
	entry.Players = server.Status.Players
	if group != nil && ptr.Deref(group.Spec.EnforcePlayableSlots, false) {
		entry.Slots = entry.GetPlayableSlots()
	}
	return entry
}

// Leaving returns an Outlook for each ProxyGroup. The status of a server does not show which
// proxies its players use.
func (p Predictor) Leaving(server *v1alpha1.Server) []Outlook {
	var outlooks []Outlook
	for i := range p.proxies {
		outlooks = append(outlooks, p.outlook(&p.proxies[i], server.Name))
	}
	slices.SortFunc(outlooks, func(a, b Outlook) int { return strings.Compare(a.ProxyGroup, b.ProxyGroup) })
	return outlooks
}

func (p Predictor) outlook(proxies *v1alpha1.ProxyGroup, leaving string) Outlook {
	outlook := Outlook{ProxyGroup: proxies.Name}
	request := routing.Request{Kind: routing.ByNeed, Exclude: []string{leaving}}
	for _, name := range proxies.Spec.Routing.FallbackGroups {
		obstacle := p.obstacle(proxies, name)
		if obstacle == "" {
			request.Groups = append(request.Groups, p.forRouting(name))
		}
		outlook.Limits = append(outlook.Limits, cmp.Or(obstacle, p.sizeLimit(name)))
	}
	outlook.FreeSeats = routing.FreeSeats(request)
	return outlook
}

func (p Predictor) forRouting(name string) routing.Group {
	group := routing.Group{Name: name}
	for _, server := range p.rules.View.Servers(name) {
		if directory.Joinable(server) {
			group.Servers = append(group.Servers, directory.ForRouting(server))
		}
	}
	return group
}

// obstacle says why the proxies do not try a group, or returns "".
func (p Predictor) obstacle(proxies *v1alpha1.ProxyGroup, name string) string {
	if !proxies.Spec.Routing.Allows(name) {
		return fmt.Sprintf("%s is not in routing.allowedGroups of %s", name, proxies.Name)
	}
	switch p.rules.Decide(permissions.Player{}, name, "").Obstacle {
	case entrance.Maintenance:
		return fmt.Sprintf("%s is under maintenance (to end it: kubectl spawnery maintenance off %s -n %s)", name, name, proxies.Namespace)
	case entrance.NoPermission, entrance.Unchecked:
		return fmt.Sprintf("%s admits only players with the permission %s", name, p.rules.View.Group(name).GetJoinPermission().GetNode())
	case entrance.NoWorldNamed, entrance.NotMember:
		return name + " has only private worlds"
	case entrance.GameAuthenticates:
		return name + " authenticates players itself (server.authentication: Game)"
	case entrance.None:
	}
	return ""
}

// sizeLimit says what limits the seats of a group that the proxies try.
func (p Predictor) sizeLimit(name string) string {
	view := p.rules.View
	switch group := view.Group(name); {
	case group == nil:
		return name + " is not a group of this Network"
	case group.Pinned != nil:
		return fmt.Sprintf("%s is pinned to %s", name, english.Plural(int(group.GetPinned()), "server", ""))
	case view.AllStopped(name):
		return "all worlds of " + name + " are stopped"
	case group.GetTrouble() != "" && group.GetType() == sessions.TypeExternal:
		return "the ExternalServer " + name + " is not Ready"
	case group.GetType() == string(v1alpha1.GroupEphemeral):
		return fmt.Sprintf("%s can grow to %s (scaling.maxReplicas)", name, english.Plural(int(group.GetMaxServers()), "server", ""))
	}
	return name + " does not scale with its player count"
}

// Explain joins the limits of some outlooks, and names each once.
func Explain(outlooks ...Outlook) string {
	var limits []string
	for _, outlook := range outlooks {
		for _, limit := range outlook.Limits {
			if !slices.Contains(limits, limit) {
				limits = append(limits, limit)
			}
		}
	}
	return cmp.Or(shorten.Join(limits, maxLimits), "no ProxyGroup has a fallback group")
}
