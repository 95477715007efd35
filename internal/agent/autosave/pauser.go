// SPDX-License-Identifier: Apache-2.0

// Package autosave turns the game's autosave off while a backup copies the world, and makes sure
// that it is turned on again.
package autosave

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
)

const (
	// markerFile exists while the agent has to turn autosave on again.
	markerFile = "autosave-off"
	// switchTimeout limits a request that reads or switches autosave.
	switchTimeout = 10 * time.Second
	// The delay after a failed attempt to turn autosave on doubles from tick to maxRetryDelay.
	tick          = time.Second
	maxRetryDelay = 8 * time.Second
)

var (
	errBusy     = errors.New("another backup of this world is running")
	errBroken   = errors.New("the pause ended early")
	errTurnedOn = errors.New("a command, a plugin or a restart of the game turned autosave on")
	errStopping = errors.New("the game is stopping")
)

// Game controls how the game saves. Each method returns when the game has confirmed it.
type Game interface {
	// Flush writes the whole world to the volume, also while autosave is off.
	Flush(ctx context.Context) error
	// Disable turns autosave off, and reports whether it was on.
	Disable(ctx context.Context) (wasOn bool, err error)
	Enable(ctx context.Context) error
}

// Config configures a Pauser.
type Config struct {
	Game Game
	// Process identifies the game's process. It returns an error unless the game runs.
	Process func() (string, error)
	// RunDir survives a restart of the agent.
	RunDir string
	// Token authorizes requests.
	Token string
	Clock clock.WithTicker
}

// Pauser grants one pause at a time, because the saves at the beginning of a second pause would
// change the files under the first copy.
type Pauser struct {
	cfg      Config
	stopOnce sync.Once
	stopping chan struct{}

	// turn is a lock that a caller can stop waiting for. It orders the requests to the game, and
	// guards the fields below.
	turn chan struct{}
	// pause is the latest pause.
	pause pause
	// owed is true from just before the agent turns autosave off until the game confirms that it is on.
	owed       bool
	retryAt    time.Time
	retryDelay time.Duration
}

type pause struct {
	id, process      string
	began, renewedAt time.Time
	active           bool
	// broken is the reason why the pause ended before its release.
	broken error
}

// New returns a Pauser. If an earlier agent left autosave off, Run turns it on.
func New(cfg Config) *Pauser {
	p := &Pauser{cfg: cfg, stopping: make(chan struct{}), turn: make(chan struct{}, 1)}
	_, err := os.Stat(p.marker())
	p.owed = err == nil
	return p
}

// Run ends expired pauses and turns autosave on again, until ctx ends.
func (p *Pauser) Run(ctx context.Context) {
	ticker := p.cfg.Clock.NewTicker(tick)
	defer ticker.Stop()
	for p.lock(ctx) == nil {
		p.expire(ctx)
		if !p.cfg.Clock.Now().Before(p.retryAt) {
			p.resume(ctx)
		}
		p.unlock()
		select {
		case <-ctx.Done():
			return
		case <-ticker.C():
		}
	}
}

// Stop breaks the active pause, turns autosave on and refuses further pauses. It precedes a stop of
// the game.
func (p *Pauser) Stop(ctx context.Context) {
	p.stopOnce.Do(func() { close(p.stopping) })
	if p.lock(ctx) != nil {
		return
	}
	defer p.unlock()
	p.interrupt(ctx, errStopping)
	p.resume(ctx)
}

// begin saves the world and turns autosave off. The first save does most of the writing while the
// game still saves by itself. The second one writes what changed in between. After an error, Run
// turns autosave on.
func (p *Pauser) begin(ctx context.Context, id string) error {
	p.expire(ctx)
	switch {
	case p.pause.id == id:
		return p.renew(ctx, id)
	case p.pause.active:
		return errBusy
	}
	ctx, cancel := context.WithTimeout(ctx, job.PauseBeginTimeout)
	defer cancel()
	process, err := p.cfg.Process()
	if err != nil {
		return err
	}
	if err := p.cfg.Game.Flush(ctx); err != nil {
		return fmt.Errorf("saving the world: %w", err)
	}
	if err := p.disable(ctx); err != nil {
		return fmt.Errorf("turning autosave off: %w", err)
	}
	if err := p.cfg.Game.Flush(ctx); err != nil {
		return fmt.Errorf("saving the world: %w", err)
	}
	now := p.cfg.Clock.Now()
	p.pause = pause{id: id, process: process, began: now, renewedAt: now, active: true}
	logr.FromContextOrDiscard(ctx).Info("paused autosave for a backup", "wasOn", p.owed)
	return nil
}

// disable turns autosave off. If it was already off, it stays off after the pause.
func (p *Pauser) disable(ctx context.Context) error {
	owedBefore := p.owed
	if err := p.owe(); err != nil {
		return err
	}
	wasOn, err := p.cfg.Game.Disable(ctx)
	if err == nil && !wasOn && !owedBefore {
		p.clearDebt(ctx)
	}
	return err
}

// renew extends the pause, and returns nil only if the game confirms that autosave is still off.
func (p *Pauser) renew(ctx context.Context, id string) error {
	p.expire(ctx)
	switch {
	case p.pause.id != id:
		return fmt.Errorf("%w: the agent has restarted, or has begun another autosave pause", errBroken)
	case !p.pause.active:
		return cmp.Or(p.pause.broken, fmt.Errorf("%w: it was released", errBroken))
	}
	p.pause.renewedAt = p.cfg.Clock.Now()
	checkCtx, cancel := context.WithTimeout(ctx, switchTimeout)
	defer cancel()
	// RCON cannot read the setting. It can only turn autosave off again, and tell whether it was on.
	wasOn, err := p.cfg.Game.Disable(checkCtx)
	if err != nil {
		return fmt.Errorf("checking that autosave is off: %w", err)
	}
	if wasOn {
		// Without the marker, this agent still turns autosave on.
		_ = p.owe()
		p.interrupt(ctx, errTurnedOn)
	}
	return p.pause.broken
}

// release ends the pause, and returns nil if it has held until now. If the game does not confirm
// that, the pause stays active, so that the caller can ask again.
func (p *Pauser) release(ctx context.Context, id string) error {
	if p.pause.id == id && !p.pause.active {
		return p.pause.broken
	}
	if err := p.renew(ctx, id); err != nil {
		return err
	}
	p.pause.active = false
	p.resume(ctx)
	return nil
}

// expire breaks the active pause if its time is up or its game is gone.
func (p *Pauser) expire(ctx context.Context) {
	if !p.pause.active {
		return
	}
	process, err := p.cfg.Process()
	switch {
	case p.cfg.Clock.Since(p.pause.renewedAt) >= job.PauseLease:
		p.interrupt(ctx, fmt.Errorf("the backup did not renew the autosave pause for %s", job.PauseLease))
	case p.cfg.Clock.Since(p.pause.began) >= job.MaxPause:
		p.interrupt(ctx, fmt.Errorf("the copy took longer than %s", job.MaxPause))
	case err != nil:
		p.interrupt(ctx, err)
	case process != p.pause.process:
		p.interrupt(ctx, errors.New("the game has stopped or restarted"))
	}
}

func (p *Pauser) interrupt(ctx context.Context, reason error) {
	if p.pause.active {
		p.pause.active, p.pause.broken = false, fmt.Errorf("%w: %w", errBroken, reason)
		logr.FromContextOrDiscard(ctx).Info("ended the pause of autosave early", "cause", reason.Error())
	}
}

// resume turns autosave on if the agent has turned it off and no pause is active.
func (p *Pauser) resume(ctx context.Context) {
	if p.pause.active || !p.owed {
		return
	}
	log := logr.FromContextOrDiscard(ctx)
	ctx, cancel := context.WithTimeout(ctx, switchTimeout)
	defer cancel()
	if err := p.cfg.Game.Enable(ctx); err != nil {
		if p.retryDelay == 0 {
			log.Info("autosave is not on yet, retrying until the game confirms it", "cause", err.Error())
		}
		p.retryDelay = min(max(2*p.retryDelay, tick), maxRetryDelay)
		p.retryAt = p.cfg.Clock.Now().Add(p.retryDelay)
		return
	}
	p.clearDebt(ctx)
	log.Info("turned autosave on again")
}

func (p *Pauser) owe() error {
	p.owed = true
	if err := os.WriteFile(p.marker(), nil, 0o640); err != nil {
		return fmt.Errorf("recording the pause: %w", err)
	}
	return nil
}

func (p *Pauser) clearDebt(ctx context.Context) {
	p.owed, p.retryDelay, p.retryAt = false, 0, time.Time{}
	if err := os.Remove(p.marker()); err != nil && !errors.Is(err, fs.ErrNotExist) {
		logr.FromContextOrDiscard(ctx).Error(err, "removing the record of a pause failed; a restarted agent will turn autosave on")
	}
}

func (p *Pauser) marker() string { return filepath.Join(p.cfg.RunDir, markerFile) }

func (p *Pauser) lock(ctx context.Context) error {
	select {
	case p.turn <- struct{}{}:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

func (p *Pauser) unlock() { <-p.turn }
