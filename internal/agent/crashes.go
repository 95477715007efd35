// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"errors"
	"os"
	"time"

	"google.golang.org/protobuf/encoding/protojson"

	"github.com/spawnery/spawnery-operator/internal/agent/crashfiles"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

const (
	// crashPollInterval is the longest time between two scans for the errors of a game that is not ready.
	crashPollInterval = time.Second
	// lastScanTimeout keeps a volume that hangs from delaying the agent's exit.
	lastScanTimeout = time.Second
)

// watchCrashes keeps the game's errors up to date, until ctx is cancelled.
func (a *Agent) watchCrashes(ctx context.Context) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		files := crashfiles.NewReader(a.cfg.Spec.DataDir, a.clock.Now())
		a.scanForErrors(ctx, files)
		if err := a.writeTerminationMessage(files); err != nil {
			a.log.Error(err, "could not write the termination message")
		}
	}()
	<-ctx.Done()
	grace, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastScanTimeout)
	defer cancel()
	select {
	case <-done:
	case <-grace.Done():
	}
}

// scanForErrors reads no file while the game stays ready.
func (a *Agent) scanForErrors(ctx context.Context, files *crashfiles.Reader) {
	ticker := a.clock.NewTicker(crashPollInterval)
	defer ticker.Stop()
	for ctx.Err() == nil {
		before, _ := a.snapshot()
		if found := files.Scan(a.clock.Now()); found != before.gameErrors {
			a.updateState(func(s *state) { s.gameErrors = found })
		}
		ready, tick := before.gameStatus().ready(), ticker.C()
		if ready {
			tick = nil
		}
		a.waitForState(ctx, tick, func(s state) bool { return s.gameStatus().ready() != ready || s.game.Run != before.game.Run })
	}
}

// writeTerminationMessage leaves the errors in the pod's status, and whether the kubelet stopped the game.
// The agent of an Ephemeral server is stopped right after its game, so its last report may not reach the manager.
func (a *Agent) writeTerminationMessage(files *crashfiles.Reader) error {
	var message []byte
	var err error
	if found := files.Scan(a.clock.Now()); found != nil {
		message, err = protojson.Marshal(found)
	}
	if last, _ := a.snapshot(); last.stopping {
		message = append(message, serverspec.StoppedByKubelet...)
	}
	if len(message) == 0 || a.cfg.TerminationLog == "" {
		return err
	}
	return errors.Join(err, os.WriteFile(a.cfg.TerminationLog, message, 0o644))
}
