// SPDX-License-Identifier: Apache-2.0

// Package parallel lets a package whose tests mostly wait run more of them at once than there are cores.
package parallel

import (
	"flag"
	"runtime/metrics"
	"strconv"
	"sync"
	"testing"
	"time"

	"k8s.io/utils/clock"
)

const (
	// idleSamples is the number of samples in a row that must find no other goroutine at work.
	idleSamples    = 3
	sampleInterval = time.Millisecond
	// longestWait lets a test start even if another one computes all the time.
	longestWait = 5 * time.Second
)

// starting lets one test at a time wait for its start.
var starting sync.Mutex

// Run runs up to n parallel tests at once, and returns the exit code. The flag -parallel overrides n.
func Run(m *testing.M, n int) int {
	if err := flag.Set("test.parallel", strconv.Itoa(n)); err != nil {
		panic(err)
	}
	return m.Run()
}

// Start calls t.Parallel, and then waits until the running tests leave processor time for one more.
// On a busy machine, all tests at once would be so slow that the timeouts of the tested code expire.
func Start(t *testing.T) {
	t.Helper()
	t.Parallel()
	starting.Lock()
	defer starting.Unlock()
	awaitIdle(clock.RealClock{}, othersAtWork)
}

func awaitIdle(clk clock.Clock, busy func() bool) {
	for began, idle := clk.Now(), 0; idle < idleSamples && clk.Since(began) < longestWait; {
		clk.Sleep(sampleInterval)
		if idle++; busy() {
			idle = 0
		}
	}
}

// othersAtWork reports whether a goroutine other than the caller runs or is ready to run.
func othersAtWork() bool {
	samples := []metrics.Sample{{Name: "/sched/goroutines/running:goroutines"}, {Name: "/sched/goroutines/runnable:goroutines"}}
	metrics.Read(samples)
	return samples[0].Value.Uint64()+samples[1].Value.Uint64() > 1
}
