// SPDX-License-Identifier: Apache-2.0

// Package results stores the results of the scale benchmark, and turns them into a table and a plot.
package results

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// The phases of a run, in their order.
const (
	Ramp     = "ramp"
	Connect  = "connect"
	Constant = "constant"
	Moving   = "moving"
	Reaction = "reaction"
	Outage   = "outage"
	Failover = "failover"
	Upgrade  = "upgrade"
)

// fileName is the name of the results in the folder of a run.
const fileName = "results.json"

// Run holds the results for one size of the network.
type Run struct {
	Started                   time.Time
	Servers, Proxies, Players int
	// MemoryLimitMiB is the limit of the manager's container, or 0 without a limit.
	MemoryLimitMiB float64
	// Extras names the options that made the run harder, if any.
	Extras string `json:",omitzero"`
	Phases map[string]Phase
}

// Phase holds what was measured in one phase. Figures are the manager's unless they say otherwise.
type Phase struct {
	// Error says why the phase did not finish. The figures then describe the time until the error.
	Error string `json:",omitzero"`
	// Unsettled is true if the manager was still writing when the phase stopped waiting for it.
	Unsettled bool `json:",omitzero"`
	Seconds   float64

	// HarnessCores is used by the benchmark itself, and MachineCores by all processes together.
	Cores, HarnessCores, MachineCores float64
	// OtherCores has etcd and the programs of Kubernetes, by the names of their processes.
	OtherCores map[string]float64 `json:",omitzero"`
	// ResidentMiB and AnonymousMiB are averages. PeakResidentMiB is the peak since the manager's start.
	ResidentMiB, AnonymousMiB, PeakResidentMiB, PeakAnonymousMiB float64
	// HeapMiB and Goroutines are read at the end of the phase. The heap includes garbage.
	HeapMiB, Goroutines float64

	// Writes and OtherCalls count API requests by verb and resource. OtherCalls has reads and
	// TokenReviews. Neither has the writes of the leader's Lease.
	Writes, OtherCalls map[string]int
	LeaseWrites        int
	// Reconciles counts by controller.
	Reconciles map[string]int

	ServersCreated, ReadinessLost           int
	Moves, BytesFromProxies, BytesToProxies int

	// CompleteSeconds is the time until all servers were Ready (Ramp), or until all agents and
	// proxies had a session (Outage, Failover and Upgrade). It is 0 if that did not happen.
	CompleteSeconds float64 `json:",omitzero"`
	// ToServer is the time from the loss of free seats to a new Server. ToPod is the time from
	// there to its pod.
	ToServer, ToPod Latency `json:",omitzero"`
}

// TotalWrites returns the sum of Writes.
func (p Phase) TotalWrites() int {
	total := 0
	for _, count := range p.Writes {
		total += count
	}
	return total
}

// Latency summarizes the durations of several tries, in seconds.
type Latency struct {
	Tries int
	// TimedOut is the number of tries that were given up. They count with the time that they waited.
	TimedOut         int
	Median, P99, Max float64
}

// Try is one measurement of a latency.
type Try struct {
	Took     time.Duration
	TimedOut bool
}

// Summarize computes percentiles by the nearest-rank method, so each is the duration of a real try.
func Summarize(tries []Try) Latency {
	if len(tries) == 0 {
		return Latency{}
	}
	latency := Latency{Tries: len(tries)}
	var seconds []float64
	for _, try := range tries {
		seconds = append(seconds, try.Took.Seconds())
		if try.TimedOut {
			latency.TimedOut++
		}
	}
	slices.Sort(seconds)
	percentile := func(percent int) float64 { return seconds[int(math.Ceil(float64(percent*len(seconds))/100))-1] }
	latency.Median, latency.P99, latency.Max = percentile(50), percentile(99), percentile(100)
	return latency
}

// Save writes the results into the folder of the run.
func (r Run) Save(folder string) error {
	content, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return fmt.Errorf("encoding the results: %w", err)
	}
	return os.WriteFile(filepath.Join(folder, fileName), append(content, '\n'), 0o644)
}

// Load reads the runs in the subfolders of a folder, and combines them into one run for each size.
// The result is sorted by size.
func Load(folder string) ([]Run, error) {
	files, err := filepath.Glob(filepath.Join(folder, "*", fileName))
	if err != nil || len(files) == 0 {
		return nil, fmt.Errorf("%s has no results; run make bench-scale, or name another folder with OUT", folder)
	}
	runs := make([]Run, len(files))
	for i, file := range files {
		content, err := os.ReadFile(file)
		if err == nil {
			err = json.Unmarshal(content, &runs[i])
		}
		if err != nil {
			return nil, fmt.Errorf("reading %s: %w", file, err)
		}
	}
	return combine(runs), nil
}

// combine takes each phase from the newest run of the size that has it. It ignores a run whose
// memory limit or extras differ from those of the newest run.
func combine(runs []Run) []Run {
	slices.SortFunc(runs, func(a, b Run) int { return a.Started.Compare(b.Started) })
	newest := map[int]Run{}
	for _, run := range runs {
		newest[run.Servers] = run
	}
	var combined []Run
	for _, size := range slices.Sorted(maps.Keys(newest)) {
		result := newest[size]
		result.Phases = map[string]Phase{}
		for _, run := range runs {
			if run.Servers == size && run.MemoryLimitMiB == result.MemoryLimitMiB && run.Extras == result.Extras {
				maps.Copy(result.Phases, run.Phases)
			}
		}
		combined = append(combined, result)
	}
	return combined
}
