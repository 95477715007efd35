// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// ProxyAccess is what one proxy reports about its way to the servers. Callers must not modify it.
type ProxyAccess struct {
	// Name is that of the pod, and Group that of its ProxyGroup.
	Name, Group string
	// Protocols and Releases are the clients that the proxy admits.
	Protocols   []int32
	Releases    []string
	Unreachable []*agentv1alpha1.UnreachableServer
}

// ProxiesOf returns the proxies that may send players to a group and have a fresh report, sorted by name.
func (s *Store) ProxiesOf(group types.NamespacedName) []ProxyAccess {
	s.mu.RLock()
	defer s.mu.RUnlock()
	proxies, now := s.index.proxiesIn(group.Namespace), s.clock.Now()
	list := slices.Grow([]ProxyAccess(nil), len(proxies))
	for _, p := range proxies {
		if p.isFresh(now) && p.scope().hasGroup(group.Name) {
			list = append(list, ProxyAccess{
				Name: p.pod.Pod.Name, Group: p.pod.Group,
				Protocols: p.report.GetProtocols(), Releases: p.report.GetReleases(), Unreachable: p.report.GetUnreachable(),
			})
		}
	}
	slices.SortFunc(list, func(a, b ProxyAccess) int { return strings.Compare(a.Name, b.Name) })
	return list
}

// triggerForVersions wakes all groups of a proxy's network if the proxy admits other clients than before.
func (s *Store) triggerForVersions(p *proxy, before *agentv1alpha1.ProxyReport) {
	directory := s.networks[p.pod.network()].directory
	if directory == nil || slices.Equal(before.GetProtocols(), p.report.GetProtocols()) {
		return
	}
	for _, group := range directory.groups {
		s.triggers.add(kindOf(group), p.pod.Pod.Namespace, group.GetName())
	}
}

// triggerGroupOf wakes the ServerGroup or the ExternalServer of a server in a proxy's directory.
func (s *Store) triggerGroupOf(p *proxy, server string) {
	directory := s.networks[p.pod.network()].directory
	name, kind := directory.entry(server).GetGroup(), ServerGroup
	if name == "" {
		return
	}
	for _, group := range directory.groups {
		if group.GetName() == name {
			kind = kindOf(group)
		}
	}
	s.triggers.add(kind, p.pod.Pod.Namespace, name)
}

// TypeExternal is the type of an ExternalServer's group in the directory.
const TypeExternal = "External"

func kindOf(group *agentv1alpha1.DirectoryGroup) TriggerKind {
	if group.GetType() == TypeExternal {
		return ExternalServer
	}
	return ServerGroup
}
