// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package scale

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
)

// observer watches Servers and pods, and records when it saw them.
type observer struct {
	stopped chan struct{}

	mu sync.Mutex
	// created has the Servers of each group, oldest first.
	created map[string][]createdServer
	// podSeenAt and isReady are by name. A Server and its pod have the same.
	podSeenAt map[string]time.Time
	isReady   map[string]bool
	counts    serverCounts
}

type createdServer struct {
	name   string
	seenAt time.Time
}

type serverCounts struct {
	created, ready int
	// readinessLost counts how often a Ready Server changed its phase or was deleted.
	readinessLost int
}

// startObserver watches until ctx ends. It calls onPod for each new pod.
func startObserver(ctx context.Context, env *testenv.Env, onPod func(*corev1.Pod)) (*observer, error) {
	o := &observer{
		stopped: make(chan struct{}),
		created: map[string][]createdServer{}, podSeenAt: map[string]time.Time{}, isReady: map[string]bool{},
	}
	informers, err := cache.New(env.Config, cache.Options{Scheme: env.Scheme, DefaultTransform: cache.TransformStripManagedFields()})
	if err != nil {
		return nil, fmt.Errorf("creating the informers: %w", err)
	}
	for kind, handler := range map[client.Object]toolscache.ResourceEventHandlerFuncs{
		&v1alpha1.Server{}: {
			AddFunc:    func(object any) { o.addServer(object.(*v1alpha1.Server)) },
			UpdateFunc: func(_, object any) { o.updateServer(object.(*v1alpha1.Server)) },
			DeleteFunc: o.deleteServer,
		},
		&corev1.Pod{}: {AddFunc: func(object any) {
			o.addPod(object.(*corev1.Pod))
			onPod(object.(*corev1.Pod))
		}},
	} {
		informer, err := informers.GetInformer(ctx, kind)
		if err == nil {
			_, err = informer.AddEventHandler(handler)
		}
		if err != nil {
			return nil, fmt.Errorf("watching %T: %w", kind, err)
		}
	}
	go func() {
		defer close(o.stopped)
		// Start fails only if it is called twice.
		_ = informers.Start(ctx)
	}()
	if !informers.WaitForCacheSync(ctx) {
		return nil, errors.Join(errors.New("the informers did not start"), context.Cause(ctx))
	}
	return o, nil
}

func (o *observer) addServer(server *v1alpha1.Server) {
	o.mu.Lock()
	group := server.Spec.GroupRef.Name
	o.created[group] = append(o.created[group], createdServer{name: server.Name, seenAt: time.Now()})
	o.counts.created++
	o.mu.Unlock()
	o.updateServer(server)
}

func (o *observer) updateServer(server *v1alpha1.Server) {
	o.setPhase(server.Name, server.Status.Phase)
}

func (o *observer) deleteServer(object any) {
	if name, err := toolscache.DeletionHandlingObjectToName(object); err == nil {
		o.setPhase(name.Name, "")
	}
}

func (o *observer) setPhase(server string, phase v1alpha1.ServerPhase) {
	o.mu.Lock()
	defer o.mu.Unlock()
	wasReady, isReady := o.isReady[server], phase == v1alpha1.ServerReady
	o.isReady[server] = isReady
	switch {
	case isReady && !wasReady:
		o.counts.ready++
	case wasReady && !isReady:
		o.counts.ready--
		o.counts.readinessLost++
	}
}

func (o *observer) addPod(pod *corev1.Pod) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.podSeenAt[pod.Name] = time.Now()
}

func (o *observer) servers() serverCounts {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.counts
}

func (o *observer) createdIn(group string) []createdServer {
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.Clone(o.created[group])
}

// podOf returns the time at which a pod was seen, or the zero time.
func (o *observer) podOf(name string) time.Time {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.podSeenAt[name]
}
