// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package scale

import (
	"context"
	"errors"
	"os"
	"sync"
	"time"

	"github.com/prometheus/procfs"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/spawnery/spawnery-operator/internal/testing/procstat"
	"github.com/spawnery/spawnery-operator/test/scale/fleet"
	"github.com/spawnery/spawnery-operator/test/scale/results"
)

const sampleInterval = 200 * time.Millisecond

// action does the work of a phase. It may add figures to the result.
type action func(context.Context, *results.Phase) error

// measure runs an action and returns what it cost. The figures are also returned after an error.
func (b *testbed) measure(ctx context.Context, act action) (results.Phase, error) {
	var phase results.Phase
	_, callsErr := b.calls.take()
	pid := b.manager.pid()
	metricsBefore, beforeErr := b.manager.scrape(ctx)
	before := b.readCounters()
	sampler := startSampler(ctx, b.manager)

	err := act(ctx, &phase)

	sampler.stop(&phase)
	b.readCounters().subtract(before, &phase)
	calls, afterErr := b.calls.take()
	phase.Writes, phase.OtherCalls, phase.LeaseWrites = calls.writes, calls.others, calls.leaseWrites
	metrics, scrapeErr := b.manager.scrape(ctx)
	if b.manager.pid() != pid {
		metricsBefore = managerMetrics{}
	}
	metrics.subtract(metricsBefore, &phase)

	if err == nil {
		err = errors.Join(callsErr, beforeErr, afterErr, scrapeErr)
	}
	if err != nil {
		phase.Error = err.Error()
	}
	return phase, err
}

// counters holds values that only rise.
type counters struct {
	at      time.Time
	harness procstat.Usage
	// machineSeconds is the CPU time of all processes.
	machineSeconds float64
	// childSeconds is the CPU time of each program that the benchmark has started, except the manager.
	childSeconds map[string]float64
	servers      serverCounts
	fleet        fleet.Counts
}

// readCounters leaves the CPU times at zero on a system without /proc.
func (b *testbed) readCounters() counters {
	c := counters{at: time.Now(), servers: b.observer.servers(), fleet: b.fleet.Counts()}
	c.harness, _ = procstat.Read(os.Getpid())
	if proc, err := procfs.NewDefaultFS(); err == nil {
		stat, _ := proc.Stat()
		c.machineSeconds = stat.CPUTotal.User + stat.CPUTotal.Nice + stat.CPUTotal.System + stat.CPUTotal.IRQ + stat.CPUTotal.SoftIRQ
	}
	c.childSeconds = b.readChildren()
	return c
}

func (b *testbed) readChildren() map[string]float64 {
	seconds := map[string]float64{}
	processes, _ := procfs.AllProcs()
	for _, process := range processes {
		if stat, err := process.Stat(); err == nil && stat.PPID == os.Getpid() && stat.PID != b.manager.pid() {
			seconds[stat.Comm] += stat.CPUTime()
		}
	}
	return seconds
}

func (c counters) subtract(before counters, into *results.Phase) {
	elapsed := c.at.Sub(before.at)
	into.Seconds = elapsed.Seconds()
	into.HarnessCores = c.harness.CoresSince(before.harness, elapsed)
	into.MachineCores = (c.machineSeconds - before.machineSeconds) / elapsed.Seconds()
	into.OtherCores = map[string]float64{}
	for name, seconds := range c.childSeconds {
		into.OtherCores[name] = (seconds - before.childSeconds[name]) / elapsed.Seconds()
	}
	into.ServersCreated = c.servers.created - before.servers.created
	into.ReadinessLost = c.servers.readinessLost - before.servers.readinessLost
	into.Moves = c.fleet.Moves - before.fleet.Moves
	into.BytesFromProxies = c.fleet.BytesFromProxies - before.fleet.BytesFromProxies
	into.BytesToProxies = c.fleet.BytesToProxies - before.fleet.BytesToProxies
}

// sampler follows the CPU time and the memory of the manager, also across a restart.
type sampler struct {
	manager *manager
	cancel  context.CancelFunc
	running sync.WaitGroup
	began   time.Time

	// samples has the readings of each process, oldest first.
	samples map[int][]procstat.Usage
}

func startSampler(ctx context.Context, m *manager) *sampler {
	ctx, cancel := context.WithCancel(ctx)
	s := &sampler{manager: m, cancel: cancel, began: time.Now(), samples: map[int][]procstat.Usage{}}
	s.sample()
	s.running.Go(func() { wait.Until(s.sample, sampleInterval, ctx.Done()) })
	return s
}

func (s *sampler) sample() {
	pid := s.manager.pid()
	// There is nothing to read during an outage, and an exiting process has no memory.
	if usage, err := procstat.Read(pid); err == nil && usage.Resident > 0 {
		s.samples[pid] = append(s.samples[pid], usage)
	}
}

func (s *sampler) stop(into *results.Phase) {
	s.cancel()
	s.running.Wait()
	s.sample()
	elapsed, count := time.Since(s.began), 0
	for _, samples := range s.samples {
		count += len(samples)
	}
	for _, samples := range s.samples {
		into.Cores += samples[len(samples)-1].CoresSince(samples[0], elapsed)
		for _, usage := range samples {
			into.ResidentMiB += procstat.MiB(usage.Resident) / float64(count)
			into.AnonymousMiB += procstat.MiB(usage.Anonymous) / float64(count)
			into.PeakResidentMiB = max(into.PeakResidentMiB, procstat.MiB(usage.PeakResident))
			into.PeakAnonymousMiB = max(into.PeakAnonymousMiB, procstat.MiB(usage.Anonymous))
		}
	}
}
