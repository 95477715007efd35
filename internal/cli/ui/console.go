// SPDX-License-Identifier: Apache-2.0

package ui

import (
	"context"
	"runtime/debug"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/mirror"
	"github.com/spawnery/spawnery-operator/internal/cli/overview"
	"github.com/spawnery/spawnery-operator/internal/cli/players"
	"github.com/spawnery/spawnery-operator/internal/cli/usage"
	"github.com/spawnery/spawnery-operator/internal/cli/why"
	"github.com/spawnery/spawnery-operator/internal/minecraft/moderation"
)

const (
	// mergeInterval merges a burst of changes into one update.
	mergeInterval = 200 * time.Millisecond
	// tickInterval is the time between updates without a change. Boosts expire, and charts move on.
	tickInterval = 2 * time.Second

	kindBackup  = "Backup"
	kindRestore = "Restore"
)

// saveMemory makes the garbage collector run twice as often, because the console stays open for hours
// beside other programs. It is called after the first lists, which should be fast.
var saveMemory = sync.OnceFunc(func() { debug.SetGCPercent(50) })

// console holds what all pages share.
type console struct {
	api   *cluster.Client
	hints cluster.Hints
	// kubeContext is the name of the kubeconfig's context, if it has one.
	kubeContext string
	// ended is closed when the command ends.
	ended <-chan struct{}

	mirror *mirror.Mirror
	// runs starts its watches when the first page of a world needs them.
	runs      func() *mirror.Mirror
	history   *history
	heartbeat heartbeat

	// These have no watch, or one that would cost too much. They are read only while a page shows them.
	allowed *polled[permission, bool]
	events  *polled[types.UID, []why.Event]
	crashes *polled[string, map[string]string]
	claims  *polled[string, claim]
	usages  *polled[string, usage.Usage]
	online  *polled[struct{}, []players.Player]

	containers  *polled[target, []string]
	gamePlayers *polled[gamePlayers, []moderation.Player]
	gameLists   *polled[gameList, string]

	mu     sync.Mutex
	latest *snapshot
	// updated is closed and replaced when a page may have changed.
	updated chan struct{}
}

// runs holds the kinds that only the page of a world shows.
type runs struct {
	backups  v1alpha1.BackupList
	restores v1alpha1.RestoreList
}

func (r *runs) lists() map[string]client.ObjectList {
	return map[string]client.ObjectList{kindBackup: &r.backups, kindRestore: &r.restores}
}

// canOmitRuns treats the runs like JoinRules, which an older operator or an older role also lacks.
func canOmitRuns(_ string, err error) bool { return overview.CanOmit(overview.KindJoinRule, err) }

// startConsole starts the watches. They run until ctx ends.
func startConsole(ctx context.Context, api *cluster.Client, hints cluster.Hints, kubeContext string) *console {
	c := &console{
		api: api, hints: hints, kubeContext: kubeContext, ended: ctx.Done(), latest: &snapshot{}, updated: make(chan struct{}),
		mirror:  mirror.Start(ctx, api, mirror.Kinds{Namespace: api.Namespace, Lists: new(overview.Objects).Lists(), CanOmit: overview.CanOmit}),
		history: newHistory(),
	}
	c.runs = sync.OnceValue(func() *mirror.Mirror { return c.followRuns(ctx) })
	c.allowed = newPolled[permission, bool](ctx, 30*time.Second, c.notify)
	c.allowed.keepsValue = true
	c.crashes = newPolled[string, map[string]string](ctx, 3*time.Second, c.notify)
	c.events = newPolled[types.UID, []why.Event](ctx, 3*time.Second, c.notify)
	c.claims = newPolled[string, claim](ctx, 10*time.Second, c.notify)
	c.usages = newPolled[string, usage.Usage](ctx, 15*time.Second, c.notify)
	c.online = newPolled[struct{}, []players.Player](ctx, 5*time.Second, c.notify)
	c.containers = newPolled[target, []string](ctx, 10*time.Second, c.notify)
	c.gamePlayers = newPolled[gamePlayers, []moderation.Player](ctx, 30*time.Second, c.notify)
	c.gameLists = newPolled[gameList, string](ctx, 30*time.Second, c.notify)
	c.reviewPermissions()
	go c.heartbeat.run(ctx, func(ctx context.Context) { api.Kube.Discovery().RESTClient().Get().AbsPath("/version").Do(ctx) })
	go c.follow(ctx)
	return c
}

func (c *console) followRuns(ctx context.Context) *mirror.Mirror {
	copied := mirror.Start(ctx, c.api, mirror.Kinds{Namespace: c.api.Namespace, Lists: new(runs).lists(), CanOmit: canOmitRuns})
	go func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-copied.Changed():
			}
			c.notify()
			time.Sleep(mergeInterval)
		}
	}()
	return copied
}

// follow takes a snapshot after each change.
func (c *console) follow(ctx context.Context) {
	for ctx.Err() == nil {
		next := c.takeSnapshot(c.api.Clock.Now())
		c.history.record(next)
		c.mu.Lock()
		c.latest = next
		c.mu.Unlock()
		c.notify()
		if next.started {
			saveMemory()
			time.Sleep(mergeInterval)
		}
		select {
		case <-ctx.Done():
		case <-c.mirror.Changed():
		case <-time.After(tickInterval):
		}
	}
}

func (c *console) notify() {
	c.mu.Lock()
	defer c.mu.Unlock()
	close(c.updated)
	c.updated = make(chan struct{})
}

// current returns the latest snapshot, and a channel that is closed when a page may have changed.
func (c *console) current() (*snapshot, <-chan struct{}) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.latest, c.updated
}
