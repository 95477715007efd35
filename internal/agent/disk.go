// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"math"
	"syscall"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/waiting"
)

// diskPollInterval is the time between two measurements of the world's file system.
const diskPollInterval = 30 * time.Second

// watchDisk measures a persistent world and the use of its file system, until ctx is cancelled.
func (a *Agent) watchDisk(ctx context.Context) {
	if a.cfg.Spec.Ordinal == nil {
		return
	}
	a.measureDisk(ctx)
	a.measureContent(ctx)
	for range waiting.Ticks(ctx.Done(), a.clock, diskPollInterval) {
		a.measureDisk(ctx)
		a.measureContent(ctx)
	}
}

func (a *Agent) measureDisk(ctx context.Context) {
	// The system call cannot be interrupted, and a volume that hangs must not delay the agent's exit.
	measured := make(chan *agentv1alpha1.DiskUsage, 1)
	go func() { measured <- diskUsageOf(a.cfg.Spec.DataDir) }()
	select {
	case usage := <-measured:
		a.updateState(func(s *state) { s.disk = usage })
	case <-ctx.Done():
	}
}

// diskUsageOf returns nil if the file system reports no size.
func diskUsageOf(directory string) *agentv1alpha1.DiskUsage {
	var stat syscall.Statfs_t
	if syscall.Statfs(directory, &stat) != nil {
		return nil
	}
	return diskUsageIn(&stat)
}

// diskUsageIn counts blocks or inodes, whichever is fuller. The blocks that are reserved for root do not
// count, because the game cannot fill them.
func diskUsageIn(stat *syscall.Statfs_t) *agentv1alpha1.DiskUsage {
	used := float64(stat.Blocks) - float64(stat.Bfree)
	size := used + float64(stat.Bavail)
	if size <= 0 {
		return nil
	}
	percent := 100 * used / size
	// A file system without a limit on inodes may report no total, or more free ones than that.
	if stat.Ffree < stat.Files {
		percent = max(percent, 100*float64(stat.Files-stat.Ffree)/float64(stat.Files))
	}
	return &agentv1alpha1.DiskUsage{UsedPercent: int32(max(1, math.Ceil(percent))), SizeBytes: int64(min(size*float64(stat.Bsize), 1<<62))}
}
