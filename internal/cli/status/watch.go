// SPDX-License-Identifier: Apache-2.0

package status

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/go-logr/logr"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/overview"
)

// redrawInterval merges a burst of changes into one output.
const redrawInterval = 250 * time.Millisecond

// follow shows the overview after each change, until the context ends.
func (o *options) follow(ctx context.Context, api client.WithWatch, screen *screen) error {
	// The reflectors would log each retry over the picture.
	ctx, cancel := context.WithCancel(logr.NewContext(ctx, logr.Discard()))
	defer cancel()
	mirror := startMirror(ctx, api, o.namespace)
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-mirror.changed:
		}
		if err := o.show(mirror, screen); err != nil && ctx.Err() == nil {
			return err
		}
		select {
		case <-ctx.Done():
		case <-time.After(redrawInterval):
		}
	}
}

// show ends the command if a watch cannot be started. It only warns if a watch breaks later.
func (o *options) show(mirror *mirror, screen *screen) error {
	started, failure := mirror.state()
	if !started {
		return failure
	}
	objects, err := mirror.objects()
	if err != nil {
		return err
	}
	var text strings.Builder
	if err := o.print(&text, o.build(objects), screen.colours); err != nil {
		return err
	}
	return screen.show(text.String(), failure)
}

// mirror keeps a copy of Spawnery's objects, with one watch for each kind. client-go's reflector
// resumes a broken watch, and lists again if it cannot.
type mirror struct {
	changed chan struct{}
	stores  map[string]cache.Store

	mu sync.Mutex
	// watched holds the kinds whose watch has started at least once.
	watched map[string]bool
	// failures holds the last error of each kind that has no watch now.
	failures map[string]error
}

func startMirror(ctx context.Context, api client.WithWatch, namespace string) *mirror {
	m := &mirror{changed: make(chan struct{}, 1), stores: map[string]cache.Store{}, watched: map[string]bool{}, failures: map[string]error{}}
	for kind, empty := range new(overview.Objects).Lists() {
		newList := func() client.ObjectList { return empty.DeepCopyObject().(client.ObjectList) }
		source := listThenWatch{&cache.ListWatch{
			ListWithContextFunc: func(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
				list := newList()
				err := api.List(ctx, list, &client.ListOptions{Namespace: namespace, Raw: &options})
				if err != nil {
					m.record(kind, err)
				}
				return list, err
			},
			WatchFuncWithContext: func(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
				events, err := api.Watch(ctx, newList(), &client.ListOptions{Namespace: namespace, Raw: &options})
				m.record(kind, err)
				return events, err
			},
		}}
		m.stores[kind] = cache.NewStore(cache.MetaNamespaceKeyFunc)
		go cache.NewReflector(source, nil, notifyingStore{m.stores[kind], m.notify}, 0).RunWithContext(ctx)
	}
	return m
}

func (m *mirror) notify() {
	select {
	case m.changed <- struct{}{}:
	default:
	}
}

// record notes a failed request, or with nil the start of a watch. A kind that can be omitted counts
// as watched, and its reflector keeps trying.
func (m *mirror) record(kind string, err error) {
	defer m.notify()
	m.mu.Lock()
	defer m.mu.Unlock()
	if err != nil && !overview.CanOmit(kind, err) {
		m.failures[kind] = cluster.Explain(fmt.Errorf("watching %ss: %w", kind, err))
		return
	}
	m.watched[kind] = true
	delete(m.failures, kind)
}

// state reports whether all watches have started once, and returns an error if one is down.
func (m *mirror) state() (bool, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	started := len(m.watched) == len(m.stores)
	if len(m.failures) == 0 {
		return started, nil
	}
	return started, m.failures[slices.Min(slices.Collect(maps.Keys(m.failures)))]
}

func (m *mirror) objects() (*overview.Objects, error) {
	objects := &overview.Objects{}
	for kind, list := range objects.Lists() {
		stored := m.stores[kind].List()
		items := make([]runtime.Object, len(stored))
		for i := range stored {
			items[i] = stored[i].(runtime.Object)
		}
		if err := apimeta.SetList(list, items); err != nil {
			return nil, fmt.Errorf("collecting %ss: %w", kind, err)
		}
	}
	return objects, nil
}

// listThenWatch turns off streaming lists, so that a store is complete when its watch starts
// (k8s.io/client-go v0.37.2, tools/cache/reflector.go).
type listThenWatch struct{ *cache.ListWatch }

func (listThenWatch) IsWatchListSemanticsUnSupported() bool { return true }

// notifyingStore calls notify after each change. Replace needs no call, because a watch starts after it.
type notifyingStore struct {
	cache.Store
	notify func()
}

func (s notifyingStore) Add(object any) error {
	defer s.notify()
	return s.Store.Add(object)
}

func (s notifyingStore) Update(object any) error {
	defer s.notify()
	return s.Store.Update(object)
}

func (s notifyingStore) Delete(object any) error {
	defer s.notify()
	return s.Store.Delete(object)
}
