// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// scope is the part of a network that a proxy may see and reach. The manager enforces it in what it
// sends and accepts, so it holds for proxies of every version. A scope can be used without the lock.
type scope struct {
	// groups is empty if all groups are allowed.
	groups    []string
	directory *directory
}

func (p *proxy) scope() scope { return p.store.scopeOf(p.pod) }

// noGroups is the list of an outdated proxy. No group can have this name.
var noGroups = []string{"(none)"}

func (s *Store) scopeOf(pod ProxyPod) scope {
	if pod.Outdated {
		pod.AllowedGroups = noGroups
	}
	return scope{groups: pod.AllowedGroups, directory: s.networks[pod.network()].directory}
}

// SetAllowedGroups limits a proxy to some groups. An empty list lifts the limit. It may be
// called before the proxy connects. The caller must not modify groups afterwards.
func (s *Store) SetAllowedGroups(uid types.UID, groups []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.getOrCreateProxy(uid)
	p.hasAllowedGroups = true
	if !slices.Equal(p.pod.AllowedGroups, groups) {
		p.pod.AllowedGroups, p.scopeChanged = groups, true
		p.notify()
	}
}

func (c scope) limited() bool { return len(c.groups) > 0 }

func (c scope) hasGroup(name string) bool { return !c.limited() || slices.Contains(c.groups, name) }

func (c scope) hasServer(name string) bool {
	return !c.limited() || c.hasGroup(c.directory.entry(name).GetGroup())
}

// excludes reports whether a name is not that of an allowed group, or of one of its servers or
// worlds. It is true for an unknown name too, so that no response tells the two apart. For
// GROUP/TITLE, only the group counts, because the world may have been assigned a moment ago.
func (c scope) excludes(name string) bool {
	if group, _, _ := strings.Cut(name, "/"); c.hasGroup(group) || c.hasServer(name) {
		return false
	}
	return c.directory == nil || !slices.ContainsFunc(c.directory.groups, func(group *agentv1alpha1.DirectoryGroup) bool {
		return c.hasGroup(group.GetName()) && hasWorld(group, name)
	})
}

// hides reports whether a player is on a server outside the scope.
func (c scope) hides(entry *rosterEntry) bool {
	return entry.server != nil && !c.hasServer(entry.server.name)
}

// filterPlayers removes the players on servers outside the scope from a list that the caller owns.
func (c scope) filterPlayers(list []*agentv1alpha1.RosterEntry) []*agentv1alpha1.RosterEntry {
	for _, entry := range list {
		if !c.hasServer(entry.GetDestination()) {
			entry.Destination = ""
		}
	}
	return slices.DeleteFunc(list, func(entry *agentv1alpha1.RosterEntry) bool {
		return entry.GetServer() != "" && !c.hasServer(entry.GetServer())
	})
}

// filterWaiting drops the demand for other groups, which would start their servers or wake their worlds.
func (c scope) filterWaiting(waiting []*agentv1alpha1.WaitingPlayers) []*agentv1alpha1.WaitingPlayers {
	if !c.limited() {
		return waiting
	}
	return keep(waiting, func(held *agentv1alpha1.WaitingPlayers) bool { return c.hasGroup(held.GetGroup()) })
}

// refuseCloud returns the response to a /cloud request that names something outside the scope, or nil.
func (c scope) refuseCloud(request *agentv1alpha1.CommandRequest) *agentv1alpha1.CommandResponse {
	groups := []string{
		request.GetScaleGroup().GetGroup(), request.GetStartServers().GetGroup(), request.GetResetGroup().GetGroup(),
		request.GetStopBoosts().GetGroup(), request.GetAddRule().GetGroup(), request.GetRemoveRule().GetGroup(),
		request.GetAssignWorld().GetGroup(),
	}
	servers := []string{request.GetRetireServer().GetServer(), request.GetUnretireServer().GetServer()}
	outside := slices.Concat(
		slices.DeleteFunc(groups, c.hasGroup),
		slices.DeleteFunc(servers, c.hasServer),
		keep([]string{request.GetMovePlayers().GetTo()}, c.excludes),
	)
	for _, name := range outside {
		if name != "" {
			return cloudResponse(request, agentv1alpha1.Result_RESULT_NOT_FOUND, unknownTarget(name))
		}
	}
	return nil
}

func unknownTarget(name string) string {
	if strings.Contains(name, "/") {
		return fmt.Sprintf("there is no private world %q in this network", name)
	}
	return fmt.Sprintf("there is no server and no group %q in this network", name)
}

// scopeCursor records the scope that a session has applied to its directory and its rules.
type scopeCursor struct {
	groups []string
	// remaining holds the servers outside the scope that the proxy still has players on.
	remaining map[string]bool
}

// refreshScope makes the session send the directory and the rules again if their filter has changed.
func (s *ProxySession) refreshScope() {
	current := s.proxy.scope()
	if !s.proxy.scopeChanged && s.directory.sent != nil {
		return
	}
	s.proxy.scopeChanged = false
	next := scopeCursor{groups: current.groups, remaining: map[string]bool{}}
	if current.limited() {
		for _, entry := range s.proxy.roster.byKey {
			if current.hides(entry) {
				next.remaining[entry.server.name] = true
			}
		}
	}
	if !slices.Equal(next.groups, s.scope.groups) || !maps.Equal(next.remaining, s.scope.remaining) {
		s.scope, s.directory, s.rules = next, directoryCursor{}, nil
	}
}

// noteServer is called when the players of a proxy on a server have changed.
func (p *proxy) noteServer(name string) {
	if !p.scope().hasServer(name) {
		p.scopeChanged = true
		p.notify()
	}
}

// filterDirectory removes what is outside the scope from an order. before is the directory that a
// delta builds on.
func (c scopeCursor) filterDirectory(order *agentv1alpha1.Directory, before *directory) {
	allowed := scope{groups: c.groups, directory: before}
	if order == nil || !allowed.limited() {
		return
	}
	wasListed := func(name string) bool { return !order.GetFull() && (allowed.hasServer(name) || c.remaining[name]) }
	servers := order.GetServers()
	order.Servers, order.Removed = nil, keep(order.GetRemoved(), wasListed)
	order.Groups = keep(order.GetGroups(), func(group *agentv1alpha1.DirectoryGroup) bool { return allowed.hasGroup(group.GetName()) })
	for _, server := range servers {
		switch {
		case allowed.hasGroup(server.GetGroup()):
			order.Servers = append(order.Servers, server)
		case c.remaining[server.GetName()]:
			order.Servers = append(order.Servers, exitOnly(server))
		case wasListed(server.GetName()):
			order.Removed = append(order.Removed, server.GetName())
		}
	}
}

// exitOnly returns an entry with which a proxy can drain a server, but cannot connect to it.
func exitOnly(server *agentv1alpha1.DirectoryServer) *agentv1alpha1.DirectoryServer {
	door := agentv1alpha1.AdmissionState_ADMISSION_STATE_CLOSED
	if server.GetDoor() == agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING {
		door = server.GetDoor()
	}
	return &agentv1alpha1.DirectoryServer{Name: server.GetName(), Group: server.GetGroup(), Door: door, DrainDeadline: server.GetDrainDeadline()}
}

// filterRules keeps the rules and private worlds of the whole network, of allowed groups, and of the groups
// that the proxy still has players on. Maintenance must move those players too.
func (c scopeCursor) filterRules(rules *agentv1alpha1.JoinRules, dir *directory) *agentv1alpha1.JoinRules {
	if len(c.groups) == 0 {
		return rules
	}
	groups := append([]string{""}, c.groups...)
	for server := range c.remaining {
		groups = append(groups, dir.entry(server).GetGroup())
	}
	return &agentv1alpha1.JoinRules{
		Rules:         keep(rules.GetRules(), func(rule *agentv1alpha1.JoinRule) bool { return slices.Contains(groups, rule.GetGroup()) }),
		PrivateWorlds: keep(rules.GetPrivateWorlds(), func(world *agentv1alpha1.PrivateWorld) bool { return slices.Contains(groups, world.GetGroup()) }),
	}
}

// keep returns a new list with the items that match.
func keep[T any](list []T, matches func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(list), func(item T) bool { return !matches(item) })
}
