// SPDX-License-Identifier: Apache-2.0

package ui

import (
	"cmp"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/overview"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// snapshot is the namespace at one time. It is never modified.
type snapshot struct {
	now time.Time
	// started is false until every kind has been listed. failure is set while a watch is down, or the API
	// server is silent.
	started bool
	failure error

	objects overview.Objects
	view    overview.Overview
}

func (c *console) takeSnapshot(now time.Time) *snapshot {
	_, failure := c.mirror.State()
	s := &snapshot{now: now, started: c.mirror.Listed(), failure: cmp.Or(failure, c.heartbeat.failure())}
	if !s.started {
		return s
	}
	if err := c.mirror.Fill(s.objects.Lists()); err != nil {
		return &snapshot{now: now, failure: err}
	}
	s.view = overview.Build(&s.objects, now, c.hints)
	return s
}

// named returns the object with the name, or nil.
func named[T any, P interface {
	*T
	client.Object
}](objects []T, name string) P {
	for i := range objects {
		if object := P(&objects[i]); object.GetName() == name {
			return object
		}
	}
	return nil
}

// group returns the overview of a ServerGroup, or nil.
func (s *snapshot) group(name string) *overview.ServerGroup {
	for _, network := range s.view.Networks {
		for _, group := range network.ServerGroups {
			if group.Name == name {
				return group
			}
		}
	}
	return nil
}

func (s *snapshot) proxyGroup(name string) *overview.ProxyGroup {
	for _, network := range s.view.Networks {
		for _, group := range network.ProxyGroups {
			if group.Name == name {
				return group
			}
		}
	}
	return nil
}

func (s *snapshot) external(name string) *overview.ExternalServer {
	for _, network := range s.view.Networks {
		if external := network.External(name); external != nil {
			return external
		}
	}
	return nil
}

// server returns the overview of a Server, or nil.
func (s *snapshot) server(name string) *overview.Server {
	object := named(s.objects.Servers.Items, name)
	if object == nil {
		return nil
	}
	group := s.group(object.Spec.GroupRef.Name)
	for i := range group.Servers {
		if group.Servers[i].Name == name {
			return &group.Servers[i]
		}
	}
	return nil
}

// world returns the world with the name. It may be beyond the group's replicas.
func (s *snapshot) world(name string) (cluster.World, bool) {
	groupName, ordinal, ok := naming.OrdinalOfDataClaim(naming.DataClaimName(name))
	group := named(s.objects.ServerGroups.Items, groupName)
	return cluster.World{Group: group, Ordinal: ordinal}, ok && group != nil && !group.IsEphemeral()
}

// playersOf returns the players of an action's target, or nil if their number is unknown.
func (s *snapshot) playersOf(t target) *int32 {
	if server := s.server(t.Name); t.Kind == cluster.Server {
		return playersOn(server)
	}
	if group := s.group(t.Name); t.Kind == cluster.ServerGroup && group != nil {
		return group.Players
	}
	if proxies := s.proxyGroup(t.Name); t.Kind == cluster.ProxyGroup && proxies != nil {
		return proxies.Players
	}
	if external := s.external(t.Name); t.Kind == cluster.ExternalServer && external != nil {
		return external.Players
	}
	for _, network := range s.view.Networks {
		if t.Kind == kindNetwork && network.Name == t.Name {
			return network.Players
		}
	}
	return nil
}

func playersOn(server *overview.Server) *int32 {
	if server == nil || (server.Players == nil && !server.Uncounted) {
		return new(int32(0))
	}
	return server.Players
}

// argument returns the word that names a target on a command line. It has a kind only if it needs one.
func (s *snapshot) argument(t target) string {
	_, isWorld := s.world(t.Name)
	kinds := 0
	for _, exists := range []bool{
		named(s.objects.ServerGroups.Items, t.Name) != nil, named(s.objects.ProxyGroups.Items, t.Name) != nil,
		named(s.objects.Boosts.Items, t.Name) != nil, isWorld || named(s.objects.Servers.Items, t.Name) != nil,
		named(s.objects.Externals.Items, t.Name) != nil,
	} {
		if exists {
			kinds++
		}
	}
	if kinds > 1 {
		return t.qualified()
	}
	return t.Name
}

// rules returns the JoinRules that are in effect.
func (s *snapshot) rules() []*v1alpha1.JoinRule {
	var rules []*v1alpha1.JoinRule
	for i := range s.objects.JoinRules.Items {
		if rule := &s.objects.JoinRules.Items[i]; rule.InEffect(s.now) {
			rules = append(rules, rule)
		}
	}
	return rules
}
