// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/spawnery/spawnery-operator/internal/proxy/access/grants"
	"github.com/spawnery/spawnery-operator/internal/proxy/access/luckperms"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
)

// refreshPatience limits how long one player delays the new command lists of the others.
const refreshPatience = time.Second

// luckPermsLink connects a proxy to LuckPerms.
type luckPermsLink struct {
	client  *luckperms.Client // nil if the proxy does not use LuckPerms
	changed chan struct{}

	mu    sync.Mutex
	stale map[string]bool // the UUIDs whose command lists may be outdated, or luckperms.Everyone
}

// sourcesWithLuckPerms returns the permission sources. They include LuckPerms if the manager has
// mounted a Secret for it. The directory exists even while that Secret does not.
func (p *Proxy) sourcesWithLuckPerms() []grants.Source {
	dir := filepath.Join(p.config.ConfigDir, "luckperms")
	if _, err := os.Stat(dir); err != nil || p.config.ConfigDir == "" {
		return p.config.Permissions
	}
	link := &p.luckPerms
	link.changed, link.stale = make(chan struct{}, 1), map[string]bool{}
	link.client = luckperms.New(luckperms.Config{
		Dir: dir, Clock: p.config.Clock, Log: p.log, Metrics: p.metrics.luckPerms,
		OnChange: p.onPermissionChange, OnStatus: p.requestReport,
	})
	return append(slices.Clip(p.config.Permissions), link.client)
}

func (p *Proxy) onPermissionChange(uuid string) {
	p.permissionSources.Forget(uuid)
	link := &p.luckPerms
	link.mu.Lock()
	defer link.mu.Unlock()
	link.stale[uuid] = true
	select {
	case link.changed <- struct{}{}:
	default:
	}
}

func (l *luckPermsLink) takeStale() map[string]bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	stale := l.stale
	l.stale = map[string]bool{}
	return stale
}

// runLuckPerms runs the client and updates command lists until ctx ends. It updates one player at a
// time, so that a change for all players leaves room for the requests of logins.
func (p *Proxy) runLuckPerms(ctx context.Context) {
	link := &p.luckPerms
	if link.client == nil {
		return
	}
	var client sync.WaitGroup
	defer client.Wait()
	client.Go(func() { link.client.Run(ctx) })
	for {
		select {
		case <-ctx.Done():
			return
		case <-link.changed:
		}
		stale := link.takeStale()
		for _, player := range p.roster.all() {
			if ctx.Err() == nil && (stale[luckperms.Everyone] || stale[player.Identity().UUID]) {
				p.refreshCommands(ctx, player)
			}
		}
	}
}

func (p *Proxy) refreshCommands(ctx context.Context, player *player.Player) {
	ctx, done := context.WithTimeout(ctx, refreshPatience)
	go func() {
		defer done()
		player.RefreshCommands()
	}()
	<-ctx.Done()
}
