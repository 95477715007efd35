// SPDX-License-Identifier: Apache-2.0

// Package memorylimit tells Go's garbage collector how much memory it may use. By default, the heap
// grows to twice its live size before it is collected, whatever the container's limit is.
package memorylimit

import (
	"context"
	"math"
	"os"
	"runtime/debug"
	"time"

	"github.com/KimMachineGun/automemlimit/memlimit"
	logf "sigs.k8s.io/controller-runtime/pkg/log"
)

const (
	// runtimeShare is the part of the container's limit that Go may use. The rest is for the pages
	// of the binary, about 50 MiB, and for the kernel's socket buffers.
	runtimeShare = 0.8
	// refreshInterval is how often the limit is read again, because a pod can be resized in place.
	refreshInterval = time.Minute
	// gcPercent is the default of GOGC. Compared with Go's default, it leaves a quarter of the room for
	// garbage, and collects four times as often.
	gcPercent = 25
)

// Follow keeps Go's memory limit at a share of the cgroup's limit until ctx ends. It changes nothing
// if GOMEMLIMIT is set, or if the cgroup has no limit or cannot be read.
func Follow(ctx context.Context) {
	follow(ctx, memlimit.FromCgroup)
}

// CollectOften lowers the garbage collection target, unless GOGC is set.
func CollectOften() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(gcPercent)
	}
}

// ForContainer returns the limit that Follow sets in a container with the given limit, in bytes.
func ForContainer(limit int64) int64 { return int64(float64(limit) * runtimeShare) }

func follow(ctx context.Context, containerLimit memlimit.Provider) {
	limit, err := memlimit.Set(
		memlimit.WithProvider(containerLimit),
		memlimit.WithRatio(runtimeShare),
		memlimit.WithRefreshInterval(ctx, refreshInterval),
	)
	switch log := logf.FromContext(ctx); {
	case err != nil:
		log.Info("Could not derive Go's memory limit from the container's limit; set GOMEMLIMIT instead", "reason", err)
	case limit < math.MaxInt64:
		log.Info("Go's memory is limited", "mebibytes", limit>>20)
	}
}
