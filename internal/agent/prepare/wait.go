// SPDX-License-Identifier: Apache-2.0

package prepare

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"

	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/base/waiting"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

const (
	// heldMark in the run directory records that a hold has been reported.
	heldMark = "held"
	// The pause between two attempts is retryFactor times as long as an attempt, and at least minRetryPause.
	minRetryPause = 3 * time.Second
	retryFactor   = 10
)

// RunOrWait is Run for the container. A hold is returned once, because only an exit shows it to the manager.
// The next run waits for room by itself, since the kubelet would wait up to five minutes between attempts.
func RunOrWait(ctx context.Context, cfg Config, timer clock.Clock) error {
	mark := filepath.Join(cfg.RunDir, heldMark)
	reported, _ := os.ReadFile(mark)
	for {
		began := timer.Now()
		err := Run(ctx, cfg)
		hold, held := errors.AsType[preflight.Hold](err)
		if !held {
			return err
		}
		// Without a measure of what is missing, each attempt would fill the disk again.
		if string(hold.Cause) != string(reported) || hold.Missing == "" {
			return errors.Join(err, os.WriteFile(mark, []byte(hold.Cause), 0o644))
		}
		if waiting.Sleep(ctx, timer, max(minRetryPause, retryFactor*timer.Since(began))) != nil {
			return err
		}
	}
}

// TerminationOf returns the exit code and the termination message for a failure.
func TerminationOf(err error) (int, string) {
	if hold, ok := errors.AsType[preflight.Hold](err); ok {
		return preflight.ExitHeld, hold.Encode()
	}
	return 1, err.Error()
}
