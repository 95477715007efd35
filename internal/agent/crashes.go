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

// lastScanTimeout keeps a volume that hangs from delaying the agent's exit.
const lastScanTimeout = time.Second

// watchCrashes follows the game's files until ctx is cancelled, and then writes the termination message.
func (a *Agent) watchCrashes(ctx context.Context) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		files := crashfiles.NewReader(a.cfg.Spec.DataDir, a.clock.Now())
		a.followFiles(ctx, files)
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

// writeTerminationMessage leaves the errors in the pod's status, and why the game has stopped.
// The agent of an Ephemeral server is stopped right after its game, so its last report may not reach the manager.
func (a *Agent) writeTerminationMessage(files *crashfiles.Reader) error {
	var message []byte
	var err error
	if found := files.Scan(a.clock.Now()); found != nil {
		message, err = protojson.Marshal(found)
	}
	last, _ := a.snapshot()
	if last.overrides.RoundEnded {
		message = append(message, serverspec.RoundEnded...)
	}
	if last.stopping {
		message = append(message, serverspec.StoppedByKubelet...)
	}
	if len(message) == 0 || a.cfg.TerminationLog == "" {
		return err
	}
	return errors.Join(err, os.WriteFile(a.cfg.TerminationLog, message, 0o644))
}
