// SPDX-License-Identifier: Apache-2.0

package directory

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"google.golang.org/protobuf/proto"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// Store applies the manager's updates and publishes immutable views. It is safe for concurrent use.
type Store struct {
	view atomic.Pointer[View]

	mu      sync.Mutex // serializes changes and guards changed
	changed chan struct{}
}

// NewStore returns an empty store.
func NewStore() *Store {
	s := &Store{changed: make(chan struct{})}
	s.view.Store(&View{})
	return s
}

// View returns the latest view. It is never nil.
func (s *Store) View() *View { return s.view.Load() }

// Settings returns the latest settings. They are nil until they are received.
func (s *Store) Settings() *agentv1alpha1.ProxySettings { return s.View().Settings }

// Groups returns the latest groups, sorted by name.
func (s *Store) Groups() []*agentv1alpha1.DirectoryGroup { return s.View().groups }

// Changed returns a channel that is closed at the next change. Call it before View, so that no
// change is missed.
func (s *Store) Changed() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.changed
}

// Revision returns the directory's revision. It is 0 until this process has received a full list.
func (s *Store) Revision() uint64 { return s.View().revision }

// SetSettings replaces the settings. Equal settings do not count as a change, because the manager
// sends them repeatedly.
func (s *Store) SetSettings(settings *agentv1alpha1.ProxySettings) {
	if proto.Equal(settings, s.View().Settings) {
		return
	}
	s.update(func(v *View) { v.Settings = settings })
}

// Apply applies a full server list or an incremental update. It ignores an incremental update that
// is not newer than the current revision, or that arrives before any full list. Such an update can
// only come from an old session, because each session starts with a full list and delivers its
// updates in order.
func (s *Store) Apply(d *agentv1alpha1.Directory) {
	s.update(func(v *View) {
		switch {
		case d.GetFull():
			v.servers, v.complete = make(map[string]*agentv1alpha1.DirectoryServer, len(d.GetServers())), true
		case v.revision == 0 || d.GetRevision() <= v.revision:
			return
		default:
			v.servers = maps.Clone(v.servers)
		}
		for _, server := range d.GetServers() {
			v.servers[server.GetName()] = server
		}
		for _, name := range d.GetRemoved() {
			delete(v.servers, name)
		}
		v.revision = d.GetRevision()
		v.NetworkPlayers = int(d.GetNetworkPlayers())
		v.groups = slices.SortedFunc(slices.Values(d.GetGroups()), func(a, b *agentv1alpha1.DirectoryGroup) int {
			return cmp.Compare(a.GetName(), b.GetName())
		})
	})
}

// update edits a copy of the view and publishes it.
func (s *Store) update(edit func(*View)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	next := *s.view.Load()
	edit(&next)
	s.view.Store(&next)
	close(s.changed)
	s.changed = make(chan struct{})
}
