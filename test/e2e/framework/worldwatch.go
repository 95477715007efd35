// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
	"github.com/spawnery/spawnery-operator/internal/testing/claimuse"
)

// StopStage says how far a world is on its way from running to asleep.
type StopStage int

// The stages of a stop, in their order.
const (
	// DoorOpen means that the server accepts players.
	DoorOpen StopStage = iota
	// DoorClosed means that the server accepts no players, and that its game still runs.
	DoorClosed
	// Saving means that the pod is being deleted. The game saves and exits.
	Saving
	// PodGone means that the pod no longer exists.
	PodGone
)

func (s StopStage) String() string {
	return [...]string{"before the door closes", "between the door and the save", "during the save", "after the pod is gone"}[s]
}

// World holds the Server and the pod that have one name. Each is nil if it does not exist.
type World struct {
	Server *v1alpha1.Server
	Pod    *corev1.Pod
	// Starts counts the Servers that had the name since the watch began.
	Starts int
}

// Stage returns the stage of a world that has been running.
func (w World) Stage() StopStage {
	switch {
	case w.Pod == nil:
		return PodGone
	case w.Pod.DeletionTimestamp != nil:
		return Saving
	case w.Server == nil || w.Server.DeletionTimestamp != nil || w.Server.Spec.RetireReason != v1alpha1.RetireNone,
		w.Server.Status.Phase != v1alpha1.ServerReady:
		return DoorClosed
	}
	return DoorOpen
}

// WorldWatch follows the network's Servers and pods. Unlike polling, it sees states that last only
// milliseconds. It is safe for concurrent use.
type WorldWatch struct {
	began   time.Time
	cancel  context.CancelFunc
	watches sync.WaitGroup

	mu         sync.Mutex
	servers    map[string]*v1alpha1.Server
	pods       map[string]*corev1.Pod
	serverUIDs map[string][]types.UID
	// earlierRestarts has the restart count of each pod that existed when the watch began.
	earlierRestarts map[types.UID]int32
	// violations has the first violation of each pod.
	violations map[types.UID]error
	// changed is closed and replaced at every change.
	changed chan struct{}
}

// WatchWorlds starts a watch that runs until ctx ends or Stop is called.
func (c *Cluster) WatchWorlds(ctx context.Context) *WorldWatch {
	ctx, cancel := context.WithCancel(ctx)
	w := newWorldWatch(time.Now(), cancel)
	w.watches.Go(func() { c.follow(ctx, &v1alpha1.ServerList{}, &w.mu, w.recordServer) })
	w.watches.Go(func() { c.follow(ctx, &corev1.PodList{}, &w.mu, w.recordPod) })
	return w
}

func newWorldWatch(began time.Time, cancel context.CancelFunc) *WorldWatch {
	return &WorldWatch{
		began: began, cancel: cancel, changed: make(chan struct{}),
		servers: map[string]*v1alpha1.Server{}, pods: map[string]*corev1.Pod{}, serverUIDs: map[string][]types.UID{},
		earlierRestarts: map[types.UID]int32{}, violations: map[types.UID]error{},
	}
}

// Stop stops the watch.
func (w *WorldWatch) Stop() {
	w.cancel()
	w.watches.Wait()
}

// World returns the latest state of a world.
func (w *WorldWatch) World(name string) World {
	world, _ := w.snapshot(name)
	return world
}

// WaitFor waits until match accepts a world, and returns that state.
func (w *WorldWatch) WaitFor(ctx context.Context, name, goal string, match func(World) bool) (World, error) {
	for {
		world, changed := w.snapshot(name)
		if match(world) {
			return world, nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return world, fmt.Errorf("waiting for %s: %s: %w", name, goal, context.Cause(ctx))
		}
	}
}

// Violations returns an error if two pods have used one claim at the same time, or if a game on a
// claim was restarted during the watch. A game exits if another holds the lock of its world.
func (w *WorldWatch) Violations() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	var all error
	for _, err := range w.violations {
		all = errors.Join(all, err)
	}
	return all
}

func (w *WorldWatch) snapshot(name string) (World, <-chan struct{}) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return World{Server: w.servers[name], Pod: w.pods[name], Starts: len(w.serverUIDs[name])}, w.changed
}

func (w *WorldWatch) notify() {
	close(w.changed)
	w.changed = make(chan struct{})
}

func (w *WorldWatch) recordServer(change watch.Event) {
	defer w.notify()
	server, ok := change.Object.(*v1alpha1.Server)
	switch {
	case !ok:
		clear(w.servers)
	case change.Type == watch.Deleted:
		delete(w.servers, server.Name)
	default:
		w.servers[server.Name] = server
		if !slices.Contains(w.serverUIDs[server.Name], server.UID) {
			w.serverUIDs[server.Name] = append(w.serverUIDs[server.Name], server.UID)
		}
	}
}

func (w *WorldWatch) recordPod(change watch.Event) {
	defer w.notify()
	pod, ok := change.Object.(*corev1.Pod)
	switch {
	case !ok:
		clear(w.pods)
	case change.Type == watch.Deleted:
		delete(w.pods, pod.Name)
	default:
		if _, seen := w.earlierRestarts[pod.UID]; !seen && pod.CreationTimestamp.Time.Before(w.began) {
			w.earlierRestarts[pod.UID] = restartCount(pod)
		}
		if err := w.checkClaim(pod); err != nil && w.violations[pod.UID] == nil {
			w.violations[pod.UID] = err
		}
		w.pods[pod.Name] = pod
	}
}

func (w *WorldWatch) checkClaim(pod *corev1.Pod) error {
	claim := claimuse.Mounted(pod)
	if claim == "" {
		return nil
	}
	for _, other := range w.pods {
		if claimuse.Shared(pod, other) != "" || followsExitedGame(pod, other) || followsExitedGame(other, pod) {
			return fmt.Errorf("the pods %s (%s) and %s (%s) both used the claim %s", other.Name, other.Status.Phase, pod.Name, pod.Status.Phase, claim)
		}
	}
	if restartCount(pod) > w.earlierRestarts[pod.UID] {
		return fmt.Errorf("a container of %s was restarted: %v", pod.Name, lastExits(pod))
	}
	return nil
}

// lastExits describes the last exit of each container that has restarted.
func lastExits(pod *corev1.Pod) []string {
	var exits []string
	for i := range pod.Status.ContainerStatuses {
		if status := &pod.Status.ContainerStatuses[i]; status.RestartCount > 0 {
			exits = append(exits, fmt.Sprintf("%s: %v", status.Name, status.LastTerminationState.Terminated))
		}
	}
	return exits
}

func restartCount(pod *corev1.Pod) int32 {
	var count int32
	for i := range pod.Status.ContainerStatuses {
		count += pod.Status.ContainerStatuses[i].RestartCount
	}
	return count
}

// followsExitedGame reports whether pod has the claim of a game that has exited, and whose pod still exists.
// The manager removes a game's pod before it gives the claim to another game or to a restore.
func followsExitedGame(pod, game *corev1.Pod) bool {
	isGame := !naming.IsFilesPod(game) && !naming.IsRunPod(game)
	exempt := naming.IsFilesPod(pod) || naming.IsRunPod(pod) && podstatus.Finished(pod)
	return isGame && podstatus.Finished(game) && !exempt && pod.UID != game.UID && claimuse.Mounted(pod) == claimuse.Mounted(game)
}
