// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"iter"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
)

// namespace indexes the proxies, servers and players of one namespace. Reports keep it up to date,
// so that reading it never needs a search.
type namespace struct {
	name    string
	proxies []*proxy
	// places holds the servers that have a pod or players, or had them recently, by Server name.
	places map[string]*place
	// players holds every player that a report mentions, by playerKey.
	players map[string]*player
	// shared are the players that more than one proxy reports.
	shared sets.Set[*player]
	// viewers are the servers that must be woken when their network view changes.
	viewers sets.Set[*server]
}

// place is what all reports say about the Server with one name.
type place struct {
	name string
	// pods has more than one element while the pod of the Server is being replaced.
	pods []*server
	// entries are the roster entries of the players on the server, in no particular order.
	entries []*rosterEntry
	// incoming counts the roster entries that connect to the server, and spectators counts the
	// spectators in entries.
	incoming, spectators int
	// settled counts the settled players in entries. contested holds all other players that a
	// report connects with this server. See player.home.
	settled   int
	contested sets.Set[*player]
	// departures are the players who left within MaxSampleAge.
	departures []departure
	// lastSeen is the arrival time of the last report that had a player who has since left.
	lastSeen time.Time
	expiry   deadline
}

func (s *Store) getOrCreateNamespace(name string) *namespace {
	found, ok := s.namespaces[name]
	if !ok {
		found = &namespace{
			name: name, places: map[string]*place{}, players: map[string]*player{},
			shared: sets.New[*player](), viewers: sets.New[*server](),
		}
		s.namespaces[name] = found
	}
	return found
}

func (s *Store) dropIfEmpty(ns *namespace) {
	if len(ns.proxies) == 0 && len(ns.places) == 0 {
		delete(s.namespaces, ns.name)
	}
}

// getOrCreatePlace returns nil for the empty name.
func (s *Store) getOrCreatePlace(ns *namespace, name string) *place {
	found, ok := ns.places[name]
	if !ok && name != "" {
		found = &place{name: name}
		found.expiry.run = func(time.Time) {
			if found.unused() {
				delete(ns.places, name)
				s.dropIfEmpty(ns)
			}
		}
		ns.places[name] = found
	}
	return found
}

// findPlace returns nil for an unknown server.
func (s *Store) findPlace(server types.NamespacedName) *place {
	if ns, ok := s.namespaces[server.Namespace]; ok {
		return ns.places[server.Name]
	}
	return nil
}

// expireIfUnused drops an unused place after peerRetention. Until then, EmptySince needs lastSeen.
func (s *Store) expireIfUnused(at *place, now time.Time) {
	if at.unused() {
		s.deadlines.set(&at.expiry, now.Add(peerRetention))
	}
}

func (at *place) unused() bool { return len(at.pods) == 0 && at.presence() == Presence{} }

func (at *place) presence() Presence {
	if at == nil {
		return Presence{}
	}
	return Presence{Online: len(at.entries), Incoming: at.incoming}
}

func (at *place) getName() string {
	if at == nil {
		return ""
	}
	return at.name
}

// addServer adds a pod to the place of its Server.
func (s *Store) addServer(srv *server) {
	srv.namespace = s.getOrCreateNamespace(srv.pod.Server.Namespace)
	srv.place = s.getOrCreatePlace(srv.namespace, srv.pod.Server.Name)
	srv.place.pods = append(srv.place.pods, srv)
}

// removeServer removes a pod and the players that it lists from the index.
func (s *Store) removeServer(srv *server, now time.Time) {
	if srv.place == nil {
		return
	}
	srv.namespace.clearList(&srv.online)
	srv.namespace.clearList(&srv.admitted)
	srv.namespace.viewers.Delete(srv)
	srv.place.pods = slices.DeleteFunc(srv.place.pods, func(other *server) bool { return other == srv })
	s.expireIfUnused(srv.place, now)
	srv.place = nil
}

// serversOf yields the server pods of a network. It is meant for the rare changes of a proxy that
// concern every server.
func (ns *namespace) serversOf(network string) iter.Seq[*server] {
	return func(yield func(*server) bool) {
		for _, at := range ns.places {
			for _, srv := range at.pods {
				if srv.pod.Network == network && !yield(srv) {
					return
				}
			}
		}
	}
}

// proxiesIn yields the proxies of a namespace that have sent a report. The caller holds the lock.
func (s *Store) proxiesIn(name string) iter.Seq[*proxy] {
	return func(yield func(*proxy) bool) {
		ns, ok := s.namespaces[name]
		if !ok {
			return
		}
		for _, p := range ns.proxies {
			if p.report != nil && !yield(p) {
				return
			}
		}
	}
}
