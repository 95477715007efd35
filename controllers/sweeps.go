// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"
	"time"

	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
)

const (
	// sweepInterval is the time between two sweeps.
	sweepInterval = time.Minute
	// sweepTimeout limits the duration of one sweep.
	sweepTimeout = 60 * time.Second
)

// sweep deletes the objects of one kind that are no longer needed.
type sweep func(context.Context) error

// sweepRunner runs all sweeps when this manager becomes the leader, and then once a minute.
type sweepRunner struct {
	clock  clock.WithTicker
	byName map[string]sweep
}

// NeedLeaderElection returns true, because only the leader deletes objects.
func (*sweepRunner) NeedLeaderElection() bool { return true }

// Start runs the sweeps until ctx ends. A failed sweep is retried at the next interval.
func (s *sweepRunner) Start(ctx context.Context) error {
	ticker := s.clock.NewTicker(sweepInterval)
	defer ticker.Stop()
	for {
		for name, run := range s.byName {
			s.runOnce(ctx, name, run)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C():
		}
	}
}

// runOnce runs one sweep. It logs an error or a timeout, unless the manager is stopping.
func (*sweepRunner) runOnce(ctx context.Context, name string, run sweep) {
	limited, cancel := context.WithTimeout(ctx, sweepTimeout)
	defer cancel()
	if err := run(limited); err != nil && ctx.Err() == nil {
		ctrl.LoggerFrom(ctx).Error(err, "Could not finish a periodic cleanup", "sweep", name)
	}
}
