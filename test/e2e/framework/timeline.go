// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	eventsv1 "k8s.io/api/events/v1"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// Timeline records the changes of the network's Servers and scaling decisions. It shows how a
// group reached an unexpected size.
type Timeline struct {
	cluster   *Cluster
	startTime time.Time
	cancel    context.CancelFunc
	watches   sync.WaitGroup

	mu      sync.Mutex
	servers map[string]v1alpha1.Server
	lines   []string
	last    map[string]string
	peak    map[string]int
}

// RecordTimeline starts recording a timeline. The recording stops when ctx ends or Stop is called.
func (c *Cluster) RecordTimeline(ctx context.Context) *Timeline {
	ctx, stop := context.WithCancel(ctx)
	timeline := &Timeline{
		cluster: c, startTime: time.Now(), cancel: stop,
		servers: make(map[string]v1alpha1.Server), last: make(map[string]string), peak: make(map[string]int),
	}
	timeline.watches.Go(func() { c.follow(ctx, &v1alpha1.ServerList{}, &timeline.mu, timeline.recordServer) })
	timeline.watches.Go(func() { c.follow(ctx, &v1alpha1.ServerGroupList{}, &timeline.mu, timeline.recordGroup) })
	return timeline
}

// StartTime returns the time at which the recording started.
func (t *Timeline) StartTime() time.Time { return t.startTime }

// Stop stops the recording.
func (t *Timeline) Stop() {
	t.cancel()
	t.watches.Wait()
}

// PeakServers returns the largest number of servers that a group had at the same time during the
// recording.
func (t *Timeline) PeakServers(group string) int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.peak[group]
}

// String returns one line for each change, with the seconds since the start.
func (t *Timeline) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return strings.Join(t.lines, "\n")
}

// Events returns the network's events since the start, oldest first.
func (t *Timeline) Events(ctx context.Context) (string, error) {
	var list eventsv1.EventList
	if err := t.cluster.List(ctx, &list, client.InNamespace(Namespace)); err != nil {
		return "", err
	}
	timeOf := func(e eventsv1.Event) time.Time {
		switch {
		case e.Series != nil:
			return e.Series.LastObservedTime.Time
		case !e.EventTime.IsZero():
			return e.EventTime.Time
		}
		return e.DeprecatedLastTimestamp.Time
	}
	list.Items = slices.DeleteFunc(list.Items, func(e eventsv1.Event) bool { return timeOf(e).Before(t.startTime.Truncate(time.Second)) })
	slices.SortFunc(list.Items, func(a, b eventsv1.Event) int { return timeOf(a).Compare(timeOf(b)) })
	lines := make([]string, 0, len(list.Items))
	for i := range list.Items {
		e := &list.Items[i]
		lines = append(lines, fmt.Sprintf("%6.1f s  %s %s: %s: %s",
			timeOf(*e).Sub(t.startTime).Seconds(), e.Regarding.Kind, e.Regarding.Name, e.Reason, e.Note))
	}
	return strings.Join(lines, "\n"), nil
}

// follow watches the objects of one kind and calls record for every change. Whenever the watch
// starts or restarts, record first receives an empty event, so that it can reset its state, and
// then the existing objects.
//
// record is called with mu held.
func (c *Cluster) follow(ctx context.Context, list client.ObjectList, mu sync.Locker, record func(watch.Event)) {
	recordLocked := func(change watch.Event) {
		mu.Lock()
		defer mu.Unlock()
		record(change)
	}
	for ctx.Err() == nil {
		changes, err := c.watchClient.Watch(ctx, list, client.InNamespace(Namespace))
		if err != nil {
			select {
			case <-time.After(pollInterval):
			case <-ctx.Done():
			}
			continue
		}
		recordLocked(watch.Event{})
		for change := range changes.ResultChan() {
			recordLocked(change)
		}
	}
}

func (t *Timeline) recordServer(change watch.Event) {
	server, ok := change.Object.(*v1alpha1.Server)
	if !ok {
		clear(t.servers)
		return
	}
	t.servers[server.Name] = *server
	if change.Type == watch.Deleted {
		delete(t.servers, server.Name)
	}
	group := server.Spec.GroupRef.Name
	var all []v1alpha1.Server
	for _, name := range slices.Sorted(maps.Keys(t.servers)) {
		if t.servers[name].Spec.GroupRef.Name == group {
			all = append(all, t.servers[name])
		}
	}
	t.peak[group] = max(t.peak[group], len(all))
	t.addLine(group, "has", FormatPhases(all)+formatProblems(all))
}

func (t *Timeline) recordGroup(change watch.Event) {
	if group, ok := change.Object.(*v1alpha1.ServerGroup); ok {
		t.addLine(group.Name, "decision", fmt.Sprintf("%s (%d players, %d free seats)",
			group.Status.LastDecision, ptr.Deref(group.Status.OnlinePlayers, 0), ptr.Deref(group.Status.FreeSlots, 0)))
	}
}

// addLine adds a line if the state differs from the last recorded state. The caller holds the lock.
func (t *Timeline) addLine(group, subject, state string) {
	key := group + " " + subject
	if t.last[key] == state {
		return
	}
	t.last[key] = state
	t.lines = append(t.lines, fmt.Sprintf("%6.1f s  %s: %s", time.Since(t.startTime).Seconds(), key, state))
}
